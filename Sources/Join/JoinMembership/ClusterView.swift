package import JoinPrimitives

/// What one side of a join knows about its cluster.
package struct ClusterView: Sendable {
  /// The fewest nodes without servers that count as a cluster. Fewer have probably just started.
  private static let smallestCluster: Int = 3
  /// The most members that a message names.
  private static let shownMembers: Int = 3

  /// The live members by name.
  package private(set) var live: [String: Member] = [:]
  /// The names of all members, also of those that have failed or left.
  package private(set) var names: Set<String>
  /// The live servers.
  package private(set) var servers: [RaftGroup: [Member]] = [:]

  /// Creates the view of some members, and of others of which only the names are known.
  package init(_ members: some Sequence<Member>, otherNames: some Sequence<String> = []) {
    names = Set(otherNames)
    add(members)
  }

  /// Adds the members of a cluster that this side is about to join.
  package mutating func formUnion(_ other: ClusterView) {
    names.formUnion(other.names)
    add(other.live.values)
  }

  private mutating func add(_ members: some Sequence<Member>) {
    for member in members {
      names.insert(member.name)
      guard member.isLive, live[member.name] == nil else { continue }
      live[member.name] = member
      if let group = RaftGroup(of: member) { servers[group, default: []].append(member) }
    }
  }

  /// The groups whose servers are complete.
  package var formedGroups: Set<RaftGroup> { Set(servers.filter(\.value.formCluster).keys) }

  /// Returns whether a live member has the name and the address of a member.
  package func lists(_ member: Member) -> Bool { live[member.name]?.endpoint == member.endpoint }

  /// Returns whether a live member has this name at another address.
  package func lists(_ name: String, elsewhereThan endpoint: HostPort) -> Bool {
    live[name].map { $0.endpoint != endpoint } ?? false
  }

  /// Returns the warning for a join that has united this side with another cluster; nil if one side was no cluster, or
  /// if they had a live member in common.
  ///
  /// - Parameter localName: the node that has joined. The other side may list its last run.
  package func mergeWarning(with other: ClusterView, localName: String) -> String? {
    // A single server that has restarted only returns.
    if live.count == 1, other.names.contains(localName) { return nil }
    guard isCluster, !other.live.keys.contains(where: { $0 != localName && live[$0] != nil }) else { return nil }
    let newcomers = ClusterView(other.live.values.filter { $0.name != localName })
    guard newcomers.isCluster else { return nil }
    return "clusters merged | this cluster had \(summary); the other one had \(newcomers.summary); if they must stay "
      + "separate, correct the entries of both"
  }

  private var isCluster: Bool { live.count >= Self.smallestCluster || !formedGroups.isEmpty }

  private var summary: String { "\(live.count) \(live.count == 1 ? "node" : "nodes"): \(Self.describe(live.values))" }

  /// Returns the first names with their addresses, and the number of the others.
  static func describe(_ members: some Collection<Member>) -> String {
    let shown: [String] = members.sorted { $0.name < $1.name }.prefix(shownMembers).map {
      "\($0.name.prefix(64))@\($0.endpoint)"
    }
    return shown.joined(separator: ", ")
      + (members.count > shown.count ? " and \(members.count - shown.count) more" : "")
  }
}
