import JoinPrimitives

/// A valid or invalid entry without its secrets, on one line.
struct RedactedEntry {
  /// A range of Unicode scalars to hide, and the text that replaces it.
  typealias Replacement = (range: Range<Int>, text: String)

  /// The maximum width of an excerpt, in columns.
  private static let excerptWidth = 100

  /// The whole entry, without control characters.
  let text: String
  /// The number of characters in `text` before the caret that marks a mistake; nil without a caret.
  private let caret: Int?

  /// Redacts an entry. `caret` is the index of the Unicode scalar in `entry` where the mistake is.
  ///
  /// If it is not certain which value belongs to which key, the provider's name is the only value that is shown.
  init(_ entry: String, caret: Int? = nil, using registry: ProviderRegistry) {
    if entry.utf8.count > JoinEntry.sizeLimit {
      self.init("<an entry of \(entry.utf8.count) bytes>", caret: nil)
    } else if entry.hasPrefix(EntrySyntax.commandPrefix) {
      let command = String(entry.dropFirst(EntrySyntax.commandPrefix.count))
      self.init(EntrySyntax.commandPrefix + EntryMask.program(of: command), caret: nil)
    } else if EntrySyntax.looksLikeQuery(entry) {
      let scanned = ScannedQuery(entry, using: registry)
      self.init(entry, replacements: Self.replacements(for: scanned, using: registry), caret: caret)
    } else {
      let redacted = EntrySyntax.hasTemplate(entry) ? Self.redactedTemplate(entry) : Self.redactedHost(entry)
      var caret = caret
      // If redaction changed the text, the position is no longer valid, so the caret marks the start.
      if caret != nil, redacted != entry { caret = 0 }
      self.init(redacted, caret: caret)
    }
  }

  /// Makes the replacements, and hides nothing else.
  init(_ entry: String, replacements: [Replacement] = [], caret: Int?) {
    let scalars = Array(entry.unicodeScalars)
    text = Self.apply(replacements, to: scalars, end: scalars.count)
    self.caret = caret.map { Self.apply(replacements, to: scalars, end: $0).count }
  }

  /// The part of the entry around the caret, and the column of the caret, counted from 1.
  var excerpt: (line: String, column: Int?) {
    let characters = Array(text)
    var start = 0
    if let caret, text.displayWidth > Self.excerptWidth {
      // Show text on both sides of a caret that is near or beyond the end of the line.
      let isNearEnd = String(characters.prefix(caret)).displayWidth > Self.excerptWidth * 2 / 3
      if isNearEnd { start = caret - Self.excerptWidth / 4 }
    }
    var line = start > 0 ? "…" : ""
    var width = line.displayWidth
    var column: Int?
    for (index, character) in characters.enumerated().dropFirst(start) {
      if index == caret { column = width + 1 }
      width += character.displayWidth
      if width > Self.excerptWidth { return (line + "…", column) }
      line.append(character)
    }
    if caret == nil { return (line, nil) }
    // If the caret is after the last character, it marks the end of the line.
    return (line, column ?? width + 1)
  }

  // MARK: - Replacements

  /// Returns the replacements for all keys, values and other words that may be secrets, sorted by position.
  private static func replacements(for entry: ScannedQuery, using registry: ProviderRegistry) -> [Replacement] {
    let mask = EntryMask(registry, pairs: entry.entryPairs)
    var replacements: [Replacement] = []
    for (key, value) in entry.wordPairs {
      let shownKey = mask.redactedKey(key.text)
      // The range of a quoted word includes any text after the closing quote, which may be a secret.
      if shownKey != key.text || key.isQuoted && entry.isAmbiguous { replacements.append((key.range, shownKey)) }
      let mayShowValue = !entry.isAmbiguous || key.text == mask.likelyProviderKey && !value.isQuoted
      let shownValue = mayShowValue ? mask.redactedValue(value.text, of: key.text) : mask.placeholder(for: key.text)
      if shownValue != value.text || value.isQuoted && entry.isAmbiguous {
        replacements.append((value.range, shownValue))
      }
    }
    for word in entry.unpairedWords where word.isQuoted || mask.declaration?.option(for: word.text) == nil {
      replacements.append((word.range, EntryMask.ellipsis))
    }
    return replacements.filter { !$0.range.isEmpty }.sorted { $0.range.lowerBound < $1.range.lowerBound }
  }

  /// Returns the scalars before the index `end`, with the replacements made. If `end` is inside a replaced range, the
  /// result stops before that range.
  private static func apply(_ replacements: [Replacement], to scalars: [Unicode.Scalar], end: Int) -> String {
    var shown = String.UnicodeScalarView()
    var position = 0
    for replacement in replacements where replacement.range.lowerBound < end {
      shown += scalars[position..<replacement.range.lowerBound].map(printable)
      if replacement.range.upperBound > end { return String(shown) }
      shown += replacement.text.unicodeScalars
      position = replacement.range.upperBound
    }
    return String(shown + scalars[position..<end].map(printable))
  }

  /// Returns a space for white space, a dot for an invisible scalar, and any other scalar unchanged.
  private static func printable(_ scalar: Unicode.Scalar) -> Unicode.Scalar {
    if scalar.isSpace { return " " }
    // A zero-width joiner combines emoji.
    return scalar.isVisible || scalar == "\u{200D}" ? scalar : "·"
  }

  /// Redacts a template if it may be a URL. In other templates, `?` belongs to a regular expression.
  private static func redactedTemplate(_ text: String) -> String {
    text.contains("://") || text.contains("@") ? Secret.shownURL(text) : text
  }

  /// Redacts a host or an entry of unknown kind. Several words are only shown if all of them are hosts.
  private static func redactedHost(_ text: String) -> String {
    let words = text.split { $0.isWhitespace || $0 == "," }
    let areAllHosts = words.allSatisfy { (try? HostPort(parsing: String($0))) != nil }
    return words.count > 1 && !areAllHosts ? EntryMask.ellipsis : Secret.shownURL(text)
  }
}
