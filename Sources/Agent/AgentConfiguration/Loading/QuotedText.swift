import YAMLTree

/// Removes quotes that were meant for a shell or a CSV reader. They reach the program for example from the `args` of a
/// container, from an environment file or from Dkron's Helm chart.
package enum QuotedText {
  /// Returns the text without the quotes around it. Returns nil if it is empty or missing.
  package static func string(in text: String?) -> String? {
    guard let text else { return nil }
    let strings = strings(in: text)
    let string = strings.count == 1 ? strings[0] : text
    return string.isEmpty ? nil : string
  }

  /// Returns the strings of a quoted list such as `"a","b"`. Any other text is one string, without the quotes and the
  /// whitespace around it.
  package static func strings(in text: String) -> [String] {
    let text = text.trimmed
    return fields(of: text[...]) ?? [withoutOuterQuotes(text)]
  }

  /// Parses a CSV record (RFC 4180), which Dkron expects in each flag for a list, or quoted words with spaces between
  /// them.
  ///
  /// Returns nil for other text, and if no field is quoted. CSV has no single quotes, so they count only if all fields
  /// are quoted.
  private static func fields(of text: Substring) -> [String]? {
    var rest = text
    var fields: [String] = []
    /// The quotes around the fields, with nil for a field without quotes.
    var quotes: Set<Character?> = []
    while let first = rest.first {
      let isQuoted = first == "\"" || first == "'"
      if isQuoted {
        guard let field = readQuotedField(&rest) else { return nil }
        fields.append(field)
        quotes.insert(first)
      } else {
        let field = rest.prefix { $0 != "," }
        // This is a cloud query, whose values may contain quotes and commas.
        if field.contains(where: { $0 == "\"" || $0 == "'" || $0.isWhitespace }) { return nil }
        fields.append(String(field))
        quotes.insert(nil)
        rest = rest.dropFirst(field.count)
      }
      let separator = rest.prefix { $0 == "," || $0.isWhitespace }
      rest = rest.dropFirst(separator.count)
      let isBeforeQuotedWord = isQuoted && !separator.isEmpty && (rest.first == "\"" || rest.first == "'")
      if !rest.isEmpty, !separator.contains(","), !isBeforeQuotedWord { return nil }
    }
    let isList = quotes.contains(nil) ? quotes == ["\"", nil] : !quotes.isEmpty
    return isList ? fields : nil
  }

  /// Removes a quoted field from the start of `rest`, and returns it without its quotes. Inside the field, two quotes
  /// are an escaped one. Returns nil if the closing quote is missing.
  private static func readQuotedField(_ rest: inout Substring) -> String? {
    var field = ""
    let quote = rest.removeFirst()
    while let end = rest.firstIndex(of: quote) {
      field += rest[..<end]
      rest = rest[end...].dropFirst()
      guard rest.first == quote else { return field }
      field.append(rest.removeFirst())
    }
    return nil
  }

  /// Returns the text between two equal quotes. In double quotes, also replaces JSON escapes.
  private static func withoutOuterQuotes(_ text: String) -> String {
    guard let quote = text.first, quote == "\"" || quote == "'", text.count > 1, text.last == quote else { return text }
    let inner = text.dropFirst().dropLast()
    // `"provider"="aws"` is a cloud query with quoted words.
    if let end = inner.firstIndex(of: quote), !inner[..<end].contains("=") { return text }
    return quote == "'" ? String(inner) : JSONString.decode(Array(inner.utf8)[...]) ?? String(inner)
  }
}
