internal import JoinMembership

/// The results of failed joins.
extension DialResult {
  /// The seed has sent an error message. Only its words show whether the gossip settings differ.
  init(errorMessage: String) {
    let cause = "the seed answered '\(errorMessage)'"
    if errorMessage.contains("crypt") {
      self = .otherCluster(.otherCluster(cause, remedy: "set the same encrypt on all members, or on none"))
    } else if errorMessage.contains("label") {
      self = .otherCluster(.otherCluster(cause, remedy: "set the same cluster-label on all members"))
    } else {
      self = .failed(.general(cause))
    }
  }

  /// The seed has sent something that no gossip node would.
  static func notGossip(_ cause: String, at port: GossipPort) -> Self {
    .failed(.noGossip(cause, remedy: port.remedy()))
  }

  /// Another live node has the name of this one.
  static func nameTaken(_ name: String, by other: PeerAddress, thisNode: PeerAddress) -> Self {
    nameConflict(
      "name '\(name)' is in use by a live member at \(other)", remedy: "give this node (\(thisNode)) another node-name")
  }

  /// The cluster has this node's name at an address where nothing answers, and has not noticed that yet.
  static func nameNotFree(_ name: String, at address: PeerAddress) -> Self {
    nameConflict(
      "name '\(name)' is still in use at \(address), where nothing answers",
      remedy: "this node can join once that member has failed")
  }

  private static func nameConflict(_ cause: String, remedy: String) -> Self {
    .failed(SeedFault(.nameConflict, "a name conflict blocks the join", cause: cause, remedy: remedy))
  }

  // MARK: - The cluster has not accepted this node in time

  /// No member has pinged this node, and the seed does not list it.
  static func notPinged(at address: PeerAddress) -> Self {
    notAccepted("no ping has reached \(address)", remedy: "let UDP and TCP through to it")
  }

  /// The seed lists this node with an old state, or as failed.
  static func notAlive(at address: PeerAddress) -> Self {
    notAccepted(
      "the seed has an old state of this node, or cannot reach \(address)", remedy: "let UDP and TCP through to it")
  }

  /// The seed lists this node's name at another address.
  static func listedElsewhere(_ name: String, at address: PeerAddress) -> Self {
    notAccepted("the seed still lists '\(name)' at \(address)", remedy: "this node can join in a minute or two")
  }

  private static func notAccepted(_ cause: String, remedy: String) -> Self {
    let summary = "not accepted by the cluster"
    return .failed(SeedFault(.unreachable, summary, cause: "\(summary): \(cause)", remedy: remedy))
  }
}
