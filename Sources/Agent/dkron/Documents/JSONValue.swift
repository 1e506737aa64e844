import JoinPrimitives

/// A JSON value. Unlike `JSONEncoder`, it keeps the order of the keys.
enum JSONValue {
  case string(String)
  case number(Int)
  case boolean(Bool)
  case array([JSONValue])
  case object([(key: String, value: JSONValue)])

  /// Returns the value with an indentation for its lines after the first. Short arrays and objects are on one line.
  func text(indentedBy indentation: Int = 0) -> String {
    let brackets: (String, String)
    let items: [(key: String, value: JSONValue)]
    switch self {
    case .string(let string): return string.jsonString
    case .number(let number): return "\(number)"
    case .boolean(let boolean): return "\(boolean)"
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
  init(stringLiteral value: String) { self = .string(value) }
  init(integerLiteral value: Int) { self = .number(value) }
  init(booleanLiteral value: Bool) { self = .boolean(value) }
  init(arrayLiteral elements: JSONValue...) { self = .array(elements) }
  init(dictionaryLiteral elements: (String, JSONValue)...) { self = .object(elements.map { ($0.0, $0.1) }) }
}
