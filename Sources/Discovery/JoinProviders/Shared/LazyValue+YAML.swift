import CloudHTTP
import JoinPrimitives
import YAMLTree

extension LazyValue {
  /// Calls `body` with the root of YAML, or of JSON that may have comments. `body` must not keep it.
  ///
  /// JSON without any double quote, such as `['a', 'b']`, is read as YAML. Throws `YAMLError`, `JSONLimitError`, or the
  /// error of `body`.
  static func read(_ text: [UInt8], isJSON: Bool, _ body: (LazyValue) throws -> Void) throws {
    func isRead(asJSON text: [UInt8]) throws -> Bool {
      guard isJSON, text.contains(.quote) else { return false }
      do { try read(json: text, body) } catch is DecodingError { return false }
      return true
    }
    // Large texts are nearly always valid JSON, which needs no copy.
    if try isRead(asJSON: text) { return }
    let plain = isJSON ? SavedText.withoutComments(text) : []
    if try isRead(asJSON: plain) { return }
    // The decoder is faster, but only `JSONReader` knows the position of a mistake.
    let root =
      plain.contains(.quote)
      ? try JSONReader.read(text, valueLimit: JSONLimits.values)
      : try YAMLReader.read(text, valueLimit: JSONLimits.values)
    try body(try root.map(LazyValue.init) ?? .array(AnySequence([])))
  }

  /// Converts YAML. Throws if it has the syntax of another format, which YAML reads as a part of a key.
  private init(_ node: YAMLNode) throws(YAMLError) {
    switch node.content {
    case .null: self = .null
    case .scalar(let text): self = node.isPlain && Bool(text.lowercased()) != nil ? .literal(text) : .string(text)
    case .sequence(let items): self = .array(AnySequence(try items.map(LazyValue.init)))
    case .mapping(let fields):
      var values: [String: LazyValue] = [:]
      for field in fields {
        if field.key.hasPrefix("//") || field.key.hasPrefix("/*") {
          throw YAMLError("YAML does not allow this kind of comment", at: field.position, remedy: "begin it with #")
        }
        if field.value.content == .null, field.key.prefix(5).lowercased() == "port:" {
          throw YAMLError("the space after 'port:' is missing", at: field.position, remedy: "add it")
        }
        values[field.key] = try LazyValue(field.value)
      }
      self = .object(Object(keys: fields.map(\.key), isOrdered: true) { values[$0] })
    }
  }
}
