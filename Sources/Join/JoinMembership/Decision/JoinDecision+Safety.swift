import JoinPrimitives

// The rules about what a join must not hand on, even within one cluster.
extension JoinDecision {
  /// The time in which even a single worker suspects all servers that have died. If a silent one is still listed as
  /// alive after it, only this machine cannot reach it.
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
    // Agents of this program may share Dkron's role among themselves, but have no tag for a version.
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

  /// Two live members with one name. An agent that is a member itself has a check of its own for its name.
  var twins: (own: KnownNode, seed: KnownNode)? {
    let moved: [Member] = seed.live.values.filter { own.lists($0.name, elsewhereThan: $0.endpoint) }
      .filter { !own.isOfAgent || $0.name != own.node?.name }
    return moved.map(KnownNode.init).min().flatMap { theirs in own.live[theirs.name].map { (KnownNode($0), theirs) } }
  }

  /// Returns a server that does not answer, and that the join would make known to other servers of its group.
  ///
  /// Members list killed servers as alive for some seconds. New servers that learn of these count them in their first
  /// election, or give them votes, and then never have a majority.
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
