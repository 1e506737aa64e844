internal import AgentConfiguration
internal import JoinDiscovery
internal import JoinDrivers
internal import JoinMembership
internal import JoinPrimitives
internal import LocalSystem
internal import Logging
internal import PeerDiscovery
internal import PeerGossip
internal import RetryJoin
internal import Synchronization

/// Runs the tests of `dkron doctor`, which find out why a node cannot join or why its cluster does not work. The tests
/// never change a cluster.
///
/// If possible, the tests run inside the running agent, because the agent has the secrets. Otherwise they run in the
/// process of the `doctor` command.
struct Doctor {
  /// The maximum number of seeds to test.
  private static let seedLimit: Int = 4096
  /// The default gossip port of the external Serf agent that is used with `membership: serf`.
  private static let serfPort: UInt16 = 7946
  /// The maximum number of members to test in place of seeds when the agent has no entries.
  private static let memberSeedCount: Int = 3

  let environment: CommandEnvironment
  let dataDirectory: String
  /// The running agent; nil if no agent answers.
  let agent: (any ExaminedAgent)?
  /// Runs the external commands that entries use to find seeds.
  var commands: any CommandRunner = LocalCommandRunner()
  /// The address that the running agent advertises. The settings under test may specify a different address.
  var agentEndpoint: HostPort?
  /// What the running agent knows when it dials a seed, such as the clusters that it remembers. If this is nil, the
  /// remembered clusters are read from the peers file.
  var agentTerms: JoinTerms?
  /// Facts about the running agent that affect the advice about servers; nil if the tests run outside the agent.
  var agentFacts: LocalFacts?
  /// The bind address and the advertised address of the running agent. If this is nil, the tests choose both addresses
  /// the way a starting agent would.
  var addresses: NodeAddresses?
  /// The maximum number of seeds to test at the same time.
  var dialLimit: Int = SeedDialer.defaultLimit
  /// Called with a short description of the current step.
  var progress: (String) -> Void = { _ in }
  var report: DoctorReport = .init()

  /// Runs all tests and adds their results to `report`.
  ///
  /// `arguments` are the entries given on the command line. If there are none, the entries of the configuration are
  /// used.
  mutating func run(_ arguments: [String], with configuration: AgentConfiguration) async throws {
    try await runTests(arguments, with: configuration)
    report.findings = report.findings.map(configuration.explaining)
  }

