internal import AgentConfiguration
internal import CGlibc
internal import JoinDrivers
internal import JoinMembership
internal import JoinPrimitives
internal import LocalSystem
internal import PeerDiscovery

// The part of `dkron doctor` that runs in the agent. The agent runs the tests itself, so that its secrets never leave
// its process.
extension NodeService: ExaminedAgent {
  /// Ensures that only one `doctor` request runs at a time, because the tests compete with gossip for file descriptors
  /// and memory.
  private static let doctorTurns: Turns = .init()
  /// The maximum number of seeds to test at the same time. Each test uses about 24 KB of memory, and some CPU time on
  /// the agent's threads.
  private static let dialLimit: Int = 256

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
      commands: GivenSettings.commands, dialLimit: max(min(SeedDialer.defaultLimit / 2, Self.dialLimit), 1))
    let tested = try await doctor.choose(between: running, and: given, in: environment, usesKey: usesKey)
    let changed: [String] = running.differences(to: tested)
    let addresses: NodeAddresses? = runningNode?.addressMonitor?.addresses
    doctor.agentTerms = runningNode?.terms
    doctor.agentFacts = observations.localFacts
    doctor.agentEndpoint = addresses?.advertised
    if !changed.contains(Settings.bindAddress.key), !changed.contains(Settings.advertiseAddress.key) {
      doctor.addresses = addresses
    }
    doctor.report.examinesAgent = true
    do {
      try await doctor.run(request.entries, with: tested)
    } catch let failure as CommandFailure {
      throw GivenSettings.rejection(because: given.unusableFile ?? failure.firstCause)
    }
    if doctor.report.hasFailedQuery, let cause = given.unusableFile { throw GivenSettings.rejection(because: cause) }

    let status: JoinStatus = await joinStatus()
    let others: [String] = changed + (request.entries.isEmpty ? [] : ["entries"])
    var report = doctor.report
    report.add(status, isTrial: !others.isEmpty, hasOtherSettings: !changed.isEmpty)
    if report.hasFailedQuery {
      report.note(
        .agent,
        "the lookups have used the agent's variables and files, not yours",
        remedy: "to test with yours, run '\(ProgramName.current) discover ENTRY'")
    }
    report.settings =
      "those of the running agent '\(status.node)'"
      + (others.isEmpty ? "" : ", except for \(others.joined(separator: ", "))")
    // Return the memory that the tests have freed to the operating system. The allocator would otherwise keep it.
    await BlockingExecutor.run { _ = malloc_trim(0) }
    return report.concluded()
  }
}

extension Doctor {
  /// Returns the configuration to test: the running configuration, plus the user's settings if there are any. Also
  /// reports errors and unapplied changes in the agent's configuration files.
  ///
  /// Throws if the agent cannot use the user's settings.
  fileprivate mutating func choose(
    between running: AgentConfiguration, and given: GivenSettings, in own: CommandEnvironment,
    usesKey: (AgentConfiguration) async -> Bool
  ) async throws(RequestRejection) -> AgentConfiguration {
    let (flags, configFile) = running.arguments
    let sources: [String] =
      flags.flatMap(\.texts) + [configFile].compactMap(\.self)
      + Settings.all.compactMap { own.variables[$0.variable] }
    if sources.contains(where: GivenSettings.namesPipe) {
      if given.isEmpty { return running }
      throw .invalid("the agent has read its settings from a pipe, and cannot add yours")
    }
    var mistakes: [CommandFailure.Reason] = []
    do {
      let stored = try await own.load(flags: flags, configFile: configFile)
      try stored.requireMeantSettings()
      if given.isEmpty { await checkEncrypt(of: stored) }
      warnOfChanges(from: running, to: stored, inEffect: await usesKey(stored) ? Settings.encrypt.key : nil)
    } catch {
      mistakes = error.reasons
    }
    do {
      if !given.isEmpty {
        let tested = try await given.applied(to: running).withDkronValues(of: running)
        await checkEncrypt(of: tested)
        return tested
      }
    } catch {
      if mistakes.isEmpty { throw error }
      report.note(.agent, "your settings were not tested, since the agent's own have a mistake")
    }
    report.findings += mistakes.map { Finding(.configuration, $0) }
    if !mistakes.isEmpty {
      // Give one of the configuration errors the subject `.settings`, so that it explains the finding about a failed
      // reload.
      report.findings[report.findings.count - 1].about = [.settings]
      report.note(.agent, "the agent still uses its earlier settings, and would not start with the present ones")
    }
    return running
  }

  /// Adds pending findings for settings that have changed in the agent's files, but that the running agent does not use
  /// yet. `inEffect` is the key of a changed setting that is already in use, and needs no finding.
  private mutating func warnOfChanges(
    from running: AgentConfiguration, to stored: AgentConfiguration, inEffect: String?
  ) {
    if let warning = stored.warningAboutDkronValues(unusedBy: running) {
      report.findings.append(Finding(.notApplied, warning, severity: .pending))
    }
    let changed = running.differences(to: stored.withDkronValues(of: running)).filter { $0 != inEffect }
    if changed.isEmpty { return }
    let isReloadable: Bool = changed.allSatisfy { Settings.named($0)?.isReloadable == true }
    report.findings.append(.notApplied(changed, needsRestart: !isReloadable))
  }
}

extension AgentConfiguration {
  /// Returns the keys of the settings whose values differ in `other`.
  ///
  /// `data-dir` is left out. It only selects the agent, and the same directory can be written in different ways.
  fileprivate func differences(to other: AgentConfiguration) -> [String] {
    changes(to: other).map(\.key).filter { $0 != Settings.dataDirectory.key }
  }
}
