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
  }

  /// Removes the member with this name and address, if there is one.
  public mutating func remove(_ member: Member) {
    guard let known = names[member.endpoint], known.contains(member.name) else { return }
    let rest: [String] = known.filter { $0 != member.name }
    names[member.endpoint] = rest.isEmpty ? nil : rest
    if rest.isEmpty { endpoints.remove(member.endpoint) }
    count -= 1
  }
}

extension Member {
  /// Whether the member is alive or leaving. A leaving one counts until it has left, so that a node does not lose its
  /// cluster early and dial that member again.
  package var isLive: Bool { status == .alive || status == .leaving }
}
