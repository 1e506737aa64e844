package import HashTreeCollections
package import JoinPrimitives

/// The other live members of a node, which a driver updates at each change.
///
/// Copies and changes are cheap, also in a large cluster.
public struct LiveMembers: Sendable {
  /// The number of members.
  public private(set) var count: Int = 0
  /// A change of a tree does not copy it, even if others have kept its earlier value.
  package private(set) var endpoints: TreeSet<HostPort> = []
  /// The names at each of them. A node with a new name can have the address of one that has not failed yet.
  package private(set) var names: TreeDictionary<HostPort, [String]> = [:]
  /// The members that need servers, by name.
  private var groups: TreeDictionary<String, RaftGroup> = [:]
  fileprivate var groupSizes: [RaftGroup: Int] = [:]
  fileprivate var servers: [String: Member] = [:]

  /// Creates an empty set.
  public init() {}

  /// Keeps those of the other members that are live.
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

/// This node and the other live members at one moment.
package struct Census: Sendable {
  package let local: Member?
  package let others: LiveMembers
  /// The number of the `ProgramRun`.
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

  func lists(_ node: KnownNode) -> Bool { others.names[node.endpoint]?.contains(node.name) == true }

  /// Whether the servers that this node needs are alive. If it needs none itself, those of all members count.
  package var hasServers: Bool {
    (local.flatMap(RaftGroup.init(serving:)).map { [$0] } ?? Array(others.groupSizes.keys)).allSatisfy {
      voters[$0]?.formCluster(hasOtherMember: true) == true
    }
  }
}

extension Member {
  /// Whether the member is alive or leaving. A leaving one counts until it has left, so that a node does not lose its
  /// cluster early and dial that member again.
  package var isLive: Bool { status == .alive || status == .leaving }
}
