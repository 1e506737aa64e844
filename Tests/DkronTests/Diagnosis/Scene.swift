import JoinDiscovery
import JoinMembership
import JoinPrimitives
import JoinTestKit

@testable import DkronAgent
@testable import PeerGossip
@testable import RetryJoin

/// An agent beside one node of a `Cluster`. Its loop and its watches are the real ones, with a time of their own.
struct Scene {
  enum Lookup {
    case hosts([UInt8])
    /// Hosts that the defaults of `addr_type` and `region` have selected.
    case hostsByDefault([UInt8])
    case noMachine
    case failure(DiscoveryError)
  }

  let node: String
  var cluster = Cluster()
  /// The result of each entry. One that is missing here is an address.
  var lookups: [String: Lookup] = [:]
  /// The result of dialing a host. Otherwise, a live machine accepts the node, and any other address times out.
  var dials: [UInt8: DialResult] = [:]
  /// What the tests of `doctor` find at a host, if that is more than the result of a dial says.
  var faults: [UInt8: SeedFault] = [:]
  /// What the tests of `doctor` find about this node.
  var ownFaults: [Finding] = []
  /// What the agent knows about itself, and what its driver has found.
  var seen = Observations()
  var driverFindings: [Finding] = []
  /// Whether the node has joined the others, or one of them has joined it.
  var hasJoined = false
  let log = LogCapture()

  private let entries: [String]
  private var loop: RetryJoinStateMachine<ManualClock.Instant>
  private var attemptLog: AttemptLog
  private var votes = LeadershipWatch()
  private var ports = RPCWatch()
  private var watch = FindingWatch()
  private var time = Duration.zero
  private var hasStarted = false
  private var listed: [Member] = []

  init(on node: String, entries: [String], configuration: RetryJoinConfiguration) {
    self.node = node
    self.entries = entries
    attemptLog = AttemptLog(logger: log.logger)
    let loopEntries = entries.map { text in
      LoopEntry(identity: text, kind: (try? HostPort(parsing: text)).map(LoopEntry.Kind.host) ?? .other, label: text)
    }
    loop = RetryJoinStateMachine(entries: loopEntries, configuration: configuration, seed: 1, now: .init())
  }

  var status: JoinStatus {
    let phase: JoinStatus.Phase =
      switch observations.loop?.phase {
      case .joined: .joined
      case .alone: .alone
      case .idle: .standalone
      case .exhausted: .exhausted
      default: .trying
      }
    return JoinStatus(node: node, membership: "sidecar", phase: phase, seen: observations, watch: watch, at: time)
  }

  /// What `doctor` makes of its own tests of the entries, the seeds, the members and the votes, and of the agent.
  var doctorReport: DoctorReport {
    var report = DoctorReport(node: .init(name: node, address: ""), findings: ownFaults)
    if entries.isEmpty { report.fail(.configuration, "there are no entries", remedy: "set retry-join") }
    for entry in entries {
      guard let parsed = (try? JoinEntry.parse(entry)) ?? (try? JoinEntry.parse("a.example")) else { continue }
      report.add([(entry: parsed, report: lookup(of: entry))])
    }
    report.add(
      examination, listed: Set(entries.filter { lookups[$0] == nil }.flatMap(hosts).map { Self.seed($0).endpoint })
    ) { _ in false }
    if seen.membershipError == nil {
      let called = view.live.values.filter { $0.name != node && view.node?.calls($0) == true }
      let closed = called.filter { cluster.machines[$0.name]?.isRPCOpen == false }.sorted { $0.name < $1.name }
      let fault = SeedFault(.rpcBlocked, "", Explanation("timed out"))
      report.add(closed.map { MemberResult(member: $0, fault: fault) }, isRPCInDoubt: false)
      for group in ServerGroup.all(in: view) {
        let leadership = Leadership(group, answers: cluster.answers(of: group, to: node))
        report.add(leadership, of: view, agent: status, local: observations.localFacts)
      }
    }
    report.add(status, isTrial: false)
    return report.concluded()
  }

  private var examination: Examination {
    let hosts = Set(entries.flatMap(hosts)).subtracting([cluster.machines[node]?.host ?? 0]).sorted()
    var examination = Examination(
      seeds: hosts.map { host in
        let fault = faults[host] ?? answer(of: host).fault.flatMap { $0.isDown ? $0 : nil }
        let name = cluster.machines.first { $0.value.host == host }?.key
        return Examination.SeedResult(
          address: Self.seed(host).endpoint, node: fault == nil ? name.flatMap(cluster.member) : nil,
          faults: [fault].compactMap(\.self), isComplete: true)
      })
    examination.add(view)
    return examination
  }

