import HashTreeCollections
import JoinMembership
import JoinPrimitives

/// The seeds of a search that may not have started yet, or were too busy. They are probed in turns.
///
/// The backoff protects the APIs behind the entries, but a connect costs almost nothing. So between two attempts, these
/// seeds are probed, and one is dialed as soon as it is up. After the loss of a member, the same happens between two
/// rejoin checks, which shows the end of a partition. Probes are neither logged nor counted.
struct DownSeeds<Instant: InstantProtocol>: Sendable where Instant.Duration == Duration {
  private struct Record: Sendable {
    let seed: Seed
    let origins: [SeedOrigin]
    let hasTimedOut: Bool
  }

  /// The most seeds. Further ones are left to the next search.
  private static var limit: Int { 1024 }
  private static var probeInterval: Duration { .milliseconds(750) }

  private let canProbe: Bool
  /// The first one is probed next.
  private var inLine: [Record] = []
  private var probing: [HostPort: Record] = [:]
  /// Each seed is added once. One that accepts connections and still fails is thus dialed only one more time.
  private var added: Set<HostPort> = []
  /// Until when a joined node probes; nil if it does not.
  private var end: Instant?
  private(set) var nextProbe: Instant?

  init(canProbe: Bool) {
    self.canProbe = canProbe
  }

  /// The running probes that should end in a moment, since their machines have answered the dial.
  var expected: [HostPort] { probing.filter { !$0.value.hasTimedOut }.map(\.key) }

  /// The most probes at the same time. The entries of a joined node may find many machines that never become members.
  private var probeLimit: Int { end == nil ? 16 : 4 }

  /// Removes all seeds. The probes keep their rhythm.
  mutating func reset(probingUntil end: Instant? = nil) {
    inLine = []
    probing = [:]
    added = []
    self.end = end
  }

  /// Adds a seed whose dial has failed, unless it belongs to another cluster.
  mutating func add(
    _ outcome: SeedOutcome, from origins: [SeedOrigin], for goal: SearchGoal, at now: Instant,
    using random: inout SeededGenerator
  ) {
    guard canProbe, !origins.isEmpty, !goal.isJoined || isProbing(for: goal, at: now) else { return }
    switch outcome.result {
    case .refused, .timedOut, .failed:
      guard added.count < Self.limit, added.insert(outcome.seed.endpoint).inserted else { break }
      inLine.append(Record(seed: outcome.seed, origins: origins, hasTimedOut: outcome.result == .timedOut))
    case .joined, .notNeeded, .thisNode, .otherCluster: break
    }
    planProbe(for: goal, at: now, using: &random)
  }

  mutating func planProbe(for goal: SearchGoal, at now: Instant, using random: inout SeededGenerator) {
    guard isProbing(for: goal, at: now), !inLine.isEmpty || !probing.isEmpty, nextProbe == nil else { return }
    nextProbe = now.advanced(by: Backoff.spread(Self.probeInterval, using: &random))
  }

  mutating func stopProbes() { nextProbe = nil }

  /// Returns the seeds to probe now, and removes those that have become members.
  mutating func probe(
    except members: TreeSet<HostPort>, for goal: SearchGoal, at now: Instant, using random: inout SeededGenerator
  ) -> [Seed] {
    inLine.removeAll { members.contains($0.seed.endpoint) }
    let next = Array(inLine.prefix(probeLimit - probing.count))
    inLine.removeFirst(next.count)
    for record in next { probing[record.seed.endpoint] = record }
    nextProbe = nil
    planProbe(for: goal, at: now, using: &random)
    return next.map(\.seed)
  }

  /// Returns the origins of a seed that is up, if it is still wanted.
  mutating func finishProbe(of seed: Seed, isUp: Bool, for goal: SearchGoal, at now: Instant) -> [SeedOrigin]? {
    guard let record = probing.removeValue(forKey: seed.endpoint) else { return nil }
    if !isUp { inLine.append(record) }
    return isUp && isProbing(for: goal, at: now) ? record.origins : nil
  }

  private func isProbing(for goal: SearchGoal, at now: Instant) -> Bool {
    goal.isJoined ? end.map { now < $0 } ?? false : goal == .betweenAttempts
  }
}
