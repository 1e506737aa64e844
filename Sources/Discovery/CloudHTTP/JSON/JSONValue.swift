import FoundationEssentials

/// A JSON value whose structure is not known in advance.
package enum JSONValue: Sendable {
  /// `null`.
  case null
  /// The content of a string.
  case string(String)
  /// A number or a Boolean as text.
  case literal(String)
  /// The elements of an array.
  case array([JSONValue])
  /// The keys and values of an object.
  case object([(key: String, value: JSONValue)])

  /// Decodes a text. The keys of each object are sorted.
  ///
  /// Throws `JSONLimitError`, `DecodingError`, or `CancellationError` as soon as the task is cancelled.
  package init(_ bytes: [UInt8]) throws {
    self = try JSONDecoder().decode(Self.self, fromUntrusted: bytes)
  }

  /// The value for a key; nil if this is not an object with the key.
  package subscript(key: String) -> JSONValue? {
    guard case .object(let fields) = self else { return nil }
    return fields.first { $0.key == key }?.value
  }
}

extension JSONValue: Decodable {
  private struct Key: CodingKey {
    let stringValue: String
    var intValue: Int? { nil }

    init(stringValue: String) { self.stringValue = stringValue }
    init?(intValue: Int) { nil }
  }

  /// Decodes any value. A decoder does not tell the type of a value, so this tries the most common ones first.
  package init(from decoder: any Decoder) throws {
    try Task.checkCancellation()
    let value = try decoder.singleValueContainer()
    if value.decodeNil() {
      self = .null
    } else if let text = try? value.decode(String.self) {
      self = .string(text)
    } else if let object = try? decoder.container(keyedBy: Key.self) {
      let keys = object.allKeys.sorted { $0.stringValue < $1.stringValue }
      self = .object(try keys.map { ($0.stringValue, try object.decode(Self.self, forKey: $0)) })
    } else if let integer = try? value.decode(Int.self) {
      self = .literal("\(integer)")
    } else if var array = try? decoder.unkeyedContainer() {
      var elements: [JSONValue] = []
      while !array.isAtEnd { elements.append(try array.decode(Self.self)) }
      self = .array(elements)
    } else if let flag = try? value.decode(Bool.self) {
      self = .literal("\(flag)")
    } else {
      self = .literal("\(try value.decode(Double.self))")
    }
  }
}
