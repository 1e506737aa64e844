/// Decides which RPC ports the sidecar of Dkron's leader tests.
///
/// Gossip lists a worker as alive even if no job can reach its RPC port. So the port of each member is tested once, and
/// the test is repeated for as long as it fails.
package struct RPCWatch: Sendable {
  /// The result of a test.
  package enum Outcome: Sendable {
    case open
    /// The connection has failed for this reason, although the member answers gossip.
    case closed(String)
    /// The member does not answer gossip either, so it has probably just stopped.
    case silent
  }

  private struct Test: Sendable {
    var due: Duration = .zero
    /// The number of consecutive failures.
    var failures: Int = 0
    var cause: String = ""

    /// The order of the tests; a lower value comes first. Ports that have just begun to fail come first, so that they
    /// are reported soon even in a large cluster. Untested ports come next, and ports that are already reported come
    /// last.
    var priority: Int { failures >= RPCWatch.threshold ? 2 : failures == 0 ? 1 : 0 }
  }

  /// The maximum number of tests that start at the same time.
  private static let batchLimit: Int = 32
  /// The number of consecutive failures after which a port is reported as blocked.
  private static let threshold: Int = 3
  /// The wait between two tests of a port that is known to be closed.
  private static let pause: Duration = .seconds(15)

  private var node: Member?
  /// The other members in this node's region that have finished starting. Empty unless this node is a Dkron server.
  private var members: [String: Member] = [:]
  /// The state of the test for each member whose RPC port is not known to be open, by member name.
  private var tests: [String: Test] = [:]

  package init() {}

  package var findings: [Finding] {
    tests.filter { $0.value.failures >= Self.threshold }.sorted { $0.key < $1.key }.prefix(Finding.memberLimit)
      .compactMap { name, test in members[name].map { .rpcBlocked($0, cause: test.cause) } }
  }

  /// Stores the current members. A member is tested again if it has been away or its RPC address has changed.
  package mutating func update(_ view: ClusterView) {
    let formerNode = exchange(&node, with: view.node)
    let earlier = exchange(&members, with: [:])
    if let node, node.isDkronServer {
      members = view.live.filter { name, member in
        // Most members are unchanged, and reading their tags takes time.
        earlier[name] == member && node == formerNode
          || name != node.name && member.status == .alive && member.rpcEndpoint != nil && node.calls(member)
      }
    }
    tests = tests.filter { members[$0.key] != nil }
    for (name, member) in members where earlier[name] != member {
      if earlier[name]?.rpcEndpoint != member.rpcEndpoint { tests[name] = Test() }
    }
  }

  /// Returns the members to test now. The result is empty unless this node is the leader.
  package mutating func advance(to now: Duration, in leadership: Leadership?) -> [Member] {
    guard let leadership, let node, leadership.leaders == [node.name] else {
      // This node is not the leader. Forget the failures that it saw as the leader: they say nothing about whether
      // another leader can reach those ports.
      for (name, test) in tests where test.failures > 0 { tests[name] = Test() }
      return []
    }
    // Test a server again if it has not answered the request for its voters, since its RPC port may have closed.
    for (name, _) in leadership.silentServers where members[name] != nil && tests[name] == nil { tests[name] = Test() }
    let due = tests.filter { $0.value.due <= now }
      .sorted { ($0.value.priority, $0.value.due, $0.key) < ($1.value.priority, $1.value.due, $1.key) }
    return due.prefix(Self.batchLimit).compactMap { members[$0.key] }
  }

  package mutating func record(_ outcome: Outcome, of member: Member, at now: Duration) {
    guard var test = tests[member.name] else { return }
    switch outcome {
    case .open: tests[member.name] = nil
    case .silent: tests[member.name] = Test(due: now + Self.pause)
    case .closed(let cause):
      test.failures += 1
      test.cause = cause
      test.due = test.failures < Self.threshold ? now : now + Self.pause
      tests[member.name] = test
    }
  }
}
