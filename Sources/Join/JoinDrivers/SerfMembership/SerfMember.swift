internal import JoinMembership
internal import JoinPrimitives

/// Reads members from the responses of a Serf agent.
enum SerfMember {
  /// Returns a member; nil without a valid name, address and port.
  static func read(_ value: MessagePackValue) -> Member? {
    guard let name = value["Name"]?.string, !name.isEmpty, let bytes = value["Addr"]?.bytes,
      let address = IPAddress(bytes: bytes), let port = value["Port"]?.integer(UInt16.self), port > 0
    else { return nil }
    // Serf's `none` counts as failed: the node has not answered yet.
    let status = Member.Status(rawValue: value["Status"]?.string ?? "") ?? .failed
    return Member(name: name, address: address, port: port, tags: value["Tags"]?.stringMap ?? [:], status: status)
  }

  /// Returns the valid members under the key `Members`.
  static func list(_ body: MessagePackValue) throws(SerfRPCError) -> [Member] {
    guard let list = body["Members"]?.array else { throw .violation(reason: "a list of members is missing") }
    return list.compactMap(read)
  }
}
