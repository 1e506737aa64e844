/// The words of a cloud query with their positions, and its syntax errors. A position is an index of a Unicode scalar.
struct ScannedQuery {
  /// A key or value.
  struct Word {
    /// The position in the query, including quotes.
    let range: Range<Int>
    /// The text without quotes and escapes.
    let text: String
    let isQuoted: Bool
  }

  struct SyntaxError {
    enum Kind {
      case unquotedEquals, unquotedBackslash, unknownEscape, invalidUTF8, missingValue, duplicateKey
      case misplacedQuote, textAfterQuote, unclosedQuote, missingEquals, missingKey
    }

    let kind: Kind
    let position: Int
    /// The key whose value contains the error, or that is given twice; nil if there is no such key.
    let key: String?
  }

  /// The errors after which it is not certain where the next value begins.
  private static let ambiguousErrors: Set<SyntaxError.Kind> = [
    .misplacedQuote, .textAfterQuote, .unclosedQuote, .missingEquals, .missingKey,
  ]

  let scalars: [Unicode.Scalar]
  /// The keys with their values. A missing value is an empty word.
  fileprivate(set) var wordPairs: [(key: Word, value: Word)] = []
  /// The words without `=`.
  fileprivate(set) var unpairedWords: [Word] = []
  fileprivate(set) var errors: [SyntaxError] = []
}

extension ScannedQuery {
  /// Scans a query. Continues after errors, so that invalid queries can be redacted.
  init(_ text: String, using registry: ProviderRegistry) {
    let firstScan = QueryScanner.scan(text, isKnownKey: { _ in false })
    // `EntryMask` finds the provider even if the key `provider` is misspelled.
    guard let declaration = EntryMask(registry, pairs: firstScan.entryPairs).declaration else {
      self = firstScan
      return
    }
    // A second scan finds missing values, because it knows the keys of the provider.
    self = QueryScanner.scan(text, isKnownKey: { $0 == "provider" || declaration.option(for: $0) != nil })
  }

  /// Whether it is uncertain which value belongs to which key. If so, any value may be a part of a secret.
  var isAmbiguous: Bool { errors.contains { Self.ambiguousErrors.contains($0.kind) } }

  var entryPairs: [EntryPair] { wordPairs.map { EntryPair(key: $0.key.text, value: $0.value.text) } }
}

/// Splits a query into words.
private struct QueryScanner {
  /// The byte for each escape of a Go string literal that consists of a backslash and a single character.
  private static let simpleEscapes: [Unicode.Scalar: UInt8] = [
    "a": 7, "b": 8, "f": 12, "n": 10, "r": 13, "t": 9, "v": 11, "\\": 92, "\"": 34,
  ]

  let scalars: [Unicode.Scalar]
  /// Returns whether a word is a key of the provider.
  ///
  /// It decides what a space after `=` means: in `region= tag_key=x`, `region` has no value, but in `region= a=b`, its
  /// value is `a=b`, which needs quotes.
  let isKnownKey: (String) -> Bool
  var position = 0
  var errors: [ScannedQuery.SyntaxError] = []

  static func scan(_ text: String, isKnownKey: @escaping (String) -> Bool) -> ScannedQuery {
    var scanner = QueryScanner(scalars: Array(text.unicodeScalars), isKnownKey: isKnownKey)
    return scanner.scan()
  }

  private mutating func scan() -> ScannedQuery {
    var entry = ScannedQuery(scalars: scalars)
    var keys: Set<String> = []
    skipSpaces()
    while position < scalars.count {
      let start = position
      let key = scanWord(afterKey: nil)
      skipSpaces()
      if next == "=" {
        position += 1
        if key.text.isEmpty {
          report(.missingKey, at: start)
        } else if !keys.insert(key.text).inserted {
          report(.duplicateKey, at: start, key: key.text)
        }
        entry.wordPairs.append((key, scanValue(of: key.text)))
        skipSpaces()
      } else {
        report(.missingEquals, at: start)
        entry.unpairedWords.append(key)
      }
    }
    entry.errors = errors
    return entry
  }

  private mutating func scanValue(of key: String) -> ScannedQuery.Word {
    let start = position
    skipSpaces()
    guard position == scalars.count || position > start && isAtKnownKey else { return scanWord(afterKey: key) }
    report(.missingValue, at: start, key: key)
    return ScannedQuery.Word(range: start..<start, text: "", isQuoted: false)
  }

  /// Whether a known key and `=` follow.
  private var isAtKnownKey: Bool {
    let word = scalars[position...].prefix { !$0.isSpace && $0 != "=" }
    return scalars[word.endIndex...].first { !$0.isSpace } == "=" && isKnownKey(Self.string(word))
  }

