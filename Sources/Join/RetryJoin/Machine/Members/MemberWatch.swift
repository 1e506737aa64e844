import HashTreeCollections
import JoinMembership
import JoinPrimitives

/// Tracks the other live members, and how often this node has lost all of them.
///
/// This type also decides, through `LookupBudget`, whether this node takes part in the lookups that the members share.
struct MemberWatch<Instant: InstantProtocol>: Sendable where Instant.Duration == Duration {
  /// The time between two probes of a member. It is longer than the timeout of a probe.
  private static var probeInterval: Duration { .seconds(11) }

  private let budget: LookupBudget
  private let canProbe: Bool
  private(set) var count: Int = 0
  private var endpoints: TreeSet<HostPort> = []
  /// Whether the driver can list the members at the moment. If not, `count` is the last number that the driver
  /// reported.
  private(set) var areKnown: Bool = true
  /// The number of times that this node has lost all other members.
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

  /// Stores the current members. Returns true if a member has failed or left since the last update.
  mutating func update(count: Int, endpoints: TreeSet<HostPort>) -> Bool {
    // Compare the addresses too, because the count stays the same if one member is lost while another member joins.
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

  /// Probes one live member if this node has repeatedly lost all members. Starts at most one probe per `probeInterval`.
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
