// A gossip key has no prefix, so only its shape shows it when it stands in the wrong place.
extension Secret {
  /// Returns whether a word looks like 16, 24 or 32 random bytes in base64.
  package static func looksLikeGossipKey(_ word: some StringProtocol) -> Bool {
    let digits = word.prefix { $0.isASCII && ($0.isLetter || $0.isNumber || $0 == "+" || $0 == "/") }
    let padding = word.dropFirst(digits.count)
    guard padding.allSatisfy({ $0 == "=" }) else { return false }
    return switch (digits.count, padding.count) {
    case (22, 2), (43, 1): true
    // Without padding, the word could also be a path or a hexadecimal ID. A key has about 13 capital letters.
    case (32, 0): hasMixedCaseAndDigits(digits) && digits.count(where: \.isUppercase) >= 5
    default: false
    }
  }

  /// Returns a text with a placeholder instead of each word that looks like a gossip key.
  package static func withoutGossipKeys(_ text: String) -> String {
    func isInWord(_ character: Character) -> Bool {
      character.isLetter || character.isNumber || "+/._-".contains(character)
    }
    var result = ""
    var rest = text[...]
    while !rest.isEmpty {
      let gap = rest.prefix { !isInWord($0) }
      let letters = rest[gap.endIndex...].prefix(while: isInWord)
      let padding = rest[letters.endIndex...].prefix { $0 == "=" }
      let word = rest[gap.endIndex..<padding.endIndex]
      result += gap
      result += looksLikeGossipKey(word) ? placeholder[...] : word
      rest = rest[padding.endIndex...]
    }
    return result
  }

  /// Returns whether a text has several words, and a gossip key among them. YAML makes such a value if a key stands
  /// on a line of its own, because it adds that line to the value above.
  package static func hasStrayGossipKey(_ text: String) -> Bool {
    text.contains(where: \.isWhitespace) && withoutGossipKeys(text) != text
  }
}
