package import JoinPrimitives

/// What one side of a join knows about its cluster.
package struct ClusterView: Sendable {
  /// Whether a program without Serf has the silences of an Alertmanager in its state.
  package enum Silences: Sendable {
    case loaded
    /// The state is empty, or has only what Alertmanager loads earlier.
    case missing
  }

  /// The fewest nodes without servers that count as a cluster. Fewer have probably just started.
  static let smallestCluster: Int = 3
  /// The most members that a message names.
  private static let shownMembers: Int = 3

  /// The node that has this view; nil if it is unknown.
  package var node: Member?
  /// Whether that node is an agent of this program.
  package var isOfAgent: Bool = false
  /// The live members by name.
  package private(set) var live: [String: Member] = [:]
  /// The members that have failed or left, as far as more than their names is known.
  package private(set) var gone: [String: Member] = [:]
  /// The names of all members, also of those that have failed or left.
  package private(set) var names: Set<String>
  /// The live servers.
  package private(set) var servers: [RaftGroup: [Member]] = [:]
  /// The live members that are suspected. No node takes them over from another one.
  package var suspects: Set<String> = []
  /// The members that have left on purpose.
  package var leavers: Set<String> = []
  /// Nil for other programs.
  package var silences: Silences?
  /// The time after which a state of this size may be read again.
  package var readInterval: Duration = .seconds(1)

  /// Creates the view of some members, and of others of which only the names are known.
  package init(_ members: some Sequence<Member>, otherNames: some Sequence<String> = [], of name: String? = nil) {
    names = Set(otherNames)
    add(members)
    node = name.flatMap { live[$0] }
  }

  /// Adds the members of a cluster that this side is about to join.
  package mutating func formUnion(_ other: ClusterView) {
    names.formUnion(other.names)
    add(other.live.values)
    add(other.gone.values)
  }

  private mutating func add(_ members: some Sequence<Member>) {
    for member in members where live[member.name] == nil {
      names.insert(member.name)
      gone[member.name] = member.isLive ? nil : member
      if member.status == .left { leavers.insert(member.name) }
      guard member.isLive else { continue }
      live[member.name] = member
      if let group = RaftGroup(of: member) { servers[group, default: []].append(member) }
    }
  }

  /// Whether the node has met no other one since its start.
  package var isFresh: Bool { names.count <= 1 }

  /// Returns the live servers of a group that can vote.
  func voters(in group: RaftGroup) -> [Member] { servers[group]?.filter(\.canVote) ?? [] }

  /// The group whose leader the node needs.
  var group: RaftGroup? { node.flatMap(RaftGroup.init(serving:)) }

  /// Returns whether a member has gone so long ago that its address and role are unknown.
  package func hasOnlyName(_ name: String) -> Bool { names.contains(name) && live[name] == nil && gone[name] == nil }

  /// Returns the live and then the failed servers of a group. `remembered` has those of which only the name is left.
  func knownServers(in group: RaftGroup, remembering remembered: [KnownNode]) -> [KnownNode] {
    let lost: [KnownNode] = gone.values.map(KnownNode.init).sorted() + remembered.filter { hasOnlyName($0.name) }
    return voters(in: group).map(KnownNode.init).sorted()
      + lost.filter { $0.group == group && !leavers.contains($0.name) }
  }

  /// Returns whether the list shows that this side has had all its servers. A member of which only the name is left
  /// counts as a possible server.
  func showsCluster(_ group: RaftGroup) -> Bool {
    let lost: Int = names.count - live.count - gone.values.count { RaftGroup(of: $0) != group }
    return voters(in: group).formCluster(withLost: lost, hasOtherMember: !isFresh)
  }

  /// Returns whether a group has a single server, which has elected itself.
  package func hasLoneLeader(_ group: RaftGroup) -> Bool { voters(in: group).map(\.electsItself) == [true] }

  /// The node, if it is one of Dkron, Consul or Nomad. For any other node, the first such member stands in.
  var representative: Member? {
    let isNamed: (Member) -> Bool = { Product(of: $0).name != nil }
    if let node, isNamed(node) { return node }
    return live.values.filter(isNamed).min { $0.name < $1.name }
      ?? gone.values.filter(isNamed).min { $0.name < $1.name }
  }

  /// Returns whether a live member has the name and the address of a member.
  package func lists(_ member: Member) -> Bool { live[member.name]?.endpoint == member.endpoint }

  func lists(_ node: KnownNode) -> Bool { live[node.name]?.endpoint == node.endpoint }

  /// Returns whether a live member has this name at another address.
  package func lists(_ name: String, elsewhereThan endpoint: HostPort) -> Bool {
    live[name].map { $0.endpoint != endpoint } ?? false
  }

  /// Returns some nodes of another side if both are clusters, and neither has ever known a live member of the other.
  package func strangers(in other: ClusterView) -> [KnownNode] {
    guard names.isDisjoint(with: other.live.keys), other.names.isDisjoint(with: live.keys) else { return [] }
    let needsServers: Bool = (Array(live.values) + other.live.values).contains { RaftGroup(serving: $0) != nil }
    if !needsServers, min(live.count, other.live.count) >= Self.smallestCluster {
      return Array(other.live.values.map(KnownNode.init).sorted().prefix(Self.smallestCluster))
    }
    return servers.keys.filter { showsCluster($0) && other.showsCluster($0) }.flatMap(other.voters).map(KnownNode.init)
  }

  /// Returns the first names with their addresses, and the number of the others.
  static func describe(_ nodes: some Collection<KnownNode>) -> String {
    let shown: [String] = nodes.sorted().prefix(shownMembers).map { "\($0.name.prefix(64))@\($0.endpoint)" }
    return shown.joined(separator: ", ") + (nodes.count > shown.count ? " and \(nodes.count - shown.count) more" : "")
  }
}