  /// Lets time pass. The agent looks every 5 s.
  mutating func pass(seconds: Int) {
    if !exchange(&hasStarted, with: true) { send(.started) }
    for _ in 0..<seconds / 5 {
      let end = time + .seconds(5)
      listMembers()
      while let (timer, due) = loop.nextTimer, ManualClock.Instant().duration(to: due) <= end {
        time = max(time, ManualClock.Instant().duration(to: due))
        send(.timerFired(timer))
        listMembers()
      }
      (time, cluster.time) = (end, end)
      look()
    }
  }

  private var now: ManualClock.Instant { ManualClock.Instant().advanced(by: time) }

  private var view: ClusterView {
    ClusterView((hasJoined ? cluster.machines.keys.sorted() : [node]).compactMap(cluster.member), of: node)
  }

  private var observations: Observations {
    var observations = seen
    observations.loop = loop.status(at: now)
    return observations
  }

  private mutating func look() {
    let view = view
    votes.update(view, memory: ClusterMemory())
    ports.update(view)
    for group in votes.advance(to: time) {
      let runs = ServerRuns(ownStarts: 0, joinTimes: group.live.map { cluster.machines[$0.name]?.restarts })
      votes.record(cluster.answers(of: group, to: node), of: group.id, runs: runs, at: time)
    }
    for member in ports.advance(to: time, in: votes.leaderships.first) {
      let isOpen = cluster.machines[member.name]?.isRPCOpen == true
      ports.record(isOpen ? .open : .closed("timed out"), of: member, at: time)
    }
    seen.leaderships = seen.membershipError == nil ? votes.leaderships : []
    seen.changingLeaders = votes.changingLeaders
    seen.failedMembers.update(view, at: time)
    let haveAllSeedsFailed = observations.loop?.seedsIfAllFail != nil
    seen.failedMembers.advance(to: time, haveAllSeedsFailed: haveAllSeedsFailed)
    let mixture = view.node?.isDkronServer == true ? Finding.mixedVersions(in: view) : nil
    seen.tested = driverFindings + ports.findings + [mixture].compactMap(\.self)
    for change in watch.update(with: observations.findings, at: time) { change.log(to: log.logger) }
  }

  private mutating func listMembers() {
    let others = view.live.values.filter { $0.name != node }.sorted { $0.name < $1.name }
    guard exchange(&listed, with: others) != others else { return }
    let live = LiveMembers(among: others)
    send(.census(Census(local: view.node, others: live)))
    send(.members(live: live.count, at: live.endpoints))
  }

  private mutating func send(_ event: RetryJoinEvent) {
    for action in loop.handle(event, now: now) {
      switch action {
      case .askLocal: send(.local(LocalNode(cluster.member(node))))
      case .readSavedPeers: send(.savedPeers([]))
      case .startLookup(let index): lookUp(index)
      case .dial(let seeds):
        for seed in seeds {
          let result = dial(seed.address.bytes[3])
          if result.isJoined { hasJoined = true }
          send(.seedOutcome(SeedOutcome(seed, result)))
        }
      case .report(let report): attemptLog.write(report)
      case .reportSeeds(let seeds, let assumedPort): attemptLog.failures.write(seeds.failures, assumedPort: assumedPort)
      case .warn(let warning): attemptLog.write(warning)
      default: break
      }
    }
  }

  private mutating func lookUp(_ index: Int) {
    let seeds = hosts(of: entries[index]).map(Self.seed)
    if !seeds.isEmpty { send(.page(index, seeds)) }
    let report = lookup(of: entries[index])
    attemptLog.failures.write(report, of: loop.status(at: now).entries[index].source)
    send(.lookupFinished(index, report))
  }

  private func lookup(of entry: String) -> EntryReport {
    switch lookups[entry] {
    case .failure(let error): EntryReport(entry: entry, found: 0, error: error)
    case .noMachine:
      EntryReport(
        entry: entry, found: 0, rowCount: 0, explanation: "check the spelling of the tag", listsMachines: true)
    case .hostsByDefault(let hosts): .withDefaults(found: hosts.count, entry: entry)
    case .hosts, nil: EntryReport(entry: entry, found: hosts(of: entry).count)
    }
  }

  private func hosts(of entry: String) -> [UInt8] {
    switch lookups[entry] {
    case .hosts(let hosts), .hostsByDefault(let hosts): hosts
    case .noMachine, .failure: []
    case nil: entry.split(separator: ".").suffix(1).compactMap { UInt8($0) }
    }
  }

  private func dial(_ host: UInt8) -> DialResult {
    seen.membershipError.map { .failed(.general($0.cause, remedy: $0.remedy)) } ?? answer(of: host)
  }

  private func answer(of host: UInt8) -> DialResult {
    let name = cluster.machines.first { $0.value.host == host && $0.value.status == .alive }?.key
    return dials[host] ?? name.map { .joined(name: $0) } ?? .timedOut
  }

  private static func seed(_ host: UInt8) -> Seed {
    Seed(IPAddress(bytes: [10, 0, 0, host]) ?? .loopbackV4, port: 8946)
  }
}
