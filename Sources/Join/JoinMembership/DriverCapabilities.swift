public import JoinPrimitives
import Synchronization

/// The optional abilities of a membership driver.
///
/// A node works without any of these abilities. A driver that wraps another driver returns the capabilities of the
/// wrapped driver. See <doc:WritingAMembershipDriver>.
public struct DriverCapabilities: Sendable {
  /// A cheap test that returns whether a seed is up, without joining the seed.
  ///
  /// Between two join attempts, the node probes the seeds that have failed, and dials a seed as soon as it is up. The
  /// node starts up to 16 probes every 750 ms, and cancels each probe after 10 s. If this property is nil, a failed
  /// seed waits for the next attempt.
  public var probe: (@Sendable (Seed) async -> Bool)?

  /// Whether the driver sends ``MembershipEvent/available`` again to signal that a failed join may now succeed.
  ///
  /// If true, each such event makes the node start its next attempt at once. If false, the event has this effect only
  /// after ``MembershipEvent/unavailable(reason:)``.
  public var reportsRecovery: Bool

  /// Returns the other live members from a set that the driver keeps up to date, which is cheaper than listing them.
  ///
  /// The node calls this function after each membership event. If it is nil, the node reads the whole list of
  /// ``MembershipDriver/members()`` each time.
  public var liveMembers: (@Sendable () -> LiveMembers)?

  /// Returns the addresses at which this node listens, and at which other members reach it.
  ///
  /// The node does not dial these addresses. If this property is nil, the node knows only the address of
  /// ``MembershipDriver/localMember``.
  public var localAddresses: (@Sendable () -> LocalAddresses)?

  /// Called with each page of seeds that a lookup finds, before those seeds are dialed. `entry` is the text of the
  /// entry that was looked up, without its secrets.
  ///
  /// A driver can use this call to choose a local address that reaches the seeds. The function must return soon, even
  /// if its task is canceled.
  public var prepare: (@Sendable (_ seeds: [Seed], _ entry: String) async -> Void)?

  /// Called with addresses that were passed to `prepare` earlier, once no entry finds them anymore.
  package var forget: (@Sendable (Set<IPAddress>) -> Void)?

  /// Whether the driver checks each seed with `JoinDecision` before joining. If so, the driver notices when an
  /// unrelated node has taken the address of a former member.
  package var checksSeeds: Bool = false

  /// Returns whether this node has joined or knows live members, but none reaches it at its advertised address.
  package var isUnreachable: @Sendable (_ hasJoined: Bool) -> Bool = { _ in false }

  /// Returns how many times a sidecar has seen its program start. The program is the service that the sidecar runs
  /// beside, such as Dkron. If this property is nil, the retry loop assumes a single start.
  package var programStarts: (@Sendable () async -> Int)?

  /// Creates capabilities from the given values. By default, all abilities are absent.
  public init(
    probe: (@Sendable (Seed) async -> Bool)? = nil, reportsRecovery: Bool = false,
    liveMembers: (@Sendable () -> LiveMembers)? = nil, localAddresses: (@Sendable () -> LocalAddresses)? = nil,
    prepare: (@Sendable (_ seeds: [Seed], _ entry: String) async -> Void)? = nil
  ) {
    self.probe = probe
    self.reportsRecovery = reportsRecovery
    self.liveMembers = liveMembers
    self.localAddresses = localAddresses
    self.prepare = prepare
  }
}

/// What a node knows about the seeds of one join.
///
/// A driver that wraps another driver must pass the context on. The context tells the drivers of `PeerGossip` where
/// each seed comes from, so that they can avoid joining other clusters.
public struct JoinContext: Sendable {
  private final class Verdicts: Sendable {
    let bySeed: Mutex<[HostPort: JoinVerdict]> = Mutex([:])
  }

  /// The driver's verdicts about the seeds; nil if nobody reads them. They are stored here and not in each
  /// `SeedOutcome`, because a driver that wraps another driver may replace the outcomes.
  private var verdicts: Verdicts? = .init()
  /// Returns what the retry loop currently knows that matters for the decision about a seed.
  package let terms: @Sendable (Seed) -> JoinTerms
  private let isLookingUp: @Sendable () -> Bool

  /// Whether a lookup is still running, so that more seeds may arrive.
  ///
  /// A driver may wait for those seeds if the choice of its first peer matters, for example before a leader is elected.
  public var expectsSeeds: Bool { isLookingUp() }

  /// Creates the context of a join without lookups.
  public init() {
    self.init { _ in JoinTerms() }
    verdicts = nil
  }

  package init(terms: @escaping @Sendable (Seed) -> JoinTerms, expectsSeeds: @escaping @Sendable () -> Bool = { false })
  {
    self.terms = terms
    isLookingUp = expectsSeeds
  }

  /// Stores the verdict about a seed. Call this method before reporting the seed's outcome.
  package func note(_ verdict: JoinVerdict?, about seed: Seed) {
    verdicts?.bySeed.withLock { $0[seed.endpoint] = verdict }
  }

  /// Removes and returns the verdict that belongs to an outcome.
  package func takeVerdict(of outcome: SeedOutcome) -> JoinVerdict? {
    verdicts?.bySeed.withLock { $0.removeValue(forKey: outcome.seed.endpoint) }
  }
}
