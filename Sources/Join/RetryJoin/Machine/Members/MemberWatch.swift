import HashTreeCollections
import JoinMembership
import JoinPrimitives

/// The other live members, this node's share of their lookups, and how often it has lost them all.
struct MemberWatch<Instant: InstantProtocol>: Sendable where Instant.Duration == Duration {
  /// The time between two probes of a member. It is longer than a probe may take.
  private static var probeInterval: Duration { .seconds(11) }

  private let budget: LookupBudget
  private let canProbe: Bool
  private(set) var count: Int = 0
  private var endpoints: TreeSet<HostPort> = []
  /// Whether the driver lists members at the moment. If not, `count` is the last one that it has told.
  private(set) var areKnown: Bool = true
  /// The number of times when no other live member was left.
  private(set) var isolations: Int = 0
  private var losses: RepeatedLosses<Instant> = .init()
  /// The earliest time of the next probe.
  private var nextProbe: Instant?

  init(budget: LookupBudget, canProbe: Bool) {
    self.budget = budget
    self.canProbe = canProbe
  }

  var timers: Timers<Instant> { [.memberProbe: nextProbe] }

  func fault(at now: Instant) -> Finding? { losses.fault(at: now) }
  func isSentinel(_ census: Census) -> Bool { budget.isSentinel(among: count, census) }

  func takesPartInCheck(_ census: Census, using random: inout SeededGenerator) -> Bool {
    budget.takesPart(among: count, census, using: &random)
  }

  /// Returns whether a member has failed or left.
  mutating func update(count: Int, endpoints: TreeSet<HostPort>) -> Bool {
    // The number stays the same if one member is lost while another one joins.
    let hasLostMember = count < self.count || !self.endpoints.isSubset(of: endpoints)
    self.count = count
    self.endpoints = endpoints
    areKnown = true
    return hasLostMember
  }

  mutating func loseTrack() { areKnown = false }

  mutating func recordIsolation(at now: Instant) {
    isolations += 1
    losses.record(at: now)
  }

  /// Probes one live member after repeated losses, unless the last probe was a moment ago.
  mutating func probe(at now: Instant) -> [RetryJoinAction] {
    guard canProbe, nextProbe == nil, let seed = endpoints.first.flatMap(Seed.init(saved:)),
      losses.beginProbe(of: seed.endpoint, at: now)
    else { return [] }
    nextProbe = now.advanced(by: Self.probeInterval)
    return [.probe([seed])]
  }

  /// Probes again when the timer `memberProbe` fires.
  mutating func probeAgain(at now: Instant) -> [RetryJoinAction] {
    nextProbe = nil
    return probe(at: now)
  }

  mutating func finishProbe(of seed: Seed, isUp: Bool) { losses.endProbe(of: seed.endpoint, isUp: isUp) }
}
