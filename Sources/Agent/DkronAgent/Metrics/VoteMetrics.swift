/// The metrics about the leader and the votes. Everyone may read them, so they name no server.
enum VoteMetrics {
  /// Returns the metrics of the node with this name; none in a cluster without servers.
  static func families(of votes: [VoteStatus], node: String?) -> [MetricFamily] {
    // Two products in one cluster may have regions with one name, but a series must be unique.
    let votes: [VoteStatus] = votes.filter { vote in votes.first { $0.region == vote.region } == vote }
    let checked: [VoteStatus] = votes.filter(\.checked)
    let withKnownLeaders = checked.filter { $0.leaderUnknown != true }
    let counts: [MetricFamily.Sample] = checked.flatMap { group in
      [true, false].map { isAlive -> MetricFamily.Sample in
        (
          ["group": group.region, "state": isAlive ? "alive" : "dead"],
          Double(group.voters.count { $0.alive == isAlive })
        )
      }
    }
    return [
      MetricFamily(
        "dkron_votes_checked", "Whether a server of this region has told this agent the votes: 1 or 0.", by: "group",
        votes.map { ($0.region, $0.checked ? 1 : 0) }),
      MetricFamily(
        "dkron_leaders", "The number of leaders that the servers name.", by: "group",
        withKnownLeaders.map { ($0.region, $0.leaders.count) }),
      MetricFamily(
        "dkron_is_leader", "Whether the program of this sidecar leads: 1 or 0.", by: "group",
        withKnownLeaders.map { ($0.region, $0.leaders.count { $0 == node }) }),
      MetricFamily("dkron_votes", "The servers with a vote, by whether they are alive or dead.", counts),
    ].filter { !$0.samples.isEmpty }
  }
}
