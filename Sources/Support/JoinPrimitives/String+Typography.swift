// Word processors, chat programs and web pages add characters that are hard to see in a terminal.

extension Unicode.Scalar {
  /// Whether the scalar is visible in a terminal, unlike white space and control characters.
  package var isVisible: Bool {
    switch properties.generalCategory {
    case .control, .format, .spaceSeparator, .lineSeparator, .paragraphSeparator, .surrogate, .unassigned: false
    default: true
    }
  }

  /// Whether the scalar is invisible, and neither an ordinary space, a tab nor a line break.
  package var isHidden: Bool {
    isASCII ? isControl && self != "\t" && self != "\n" && self != "\r" : !isVisible
  }

  /// Whether the scalar is one of `‘ ’ ‚ ‛ “ ” „ ‟ « »`.
  package var isTypographicQuote: Bool { (0x2018...0x201F).contains(value) || value == 0xAB || value == 0xBB }

  /// The scalar as a message names it, for example `'/'`, `'–' (U+2013)` or `the invisible character U+200B`.
  package var nameInMessages: String {
    let code = "U+" + String(value, radix: 16, width: 4, uppercase: true)
    if self == " " { return "a space" }
    if self == "\u{FFFD}" { return "a byte that is not UTF-8" }
    if isTypographicQuote { return "the typographic quote \(self)" }
    if properties.generalCategory == .spaceSeparator { return "the special space \(code)" }
    if !isVisible || properties.isDefaultIgnorableCodePoint { return "the invisible character \(code)" }
    return isASCII ? "'\(self)'" : "'\(self)' (\(code))"
  }
}

extension StringProtocol {
  /// The text with an escape sequence such as `\u{200B}` for each hidden character.
  package var escapingHiddenCharacters: String {
    unicodeScalars.map { $0.isHidden ? $0.escaped(asASCII: true) : String($0) }.joined()
  }

  /// The typographic quote or hidden character at the start or end of a value; nil if there is none.
  ///
  /// Inside a value, such characters are ordinary text. So is the end of `the Smiths’` and of `say “hi”`.
  package var strayCharacter: Unicode.Scalar? {
    guard let first = unicodeScalars.first, let last = unicodeScalars.last else { return nil }
    if first.isHidden || first.isTypographicQuote { return first }
    let isApostrophe = last == "’" && first != "'"
    let isUnpaired = last.isTypographicQuote && !isApostrophe && unicodeScalars.count(where: \.isTypographicQuote) == 1
    return last.isHidden || isUnpaired ? last : nil
  }

  /// Whether the text begins and ends with a typographic quote. A random password may have one at either end.
  package var isInTypographicQuotes: Bool {
    unicodeScalars.first?.isTypographicQuote == true && unicodeScalars.dropFirst().last?.isTypographicQuote == true
  }
}
