extension EntryParser {
  /// Parses `key=value` pairs.
  func parseQuery() throws(EntryError) -> JoinEntry {
    let scanned = ScannedQuery(text, using: registry)
    let pairs = scanned.entryPairs
    let mask = EntryMask(registry, pairs: pairs)
    try checkCommas(in: scanned, mask: mask)
    if let error = scanned.errors.min(by: { $0.position < $1.position }) {
      throw syntaxError(error, in: scanned, mask: mask)
    }
    guard let index = pairs.firstIndex(where: { $0.key == "provider" }) else {
      throw missingProvider(in: scanned, mask: mask)
    }
    if pairs[index].value.isEmpty {
      throw error(
        "provider is empty", code: .missingKey, at: scanned.wordPairs[index].value.range.lowerBound,
        remedy: "name a provider, for example provider=aws")
    }
    let entry = JoinEntry(.query(provider: pairs[index].value, pairs: pairs))
    // The canonical form may be longer than the text.
    try checkSize(of: entry.revealedText)
    return entry
  }

  /// Throws if a comma follows a value, as in `tag_key=a, tag_value=b`. A list ignores such a comma, and a secret may
  /// really end with one.
  private func checkCommas(in scanned: ScannedQuery, mask: EntryMask) throws(EntryError) {
    if scanned.isAmbiguous { return }
    for (key, value) in scanned.wordPairs.dropLast() where !value.isQuoted && value.text.hasSuffix(",") {
      let option = mask.declaration?.option(for: key.text)
      guard key.text == "provider" || option.map({ !$0.isList && !$0.isSecret }) == true else { continue }
      throw error(
        "the value of \(mask.redactedKey(key.text)) ends with a comma", at: value.range.upperBound - 1,
        remedy: "remove the comma; options are separated by spaces")
    }
  }

  private func missingProvider(in scanned: ScannedQuery, mask: EntryMask) -> EntryError {
    var pairs = scanned.entryPairs
    guard let index = pairs.firstIndex(where: { $0.key == mask.likelyProviderKey }) else {
      return error(
        "the entry has keys and values but no provider", code: .missingKey, at: 0,
        remedy: "begin the entry with provider=NAME, for example provider=aws")
    }
    let misspelled = mask.redactedKey(pairs[index].key)
    var redacted = pairs.map(mask.redacted)
    pairs[index] = EntryPair(key: "provider", value: pairs[index].value)
    redacted[index] = EntryPair(key: "provider", value: redacted[index].value)
    return error(
      "the entry has '\(misspelled)' instead of provider", code: .missingKey,
      at: scanned.wordPairs[index].key.range.lowerBound,
      corrected: Correction(pairs, redacted: redacted), remedy: "write provider=")
  }

  private func syntaxError(
    _ error: ScannedQuery.SyntaxError, in scanned: ScannedQuery, mask: EntryMask
  ) -> EntryError {
    let key = error.key.map(mask.redactedKey) ?? "a key"
    let place = error.key == nil ? "a key" : "the value of \(key)"
    let word = error.key == nil ? "key" : "value"
    let isProvider = error.key == mask.likelyProviderKey
    let (message, remedy) =
      switch error.kind {
      // For example, `provider=aws,region=eu-west-1`.
      case .unquotedEquals where Self.separator(before: error, in: scanned, mask: mask) == ",":
        ("\(place) contains '='", "separate the pairs with spaces, not commas")
      case .unquotedEquals where Self.isSecondEquals(error, in: scanned):
        ("\(place) begins with '='", "write only one '=', or put the value in quotes if it begins with one")
      case .unquotedEquals where isProvider || Self.separator(before: error, in: scanned, mask: mask) != nil:
        ("\(place) contains '='", "separate the pairs with spaces")
      case .unquotedEquals: ("\(place) contains '=' and is not quoted", "put the value in quotes")
      case .unquotedBackslash: ("\(place) contains a backslash and is not quoted", "put the value in quotes")
      case .misplacedQuote where error.key == nil:
        (
          "a key contains a quote or backslash and is not quoted",
          "put the whole key in double quotes, and write a backslash before each double quote or backslash inside it"
        )
      case .misplacedQuote:
        (
          "\(place) contains a quote but does not begin with one",
          "put the whole value in double quotes, and write each double quote inside it as \\\""
        )
      case .unknownEscape:
        ("\(place) contains an unknown escape", "write \\\\ for a backslash, or use single quotes")
      case .invalidUTF8:
        (
          "\(place) contains escapes that are not valid UTF-8",
          "type the character itself, or use \\u and four hexadecimal digits"
        )
      case .missingValue where isProvider: ("\(key) has no value", "name a provider, for example provider=aws")
      case .missingValue where !mayBeEmpty(error.key, mask: mask): ("\(key) has no value", "give it a value")
      case .missingValue: ("\(key) has no value", "give it a value, or write \"\" for an empty one")
      case .duplicateKey: ("\(key) is given twice", RepeatedKey.remedy(for: error.key ?? "", of: mask.declaration))
      case .textAfterQuote:
        (
          "there is text after the closing quote of \(place)",
          "put a space after the closing quote, or put the whole \(word) in quotes"
        )
      case .unclosedQuote: ("a quote in \(place) is never closed", "add the closing quote, or remove the opening one")
      // For example, `tag.role=server, 10.0.0.5`. Quotes alone would make the address a part of the tag.
      case .missingEquals where scanned.scalars[..<error.position].last(where: { !$0.isSpace }) == ",":
        (
          "the entry contains a word without '='",
          "write a host as an entry of its own before the query, and a list without spaces after its commas"
        )
      case .missingEquals:
        ("the entry contains a word without '='", "write key=value, and put values with spaces in quotes")
      case .missingKey: ("a key is empty", "write key=value")
      }
    return self.error(message, at: error.position, corrected: correction(of: scanned, mask: mask), remedy: remedy)
  }

