package import JoinMembership

extension PushPull {
  /// The bytes of a state that may be read per second. Both sides need less than 1 % of a core for that.
  private static let readRate: Double = 50_000

  /// The time after which the state may be read again, from 1 to 30 s.
  package var readInterval: Duration {
    // The other fields of a record, with their names, have about 70 bytes.
    let size: Int = nodes.reduce(userState.count) { $0 + $1.name.utf8.count + $1.meta.count + 70 }
    return .seconds(min(max(Double(size) / Self.readRate, 1), 30))
  }

  /// Returns what the sender, whose name may be unknown, knows about its cluster.
  package func view(of sender: String?) -> ClusterView {
    let serf: (times: [String: UInt64], left: Set<String>)? = serfMembers
    let members: [Member] = nodes.map { node in
      // Other programs than Serf have their own use for these bytes.
      Member(
        name: node.name, address: node.address.address, port: node.address.port,
        tags: serf == nil ? [:] : MemberTags.decode(node.meta), status: node.state.isDeadOrLeft ? .failed : .alive)
    }
    var view = ClusterView(members, otherNames: (serf?.times ?? [:]).keys, of: sender)
    view.suspects = Set(nodes.lazy.filter { $0.state == .suspect }.map(\.name))
    (view.leavers, view.silences, view.readInterval) = (serf?.left ?? [], silences, readInterval)
    return view
  }

  /// Nil if the state is none of an Alertmanager. That is a protocol buffer with parts, each of which begins with its
  /// key. The program opens its port, and then adds `nfl` for its notifications and `sil` for its silences.
  package var silences: ClusterView.Silences? {
    var rest: ArraySlice<UInt8> = userState[...]
    while !rest.isEmpty {
      guard var part = Self.takeFirstField(of: &rest), let key = Self.takeFirstField(of: &part) else { return nil }
      if key.elementsEqual("sil".utf8) { return .loaded }
      guard key.elementsEqual("nfl".utf8) else { return nil }
    }
    return .missing
  }

  /// Removes a field with the number 1 and a length from the start of a protocol buffer, and returns its content.
  private static func takeFirstField(of bytes: inout ArraySlice<UInt8>) -> ArraySlice<UInt8>? {
    guard bytes.popFirst() == 0x0A, let last = bytes.prefix(5).firstIndex(where: { $0 < 0x80 }) else { return nil }
    let length: Int = bytes[...last].reversed().reduce(0) { $0 << 7 | Int($1 & 0x7F) }
    let content: ArraySlice<UInt8> = bytes[(last + 1)...].prefix(length)
    bytes = bytes[content.endIndex...]
    return content.count == length ? content : nil
  }
}