  /// Reads the value of `key`, or a key if `key` is nil.
  private mutating func scanWord(afterKey key: String?) -> ScannedQuery.Word {
    if let quote = next, quote.isQuote { return scanQuotedWord(quote, key: key) }
    let start = position
    var hasError = false
    while let scalar = next, !endsWord(scalar, isKey: key == nil) {
      let error: ScannedQuery.SyntaxError.Kind? =
        switch scalar {
        case "\"", "'": .misplacedQuote
        case "=" where !hasError: .unquotedEquals
        // In a key, a backslash is reported like a misplaced quote.
        case "\\" where !hasError: key == nil ? .misplacedQuote : .unquotedBackslash
        default: nil
        }
      if let error {
        report(error, at: position, key: key)
        hasError = true
      }
      position += 1
    }
    return ScannedQuery.Word(range: start..<position, text: Self.string(scalars[start..<position]), isQuoted: false)
  }

  /// Reads a quoted word, and skips any text between its closing quote and the end of the word.
  private mutating func scanQuotedWord(_ quote: Unicode.Scalar, key: String?) -> ScannedQuery.Word {
    let start = position
    position += 1
    var bytes: [UInt8] = []
    while let scalar = next, scalar != quote {
      if quote == "\"", scalar == "\\" {
        bytes += scanEscape(key: key)
      } else {
        bytes += Array(String(scalar).utf8)
        position += 1
      }
    }
    if next == nil {
      report(.unclosedQuote, at: start, key: key)
    } else {
      position += 1
      let end = position
      while let scalar = next, !endsWord(scalar, isKey: key == nil) { position += 1 }
      if position > end { report(.textAfterQuote, at: end, key: key) }
      if String(validating: bytes, as: UTF8.self) == nil { report(.invalidUTF8, at: start, key: key) }
    }
    return ScannedQuery.Word(range: start..<position, text: String(decoding: bytes, as: UTF8.self), isQuoted: true)
  }

  /// Reads an escape of a Go string literal. Reports an unknown escape, and then reads only its backslash.
  private mutating func scanEscape(key: String?) -> [UInt8] {
    let start = position
    position += 1
    guard let letter = next else { return Array("\\".utf8) }
    if let byte = Self.simpleEscapes[letter] {
      position += 1
      return [byte]
    }
    let bytes: [UInt8]? =
      switch letter {
      case "x": scanNumber(from: position + 1, digits: 2, radix: 16).flatMap(UInt8.init(exactly:)).map { [$0] }
      case "0"..."7": scanNumber(from: position, digits: 3, radix: 8).flatMap(UInt8.init(exactly:)).map { [$0] }
      case "u": scanNumber(from: position + 1, digits: 4, radix: 16).flatMap(Unicode.Scalar.init).map(Self.bytes)
      case "U": scanNumber(from: position + 1, digits: 8, radix: 16).flatMap(Unicode.Scalar.init).map(Self.bytes)
      default: nil
      }
    if let bytes { return bytes }
    report(.unknownEscape, at: start, key: key)
    position = start + 1
    return Array("\\".utf8)
  }

  /// Reads a number with a fixed number of digits. If it is invalid, returns nil and leaves `position` unchanged.
  private mutating func scanNumber(from start: Int, digits: Int, radix: Int) -> UInt32? {
    let end = start + digits
    guard end <= scalars.count, scalars[start..<end].allSatisfy(\.properties.isASCIIHexDigit),
      let number = UInt32(Self.string(scalars[start..<end]), radix: radix)
    else { return nil }
    position = end
    return number
  }

  private static func bytes(_ scalar: Unicode.Scalar) -> [UInt8] { Array(String(scalar).utf8) }

  private static func string(_ scalars: ArraySlice<Unicode.Scalar>) -> String {
    scalars.reduce(into: "") { $0.unicodeScalars.append($1) }
  }

  private var next: Unicode.Scalar? { position < scalars.count ? scalars[position] : nil }

  /// Returns whether a scalar ends an unquoted word. An `=` ends a key, but not a value.
  private func endsWord(_ scalar: Unicode.Scalar, isKey: Bool) -> Bool { scalar.isSpace || isKey && scalar == "=" }

  private mutating func skipSpaces() {
    while let scalar = next, scalar.isSpace { position += 1 }
  }

  private mutating func report(_ kind: ScannedQuery.SyntaxError.Kind, at position: Int, key: String? = nil) {
    errors.append(ScannedQuery.SyntaxError(kind: kind, position: position, key: key))
  }
}
