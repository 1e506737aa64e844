internal import AgentConfiguration
internal import JoinMembership
internal import JoinPrimitives
internal import LocalSystem
internal import Logging
internal import PeerGossip
internal import Synchronization

// A sidecar follows Dkron's file. The driver decides when, and the configuration of the agent then has the new values.
extension NodeService {
  private static let fileCheckInterval: Duration = .seconds(10)

  /// Creates the driver of a sidecar.
  func makeSidecar() throws -> SidecarDriver {
    var settings = SidecarDriver.Configuration(configuration, environment)
    settings.updates = { () async throws(MembershipError) in try await self.readUpdate() }
    return try SidecarDriver(configuration: settings, logger: logger)
  }

  /// Checks that the sidecar could start with Dkron's file, until the task is cancelled.
  ///
  /// A file that is replaced may lose the sidecar's permission. Otherwise, nobody would notice that before a reboot.
  func watchDkronFile() async {
    guard let file = configuration.dkronFile, !GivenSettings.namesPipe(file.path) else { return }
    while await pause(for: Self.fileCheckInterval) {
      var failure: Explanation?
      do {
        let present: AgentConfiguration = try await readDkronFile(of: configuration)
        state.withLock { $0.configuration.updateRepetition(from: present) }
      } catch {
        failure = Explanation(error.message, remedy: error.remedy)
      }
      state.withLock { [failure] in $0.seen.dkronFileError = failure }
    }
  }

  /// Returns the settings in Dkron's file; nil if they are those in use.
  private func readUpdate() async throws(MembershipError) -> ProgramUpdate? {
    let running = configuration
    guard let file = running.dkronFile, !file.keys.isEmpty else { return nil }
    let new = try await readDkronFile(of: running)
    let changes = running.changes(to: new)
    if changes.isEmpty { return nil }
    let addressChange: ProgramUpdate.AddressChange =
      switch new[Settings.sidecarAddress] {
      case running[Settings.sidecarAddress]: .unchanged
      case nil: .removed
      default: .replaced
      }
    let program = try SidecarDriver.Configuration(new, environment).program()
    return ProgramUpdate(program, addressChange: addressChange) {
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
