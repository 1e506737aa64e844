internal import JoinPrimitives

/// An operator's request to all members to change or list their encryption keys.
package enum KeyRingRequest: Sendable, Equatable {
  /// Also decrypt with this key.
  case install([UInt8])
  /// Encrypt with this key.
  case use([UInt8])
  /// Remove this key.
  case remove([UInt8])
  /// List all keys.
  case list

  /// The name of Serf's internal query for this request.
  var queryName: String {
    switch self {
    case .install: "_serf_install-key"
    case .use: "_serf_use-key"
    case .remove: "_serf_remove-key"
    case .list: "_serf_list-keys"
    }
  }

  /// The payload of the query.
  var payload: [UInt8] {
    switch self {
    case .install(let key), .use(let key), .remove(let key):
      [SerfMessage.Kind.keyRequest.rawValue] + MessagePackValue.fields(["Key": .raw(key)]).encoded
    case .list: []
    }
  }

  /// Decodes one of Serf's internal queries about keys; nil for other queries.
  init?(_ query: QueryMessage) {
    if query.name == Self.list.queryName {
      self = .list
      return
    }
    guard query.payload.first == SerfMessage.Kind.keyRequest.rawValue,
      let key = try? WireFields(MessagePackValue(afterFirstByteOf: query.payload), arrayOrder: ["Key"]).bytes("Key")
    else { return nil }
    guard let request = [Self.install(key), .use(key), .remove(key)].first(where: { $0.queryName == query.name })
    else { return nil }
    self = request
  }
}

/// The response to a `KeyRingRequest`.
package struct KeyRingResponse: Sendable, Hashable {
  /// Whether the request succeeded.
  package let succeeded: Bool
  /// The reason if the request failed.
  package let message: String
  /// For `list`, all keys in base64. The first one encrypts.
  package let keys: [String]

  /// Creates a response.
  package init(succeeded: Bool, message: String = "", keys: [String] = []) {
    self.succeeded = succeeded
    self.message = message
    self.keys = keys
  }

  /// Decodes the payload of a query response.
  init(decoding payload: [UInt8]) throws(WireError) {
    guard payload.first == SerfMessage.Kind.keyResponse.rawValue else { throw .badField("Payload") }
    let fields = try WireFields(
      MessagePackValue(afterFirstByteOf: payload), arrayOrder: ["Result", "Message", "Keys", "PrimaryKey"])
    succeeded = try fields.bool("Result")
    message = try fields.string("Message", limit: GossipLimits.queryResponse)
    let primary = try fields.string("PrimaryKey")
    let all = try fields.list("Keys").compactMap(\.string)
    keys = primary.isEmpty ? all : [primary] + all.filter { $0 != primary }
  }

  var encoded: [UInt8] {
    let body = MessagePackValue.fields([
      "Keys": keys.isEmpty ? .null : .array(keys.map { .string($0) }), "Message": .string(message),
      "PrimaryKey": .string(keys.first ?? ""), "Result": .bool(succeeded),
    ])
    return [SerfMessage.Kind.keyResponse.rawValue] + body.encoded
  }
}
