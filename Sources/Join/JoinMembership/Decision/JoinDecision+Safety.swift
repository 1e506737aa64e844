// The safety rules. They keep a join from spreading harmful state, even between nodes of the same cluster.
extension JoinDecision {
  /// The time that even a single worker needs to suspect all servers that have died. If a silent server is still listed
  /// as alive after this time, the server is running, and only this machine cannot reach it.
  private static let detectionTime: Duration = .seconds(120)

  var otherProduct: JoinObstacle? {
    guard let ours = own.representative, let theirs = seed.representative, !own.lists(theirs) else { return nil }
    let products: (own: Product, seed: Product) = (Product(of: ours), Product(of: theirs))
    if products.own != products.seed { return .otherProduct(own: products.own, seed: products.seed) }
    guard products.own == .consulLAN, let one = ours.tags["dc"], let other = theirs.tags["dc"], one != other else {
      return nil
    }
    return .otherDatacenter(own: one, seed: other)
  }

  var unfinishedStart: JoinObstacle? {
    // Our own agents may also have the tag `role=dkron`. Unlike a real Dkron, they have no `version` tag.
    if let tags = seed.node?.tags, DkronTags.markStart(tags), tags["version"] != nil || !own.isOfAgent {
      return .startingDkron
    }
    guard let ours = own.silences, let theirs = seed.silences, ours != theirs else { return nil }
    return .startingAlertmanager(isSeed: theirs == .missing)
  }

  func nameConflict() throws(RollCall) -> JoinObstacle? {
    guard let (ours, theirs) = twins else { return nil }
    return .duplicateName(own: ours, seed: theirs, bothAnswer: try meeting.answering([ours, theirs]).count == 2)
  }

  /// Two live members, one on each side, that have the same name but different addresses; nil if there are none. If
  /// this agent is a member itself, its own name is skipped, because a separate check covers it.
  var twins: (own: KnownNode, seed: KnownNode)? {
    let moved: [Member] = seed.live.values.filter { own.lists($0.name, elsewhereThan: $0.endpoint) }
      .filter { !own.isOfAgent || $0.name != own.node?.name }
    return moved.map(KnownNode.init).min().flatMap { theirs in own.live[theirs.name].map { (KnownNode($0), theirs) } }
  }

  /// Returns a server that does not answer pings, and that the join would announce as alive to other servers of its
  /// group. Returns nil if there is no such server.
  ///
  /// Members still list a killed server as alive for a few seconds. New servers that learn of the dead server would
  /// count it in their first election or give it a vote, and then might never reach a majority.
  func silentServer() throws(RollCall) -> KnownNode? {
    if terms.hasWaited(Self.detectionTime, for: .silentServer) { return nil }
    let handedOn: [KnownNode] = [(own, seed), (seed, own)].flatMap { giver, taker in
      giver.servers.filter { taker.servers[$0.key] != nil }.values.joined()
        .filter { taker.live[$0.name] == nil && !giver.suspects.contains($0.name) }
        .map(KnownNode.init).sorted().prefix(Meeting.pingLimit)
    }
    return Set(handedOn).subtracting(try meeting.answering(handedOn)).min()
  }
}
