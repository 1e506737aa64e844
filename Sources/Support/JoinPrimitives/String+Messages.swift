extension String {
  /// Returns this cause with its remedy, as `cause; remedy`. An empty remedy means that the evidence points to none.
  package func withRemedy(_ remedy: String) -> String { remedy.isEmpty ? self : "\(self); \(remedy)" }

  /// The text with each control character as an escape sequence, so that a terminal shows it and does not obey it.
  package var escapingControls: String {
    guard unicodeScalars.contains(where: \.isControl) else { return self }
    return unicodeScalars.map { $0.isControl ? $0.escaped(asASCII: true) : String($0) }.joined()
  }

  /// Like `escapingControls`, for a text of several lines.
  package var escapingControlsInLines: String {
    split(separator: "\n", omittingEmptySubsequences: false).map { String($0).escapingControls }.joined(separator: "\n")
  }

  /// The start of a text from outside in quotes, without keys, and with its hidden characters as escape sequences.
  package var quotedExcerpt: String {
    let start = String(decoding: utf8.prefix(512), as: UTF8.self)
    return "'\(Secret.withoutGossipKeys(start).escapingHiddenCharacters.excerpt(limit: 60))'"
  }

  /// Creates the digits of a number that is not negative, with leading zeros up to `width`.
  package init(_ number: some BinaryInteger, radix: Int = 10, width: Int, uppercase: Bool = false) {
    let digits = String(number, radix: radix, uppercase: uppercase)
    self = String(repeating: "0", count: Swift.max(0, width - digits.count)) + digits
  }
}

extension [String] {
  /// Returns the first `limit` strings, separated by commas and followed by "and N more" if there are more.
  package func abridged(to limit: Int) -> String {
    prefix(limit).joined(separator: ", ") + (count > limit ? " and \(count - limit) more" : "")
  }
}
