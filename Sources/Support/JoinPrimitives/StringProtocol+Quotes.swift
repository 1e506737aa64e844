extension StringProtocol {
  /// Splits the string at separators that are not inside single or double quotes.
  ///
  /// A quote directly after a letter or digit, as in `don't`, and a quote that is never closed are ordinary characters.
  package func splitOutsideQuotes(where isSeparator: (Character) -> Bool) -> [Substring]
  where SubSequence == Substring {
    self[...].parts(outsideQuotes: isSeparator)
  }
}

// Generic code would take several times as long for each character.
extension Substring {
  fileprivate func parts(outsideQuotes isSeparator: (Character) -> Bool) -> [Substring] {
    var parts: [Substring] = []
    var start = startIndex
    var index = startIndex
    var previous: Character = " "
    var unclosedQuotes: Set<Character> = []
    while index < endIndex {
      let character = self[index]
      let isQuote =
        (utf8[index] == UInt8(ascii: "\"") || utf8[index] == UInt8(ascii: "'")) && character.utf8.count == 1
        && !previous.isLetter && !previous.isNumber && !unclosedQuotes.contains(character)
      if isQuote, let closing = closingQuote(for: index) {
        index = closing
      } else if isQuote {
        // The search reached the end of the string, so later quotes of this kind have no closing quote either.
        unclosedQuotes.insert(character)
      } else if isSeparator(character) {
        parts.append(self[start..<index])
        start = self.index(after: index)
      }
      previous = character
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