  private mutating func runTests(_ arguments: [String], with configuration: AgentConfiguration) async throws {
    report.config = configuration.file
    report.findings += configuration.notes
    do {
      try configuration.requireMeantSettings()
    } catch {
      report.findings += error.reasons.map { Finding(.configuration, $0) }
    }
    // An agent checks its files instead, which may have a newer key than its running configuration.
    if !report.examinesAgent { await checkEncrypt(of: configuration) }
    report.membership = configuration[Settings.membership].rawValue
    let entries: [JoinEntry] = arguments.isEmpty ? configuration.entries.map(\.entry) : try await parse(arguments)
    if configuration.isSidecar { progress("reading the members") }
    var examiner = try await SeedExaminer(configuration, dataDirectory: dataDirectory, environment: environment)
    if let error = examiner.error {
      report.findings.append(
        configuration.isSidecar
          ? Finding(.program, error.message, remedy: error.remedy, about: [.program])
          : Finding(.configuration, error.message, remedy: error.remedy, severity: .note))
    }
    report.encrypted = examiner.hasKeys ? examiner.isEncrypted : nil

    let usualPort: UInt16 = configuration[Settings.membership] == .serf ? Self.serfPort : NodeAddresses.defaultPort
    let joinPort = NodeAddresses.joinPort(in: configuration) ?? usualPort
    let (lookups, found) = await lookUp(entries, port: joinPort)
    let seeds: [Seed] = entries.isEmpty ? await memberSeeds() : found
    await checkNetwork(configuration, examiner, seeds: seeds, lookups: lookups.map(\.report))
    var examination: Examination?
    let isStub: Bool = configuration[Settings.membership] == .stub
    if examiner.hasKeys, !isStub {
      examiner.ownView = await ownView(configuration)
      examiner.ownView?.isOfAgent = true
      examiner.ownPort = addresses?.advertisedPort ?? joinPort
      examiner.terms = await terms(configuration, run: examiner.runOfNewAgent)
      examiner.terms.followsWithoutEvidence = configuration[Settings.followWithoutEvidence]
      examiner.terms.lacksLookup = lookups.contains { $0.report.error != nil }
      examination = try await examiner.examine(seeds, limit: dialLimit, clock: ContinuousClock()) {
        [progress] in progress("\($0) of \(seeds.count) seeds checked")
      }
    }
    // Choosing the address requires the results of the seeds. Those results are added to the report only later, so that
    // problems with the address are listed first.
    let local: LocalNode = await checkAddress(
      configuration, examiner, entries: entries, seeds: seeds, results: examination?.seeds ?? [])
    let missed: [HostPort] = await checkPort(of: local, examiner, seeds: seeds)
    if entries.isEmpty, report.isAgentDenied == true {
      report.fail(.configuration, "this command has no entries to test, and may not ask the agent for its own")
    } else if entries.isEmpty, seeds.isEmpty, configuration.signsOfEntries.isEmpty {
      let flags: String = report.examinesAgent ? "" : " add the agent's flags, such as --config,"
      let remedy = "set retry-join,\(flags) or run \(SuggestedCommand.text("doctor ENTRY"))"
      report.fail(.noEntries, "there are no entries", remedy: remedy, about: [.entries])
    }
    report.add(lookups)
    if isStub { await checkPorts(of: seeds, from: local, configuration) }
    guard let examination else { return }
    checkName(of: local, in: examination.clusters)
    let listed: [HostPort] = entries.compactMap { entry in
      if case .host(let seed) = entry.kind { HostPort(host: seed.host, port: seed.port ?? joinPort) } else { nil }
    }
    // A refused connection to this node is normally not a problem, since the node may not be running yet. But if this
    // node is the only seed given on the command line, the user wants to know whether it answers.
    let own = Set(arguments.isEmpty || seeds.count > 1 ? seeds.filter(local.isMeant).map(\.endpoint) : [])
    report.add(examination, listed: Set(listed), missed: missed, isThisNode: own.contains)
    blameProgram(for: examination, failing: examiner.error, on: local, port: joinPort)
    progress("checking the members")
    try await checkCluster(
      examiner, examination, from: local, connectTimeout: configuration[Settings.profile].gossip.connectTimeout)
    guard !examiner.isEncrypted, examination.seeds.contains(where: { $0.faults.first?.kind == .otherKey }) else {
      return
    }
    if configuration[Settings.membership] == .serf {
      report.note(
        .configuration, "the Serf agent's key is not in this configuration", remedy: "run this again with --encrypt")
    } else if agent != nil, !report.examinesAgent {
      report.note(
        .configuration, "the agent may have a key that this command lacks", remedy: "add its --config or --encrypt")
    }
  }

  /// Reports an `encrypt` that the cluster has left behind. `SeedExaminer` reports files that cannot be read.
  mutating func checkEncrypt(of configuration: AgentConfiguration) async {
    guard configuration[Settings.membership] == .gossip, configuration.signsOfKey.isEmpty else { return }
    let file = KeyRingFile(folder: dataDirectory)
    let stored = await BlockingExecutor.run { try? StoredKeys(reading: file, configured: configuration.keyRing) }
    if let error = stored?.objection { report.fail(.configuration, error.message, remedy: error.remedy) }
  }

