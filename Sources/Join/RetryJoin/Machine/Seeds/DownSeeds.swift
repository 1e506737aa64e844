import HashTreeCollections
import JoinMembership
import JoinPrimitives

/// The seeds whose dial has failed in this search, perhaps because they had not started yet or were too busy.
///
/// The backoff between attempts protects the APIs behind the entries, but opening a connection costs almost nothing. So
/// between two attempts, these seeds are probed in turn, and each seed is dialed as soon as it is up. After the loss of
/// a member, seeds are also probed between rejoin checks, to detect the end of a network partition. Probes are neither
/// logged nor counted.
struct DownSeeds<Instant: InstantProtocol>: Sendable where Instant.Duration == Duration {
  private struct Record: Sendable {
    let seed: Seed
    let origins: [SeedOrigin]
    let hasTimedOut: Bool
  }

  /// The maximum number of seeds that are tracked. Any further seeds wait for the next search.
  private static var limit: Int { 1024 }
  private static var probeInterval: Duration { .milliseconds(750) }

  private let canProbe: Bool
  /// The seeds that are waiting for a probe. The first element is probed next.
  private var inLine: [Record] = []
  private var probing: [HostPort: Record] = [:]
  /// All seeds that were added in this search, with their origins. A seed is added only once, so a seed that accepts
  /// connections but cannot be joined is dialed only one more time.
  private var added: [HostPort: [SeedOrigin]] = [:]
  /// The time at which a joined node stops probing; nil if it does not probe between rejoin checks.
  private var end: Instant?
  private(set) var nextProbe: Instant?
  var probesDuringAttempts: Bool = false

  init(canProbe: Bool) {
    self.canProbe = canProbe
  }

  /// The seeds whose running probe should end soon, because their last dial failed without timing out.
  var expected: [HostPort] { probing.filter { !$0.value.hasTimedOut }.map(\.key) }

  /// The maximum number of concurrent probes. The limit is lower for a joined node, because its entries may find many
  /// machines that never become members.
  private var probeLimit: Int { end == nil ? 16 : 4 }

  /// Removes the seeds of some origins, by default all. The time of the next probe does not change.
  mutating func reset(probingUntil end: Instant? = nil, where isRemoved: (SeedOrigin) -> Bool = { _ in true }) {
    inLine.removeAll { $0.origins.contains(where: isRemoved) }
    probing = probing.filter { !$0.value.origins.contains(where: isRemoved) }
    added = added.filter { !$0.value.contains(where: isRemoved) }
    self.end = end
  }

  /// Adds a seed whose dial has failed, unless it belongs to another cluster.
  mutating func add(
    _ outcome: SeedOutcome, from origins: [SeedOrigin], for goal: SearchGoal, at now: Instant,
    using random: inout SeededGenerator
  ) {
    guard canProbe, !origins.isEmpty, !goal.isJoined || isProbing(for: goal, at: now) else { return }
    switch outcome.dialResult {
    case .refused, .timedOut, .failed:
      guard added.count < Self.limit, added[outcome.seed.endpoint] == nil else { break }
      added[outcome.seed.endpoint] = origins
      inLine.append(Record(seed: outcome.seed, origins: origins, hasTimedOut: outcome.dialResult == .timedOut))
    case .joined, .notNeeded, .thisNode, .otherCluster: break
    }
    planProbe(for: goal, at: now, using: &random)
  }

  mutating func planProbe(for goal: SearchGoal, at now: Instant, using random: inout SeededGenerator) {
    guard isProbing(for: goal, at: now), !inLine.isEmpty || !probing.isEmpty, nextProbe == nil else { return }
    nextProbe = now.advanced(by: Backoff.spread(Self.probeInterval, using: &random))
  }

  mutating func stopProbes() { nextProbe = nil }

  /// Returns the seeds to probe now. Seeds that have become members are removed instead.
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

  /// Records the result of a probe. Returns the origins of the seed if it is up and should be dialed, and nil
  /// otherwise.
  mutating func finishProbe(of seed: Seed, isUp: Bool, for goal: SearchGoal, at now: Instant) -> [SeedOrigin]? {
    guard let record = probing.removeValue(forKey: seed.endpoint) else { return nil }
    if !isUp { inLine.append(record) }
    return isUp && isProbing(for: goal, at: now) ? record.origins : nil
  }

  private func isProbing(for goal: SearchGoal, at now: Instant) -> Bool {
    if goal.isJoined { return end.map { now < $0 } ?? false }
    return goal == .betweenAttempts || goal == .attempt && probesDuringAttempts
  }
}
