/// The leader and the votes of the servers of one region or datacenter. Text in it may come from the network.
package struct VoteStatus: Codable, Sendable, Equatable {
  /// A server that has a vote.
  struct Voter: Codable, Sendable, Equatable {
    var name: String
    /// Its address in Raft.
    var address: String
    /// Whether gossip lists it as a live server.
    var alive: Bool
  }

  /// `Dkron`, `Consul` or `Nomad`.
  package var product: String
  /// The region; for Consul, the datacenter.
  package var region: String
  /// Whether a server has told the votes. If not, both lists are empty, and `summary` has the reason.
  package var checked: Bool
  /// The names of the servers that lead. A healthy cluster has one.
  package var leaders: [String]
  /// True if `leaders` is empty although a server may lead; otherwise nil.
  package var leaderUnknown: Bool?
  var voters: [Voter]
  /// All of this in one line.
  package var summary: String
}
