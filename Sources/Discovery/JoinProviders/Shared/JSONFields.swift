import JoinPrimitives

/// A row or page of a response that reads the objects inside it itself.
///
/// `JSONDecoder` then looks up no conformance for each nested value, as it does for a `Decodable` type.
protocol JSONObject: Decodable, Sendable {
  init(_ fields: JSONFields) throws
}

extension JSONObject {
  init(from decoder: any Decoder) throws { try self.init(JSONFields(from: decoder)) }
}

/// The fields of a JSON object. One that is missing or null gives nil or an empty list, unless it is required. One of
/// another type is an error.
struct JSONFields {
  fileprivate let container: KeyedDecodingContainer<StringKey>

  func string(_ key: String) throws -> String? { try container.decodeIfPresent(String.self, forKey: .init(key)) }
  func int(_ key: String) throws -> Int? { try container.decodeIfPresent(Int.self, forKey: .init(key)) }
  func bool(_ key: String) throws -> Bool? { try container.decodeIfPresent(Bool.self, forKey: .init(key)) }
  func object(_ key: String) throws -> Self? { try hasValue(key) ? requiredObject(key) : nil }
  func strings(_ key: String) throws -> [String] { try list(key) { try $0.decode(String.self) } }
  func objects(_ key: String) throws -> [Self] { try list(key) { try $0.nextObject() } }

  func value<Value: Decodable>(_ key: String) throws -> Value? {
    try hasValue(key) ? Value(from: container.superDecoder(forKey: .init(key))) : nil
  }

  /// Returns a dictionary, which `JSONDecoder` reads faster than the type itself.
  func dictionary<Value: Decodable>(_ key: String) throws -> [String: Value]? {
    try container.decodeIfPresent([String: Value].self, forKey: .init(key))
  }

  func list(_ key: String) throws -> (any UnkeyedDecodingContainer)? {
    try hasValue(key) ? container.nestedUnkeyedContainer(forKey: .init(key)) : nil
  }

  func requiredString(_ key: String) throws -> String { try container.decode(String.self, forKey: .init(key)) }
  func required<Value: Decodable>(_ key: String) throws -> Value {
    try container.decode(Value.self, forKey: .init(key))
  }

  func requiredObject(_ key: String) throws -> Self {
    Self(container: try container.nestedContainer(keyedBy: StringKey.self, forKey: .init(key)))
  }

  /// Returns whether a required field is null.
  func isNull(_ key: String) throws -> Bool { try container.decodeNil(forKey: .init(key)) }

  func contains(_ key: String) -> Bool { container.contains(.init(key)) }

  private func hasValue(_ key: String) throws -> Bool { try contains(key) && !isNull(key) }

  private func list<Element>(
    _ key: String, next: (inout any UnkeyedDecodingContainer) throws -> Element
  ) throws -> [Element] {
    guard var list = try list(key) else { return [] }
    var elements: [Element] = []
    while !list.isAtEnd { elements.append(try next(&list)) }
    return elements
  }
}

extension JSONFields {
  init(from decoder: any Decoder) throws { container = try decoder.container(keyedBy: StringKey.self) }
}

extension UnkeyedDecodingContainer {
  mutating func nextObject() throws -> JSONFields {
    JSONFields(container: try nestedContainer(keyedBy: StringKey.self))
  }
}

extension StringKey {
  fileprivate init(_ key: String) { self.init(stringValue: key) }
}