  /// Returns the entries of the command line, and adds their warnings as notes. An entry that looks like the name of a
  /// file gets no note, because the finding about its failed lookup has that advice.
  private mutating func parse(_ arguments: [String]) async throws -> [JoinEntry] {
    let files = arguments.filter { ConfigurationProblem(fileName: $0) != nil }
    let entries = try await environment.parseEntries(arguments.filter { !files.contains($0) }) {
      report.note(.configuration, $0.cause, remedy: $0.remedy)
    }
    return try await entries + environment.parseEntries(files)
  }

  private func terms(_ configuration: AgentConfiguration, run: ProgramRun) async -> JoinTerms {
    if let agentTerms { return agentTerms }
    let file = PeersFile(in: dataDirectory, environment) { configuration }
    var terms = JoinTerms(memory: await BlockingExecutor.run { file.load().memory })
    terms.run = run
    return terms
  }

  /// Returns a few of the agent's live members, other than the agent itself, to test as seeds.
  ///
  /// An agent without entries can still be in a cluster, because other nodes may have joined it.
  private func memberSeeds() async -> [Seed] {
    guard let agent, let name = await agent.status()?.node, let members = await agent.memberList() else { return [] }
    let others = members.filter { $0.isLive && $0.name != name }.prefix(Self.memberSeedCount)
    return Self.sorted(Set(others.map { Seed($0.address, port: $0.port) }))
  }

  /// Tests the seeds the way `membership: stub` does: a seed passes if its TCP port is open.
  private mutating func checkPorts(of seeds: [Seed], from local: LocalNode, _ configuration: AgentConfiguration) async {
    let dialer = SeedDialer(connectTimeout: configuration[Settings.profile].gossip.connectTimeout, limit: dialLimit)
    var results: [Seed: DialResult] = [:]
    for await outcome in dialer.probe(seeds.filter { !local.isMeant(by: $0) }) {
      results[outcome.seed] = outcome.dialResult
    }
    report.note(
      .configuration,
      "membership stub is only for tests: it counts each open TCP port as a member, and forms no cluster")
    // This node is not dialed, and counts as one that does not run yet.
    let outcomes = seeds.map { SeedOutcome($0, results[$0] ?? .refused) }
    report.add(Examination(outcomes), listed: [], isThisNode: seeds.filter(local.isMeant).map(\.endpoint).contains)
  }

  /// Looks up all entries concurrently. Returns a report for each entry, and up to `seedLimit` seeds sorted by address.
  ///
  /// A seed without a port gets `port`.
  private mutating func lookUp(_ entries: [JoinEntry], port: UInt16) async
    -> (lookups: [(entry: JoinEntry, report: EntryReport)], seeds: [Seed])
  {
    progress("looking up the entries")
    // Discard the log output, because the reports of the entries already contain all warnings.
    let quiet = Logger(label: "dkron") { _ in SwiftLogNoOpLogHandler() }
    let discovery = Discovery(
      environment: environment.variables, files: environment.files, commands: commands, logger: quiet)
    let session: DiscoverySession = discovery.session.with { port }
    let found = Mutex<[HostPort: Seed]>([:])
    let reports = await entries.concurrentMap { entry in
      await session.lookUp(entry) { page in
        found.withLock { found in
          // One seed beyond the limit shows that there are more.
          for seed in page.seeds.map({ $0.withPort(ifMissing: port) }) where found.count <= Self.seedLimit {
            found[seed.endpoint] = found[seed.endpoint] ?? seed
          }
        }
      }
    }
    await discovery.closeConnections()
    let seeds = Self.sorted(found.withLock { Array($0.values) })
    if seeds.count > Self.seedLimit {
      report.note(.lookupWarning, "the entries find more seeds than the \(Self.seedLimit) that are checked")
    }
    return (zip(entries, reports).map { ($0, $1) }, Array(seeds.prefix(Self.seedLimit)))
  }

  private static func sorted(_ seeds: some Sequence<Seed>) -> [Seed] {
    seeds.sorted { ($0.address, $0.port ?? 0) < ($1.address, $1.port ?? 0) }
  }
}
