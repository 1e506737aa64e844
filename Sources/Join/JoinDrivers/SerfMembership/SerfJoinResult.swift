internal import JoinMembership
internal import JoinPrimitives

/// Derives the result of a join from the lists of members, because the agent's response also counts an exchange with
/// itself.
enum SerfJoinResult {
  /// Returns the live members without the agent's own node.
  static func otherLiveMembers(in members: [Member], localName: String) -> [Member] {
    members.filter { $0.name != localName && $0.status == .alive }
  }

  /// Returns the other live member at the address of a seed.
  static func liveMember(at seed: Seed, in members: [Member], localName: String) -> Member? {
    otherLiveMembers(in: members, localName: localName).first { $0.endpoint == seed.endpoint }
  }

  /// Whether the member at a seed's address is listed, but not as alive. A restarted node first refutes its failure.
  static func isNotYetAlive(_ seed: Seed, in members: [Member], localName: String) -> Bool {
    members.contains { $0.name != localName && $0.endpoint == seed.endpoint && $0.status != .alive }
  }

  /// Returns the result of a seed after an exchange with it.
  ///
  /// - Parameters:
  ///   - before: the members before the join.
  ///   - after: the members after it.
  ///   - local: the agent's own node.
  ///   - isOwnHost: whether the seed's address leads to the agent's host.
  static func result(
    of seed: Seed, before: [Member], after: [Member], local: Member, isOwnHost: Bool
  ) -> DialResult {
    if let member = liveMember(at: seed, in: after, localName: local.name) { return .joined(name: member.name) }
    let known = Set(otherLiveMembers(in: before, localName: local.name).map(\.name))
    let others = otherLiveMembers(in: after, localName: local.name)
    let added = others.filter { !known.contains($0.name) }
    if !added.isEmpty { return .joined(name: added.count == 1 ? added[0].name : nil) }
    if isOwnHost, seed.port == local.port { return .thisNode }
    if !others.isEmpty { return .joined(name: nil) }
    let cause = "a node answers at \(seed.endpoint), but the Serf agent lists no new member"
    let remedy = "check whether it is also named '\(local.name)', or the address leads to this node (\(local.endpoint))"
    return .failed(.general(cause, remedy: remedy))
  }
}
