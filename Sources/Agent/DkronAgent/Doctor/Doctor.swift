internal import AgentAPI
package import AgentConfiguration
internal import GossipMembership
internal import JoinDiscovery
internal import JoinMembership
internal import JoinPrimitives
internal import LocalSystem
internal import Logging
internal import NodeAddress
internal import PeerDiscovery
internal import PeerGossip
internal import RetryJoin
internal import SeedDialing
internal import SidecarMembership
internal import Synchronization

/// Finds out why a node would not join, or its cluster does not work. It needs no agent, and changes no cluster.
package struct Doctor {
  /// The most seeds that are tested.
  private static let seedLimit: Int = 4096
  /// The usual port of the agent that `membership: serf` controls.
  private static let serfPort: UInt16 = 7946

  private let environment: CommandEnvironment = .init()
  private let progress: (String) -> Void
  var diagnosis: Diagnosis = .init()

  /// Runs all checks. Without arguments, it takes the entries from the configuration.
  ///
  /// - Parameter progress: receives a few words about the current step.
  package static func diagnose(
    _ arguments: [String], flags: [FlagValue], configFile: String?, progress: @escaping (String) -> Void
  ) async throws -> Diagnosis {
    var doctor = Doctor(progress: progress)
    do {
      try await doctor.run(arguments, flags: flags, configFile: configFile)
    } catch let failure as CommandFailure {
      doctor.diagnosis.problems += failure.problems.map { Diagnosis.Problem(kind: "configuration", message: $0) }
    }
    return doctor.diagnosis
  }

  private mutating func run(_ arguments: [String], flags: [FlagValue], configFile: String?) async throws {
    let configuration: AgentConfiguration = try await environment.load(flags: flags, configFile: configFile)
    (diagnosis.config, diagnosis.warnings) = (configuration.file, configuration.warnings)
    diagnosis.membership = configuration[Settings.membership].rawValue
    let entries: [JoinEntry] =
      arguments.isEmpty
      ? configuration.entries.map(\.entry)
      : try await environment.parseEntries(arguments) { diagnosis.warnings.append($0) }
    let dataDirectory: String = try await environment.findDataDirectory(flags: flags, configFile: configFile)
    var examiner: SeedExaminer = try await makeExaminer(configuration, dataDirectory: dataDirectory)
    diagnosis.encrypted = examiner.hasKeys ? examiner.isEncrypted : nil

    let usualPort: UInt16 = configuration[Settings.membership] == .serf ? Self.serfPort : NodeAddresses.defaultPort
    let (lookups, seeds) = await lookUp(entries, port: NodeAddresses.joinPort(in: configuration) ?? usualPort)
    await checkNetwork(configuration, examiner, seeds: seeds)
    var examination: Examination?
    if examiner.hasKeys {
      let file = PeersFile(in: dataDirectory, environment) { configuration }
      examiner.terms.memory = await BlockingExecutor.run { file.load().memory }
      if lookups.allSatisfy({ $0.report.error == nil }) { examiner.terms.found = Set(seeds.map(\.endpoint)) }
      examiner.ownView = await Self.ownView(configuration, dataDirectory: dataDirectory)
      examiner.ownView?.isOfAgent = true
      examination = try await examiner.examine(seeds, limit: SeedDialer.defaultLimit, clock: ContinuousClock()) {
        [progress] in progress("\($0) of \(seeds.count) seeds checked")
      }
    }
    // The address depends on the seeds, but its problems come first.
    let local: LocalNode = await checkAddress(
      configuration, examiner, entries: entries, seeds: seeds, findings: examination?.findings ?? [])
    let missed: [HostPort] = await checkPort(of: local, examiner, seeds: seeds, dataDirectory: dataDirectory)
    if entries.isEmpty {
      report(
        "configuration",
        "there are no entries; set retry-join, add the agent's flags, such as --config, "
          + "or run '\(ProgramName.current) doctor ENTRY'")
    }
    diagnosis.add(lookups)
    guard let examination else { return }
    checkName(of: local, in: examination.clusters)
    // Whoever names only this machine wants to know whether it answers.
    diagnosis.add(examination, missed: missed) { (arguments.isEmpty || seeds.count > 1) && local.isAt($0) }
    progress("checking the members")
    try await checkCluster(
      examiner, examination, from: local, connectTimeout: configuration[Settings.profile].gossip.connectTimeout,
      dataDirectory: dataDirectory)
    if configuration[Settings.membership] == .serf, !examiner.isEncrypted,
      examination.findings.contains(where: { $0.faults.first?.kind == .otherKey })
    {
      diagnosis.warnings.append("the Serf agent's key is not in this configuration; run this again with --encrypt")
    }
  }

  mutating func report(_ kind: String, _ message: String) {
    diagnosis.problems.append(Diagnosis.Problem(kind: kind, message: message))
  }

  private mutating func makeExaminer(_ configuration: AgentConfiguration, dataDirectory: String) async throws
    -> SeedExaminer
  {
    let transport = SocketTransport(
      connectTimeout: configuration[Settings.profile].gossip.connectTimeout, outlastsLoss: true,
      clock: ContinuousClock())
    let secrets: SidecarConfiguration = try SidecarDriver.Configuration(configuration).program()
    guard configuration.isSidecar else {
      let file: KeyRingFile? = configuration[Settings.membership] == .gossip ? KeyRingFile(folder: dataDirectory) : nil
      let examiner = await SeedExaminer(for: secrets, file: file, transport: transport)
      if let error = examiner.error { diagnosis.warnings.append("\(error)") }
      return examiner
    }
    progress("reading the program")
    let examiner = try await SeedExaminer(beside: secrets, transport: transport)
    if let error = examiner.error { report("program", "\(error)") }
    return examiner
  }

  /// Looks up all entries at the same time. Returns their reports, and the first seeds by address, each with a port.
  private mutating func lookUp(_ entries: [JoinEntry], port: UInt16) async
    -> (lookups: [(entry: JoinEntry, report: EntryReport)], seeds: [Seed])
  {
    progress("looking up the entries")
    // The reports contain all warnings.
    let discovery = Discovery(logger: Logger(label: "dkron") { _ in SwiftLogNoOpLogHandler() })
    let session: DiscoverySession = discovery.session.with { port }
    let found = FoundSeeds()
    let reports = await withTaskGroup(of: (index: Int, report: EntryReport).self) { group in
      for (index, entry) in entries.enumerated() {
        group.addTask {
          (
            index,
            await session.lookUp(entry, timeout: nil) { found.add($0.seeds.map { $0.withPort(ifMissing: port) }) }
          )
        }
      }
      return await group.reduce(into: []) { $0.append($1) }.sorted { $0.index < $1.index }
    }
    await discovery.closeConnections()
    let (seeds, hasMore) = found.state.withLock { $0 }
    if hasMore { diagnosis.warnings.append("the entries find more seeds; only \(Self.seedLimit) are checked") }
    return (
      reports.map { (entries[$0.index], $0.report) },
      seeds.values.sorted { ($0.address, $0.port ?? 0) < ($1.address, $1.port ?? 0) }
    )
  }

  private final class FoundSeeds: Sendable {
    let state: Mutex<(seeds: [HostPort: Seed], hasMore: Bool)> = Mutex(([:], false))

    func add(_ seeds: [Seed]) {
      state.withLock { state in
        for seed in seeds where state.seeds[seed.endpoint] == nil {
          if state.seeds.count < Doctor.seedLimit { state.seeds[seed.endpoint] = seed } else { state.hasMore = true }
        }
      }
    }
  }
}
