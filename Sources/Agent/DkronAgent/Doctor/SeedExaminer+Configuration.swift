internal import AgentConfiguration
internal import JoinMembership
internal import PeerGossip

extension SeedExaminer {
  /// Creates an examiner that uses the gossip keys of an agent's configuration. For a sidecar, this also reads the
  /// state of the program that the sidecar runs beside.
  init(_ configuration: AgentConfiguration, dataDirectory: String, environment: CommandEnvironment) async throws {
    let transport = SocketTransport(
      connectTimeout: configuration[Settings.profile].gossip.connectTimeout, outlastsLoss: true,
      clock: ContinuousClock())
    let secrets = try SidecarDriver.Configuration(configuration, environment).program()
    if configuration.isSidecar {
      self = try await SeedExaminer(beside: secrets, transport: transport)
    } else {
      let file = configuration[Settings.membership] == .gossip ? KeyRingFile(folder: dataDirectory) : nil
      self = await SeedExaminer(for: secrets, file: file, transport: transport)
    }
  }

  /// The phrase that messages use for the joining node: "this node", or the name of the program beside a sidecar.
  var subject: String { programNode?.product.subject ?? "this node" }
}
