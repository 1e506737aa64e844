internal import JoinMembership

extension VoteFailure {
  static let invalid: VoteFailure = .init("no valid gRPC answer without TLS")
}

extension [Voter] {
  /// The maximum number of servers in an answer.
  private static let limit: Int = 256

  /// Reads the servers with a vote from one uncompressed gRPC message.
  ///
  /// Its field 1 is repeated for each server. That has the fields 1 (name), 3 (address), 4 (leads) and 5 (votes).
  init(grpcBody body: [UInt8]) throws(VoteFailure) {
    guard body.count >= 5, body.prefix(5).reduce(0, { $0 << 8 | Int($1) }) == body.count - 5 else { throw .invalid }
    let servers: [ProtobufField] = try ProtobufField.all(in: body.dropFirst(5)).filter { $0.number == 1 }
    guard servers.count <= Self.limit else { throw .invalid }
    self = []
    for server in servers {
      let fields: [ProtobufField] = try ProtobufField.all(in: server.bytes)
      func text(_ number: UInt64) -> String {
        String(decoding: fields.last { $0.number == number }?.bytes ?? [], as: UTF8.self)
      }
      func isSet(_ number: UInt64) -> Bool { fields.last { $0.number == number }?.value ?? 0 != 0 }
      guard !text(1).isEmpty else { throw .invalid }
      if isSet(5) { append(Voter(name: text(1), address: text(3), isLeader: isSet(4))) }
    }
  }
}

/// A field of a protocol buffer: a varint in `value`, or anything else in `bytes`.
private struct ProtobufField {
  let number: UInt64
  var value: UInt64 = 0
  var bytes: ArraySlice<UInt8> = []

  static func all(in message: ArraySlice<UInt8>) throws(VoteFailure) -> [ProtobufField] {
    var (rest, fields): (ArraySlice<UInt8>, [ProtobufField]) = (message, [])
    while !rest.isEmpty {
      let key: UInt64 = try takeVarint(from: &rest)
      var field = ProtobufField(number: key >> 3)
      var length: UInt64 = 0
      switch key & 7 {
      case 0: field.value = try takeVarint(from: &rest)
      case 1: length = 8
      case 2: length = try takeVarint(from: &rest)
      case 5: length = 4
      default: throw .invalid
      }
      guard length <= rest.count else { throw .invalid }
      (field.bytes, rest) = (rest.prefix(Int(length)), rest.dropFirst(Int(length)))
      fields.append(field)
    }
    return fields
  }

  private static func takeVarint(from bytes: inout ArraySlice<UInt8>) throws(VoteFailure) -> UInt64 {
    guard let last = bytes.prefix(10).firstIndex(where: { $0 < 0x80 }) else { throw .invalid }
    defer { bytes = bytes[(last + 1)...] }
    return bytes[...last].reversed().reduce(0) { $0 << 7 | UInt64($1 & 0x7F) }
  }
}
