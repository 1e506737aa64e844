internal import AgentConfiguration
internal import JoinMembership
internal import LocalSystem
internal import Logging
internal import PeerGossip
internal import SidecarMembership
internal import Synchronization

// A sidecar follows Dkron's file. The driver decides when, and the configuration of the agent then has the new values.
extension NodeService {
  /// Creates the driver of a sidecar.
  func makeSidecar() throws -> SidecarDriver {
    var settings = SidecarDriver.Configuration(configuration)
    settings.updates = { () async throws(MembershipError) in try await self.readUpdate() }
    return try SidecarDriver(configuration: settings, logger: logger)
  }

  /// Returns the settings in Dkron's file; nil if they are those in use.
  private func readUpdate() async throws(MembershipError) -> ProgramUpdate? {
    let running = configuration
    guard let file = running.dkronFile else { return nil }
    let new = try await readDkronFile(of: running)
    let changes = running.changes(to: new)
    if changes.isEmpty { return nil }
    let addressChange: ProgramUpdate.AddressChange =
      switch new[Settings.sidecarAddress] {
      case running[Settings.sidecarAddress]: .unchanged
      case nil: .removed
      default: .replaced
      }
    return ProgramUpdate(try SidecarDriver.Configuration(new).program(), addressChange: addressChange) {
      self.state.withLock { $0.configuration = $0.configuration.withDkronValues(of: new) }
      let changed = changes.map(\.description).joined(separator: ", ")
      self.logger.info("program settings changed", metadata: ["file": "\(file.path)", "changed": "\(changed)"])
    }
  }

  private func readDkronFile(of running: AgentConfiguration) async throws(MembershipError) -> AgentConfiguration {
    let loader = environment.makeLoader()
    do {
      return try await BlockingExecutor.run { () throws(ConfigurationProblem) in try loader.readDkronFile(of: running) }
    } catch {
      let place = error.origin.flatMap { $0 == .default ? nil : "\($0): " } ?? ""
      throw MembershipError(
        .configuration, "Dkron's file cannot be used: \(place)\(error.message)", remedy: error.remedy)
    }
  }
}