  /// Returns the character that joins another pair to a value, as in `tag_key=a,tag_value=b`; nil if the `=` of the
  /// error follows no key. A selector has pairs of its own.
  private static func separator(
    before error: ScannedQuery.SyntaxError, in scanned: ScannedQuery, mask: EntryMask
  ) -> Unicode.Scalar? {
    let before = scanned.scalars[..<error.position]
    guard let index = before.lastIndex(where: { ",;&=".unicodeScalars.contains($0) }), before[index] != "=",
      error.key?.hasSuffix("_selector") != true
    else { return nil }
    let key = String(String.UnicodeScalarView(before[(index + 1)...]))
    return error.key == mask.likelyProviderKey || mask.declaration?.option(for: key) != nil ? before[index] : nil
  }

  /// Returns whether the `=` of the error directly follows that of its key, as in `tag_key==a`.
  private static func isSecondEquals(_ error: ScannedQuery.SyntaxError, in scanned: ScannedQuery) -> Bool {
    scanned.scalars[..<error.position].last == "="
  }

  /// Returns whether an empty value may be advised. For most options it means the default, such as any tag.
  private func mayBeEmpty(_ key: String?, mask: EntryMask) -> Bool {
    guard let key, let option = mask.declaration?.option(for: key) else { return true }
    return option.allowsEmpty || option.isSecret || option.isCredentialID
  }

  /// Returns the query with corrected quotes and escapes, or nil if an error can only be corrected by hand.
  private func correction(of scanned: ScannedQuery, mask: EntryMask) -> Correction? {
    let isCorrectable = scanned.errors.allSatisfy { error in
      switch error.kind {
      case .unquotedEquals:
        error.key != mask.likelyProviderKey && Self.separator(before: error, in: scanned, mask: mask) == nil
          && !Self.isSecondEquals(error, in: scanned)
      case .missingValue: error.key != mask.likelyProviderKey && mayBeEmpty(error.key, mask: mask)
      case .unquotedBackslash, .unknownEscape: true
      case .misplacedQuote: error.key != nil
      default: false
      }
    }
    guard isCorrectable else { return nil }
    let redacted = scanned.entryPairs.map { pair in
      // After a misplaced quote, it is not certain which value belongs to which key, so any value may be a secret.
      let mayShowValue = !scanned.isAmbiguous || pair.value.isEmpty || pair.key == mask.likelyProviderKey
      let redactedValue = mayShowValue ? mask.redacted(pair).value : mask.placeholder(for: pair.key)
      // The correction shows the quotes that the original value needs, even if the redacted value needs none.
      let originalNeedsQuotes = EntrySyntax.quotedIfNeeded(pair.value) != pair.value
      let correctedValue =
        originalNeedsQuotes ? EntrySyntax.quoted(redactedValue) : EntrySyntax.quotedIfNeeded(redactedValue)
      return "\(mask.redactedKey(pair.key))=\(correctedValue)"
    }.joined(separator: " ")
    return Correction(scanned.entryPairs.map(\.queryText).joined(separator: " "), redacted: redacted)
  }
}
