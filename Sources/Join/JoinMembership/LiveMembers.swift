package import HashTreeCollections
package import JoinPrimitives

/// The live members of a cluster, except this node. A driver updates this set whenever a member changes.
///
/// Copying and changing the set is cheap, even in a large cluster.
public struct LiveMembers: Sendable {
  /// The number of members.
  public private(set) var count: Int = 0
  /// The addresses of the members. Unlike a `Set`, a `TreeSet` is not copied in full when it changes while other code
  /// still holds its earlier value.
  package private(set) var endpoints: TreeSet<HostPort> = []
  /// The names of the members at each address. An address can have several names, because a new node can take over the
  /// address of a member that has not been marked as failed yet.
  package private(set) var names: TreeDictionary<HostPort, [String]> = [:]
  /// The Raft group that each member depends on, by member name. Members that need no servers are omitted.
  private var groups: TreeDictionary<String, RaftGroup> = [:]
  fileprivate var groupSizes: [RaftGroup: Int] = [:]
  fileprivate var servers: [String: Member] = [:]

  /// Creates an empty set.
  public init() {}

  /// Creates a set of the members in `others` that are alive or leaving.
  package init(among others: [Member]) {
    for member in others { insert(member) }
  }

  /// Adds a member if it is alive or leaving. Do not add this node itself.
  ///
  /// When a member changes, remove its former value, and insert the new one.
  public mutating func insert(_ member: Member) {
    let known: [String] = names[member.endpoint] ?? []
    guard member.isLive, !known.contains(member.name) else { return }
    names[member.endpoint] = known + [member.name]
    endpoints.insert(member.endpoint)
    count += 1
    guard let group = RaftGroup(serving: member), groups.updateValue(group, forKey: member.name) == nil else { return }
    groupSizes[group, default: 0] += 1
    if member.isServer { servers[member.name] = member }
  }

  /// Removes the member with this name and address, if there is one.
  public mutating func remove(_ member: Member) {
    guard let known = names[member.endpoint], known.contains(member.name) else { return }
    let rest: [String] = known.filter { $0 != member.name }
    names[member.endpoint] = rest.isEmpty ? nil : rest
    if rest.isEmpty { endpoints.remove(member.endpoint) }
    count -= 1
    guard let group = groups.removeValue(forKey: member.name) else { return }
    groupSizes[group] = groupSizes[group].flatMap { $0 > 1 ? $0 - 1 : nil }
    servers[member.name] = nil
  }
}

/// A snapshot of the membership: this node and the other live members at one moment.
package struct Census: Sendable {
  package let local: Member?
  package let others: LiveMembers
  /// How many times the program has started, counted as in `ProgramRun.number`. The program is this process, or the
  /// service beside a sidecar.
  package let programStarts: Int
  /// The live servers that can vote, including this node.
  let voters: [RaftGroup: [Member]]

  package init(local: Member? = nil, others: LiveMembers = LiveMembers(), programStarts: Int = 1) {
    self.programStarts = programStarts
    self.local = local
    self.others = others
    voters = (others.servers.values + [local].compactMap(\.self)).reduce(into: [:]) { voters, member in
      if let group = KnownNode(member).group { voters[group, default: []].append(member) }
    }
  }

  /// The live servers that can vote, in no order.
  package var servers: [KnownNode] { voters.values.joined().map(KnownNode.init) }

  func lists(_ node: KnownNode) -> Bool { others.names[node.endpoint]?.contains(node.name) == true }

  /// Whether enough servers are alive in the Raft group that this node depends on. If this node depends on no group,
  /// the groups of all other members are checked instead.
  package var hasServers: Bool {
    (local.flatMap(RaftGroup.init(serving:)).map { [$0] } ?? Array(others.groupSizes.keys)).allSatisfy {
      voters[$0]?.formCluster(hasOtherMember: true) == true
    }
  }
}

extension Member {
  /// Whether the member is alive or leaving. A leaving member counts as live until it has left. Otherwise, a node would
  /// consider its cluster lost too early, and would dial the leaving member again.
  package var isLive: Bool { status == .alive || status == .leaving }
}
