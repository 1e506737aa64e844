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
  /// The keys and values of an object, in their order.
  case object([(key: String, value: JSONValue)])

  /// The value for a key; nil if this is not an object with the key.
  package subscript(key: String) -> JSONValue? {
    guard case .object(let fields) = self else { return nil }
    return fields.first { $0.key == key }?.value
  }

  /// The value on one line without spaces. The keys of each object are sorted.
  package var compactText: String {
    switch self {
    case .null: "null"
    case .string(let string): string.jsonString
    case .literal(let literal): literal
    case .array(let values): "[\(values.map(\.compactText).joined(separator: ","))]"
    case .object(let fields):
      "{\(fields.map { "\($0.key.jsonString):\($0.value.compactText)" }.sorted().joined(separator: ","))}"
    }
  }

  /// Returns the value with an indentation for its lines after the first. Short arrays and objects are on one line.
  package func text(indentedBy indentation: Int) -> String {
    let brackets: (String, String)
    let items: [(key: String, value: JSONValue)]
    switch self {
    case .null, .string, .literal: return compactText
    case .array(let values): (brackets, items) = (("[", "]"), values.map { ("", $0) })
    case .object(let fields): (brackets, items) = (("{", "}"), fields.map { ("\($0.key.jsonString): ", $0.value) })
    }
    let texts = items.map { $0.key + $0.value.text(indentedBy: indentation + 2) }
    let line = brackets.0 + texts.joined(separator: ", ") + brackets.1
    // The longest key and a comma also need space.
    if line.count + indentation < 90, !line.contains("\n") { return line }
    let margin = "\n" + String(repeating: " ", count: indentation)
    return brackets.0 + texts.map { "\(margin)  \($0)" }.joined(separator: ",") + margin + brackets.1
  }
}

extension JSONValue: ExpressibleByStringLiteral, ExpressibleByIntegerLiteral, ExpressibleByBooleanLiteral,
  ExpressibleByArrayLiteral, ExpressibleByDictionaryLiteral
{
  package init(stringLiteral value: String) { self = .string(value) }
  package init(integerLiteral value: Int) { self = .literal("\(value)") }
  package init(booleanLiteral value: Bool) { self = .literal("\(value)") }
  package init(arrayLiteral elements: JSONValue...) { self = .array(elements) }
  package init(dictionaryLiteral elements: (String, JSONValue)...) { self = .object(elements.map { ($0.0, $0.1) }) }
}

/// The key of a field whose name is not known in advance.
package struct StringKey: CodingKey {
  package let stringValue: String
  package var intValue: Int? { nil }

  package init(stringValue: String) { self.stringValue = stringValue }
  package init?(intValue: Int) { nil }
}
