internal import JoinPrimitives

/// Decides which RPC ports the sidecar of Dkron's leader tests.
///
/// Gossip lists a worker as alive even if no job reaches it. So each member is tested once, and again while it fails.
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
    /// The failures in a row.
    var failures: Int = 0
    var cause: String = ""

    /// Lower comes first. A port that has begun to fail is tested to the end, so that a finding comes soon even in a
    /// large cluster. Then follow the untested ports, and last those that are already reported.
    var priority: Int { failures >= RPCWatch.threshold ? 2 : failures == 0 ? 1 : 0 }
  }

  /// The most tests that begin at one time.
  private static let batchLimit: Int = 32
  /// The failures in a row that are a finding.
  private static let threshold: Int = 3
  /// The wait between two tests of a port that is known to be closed.
  private static let pause: Duration = .seconds(15)

  private var node: Member?
  /// The other started members of this node's region, if it is a Dkron server.
  private var members: [String: Member] = [:]
  /// The tests of those whose ports are not known to be open.
  private var tests: [String: Test] = [:]

  package init() {}

  package var findings: [Finding] {
    tests.filter { $0.value.failures >= Self.threshold }.sorted { $0.key < $1.key }.prefix(Finding.memberLimit)
      .compactMap { name, test in members[name].map { .rpcBlocked($0, cause: test.cause) } }
  }

  /// Stores the members. One that has been away, or has another address, is tested anew.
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

  /// Returns the members to test now; none unless this node leads.
  package mutating func advance(to now: Duration, in leadership: Leadership?) -> [Member] {
    guard let leadership, let node, leadership.leaders == [node.name] else {
      // What this node has seen as the leader is of no use to another one.
      for (name, test) in tests where test.failures > 0 { tests[name] = Test() }
      return []
    }
    // The call for the votes shows when the port of a server stops working.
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
