import JoinDiscovery
import JoinPrimitives
import JoinTestKit
import LocalSystem

@testable import JoinMembership
@testable import RetryJoin

/// A state machine with its own time, and all actions that it has returned.
struct TestLoop {
  var machine: RetryJoinStateMachine<ManualClock.Instant>
  private(set) var now = ManualClock.Instant()
  private(set) var actions: [RetryJoinAction] = []
  /// A timer that is set to this time does not count as the next one.
  var mutedTime: ManualClock.Instant?

  init(
    _ entries: [String] = ["a"], _ configuration: RetryJoinConfiguration = RetryJoinConfiguration(), seed: UInt64 = 1
  ) {
    machine = RetryJoinStateMachine(
      entries: entries.map(LoopEntry.init(text:)), configuration: configuration, checksSeeds: true, seed: seed, now: now
    )
  }

  /// Returns a loop that has started and knows this node.
  static func started(
    _ entries: [String] = ["a"], _ configuration: RetryJoinConfiguration = RetryJoinConfiguration(), seed: UInt64 = 1,
    local: LocalNode = .sample
  ) -> TestLoop {
    var loop = TestLoop(entries, configuration, seed: seed)
    loop.send(.started)
    loop.send(.local(local))
    return loop
  }

  /// Sends an event, and returns the new actions. If the loop asks for the saved peers, the answer is that there are
  /// none. With `answersSavedPeers: false`, the test answers itself.
  @discardableResult
  mutating func send(_ event: RetryJoinEvent, answersSavedPeers: Bool = true) -> [RetryJoinAction] {
    let new = machine.handle(event, now: now)
    actions += new
    return answersSavedPeers && new.contains(.readSavedPeers) ? new + send(.savedPeers([])) : new
  }

  mutating func advance(by duration: Duration) {
    now = now.advanced(by: duration)
  }

  /// Advances the time to a timer, and fires it. Does nothing if the timer is not set.
  @discardableResult
  mutating func fire(_ timer: RetryJoinTimer, answersSavedPeers: Bool = true) -> [RetryJoinAction] {
    guard let time = machine.timers[timer] else { return [] }
    now = max(now, time)
    return send(.timerFired(timer), answersSavedPeers: answersSavedPeers)
  }

  mutating func clearActions() {
    actions = []
  }

  var nextTimer: (timer: RetryJoinTimer, at: ManualClock.Instant)? {
    let times = machine.timers
    let timers = RetryJoinTimer.allCases.compactMap { timer in times[timer].map { (timer: timer, at: $0) } }
    return timers.filter { $0.at != mutedTime }.min { $0.at < $1.at }
  }

  /// Returns the time until a timer fires; nil if it is not set.
  func remaining(_ timer: RetryJoinTimer) -> Duration? {
    machine.timers[timer].map { now.duration(to: $0) }
  }

  /// Reports seeds from the running lookup of an entry, and lets the loop dial them.
  @discardableResult
  mutating func findSeeds(_ index: Int, _ seeds: [Seed]) -> [RetryJoinAction] {
    let new = send(.page(index, seeds))
    return new + fire(.gather)
  }

  /// Reports seeds as `findSeeds` does, and ends the lookup without an error.
  @discardableResult
  mutating func answer(_ index: Int, _ seeds: [Seed] = []) -> [RetryJoinAction] {
    let new = seeds.isEmpty ? [] : findSeeds(index, seeds)
    return new + send(.lookupFinished(index, EntryReport(entry: "", found: seeds.count)))
  }

  /// Ends the lookup of an entry with an error.
  @discardableResult
  mutating func fail(_ index: Int, _ error: DiscoveryError = .unreachable) -> [RetryJoinAction] {
    send(.lookupFinished(index, EntryReport(entry: "", found: 0, error: error)))
  }

  /// Ends the dials of these seeds with a result.
  mutating func finish(_ seeds: [Seed], _ result: DialResult) {
    for seed in seeds { send(.seedOutcome(SeedOutcome(seed, result))) }
  }

  /// Ends the dial of a seed with an obstacle.
  mutating func block(_ seed: Seed, _ obstacle: JoinObstacle, side: SeedSide? = nil, run: Int? = nil) {
    var verdict = JoinVerdict(.join, name: "seed")
    verdict.wait(for: obstacle)
    verdict.side = side
    verdict.run = run
    if obstacle == .unreadSeeds { verdict.pause = .seconds(10) }
    send(.seedOutcome(SeedOutcome(seed, obstacle.result()), verdict))
  }

