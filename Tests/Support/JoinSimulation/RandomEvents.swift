import JoinDiscovery
import JoinMembership
import JoinPrimitives
import RetryJoin

/// The random parts of an `EventSequence`. Each seed has its own rates, so that some loops never join, and some always.
struct RandomEvents {
  private static let codes: [DiscoveryError.Code] = [
    .configuration, .noCredentials, .denied, .throttled, .unreachable, .proxy, .timedOut, .cancelled, .badResponse,
    .serverFault,
  ]

  private var random: SeededGenerator
  /// The chance of an event that the loop has not asked for.
  private(set) var unrest: Double = 0
  /// The chance that an open action is answered before time passes.
  private(set) var promptness: Double = 0
  private var errorRate: Double = 0
  private var joinRate: Double = 0
  private var obstacleRate: Double = 0
  /// The number of hosts. The first is this node.
  private var hostCount: Int = 0
  private var isServer: Bool = false
  private var programStarts: Int = 0

  init(seed: UInt64) {
    random = SeededGenerator(seed: seed)
    unrest = pick([0.01, 0.05, 0.15])
    promptness = pick([0.6, 0.9, 0.98])
    errorRate = pick([0, 0.1, 0.5, 0.9])
    joinRate = pick([0, 0, 0.05, 0.4])
    obstacleRate = pick([0, 0.1, 0.4, 0.9])
    hostCount = pick([1, 3, 8, 24])
    isServer = chance(0.3)
    programStarts = pick([0, 1, 1])
  }

  mutating func chance(_ share: Double) -> Bool { random.fraction() < share }
  mutating func number(below limit: Int) -> Int { Int.random(in: 0..<limit, using: &random) }
  private mutating func pick<Choice>(_ all: [Choice]) -> Choice { all[number(below: all.count)] }

  mutating func pause() -> Duration { random.duration(from: .zero, to: .seconds(pick([0.02, 0.3, 3, 3, 20, 200]))) }

  // MARK: - The configuration

  mutating func configuration() -> RetryJoinConfiguration {
    if chance(0.1) { return .oneShot(timeout: .seconds(pick([2, 30]))) }
    return RetryJoinConfiguration(
      interval: .seconds(pick([0.2, 5, 30])), maxAttempts: pick([0, 0, 1, 3]), deadline: .seconds(pick([0, 0, 5, 60])),
      onExhausted: pick(RetryJoinConfiguration.ExhaustedPolicy.allCases),
      rejoinInterval: .seconds(pick([0, 15, 15, 900])))
  }

  /// Returns entries, of which two may have the same identity.
  mutating func entries() -> [LoopEntry] {
    (0..<pick([0, 1, 1, 2, 2, 2, 3, 3, 5])).map { _ in
      let index = number(below: 5)
      let kinds: [LoopEntry.Kind] = [.other, .other, .dnsQuery, .host(Self.seed(2).endpoint), .other]
      return LoopEntry(identity: "\(index)", kind: kinds[index], label: "entry \(index)")
    }
  }

  mutating func memory() -> ClusterMemory {
    var memory = ClusterMemory()
    for seed in seeds() { memory.peers.insert(seed.withPort(ifMissing: 8946).endpoint) }
    for peer in memory.peers { memory.peerNames[peer] = "\(peer)" }
    if chance(0.3) { memory.servers.add((2...4).map { (KnownNode(Self.member($0, isServer: true)), 0) }) }
    return memory
  }

  // MARK: - Answers

  mutating func localNode() -> LocalNode {
    LocalNode(
      joinPort: chance(0.85) ? 8946 : nil, usualPort: chance(0.2) ? 7946 : nil,
      addresses: LocalAddresses(bound: Self.seed(1).endpoint))
  }

  mutating func seeds() -> [Seed] {
    (0..<number(below: hostCount + 1)).map { _ in
      Seed(Self.seed(1 + number(below: hostCount)).address, port: chance(0.7) ? 8946 : nil, isReady: chance(0.9))
    }
  }

  mutating func report() -> EntryReport {
    EntryReport(
      entry: "entry", found: pick([0, 0, 2]), warnings: chance(0.1) ? ["warning \(number(below: 20))"] : [],
      error: chance(errorRate) ? error() : nil, hasSkippedPages: chance(0.15), listsMachines: chance(0.4))
  }

