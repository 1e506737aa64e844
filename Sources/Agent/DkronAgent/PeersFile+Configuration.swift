internal import AgentConfiguration
internal import LocalSystem
internal import PeerGossip
internal import RetryJoin

extension PeersFile {
  /// Creates the file of the agent with this data folder. A reload changes its fingerprint.
  init(in folder: String, _ environment: CommandEnvironment, current: @escaping @Sendable () -> AgentConfiguration) {
    // An earlier release may have included this key, and Dkron may get another one before the file is written again.
    let firstRing = current().keyRing
    self.init(
      dataDirectory: folder, nodeName: current()[Settings.nodeName], ownsFolder: current().isSidecar,
      files: LocalFileSystem()
    ) {
      let configuration: AgentConfiguration = current()
      let machine: [UInt8] = (try? LocalFileSystem().read("/etc/machine-id", limit: 256)) ?? []
      let ring: KeyRing? = try? KeyRingFile(folder: folder).load()
      return Fingerprint(
        entries: configuration.entries.map(\.entry), registry: environment.registry, environment: environment.variables,
        label: configuration[Settings.clusterLabel] ?? "", machine: String(decoding: machine, as: UTF8.self),
        keys: [firstRing, configuration.keyRing, ring].flatMap { $0?.keys.map(\.base64) ?? [] })
    }
  }
}
