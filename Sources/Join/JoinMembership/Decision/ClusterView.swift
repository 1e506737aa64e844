package import JoinPrimitives

/// The members of a cluster as one node sees them. A join has two sides, this node and the seed, each with its own
/// view.
package struct ClusterView: Sendable {
  /// Whether the gossip state of a program without Serf contains Alertmanager's silences (its rules for muting alerts).
  package enum Silences: Sendable {
    case loaded
    /// The gossip state is empty, or contains only the parts that Alertmanager loads before its silences.
    case missing
  }

  /// The minimum number of nodes that count as a cluster if there are no servers. A smaller group has probably just
  /// started.
  static let smallestCluster: Int = 3
  /// The maximum number of members that a message names.
  private static let shownMembers: Int = 3

  /// The node that has this view; nil if it is unknown.
  package var node: Member?
  /// Whether `node` is one of our own agents, rather than another program such as the Dkron beside a sidecar.
  package var isOfAgent: Bool = false
  /// The live members by name.
  package private(set) var live: [String: Member] = [:]
  /// The members that have failed or left, by name. Members of which only the name is known appear only in `names`.
  package private(set) var gone: [String: Member] = [:]
  /// The names of all members, including members that have failed or left.
  package private(set) var names: Set<String>
  /// The live servers.
  package private(set) var servers: [RaftGroup: [Member]] = [:]
  /// The names of the live members that are suspected of having failed. A join does not pass them on to the other side.
  package var suspects: Set<String> = []
  /// The members that have left on purpose.
  package var leavers: Set<String> = []
  /// Whether the node has loaded Alertmanager's silences; nil if the node cannot be an Alertmanager.
  package var silences: Silences?
  /// The names of the Raft voters in the data of this side's Dkron servers. Empty if the servers have no voters, or
  /// have not told them.
  package var raftVoters: Set<String> = []
  /// The minimum time between two reads of this node's gossip state. It depends on the size of the state.
  package var readInterval: Duration = .seconds(1)

  /// Creates a view of `members`, as seen by the member called `name`. `otherNames` lists further members of which only
  /// the names are known.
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

  /// Whether the node has not met any other node since it started.
  package var isFresh: Bool { names.count <= 1 }

  /// Returns the live servers of a group that can vote.
  func voters(in group: RaftGroup) -> [Member] { servers[group]?.filter(\.canVote) ?? [] }

  /// Returns the servers of `other` whose `raftVoters` matter for a join. There are none unless `node` is a Dkron
  /// server, and the two sides have no live server of its region in common.
  package func serversToAsk(in other: ClusterView) -> [Member] {
    guard !isOfAgent, let node, node.isDkronServer, let group = RaftGroup(of: node) else { return [] }
    let servers = other.voters(in: group)
    return servers.contains(where: lists) ? [] : servers.sorted { $0.name < $1.name }
  }

  /// Returns whether `node` is a server whose name neither side knows as a server, while `other` has voters.
  package func isNewServer(in other: ClusterView, remembering memory: ClusterMemory) -> Bool {
    guard let node, let group = RaftGroup(of: node), !other.raftVoters.isEmpty else { return false }
    return !other.names.contains(node.name) && !raftVoters.union(other.raftVoters).contains(node.name)
      && !memory.hasServer(named: node.name, in: group)
  }

  /// The group of servers that `node` depends on; nil if it needs no servers.
  var group: RaftGroup? { node.flatMap(RaftGroup.init(serving:)) }

  /// Returns whether only the name of a member is still known, because it failed or left so long ago that gossip has
  /// dropped its address and role.
  package func hasOnlyName(_ name: String) -> Bool { names.contains(name) && live[name] == nil && gone[name] == nil }

  /// Returns the live servers of a group, followed by its failed servers. `remembered` supplies the address and role of
  /// failed servers of which this view has only the name.
  func knownServers(in group: RaftGroup, remembering remembered: [KnownNode]) -> [KnownNode] {
    let lost: [KnownNode] = gone.values.map(KnownNode.init).sorted() + remembered.filter { hasOnlyName($0.name) }
    return voters(in: group).map(KnownNode.init).sorted()
      + lost.filter { $0.group == group && !leavers.contains($0.name) }
  }

  /// Returns whether the members in this view show that the group has had all its expected servers at some time. A
  /// member of which only the name is known counts as a possible server.
  func showsCluster(_ group: RaftGroup) -> Bool {
    let lost: Int = names.count - live.count - gone.values.count { RaftGroup(of: $0) != group }
    return voters(in: group).formCluster(withLost: lost, hasOtherMember: !isFresh)
  }

  /// Returns whether a group has a single server, which has elected itself.
  package func hasLoneLeader(_ group: RaftGroup) -> Bool { voters(in: group).map(\.electsItself) == [true] }

  /// The member that shows which product this cluster runs: `node` if it runs Dkron, Consul or Nomad, or else the first
  /// member by name that does. Live members are preferred.
  var representative: Member? {
    let isNamed: (Member) -> Bool = { Product(of: $0).name != nil }
    if let node, isNamed(node) { return node }
    return live.values.filter(isNamed).min { $0.name < $1.name }
      ?? gone.values.filter(isNamed).min { $0.name < $1.name }
  }

  /// Returns whether this view has a live member with the same name and address as `member`.
  package func lists(_ member: Member) -> Bool { live[member.name]?.endpoint == member.endpoint }

  func lists(_ node: KnownNode) -> Bool { live[node.name]?.endpoint == node.endpoint }

  /// Returns whether this view has a live member called `name` at an address other than `endpoint`.
  package func lists(_ name: String, elsewhereThan endpoint: HostPort) -> Bool {
    live[name].map { $0.endpoint != endpoint } ?? false
  }

  /// Returns some nodes of `other` if the two views are of separate clusters; otherwise, returns an empty array.
  /// Clusters are separate if neither knows the name of any live member of the other.
  package func strangers(in other: ClusterView) -> [KnownNode] {
    guard names.isDisjoint(with: other.live.keys), other.names.isDisjoint(with: live.keys) else { return [] }
    let needsServers: Bool = (Array(live.values) + other.live.values).contains { RaftGroup(serving: $0) != nil }
    if !needsServers, min(live.count, other.live.count) >= Self.smallestCluster {
      return Array(other.live.values.map(KnownNode.init).sorted().prefix(Self.smallestCluster))
    }
    return servers.keys.filter { showsCluster($0) && other.showsCluster($0) }.flatMap(other.voters).map(KnownNode.init)
  }

  /// Returns the first few nodes as `name@address`, followed by "and N more" if there are more.
  package static func describe(_ nodes: some Collection<KnownNode>) -> String {
    let shown: [String] = nodes.sorted().prefix(shownMembers).map { "\($0.name.prefix(64))@\($0.endpoint)" }
    return shown.joined(separator: ", ") + (nodes.count > shown.count ? " and \(nodes.count - shown.count) more" : "")
  }
}
