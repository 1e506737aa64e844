public import JoinPrimitives
import Synchronization

/// The optional abilities of a membership driver.
///
/// A node works without any of them. A driver that wraps another one returns the capabilities of that driver.
/// See <doc:WritingAMembershipDriver>.
public struct DriverCapabilities: Sendable {
  /// Returns whether a seed is up, at little cost and without joining it.
  ///
  /// Between two attempts, the node probes the seeds that have failed, and dials one as soon as it is up. It begins
  /// up to 16 probes every 750 ms, and cancels each after 10 s. With nil, a seed waits for the next attempt.
  public var probe: (@Sendable (Seed) async -> Bool)?

  /// Whether a repeated ``MembershipEvent/available`` means that a failed join may succeed now.
  ///
  /// The node then starts its next attempt at once. With false, it does so only after
  /// ``MembershipEvent/unavailable(reason:)``.
  public var reportsRecovery: Bool

  /// Returns the other live members, without listing them.
  ///
  /// The node calls it after each event. With nil, it goes through ``MembershipDriver/members()`` each time.
  public var liveMembers: (@Sendable () -> LiveMembers)?

  /// Returns the addresses at which this node listens and is reached.
  ///
  /// The node does not dial them. With nil, it knows only the address of ``MembershipDriver/localMember``.
  public var localAddresses: (@Sendable () -> LocalAddresses)?

  /// Receives each page of seeds, and its entry without secrets. The seeds are dialed after it has returned.
  ///
  /// A driver can use it to choose an address that reaches the seeds. It must end soon, also when it is cancelled.
  public var prepare: (@Sendable (_ seeds: [Seed], _ entry: String) async -> Void)?

  /// Receives the addresses that `prepare` has received, once no entry finds them any more.
  package var forget: (@Sendable (Set<IPAddress>) -> Void)?

  /// Whether the driver asks `JoinDecision`, and so notices a stranger at the address of a former member.
  package var checksSeeds: Bool = false

  /// Returns how many starts of its program a sidecar has seen. With nil, the member starts once, with the loop.
  package var programStarts: (@Sendable () async -> Int)?

  /// Creates capabilities from the values of its properties. By default, there are none.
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
/// A driver that wraps another one passes it on. It also tells the drivers of `PeerGossip` where each seed comes from,
/// so that they keep other clusters apart.
public struct JoinContext: Sendable {
  private final class Verdicts: Sendable {
    let bySeed: Mutex<[HostPort: JoinVerdict]> = Mutex([:])
  }

  /// They travel here, because a driver that wraps another one may create new outcomes. Nil if nobody reads them.
  private var verdicts: Verdicts? = .init()
  /// Returns the terms for a seed at this moment.
  package let terms: @Sendable (Seed) -> JoinTerms
  private let isLookingUp: @Sendable () -> Bool

  /// Whether a lookup still runs at this moment, and so may add seeds.
  ///
  /// A driver may wait for them if the choice of its first peer matters, as before the election of a leader.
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

  /// Stores the verdict about a seed, before its outcome is reported.
  package func note(_ verdict: JoinVerdict?, about seed: Seed) {
    verdicts?.bySeed.withLock { $0[seed.endpoint] = verdict }
  }

  /// Removes and returns the verdict that belongs to an outcome.
  package func takeVerdict(of outcome: SeedOutcome) -> JoinVerdict? {
    verdicts?.bySeed.withLock { $0.removeValue(forKey: outcome.seed.endpoint) }
  }
}
