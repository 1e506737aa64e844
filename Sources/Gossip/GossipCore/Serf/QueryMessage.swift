internal import JoinPrimitives

/// Identifies a query by its Lamport time and a random number.
package struct QueryID: Sendable, Hashable {
  let time: UInt64
  let number: UInt32
}

/// A query to all members.
struct QueryMessage: Sendable, Hashable {
  /// Every member that matches the filters confirms the query.
  static let ackFlag: UInt32 = 1
  /// Members do not pass the query on.
  static let noBroadcastFlag: UInt32 = 2
  /// The type of a filter that lists the names of members.
  private static let nodeFilterType: UInt8 = 0

  var time: UInt64
  var id: UInt32
  /// The address for responses, which can belong to a program that is not a member.
  var replyTo: PeerAddress
  var sourceNode: String
  /// The conditions for the members that answer. Each is a byte for its type, followed by MessagePack.
  var filters: [[UInt8]] = []
  var flags: UInt32 = 0
  var relayFactor: UInt8 = 0
  /// How long the sender accepts responses, in nanoseconds.
  var timeout: Int64
  var name: String
  var payload: [UInt8]

  /// Returns whether the member with this name must answer.
  ///
  /// A filter for a tag selects no member. It is a regular expression from the network, which could take any time.
  func selects(_ member: String) -> Bool {
    filters.count <= GossipLimits.queryFilters
      && filters.allSatisfy { filter in
        guard filter.first == Self.nodeFilterType else { return false }
        let names = (try? MessagePackValue(afterFirstByteOf: filter))?.array ?? []
        return names.contains { $0.string == member }
      }
  }
}

extension QueryMessage: WireMessage {
  static let arrayOrder = [
    "LTime", "ID", "Addr", "Port", "SourceNode", "Filters", "Flags", "RelayFactor", "Timeout", "Name", "Payload",
  ]

  init(_ fields: WireFields) throws(WireError) {
    time = try fields.number("LTime")
    id = try fields.number("ID")
    replyTo = try fields.address("Addr", port: "Port")
    sourceNode = try fields.string("SourceNode")
    for filter in try fields.list("Filters") {
      guard let bytes = filter.bytes else { throw .badField("Filters") }
      filters.append(bytes)
    }
    flags = try fields.number("Flags")
    relayFactor = try fields.number("RelayFactor")
    timeout = try fields.number("Timeout")
    name = try fields.string("Name")
    payload = try fields.bytes("Payload")
  }

  var body: MessagePackValue {
    .fields([
      "Addr": .raw(replyTo.bytes), "Filters": filters.isEmpty ? .null : .array(filters.map { .raw($0) }),
      "Flags": .unsigned(UInt64(flags)), "ID": .unsigned(UInt64(id)), "LTime": .unsigned(time), "Name": .string(name),
      "Payload": .bytesOrNull(payload), "Port": .unsigned(UInt64(replyTo.port)),
      "RelayFactor": .unsigned(UInt64(relayFactor)), "SourceNode": .string(sourceNode), "Timeout": .integer(timeout),
    ])
  }
}

/// A response to a query, or only the confirmation that the query has arrived.
struct QueryResponse: Sendable, Hashable {
  /// The response is only a confirmation.
  static let ackFlag: UInt32 = 1

  var time: UInt64
  var id: UInt32
  var from: String
  var flags: UInt32
  var payload: [UInt8]
}

extension QueryResponse: WireMessage {
  static let arrayOrder = ["LTime", "ID", "From", "Flags", "Payload"]

  init(_ fields: WireFields) throws(WireError) {
    time = try fields.number("LTime")
    id = try fields.number("ID")
    from = try fields.string("From")
    flags = try fields.number("Flags")
    payload = try fields.bytes("Payload")
  }

  var body: MessagePackValue {
    .fields([
      "Flags": .unsigned(UInt64(flags)), "From": .string(from), "ID": .unsigned(UInt64(id)), "LTime": .unsigned(time),
      "Payload": .bytesOrNull(payload),
    ])
  }
}
