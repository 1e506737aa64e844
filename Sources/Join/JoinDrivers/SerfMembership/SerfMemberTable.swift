internal import JoinMembership

/// The last known state of each member.
struct SerfMemberTable: Sendable {
  private var members: [String: Member] = [:]

  /// The member with this name.
  subscript(_ name: String) -> Member? { members[name] }

  /// Returns whether a member with another name than this one is a Dkron node.
  func hasDkronMember(besides name: String) -> Bool { members.values.contains { $0.isDkron && $0.name != name } }

  /// Stores a complete list, and returns the changes. A member that is no longer listed counts as failed, unless it has
  /// left.
  mutating func replace(with list: [Member]) -> [Member] {
    let fresh = Dictionary(list.map { ($0.name, $0) }) { $1 }
    var changes = fresh.values.filter { members[$0.name] != $0 }
    for member in members.values where fresh[member.name] == nil && member.status != .left {
      changes.append(
        Member(name: member.name, address: member.address, port: member.port, tags: member.tags, status: .failed)
      )
    }
    members = fresh
    return changes.sorted { $0.name < $1.name }
  }

  /// Applies an event, and returns the changes.
  mutating func apply(event: String, _ list: [Member]) -> [Member] {
    var changes: [Member] = []
    for member in list {
      if event == "member-reap" {
        members[member.name] = nil
      } else if members[member.name] != member {
        members[member.name] = member
        changes.append(member)
      }
    }
    return changes
  }
}
