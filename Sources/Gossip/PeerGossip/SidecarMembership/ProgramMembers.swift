internal import GossipCore
internal import JoinMembership

/// The members of the program's cluster, with the status that the program itself shows.
struct ProgramMembers: Sendable {
  private var entries: [String: (record: NodeState, member: Member)] = [:]

  subscript(_ name: String) -> Member? { entries[name]?.member }

  /// Returns the last record of a member.
  func record(of name: String) -> NodeState? { entries[name]?.record }

  /// All members, in no order.
  var all: [Member] { entries.values.map(\.member) }

  var versions: [String: MemberVersions] { entries.mapValues { MemberVersions($0.record.versions.wire) } }

  /// Stores a new state. Returns the members that have changed, or nil if the list is the same.
  mutating func update(with state: RemoteState) -> [Member]? {
    var changes: [Member] = state.nodes.values.compactMap { store($0, of: state) }
    let count: Int = entries.count
    if count > state.nodes.count {
      for (name, entry) in entries.filter({ state.nodes[$0.key] == nil }) {
        // Only memberlist sends addresses, so the last record stays for as long as Serf lists the member.
        var record: NodeState = entry.record
        record.state = .dead
        if state.serfMembers?.times[name] == nil {
          entries[name] = nil
        } else if let member = store(record, of: state) {
          changes.append(member)
        }
      }
    }
    return changes.isEmpty && entries.count == count ? nil : changes.sorted { $0.name < $1.name }
  }

  /// Returns the member of a record if it has changed.
  private mutating func store(_ record: NodeState, of state: RemoteState) -> Member? {
    let former: (record: NodeState, member: Member)? = entries[record.name]
    let member = Member(record, in: state, tags: former?.record.meta == record.meta ? former?.member.tags : nil)
    entries[record.name] = (record, member)
    return member == former?.member ? nil : member
  }
}

extension Member {
  /// Creates the member for a record. `tags` are its tags, if they have been decoded before.
  init(_ record: NodeState, in state: RemoteState, tags: [String: String]? = nil) {
    let hasLeft: Bool = state.serfMembers?.left.contains(record.name) ?? (record.state == .left)
    // Other programs than Serf have their own use for these bytes.
    let hasTags: Bool = state.serfMembers != nil && !record.meta.isEmpty
    self.init(
      name: record.name, address: record.address.address, port: record.address.port,
      tags: tags ?? (hasTags ? MemberTags.decode(record.meta) : [:]),
      status: !record.state.isDeadOrLeft ? .alive : hasLeft ? .left : .failed)
  }
}
