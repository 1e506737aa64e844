internal import AgentAPI
internal import AgentConfiguration
internal import JoinDiscovery
internal import JoinMembership
internal import LocalSystem
internal import NodeAddress
internal import PeerDiscovery
internal import SeedDialing
internal import StatusServer
internal import Synchronization

// The side of the agent: it runs the tests of `dkron doctor`, so that its secrets stay in this process.
extension NodeService: ExaminedAgent {
  /// Lets one command run at a time, because its tests share descriptors and memory with gossip.
  private static let doctorTurns: Turns = .init()

  func status() async -> JoinStatus? { await joinStatus() }
  func memberList() async -> [Member]? { try? await runningNode?.driver.members() }

  func diagnose(_ request: DoctorRequest) async throws -> any Encodable & Sendable {
    let turn: Turns.Turn? = await Self.doctorTurns.take()
    defer { withExtendedLifetime(turn) {} }
    try Task.checkCancellation()

    let running: AgentConfiguration = configuration
    let given = GivenSettings(request, agent: environment)
    var doctor = Doctor(
      environment: given.environment, dataDirectory: running[Settings.dataDirectory], agent: self,
      dialLimit: max(SeedDialer.defaultLimit / 2, 1))
    let tested: AgentConfiguration
    if given.isEmpty {
      tested = running
      await doctor.checkFile(of: running, in: environment)
    } else {
      tested = try await given.applied(to: running)
    }
    let changed: [String] = running.differences(to: tested)
    if !changed.contains(Settings.bindAddress.key), !changed.contains(Settings.advertiseAddress.key) {
      doctor.addresses = runningNode?.addressMonitor?.addresses
    }
    doctor.diagnosis.examinesAgent = true
    do {
      try await doctor.run(request.entries, with: tested)
    } catch let failure as CommandFailure {
      throw GivenSettings.rejection(for: failure)
    }

    let status: JoinStatus = await joinStatus()
    let others: [String] = changed + (request.entries.isEmpty ? [] : ["entries"])
    var diagnosis: Diagnosis = doctor.diagnosis
    diagnosis.add(status, isTrial: !others.isEmpty)
    diagnosis.addFailures(among: await memberList() ?? [])
    diagnosis.settings =
      "those of the running agent '\(status.node)'"
      + (others.isEmpty ? "" : ", with your \(others.joined(separator: ", "))")
    return diagnosis
  }
}

extension Doctor {
  /// Reports changes in the files of a running agent that it does not use yet.
  fileprivate mutating func checkFile(of running: AgentConfiguration, in environment: CommandEnvironment) async {
    do {
      let stored = try await environment.load(flags: running.arguments.flags, configFile: running.arguments.configFile)
      let changed: [String] = running.differences(to: stored)
      if changed.isEmpty { return }
      let isReloadable: Bool = changed.allSatisfy { Settings.named($0)?.isReloadable == true }
      diagnosis.warnings.append(
        "the agent does not use the new value of \(changed.joined(separator: ", ")) yet; "
          + (isReloadable ? "run '\(ProgramName.current) reload'" : "restart it"))
    } catch {
      for problem in error.problems { report("configuration", problem) }
      diagnosis.warnings.append("the agent still uses its earlier settings, and would not start with the present ones")
    }
  }
}

extension AgentConfiguration {
  /// Returns the keys with another value. The `data-dir` only tells which agent is meant, however it is written.
  fileprivate func differences(to other: AgentConfiguration) -> [String] {
    changes(to: other).map(\.key).filter { $0 != Settings.dataDirectory.key }
  }
}
