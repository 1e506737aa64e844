internal import Glibc

/// The intervals and timeouts of a node. The defaults are memberlist's profile for a local network.
package struct GossipTiming: Sendable, Hashable {
  /// The timeout of an exchange over a stream.
  package var streamTimeout = Duration.seconds(10)
  /// The number of members that are asked to ping a member that does not answer.
  var indirectProbes = 3
  /// How many times a broadcast is sent, for each decimal digit of the cluster's size.
  var retransmitFactor = 4
  /// The shortest suspicion timeout for up to ten nodes, in probe intervals.
  var suspicionFactor = 4
  /// The ratio of the longest to the shortest suspicion timeout.
  var suspicionMaximumFactor = 6
  /// The time between two push/pulls in a small cluster.
  package var pushPullInterval = Duration.seconds(30)
  /// The timeout of a ping.
  var probeTimeout = Duration.milliseconds(500)
  /// The time between two probes.
  var probeInterval = Duration.seconds(1)
  /// The number of members that receive each round of gossip.
  var gossipFanout = 3
  /// The time between two rounds of gossip.
  var gossipInterval = Duration.milliseconds(200)
  /// How long the failure detector remembers a dead member and sends gossip to it.
  package var gossipToTheDeadTime = Duration.seconds(30)
  /// The number of awareness levels. 1 turns awareness off.
  package var awarenessLevels = 8

  /// A local network; the default of Dkron and Serf.
  package static let lan = GossipTiming()

  /// Distant networks.
  package static let wan = GossipTiming(
    streamTimeout: .seconds(30), suspicionFactor: 6, pushPullInterval: .seconds(60), probeTimeout: .seconds(3),
    probeInterval: .seconds(5), gossipFanout: 4, gossipInterval: .milliseconds(500), gossipToTheDeadTime: .seconds(60))

  /// One machine. Memberlist has a `retransmitFactor` of 2 here, but in a cluster of three both copies can reach the
  /// same member, for example one with a ping and one with gossip.
  package static let local = GossipTiming(
    streamTimeout: .seconds(1), indirectProbes: 1, retransmitFactor: 3, suspicionFactor: 3,
    pushPullInterval: .seconds(15), probeTimeout: .milliseconds(200), gossipInterval: .milliseconds(100),
    gossipToTheDeadTime: .seconds(15))
}

// MARK: - Intervals of Serf, which are the same in every profile

extension GossipTiming {
  /// How long a member that has left stays in the member list.
  static let tombstoneTimeout = Duration.seconds(24 * 3600)
  /// The time between two searches for members to remove.
  static let reapInterval = Duration.seconds(15)
  /// The time between two attempts to reach a failed member.
  static let reconnectInterval = Duration.seconds(30)
  /// How long an intent about an unknown node is kept.
  static let intentTimeout = Duration.seconds(300)
  /// The timeout of each broadcast when this node leaves.
  static let leaveBroadcastTimeout = Duration.seconds(5)
  /// How long a node that has left still answers.
  static let leavePropagationDelay = Duration.seconds(1)
}

// MARK: - Formulas, most of them from memberlist and Serf; `size` is the number of known nodes

extension GossipTiming {
  /// How many times a broadcast is sent.
  func transmitLimit(for size: Int) -> Int { retransmitFactor * Self.digits(of: size) }

  /// How long a query accepts answers.
  func queryTimeout(for size: Int) -> Duration { gossipInterval * (16 * Self.digits(of: size)) }

  /// The time between two push/pulls. It grows with the cluster, as their cost does.
  func pushPullInterval(for size: Int) -> Duration {
    pushPullInterval * (size <= 32 ? 1 : Int(log2(Double(size)).rounded(.up)) - 4)
  }

  /// The shortest time until a suspect counts as dead.
  func shortestSuspicion(for size: Int) -> Duration {
    probeInterval * (Double(suspicionFactor) * Self.scale(for: size))
  }

  /// How long a join waits for members to notice that the earlier node with its name has failed: about twice as long as
  /// they usually need.
  func failureTimeout(for size: Int) -> Duration { probeInterval * (12 * Self.scale(for: size)) }

  private static func digits(of size: Int) -> Int { Int(log10(Double(size + 1)).rounded(.up)) }

  private static func scale(for size: Int) -> Double { max(1, log10(Double(size))) }
}