  /// Reports the other live members of the server at host 1.
  mutating func list(_ others: [Member]) {
    let live = LiveMembers(among: others)
    send(.census(Census(local: .server(1), others: live)))
    send(.members(live: live.count, at: live.endpoints))
  }

  func terms(_ seed: Seed) -> JoinTerms { machine.terms(for: seed, at: now) }

  /// Returns the indices of the entries whose lookups these actions start.
  func lookups(in actions: [RetryJoinAction]) -> [Int] {
    actions.compactMap { if case .startLookup(let index) = $0 { index } else { nil } }
  }

  /// Advances the time until this node takes part in a rejoin check, and returns the actions.
  @discardableResult
  mutating func beginRejoinCheck() -> [RetryJoinAction] {
    for _ in 0..<200 {
      let new = fire(.rejoinCheck)
      if !lookups(in: new).isEmpty { return new }
    }
    return []
  }

  var reports: [AttemptReport] {
    actions.compactMap { if case .report(let report) = $0 { report } else { nil } }
  }

  var dials: [[Seed]] {
    actions.compactMap { if case .dial(let seeds) = $0 { seeds } else { nil } }
  }

  var warnings: [LoopWarning] {
    actions.compactMap { if case .warn(let warning) = $0 { warning } else { nil } }
  }

  /// The error of a loop that has given up.
  var exhaustion: RetryJoinExhausted? {
    actions.compactMap { if case .giveUp(let error) = $0 { error } else { nil } }.last
  }

  var status: RetryJoinStatus { machine.status(at: now) }
  var phase: RetryJoinStatus.Phase { status.phase }
}

extension LoopEntry: ExpressibleByStringLiteral {
  /// Creates an entry whose identity and label are this text.
  init(text: String) {
    let kind = (try? JoinEntry.parse(text)).map { LoopEntry($0, registry: ProviderRegistry([]), environment: [:]).kind }
    self.init(identity: text, kind: kind ?? .other, label: text)
  }

  package init(stringLiteral text: String) { self.init(text: text) }
}

extension LocalNode {
  /// A node at 10.0.0.1:8946 whose join port is 8946.
  static let sample = LocalNode(
    joinPort: 8946, addresses: LocalAddresses(bound: HostPort(Seed.host(1).address, port: 8946))
  )
}

extension Seed {
  /// Returns a seed with the address 10.0.0.`number`.
  static func host(_ number: UInt8, port: UInt16? = nil, isReady: Bool = true) -> Seed {
    Seed(IPAddress(bytes: [10, 0, 0, number]) ?? .loopbackV4, port: port, isReady: isReady)
  }
}

extension Member {
  static func worker(_ host: UInt8, tags: [String: String] = ["role": "dkron"]) -> Member {
    Member(name: "n\(host)", address: Seed.host(host).address, port: 8946, tags: tags)
  }

  static func server(_ host: UInt8) -> Member {
    worker(host, tags: ["role": "dkron", "server": "true", "expect": "3"])
  }
}

extension SeedSide {
  /// Returns an unknown side with a number of servers, of three that it expects.
  static func of(servers count: Int) -> SeedSide? {
    RaftGroup(of: .server(1)).map {
      SeedSide(
        group: $0, servers: [], size: count, isCluster: count >= 3, isToldByServer: true, listsThisNode: false,
        isStranger: false, isFamiliar: false, hasLoneLeader: false)
    }
  }
}

extension ExchangeResult {
  static func refusal(of strangers: [Member]) -> ExchangeResult {
    var verdict = JoinVerdict(.refuse(.twoClusters(.dkron, own: [], seed: [], .merge)))
    verdict.strangers = strangers.map(KnownNode.init)
    return ExchangeResult(.otherCluster(reason: "two clusters"), verdict)
  }
}

extension DiscoveryError {
  static let unreachable = DiscoveryError(.unreachable, in: "dns", "x is not resolvable yet", remedy: "check the name")
  static let refusedToken = DiscoveryError(.denied, in: "aws", "the key was refused", remedy: "check the key")
  /// The refusal of a password.
  static let denied = {
    var error = refusedToken
    error.mayLockAccount = true
    return error
  }()
  static let refusedProxyPassword = {
    var error = DiscoveryError(.proxy, in: "aws", "the proxy answered 407", remedy: "check its password")
    error.mayLockAccount = true
    return error
  }()
  static let missingFile = DiscoveryError(.configuration, in: "aws", "/run/key does not exist", remedy: "create it")
  static let throttled = DiscoveryError(.throttled, in: "aws", "too many calls", remedy: "wait")
  static func throttled(for wait: Duration) -> DiscoveryError {
    DiscoveryError(.throttled, in: "aws", "too many calls", remedy: "wait", retryAfter: wait)
  }
}
