package import HashTreeCollections
package import JoinPrimitives

// What the drivers of this package can do beyond `MembershipDriver`.

/// A driver that sends ``MembershipEvent/available`` again only if a failed join may succeed now. Other
/// drivers may repeat that event without a reason.
package protocol RecoveryReporter {}

/// A driver that can find out at little cost whether a seed is up. The retry loop does so between its attempts.
package protocol DialingDriver {
  var prober: any SeedProber { get }
}

/// Tests whether seeds accept connections.
package protocol SeedProber: Sendable {
  /// Returns one outcome for each seed. A seed that accepts a connection counts as joined.
  func probe(_ seeds: [Seed]) -> AsyncStream<SeedOutcome>
}

/// A driver that reads the state of a seed first, and then applies `JoinTerms`.
package protocol GuardedDriver {
  func join(_ seeds: AsyncStream<[Seed]>, in context: JoinContext) -> AsyncStream<SeedOutcome>
}

/// A driver that keeps `LiveMembers` up to date, so that the retry loop need not list all members after each change.
package protocol LiveMemberSource {
  var liveMembers: LiveMembers { get }
}

/// The other live members of a node. There are none before one of them has accepted the node.
package struct LiveMembers: Sendable {
  package var count: Int = 0
  /// A change of a tree does not copy it, even if others have kept its earlier value.
  package var endpoints: TreeSet<HostPort> = []
  /// The name of a member at each of them.
  package var names: TreeDictionary<HostPort, String> = [:]

  package init() {}

  /// Keeps those of the other members that are live.
  package init(among others: [Member]) {
    let live: [Member] = others.filter(\.isLive)
    count = live.count
    endpoints = TreeSet(live.map(\.endpoint))
    names = TreeDictionary(live.map { ($0.endpoint, $0.name) }) { $1 }
  }
}

extension Member {
  /// Whether the member is alive or leaving. A leaving one counts until it has left, so that a node does not lose its
  /// cluster early and dial that member again.
  package var isLive: Bool { status == .alive || status == .leaving }
}