  private mutating func error() -> DiscoveryError {
    var error = DiscoveryError(
      pick(Self.codes + [.throttled, .unreachable]), in: "cloud", "failed", remedy: "wait",
      retryAfter: chance(0.15) ? .seconds(pick([1, 40, 5000])) : nil)
    error.mayLockAccount = [.denied, .proxy].contains(error.code) && chance(0.5)
    error.isMissingName = error.code == .unreachable && chance(0.7)
    return error
  }

  mutating func outcome(of seed: Seed) -> (SeedOutcome, JoinVerdict?) {
    if chance(joinRate) {
      return (SeedOutcome(seed, .joined(name: "peer")), chance(0.5) ? verdict(.join) : nil)
    }
    if chance(obstacleRate) {
      let verdict = obstacle()
      return (SeedOutcome(seed, verdict.obstacle?.result() ?? .refused), verdict)
    }
    let results: [DialResult] = [
      .refused, .refused, .refused, .timedOut, .timedOut, .notNeeded, .thisNode, .failed(.general("reset")),
      .otherCluster(.otherCluster("another key")),
    ]
    return (SeedOutcome(seed, pick(results)), nil)
  }

  private mutating func obstacle() -> JoinVerdict {
    let one = KnownNode(Self.member(2, isServer: true))
    let other = KnownNode(Self.member(3, isServer: true))
    if chance(0.2) {
      var refusal = verdict(.refuse(pick([.unknownNode, .twoClusters(.dkron, own: [one], seed: [other], .merge)])))
      refusal.strangers = chance(0.5) ? [one, other] : []
      return refusal
    }
    var verdict = verdict(.join)
    verdict.wait(
      for: pick([
        .unreadSeeds, .unreadSeeds, .unreadSeeds, .startingDkron, .silentServer(one),
        .serversMayReturn([one], seed: nil),
        .duplicateName(own: one, seed: other, bothAnswer: chance(0.5)), .ownClusterMayReturn(nil, strangers: [other]),
      ]))
    verdict.pause = .seconds(pick([1, 3, 10]))
    return verdict
  }

  private mutating func verdict(_ answer: JoinVerdict.Answer) -> JoinVerdict {
    var verdict = JoinVerdict(answer, by: pick([.start, .onlyStranger, nil]), name: pick(["n2", "n3", nil]))
    verdict.run = pick([nil, programStarts, programStarts, programStarts + 1])
    return verdict
  }

  // MARK: - Other events

  /// Returns events that the loop has not asked for.
  mutating func surprise() -> [RetryJoinEvent] {
    switch number(below: 16) {
    case 0...6: return members()
    case 7: return [.reloaded(entries(), chance(0.5) ? configuration() : nil)]
    case 8: return [.membersUnknown]
    case 9:
      programStarts += number(below: 2)
      return [.driverRecovered]
    case 10: return [.manualJoin]
    case 11:
      let (outcome, verdict) = outcome(of: Self.seed(1 + number(below: hostCount)))
      return [.manualJoin] + (verdict.map { [.manualOutcome(outcome, $0)] } ?? [])
    case 12: return [.saveFailed]
    // The others come too late, or twice.
    case 13: return [.timerFired(pick(RetryJoinTimer.allCases))]
    case 14: return [.page(number(below: 6), seeds()), .lookupFinished(number(below: 6), report())]
    default:
      let (outcome, verdict) = outcome(of: Self.seed(1 + number(below: hostCount)))
      return [.seedOutcome(outcome, verdict)]
    }
  }

  mutating func members() -> [RetryJoinEvent] {
    let count = chance(0.5 + joinRate / 2) && joinRate + obstacleRate > 0 ? pick([1, 1, 2, 3, 40]) : 0
    let first = 2 + number(below: 2)
    let others = LiveMembers(among: (first..<first + count).map { Self.member($0, isServer: $0 < 5) })
    let census = Census(local: Self.member(1, isServer: isServer), others: others, programStarts: programStarts)
    return [.census(census), .members(live: others.count, at: others.endpoints)]
  }

  private static func seed(_ host: Int) -> Seed {
    Seed(IPAddress(bytes: [10, 0, 0, UInt8(host)]) ?? .loopbackV4, port: 8946)
  }

  private static func member(_ host: Int, isServer: Bool) -> Member {
    let tags = isServer ? ["role": "dkron", "server": "true", "expect": "3"] : ["role": "dkron"]
    return Member(name: "n\(host)", address: seed(host).address, port: 8946, tags: tags)
  }
}
