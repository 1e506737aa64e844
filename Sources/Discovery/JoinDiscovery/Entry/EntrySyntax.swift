import JoinPrimitives

/// The syntax that all kinds of entries share.
enum EntrySyntax {
  /// Returns the text without white space at its start and end.
  static func trimmed(_ text: some StringProtocol) -> String {
    String(String(text).unicodeScalars.trimming(while: \.isSpace))
  }

  // MARK: - Kinds of entries

  /// The start of `exec=/path/program arguments`, the short form of a query with the provider `exec`.
  static let commandPrefix = "exec="

  /// Returns whether the text contains the key `provider`, or is the short form of a query.
  static func hasProviderKey(_ text: String) -> Bool {
    if text.hasPrefix(commandPrefix) { return true }
    let keys = ["provider", "'provider'", "\"provider\""].map(\.unicodeScalars)
    let words = text.unicodeScalars.split(whereSeparator: \.isSpace)
    return words.indices.contains { index in
      guard let key = keys.first(where: { words[index].starts(with: $0) }) else { return false }
      let next = words[index].dropFirst(key.count).first ?? words.dropFirst(index + 1).first?.first
      return next == "="
    }
  }

  /// Returns whether the text is a cloud query, perhaps an invalid one. Hosts and templates contain `=` and quotes only
  /// within `{{ … }}`.
  static func looksLikeQuery(_ text: String) -> Bool {
    hasProviderKey(text) || textOutsideTemplates(text).contains { "=\"'".contains($0) }
  }

  /// Returns whether the text contains the start of a template.
  static func hasTemplate(_ text: String) -> Bool { text.contains("{{") }

  /// Returns whether a `}}` follows every `{{`.
  static func closesTemplates(_ text: String) -> Bool { !hasTemplate(textOutsideTemplates(text)) }

  private static func textOutsideTemplates(_ text: String) -> String {
    var rest = text[...]
    var outside = ""
    while let start = rest.firstRange(of: "{{"), let end = rest[start.upperBound...].firstRange(of: "}}") {
      outside += rest[..<start.lowerBound]
      rest = rest[end.upperBound...]
    }
    return outside + rest
  }

  /// Returns a placeholder such as `{{ .Values.name }}` that Helm or another tool should have replaced.
  ///
  /// Checks only the first `{{ … }}`. In an address template, `{{ .Name }}` is valid after `{{ range … }}`.
  static func placeholder(in text: String) -> String? {
    guard let start = text.firstRange(of: "{{"), let end = text[start.upperBound...].firstRange(of: "}}") else {
      return nil
    }
    let content = text[start.upperBound..<end.lowerBound].drop { $0 == "-" || $0.isWhitespace }
    guard content.first == ".", content.dropFirst().first?.isUppercase == true else { return nil }
    return UntrustedText.excerpt(text[start.lowerBound..<end.upperBound], limit: 60)
  }

  // MARK: - Quotes

  /// Returns a key or value as it is written in a query: in double quotes if it needs them.
  static func quotedIfNeeded(_ word: String) -> String {
    let needsQuotes = word.unicodeScalars.contains { !$0.isVisible || $0.isQuote || $0 == "=" || $0 == "\\" }
    return word.isEmpty || needsQuotes ? quoted(word) : word
  }

  /// Returns a key or value in double quotes, with the escapes of a Go string literal.
  static func quoted(_ word: String) -> String {
    var text = ""
    for scalar in word.unicodeScalars {
      switch scalar {
      case "\"", "\\": text += "\\\(scalar)"
      case "\n": text += "\\n"
      case "\t": text += "\\t"
      case "\r": text += "\\r"
      case _ where scalar == " " || scalar.isVisible: text.unicodeScalars.append(scalar)
      case _ where scalar.value < 0x10000: text += "\\u" + String(scalar.value, radix: 16, width: 4)
      default: text += "\\U" + String(scalar.value, radix: 16, width: 8)
      }
    }
    return "\"\(text)\""
  }
}

extension Unicode.Scalar {
  /// Whether the scalar is white space that separates the pairs of a query.
  var isSpace: Bool { self == " " || self == "\t" || self == "\n" || self == "\r" }

  /// Whether the scalar is a single or double quote.
  var isQuote: Bool { self == "\"" || self == "'" }
}
