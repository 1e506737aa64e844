extension StringProtocol {
  /// Splits the string at separators that are not inside single or double quotes.
  ///
  /// A quote directly after a letter or digit, as in `don't`, and a quote that is never closed are ordinary characters.
  package func splitOutsideQuotes(where isSeparator: (Character) -> Bool) -> [SubSequence] {
    var parts: [SubSequence] = []
    var start = startIndex
    var index = startIndex
    var isInWord = false
    var unclosedQuotes: Set<Character> = []
    while index < endIndex {
      let character = self[index]
      let isQuote = !isInWord && (character == "\"" || character == "'") && !unclosedQuotes.contains(character)
      if isQuote, let closing = closingQuote(for: index) {
        index = closing
      } else if isQuote {
        // The search reached the end of the string, so later quotes of this kind have no closing quote either.
        unclosedQuotes.insert(character)
      } else if isSeparator(character) {
        parts.append(self[start..<index])
        start = self.index(after: index)
      }
      isInWord = character.isLetter || character.isNumber
      formIndex(after: &index)
    }
    return parts + [self[start...]]
  }

  /// Returns the index of the closing quote; nil if it is missing. A backslash escapes a character in double quotes.
  private func closingQuote(for opening: Index) -> Index? {
    let quote = self[opening]
    var index = self.index(after: opening)
    while index < endIndex, self[index] != quote {
      if quote == "\"", self[index] == "\\" { formIndex(after: &index) }
      if index < endIndex { formIndex(after: &index) }
    }
    return index < endIndex ? index : nil
  }
}

extension String {
  /// The text as a string in JSON, which is also valid in YAML. Control characters and line separators are escaped.
  package var jsonString: String {
    var result = "\""
    for scalar in unicodeScalars {
      switch scalar {
      case "\"", "\\": result += "\\\(scalar)"
      case "\n": result += "\\n"
      case "\r": result += "\\r"
      case "\t": result += "\\t"
      case _ where scalar.isControl: result += scalar.jsonEscape
      default: result.unicodeScalars.append(scalar)
      }
    }
    return result + "\""
  }

  /// This JSON text with escapes for the control characters that JSON allows in a string, but that a terminal obeys.
  package var escapingControlsInJSON: String {
    guard utf8.contains(where: { $0 >= 0x7F }) else { return self }
    var result = ""
    for scalar in unicodeScalars {
      if scalar.value >= 0x7F, scalar.isControl {
        result += scalar.jsonEscape
      } else {
        result.unicodeScalars.append(scalar)
      }
    }
    return result
  }
}

extension Unicode.Scalar {
  /// Whether the scalar is no text, but can control a terminal, end a line, or change the direction of the line.
  package var isControl: Bool {
    if isASCII { return value < 0x20 || value == 0x7F }
    return value <= 0x9F || value == 0x2028 || value == 0x2029 || properties.isBidiControl
  }

  /// The escape sequence for a scalar below U+10000.
  fileprivate var jsonEscape: String {
    let hex = String(value, radix: 16)
    return "\\u" + String(repeating: "0", count: 4 - hex.count) + hex
  }
}
