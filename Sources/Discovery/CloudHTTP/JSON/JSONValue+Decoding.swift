import FoundationEssentials
package import JoinPrimitives

extension JSONValue {
  /// The depth from which values are read as null. The decoder tells the type of a value only by errors for the wrong
  /// types, and the cost of an error grows with the square of its depth.
  private static let depthLimit: Int = 32
  private static let rowKeysName: CodingUserInfoKey? = .init(rawValue: "rowKeys")

  /// Decodes a text. The keys of each object are sorted, and a repeated key keeps its first value.
  ///
  /// Throws `JSONLimitError`, `DecodingError`, or `CancellationError` as soon as the task is cancelled.
  ///
  /// - Parameter rowKeys: the keys to keep of objects inside an array, in lower case; nil for all. Rows often have many
  ///   other fields, which take most of the time.
  package init(_ bytes: [UInt8], rowKeys: Set<String>? = nil) throws {
    // Not with `allowsJSON5`: in Swift 6.3, the decoder then traps on `[0x0x]`.
    let decoder = JSONDecoder()
    if let key = Self.rowKeysName { decoder.userInfo[key] = rowKeys }
    self = try decoder.decode(Root.self, fromUntrusted: bytes).value
  }

  private struct Root: Decodable {
    let value: JSONValue

    init(from decoder: any Decoder) throws { value = try JSONValue(from: decoder, depth: 0, isInArray: false) }
  }

  /// Tries the most common types first.
  private init(from decoder: any Decoder, depth: Int, isInArray: Bool) throws {
    try Task.checkCancellation()
    let single = try decoder.singleValueContainer()
    if depth > Self.depthLimit || single.decodeNil() {
      self = .null
    } else if let text = Self.string(in: single) {
      self = .string(text)
    } else if let object = try? decoder.container(keyedBy: StringKey.self) {
      var keys = object.allKeys
      try JSONLimits.check(count: keys.count)
      if isInArray, let rowKeys = Self.rowKeysName.flatMap({ decoder.userInfo[$0] as? Set<String> }) {
        keys.removeAll { !rowKeys.contains($0.stringValue.trimming(while: \.isWhitespace).lowercased()) }
      }
      keys.sort { $0.stringValue < $1.stringValue }
      let values = try keys.map {
        try JSONValue(from: object.superDecoder(forKey: $0), depth: depth + 1, isInArray: isInArray)
      }
      self = .object(zip(keys, values).map { ($0.stringValue, $1) })
    } else if let number = try? single.decode(Double.self) {
      self = .literal(Int(exactly: number)?.description ?? number.description)
    } else if var list = try? decoder.unkeyedContainer() {
      try JSONLimits.check(count: list.count ?? 0)
      var elements: [JSONValue] = []
      while !list.isAtEnd {
        elements.append(try JSONValue(from: list.superDecoder(), depth: depth + 1, isInArray: true))
      }
      self = .array(elements)
    } else {
      self = .literal(String(try single.decode(Bool.self)))
    }
  }

  /// Returns nil for another type. An invalid string, such as half of an emoji, becomes U+FFFD, so that it is an error
  /// only where it is used.
  private static func string(in container: any SingleValueDecodingContainer) -> String? {
    do {
      return try container.decode(String.self)
    } catch DecodingError.typeMismatch {
      return nil
    } catch {
      return "\u{FFFD}"
    }
  }
}

extension JSONValue {
  /// The text of a string, number or Boolean; nil for any other value.
  package var text: String? {
    switch self {
    case .string(let text), .literal(let text): text
    case .null, .array, .object: nil
    }
  }

  /// The keys and values of an object; empty for any other value.
  package var fields: [(key: String, value: JSONValue)] { if case .object(let fields) = self { fields } else { [] } }

  /// The elements of an array; empty for any other value.
  package var elements: [JSONValue] { if case .array(let elements) = self { elements } else { [] } }

  /// Returns the string to which some keys lead; nil if there is none, if it is invalid, or for another type.
  package func string(_ keys: String...) -> String? {
    let value: JSONValue? = keys.reduce(Optional(self)) { $0?[$1] }
    return if case .string(let text)? = value, text != "\u{FFFD}" { text } else { nil }
  }

  /// The value as the body of a request.
  package var bytes: [UInt8] { Array(compactText.utf8) }

  /// Returns an object with the fields that have a value.
  package static func omittingNil(_ fields: KeyValuePairs<String, JSONValue?>) -> JSONValue {
    .object(fields.compactMap { key, value in value.map { (key, $0) } })
  }

  package static func strings(_ texts: [String]) -> JSONValue { .array(texts.map(JSONValue.string)) }
}
