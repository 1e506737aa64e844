package import JoinPrimitives

extension JSONValue {
  /// Decodes a text. The keys of each object are sorted, a repeated key keeps its first value, and values that are
  /// nested too deeply are null.
  ///
  /// Throws `JSONLimitError`, `DecodingError`, or `CancellationError` as soon as the task is cancelled.
  package init(_ bytes: [UInt8]) throws {
    self = try LazyValue.read(json: bytes) { try JSONValue($0, depth: 0) }
  }

  private init(_ value: LazyValue, depth: Int) throws {
    try Task.checkCancellation()
    switch depth > LazyValue.depthLimit ? .null : value {
    case .null: self = .null
    case .string(let text): self = .string(text)
    case .literal(let text): self = .literal(text)
    case .array(let values):
      var elements: [JSONValue] = []
      for element in values {
        elements.append(try JSONValue(element, depth: depth + 1))
        try JSONLimits.check(count: elements.count)
      }
      self = .array(elements)
    case .object(let object):
      try JSONLimits.check(count: object.keys.count)
      self = .object(try object.orderedKeys.map { ($0, try JSONValue(object[$0], depth: depth + 1)) })
    case .invalid: throw DecodingError.dataCorrupted(.init(codingPath: [], debugDescription: "invalid value"))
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
