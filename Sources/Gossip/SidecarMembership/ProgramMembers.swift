internal import GossipCore
internal import JoinMembership
internal import JoinPrimitives

/// The members of the program's cluster, with the status that the program itself shows.
struct ProgramMembers: Sendable {
  private var entries: [String: (record: NodeState, member: Member)] = [:]

  subscript(_ name: String) -> Member? { entries[name]?.member }

  /// Returns the last record of a member.
  func record(of name: String) -> NodeState? { entries[name]?.record }

  /// All members, sorted by name.
  var all: [Member] { entries.values.map(\.member).sorted { $0.name < $1.name } }

  var versions: [String: MemberVersions] { entries.mapValues { MemberVersions($0.record.versions.wire) } }

  /// Stores a new state. Returns the members that have changed, or nil if the list is the same.
  mutating func update(with state: RemoteState) -> [Member]? {
    // Only memberlist sends addresses, so the last record stays for as long as Serf lists the member.
    var records: [String: NodeState] = state.nodes
    for (name, entry) in entries where records[name] == nil && state.serfMembers?.times[name] != nil {
      records[name] = entry.record
      records[name]?.state = .dead
    }
    let former: [String: (record: NodeState, member: Member)] = entries
    entries = records.mapValues { record in
      let known: [String: String]? = former[record.name].flatMap {
        $0.record.meta == record.meta ? $0.member.tags : nil
      }
      return (record, Member(record, in: state, tags: known))
    }
    let changes: [Member] = entries.values.map(\.member).filter { former[$0.name]?.member != $0 }
    return changes.isEmpty && entries.count == former.count ? nil : changes.sorted { $0.name < $1.name }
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
