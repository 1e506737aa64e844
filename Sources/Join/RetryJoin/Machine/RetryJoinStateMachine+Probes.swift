import HashTreeCollections
import JoinMembership
import JoinPrimitives

// The back-off protects the APIs behind the entries, but a connect costs almost nothing. So between two attempts, the
// loop probes the seeds that were down, and dials one as soon as it is up. Probes are neither logged nor counted.
// After the loss of a member, it does the same between two rejoin checks, and so notices the end of a partition.
extension RetryJoinStateMachine {
  private static var probeInterval: Duration { .milliseconds(750) }

  mutating func recordForProbes(_ outcome: SeedOutcome, from origins: [SeedOrigin], _ now: Instant) {
    guard !origins.isEmpty, !isJoined || isProbing(now) else { return }
    downSeeds?.add(outcome, from: origins)
    scheduleProbe(now)
  }

  private func isProbing(_ now: Instant) -> Bool {
    switch phase {
    case .waiting: true
    case .joined(let joined): joined.check.probeEnd.map { now < $0 } ?? false
    case .idle, .attempting, .exhausted, .stopped: false
    }
  }

  mutating func scheduleProbe(_ now: Instant) {
    guard isProbing(now), downSeeds?.isEmpty == false, timers[.probe] == nil else { return }
    timers[.probe] = now.advanced(by: Backoff.spread(Self.probeInterval, using: &random))
  }

  mutating func probeSeeds(_ now: Instant) {
    let members: TreeSet<HostPort> = memberEndpoints
    if isJoined { downSeeds?.remove(where: members.contains) }
    if let next = downSeeds?.next(), !next.isEmpty { send(.probe(next)) }
    scheduleProbe(now)
  }

  /// Probes one live member after repeated losses, unless the last probe was a moment ago.
  mutating func probeMember(_ now: Instant) {
    guard downSeeds != nil, timers[.memberProbe] == nil, let seed = memberEndpoints.first.flatMap(Seed.init(saved:)),
      losses.beginProbe(of: seed.endpoint, at: now)
    else { return }
    timers[.memberProbe] = now.advanced(by: RepeatedLosses<Instant>.probeInterval)
    send(.probe([seed]))
  }

  mutating func handleProbe(of seed: Seed, isUp: Bool, _ now: Instant) {
    losses.endProbe(of: seed.endpoint, isUp: isUp)
    guard let origins = downSeeds?.finish(seed, isUp: isUp), isProbing(now) else { return }
    if case .joined(var joined) = phase {
      if memberEndpoints.contains(seed.endpoint) { return }
      if case .probing(let end) = joined.check { joined.check = .dialing(probeEnd: end) }
      phase = .joined(joined)
    }
    seeds.addAgain(seed, from: origins)
    gatherSeeds(now)
  }
}

/// The seeds of an attempt or rejoin check that may not have started yet, or were too busy. They are probed in turns.
struct DownSeeds: Sendable {
  private struct Record: Sendable {
    let seed: Seed
    let origins: [SeedOrigin]
    let hasTimedOut: Bool
  }

  /// The most seeds. Further ones wait for the next attempt.
  static let limit: Int = 1024

  /// The most probes at the same time.
  private let probeLimit: Int
  private var waiting: [Record] = []
  private var probing: [HostPort: Record] = [:]
  /// Each seed is added once. One that accepts connections and still fails is thus dialed only one more time.
  private var added: Set<HostPort> = []

  init(probeLimit: Int = 16) {
    self.probeLimit = probeLimit
  }

  var isEmpty: Bool { waiting.isEmpty && probing.isEmpty }

  /// The running probes that should end in a moment, since their machines have answered the dial.
  var expected: [HostPort] { probing.filter { !$0.value.hasTimedOut }.map(\.key) }

  /// Adds a seed whose dial has failed, unless it belongs to another cluster.
  mutating func add(_ outcome: SeedOutcome, from origins: [SeedOrigin]) {
    switch outcome.result {
    case .refused, .timedOut, .failed:
      guard added.count < Self.limit, added.insert(outcome.seed.endpoint).inserted else { return }
      waiting.append(Record(seed: outcome.seed, origins: origins, hasTimedOut: outcome.result == .timedOut))
    case .joined, .notNeeded, .thisNode, .otherCluster: break
    }
  }

  /// Removes the seeds that have become members.
  mutating func remove(where isMember: (HostPort) -> Bool) {
    waiting.removeAll { isMember($0.seed.endpoint) }
  }

  /// Returns the seeds to probe now.
  mutating func next() -> [Seed] {
    let next: [Record] = Array(waiting.prefix(probeLimit - probing.count))
    waiting.removeFirst(next.count)
    for record in next { probing[record.seed.endpoint] = record }
    return next.map(\.seed)
  }

  /// Records the result of a probe. If the seed is up, returns its origins.
  mutating func finish(_ seed: Seed, isUp: Bool) -> [SeedOrigin]? {
    guard let record = probing.removeValue(forKey: seed.endpoint) else { return nil }
    if isUp { return record.origins }
    waiting.append(record)
    return nil
  }
}
