internal import AgentConfiguration
internal import GossipMembership
internal import JoinMembership
internal import PeerGossip
internal import SidecarMembership

extension SeedExaminer {
  /// Creates the examiner with the keys of an agent. For a sidecar, it reads the program.
  init(_ configuration: AgentConfiguration, dataDirectory: String) async throws {
    let transport = SocketTransport(
      connectTimeout: configuration[Settings.profile].gossip.connectTimeout, outlastsLoss: true,
      clock: ContinuousClock())
    let secrets = try SidecarDriver.Configuration(configuration).program()
    if configuration.isSidecar {
      self = try await SeedExaminer(beside: secrets, transport: transport)
    } else {
      let file = configuration[Settings.membership] == .gossip ? KeyRingFile(folder: dataDirectory) : nil
      self = await SeedExaminer(for: secrets, file: file, transport: transport)
    }
  }

  /// The words for the node whose joins it tests.
  var subject: String { programNode?.product.subject ?? "this node" }
}
