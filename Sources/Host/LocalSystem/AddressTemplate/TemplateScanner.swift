/// Reads the characters of a template by the rules of Go's text/template, which calls `{{ … }}` an action.
struct TemplateScanner {
  private let text: [Unicode.Scalar]
  private(set) var offset = 0
  /// Whether the last `readText()` stopped at an action, not at the end of the template.
  private(set) var isInAction = false
  private var actionStart = 0

  init(_ text: String) { self.text = Array(text.unicodeScalars) }

  /// The next character; nil at the end of the template.
  var next: Unicode.Scalar? { offset < text.count ? text[offset] : nil }

  private func isAt(_ word: String) -> Bool { text[offset...].starts(with: word.unicodeScalars) }

  /// Skips a word if it is next. Returns whether it was.
  mutating func skip(_ word: String) -> Bool {
    guard isAt(word) else { return false }
    offset += word.unicodeScalars.count
    return true
  }

  /// The error for the next character if it is not allowed here, or for the missing end of the action.
  var unexpectedCharacterError: TemplateError {
    guard let next else { return TemplateError("'{{' is not closed", at: actionStart) }
    return TemplateError("unexpected '\(isAt("}}") ? "}}" : String(next))'", at: offset)
  }
}

// MARK: - Text and actions

extension TemplateScanner {
  /// Reads the text before the next action, without comments.
  mutating func readText() throws(TemplateError) -> String {
    var result = ""
    while true {
      let start = offset
      while next != nil, !isAt("{{") { offset += 1 }
      var content = text[start..<offset]
      actionStart = offset
      isInAction = skip("{{")
      // `{{- ` removes the spaces before the action.
      if isInAction, isAt("-"), text.dropFirst(offset + 1).first?.isTemplateSpace == true {
        while content.last?.isTemplateSpace == true { content.removeLast() }
        offset += 2
      }
      result += String(content)
      guard isInAction, skip("/*") else { return result }
      while !skip("*/") {
        guard next != nil else { throw TemplateError("the comment is not closed", at: actionStart) }
        offset += 1
      }
      guard skipActionEnd() else { throw TemplateError("'}}' must follow the comment", at: offset) }
    }
  }

  /// Whether the action ends here, with `}}` or ` -}}`.
  var isAtActionEnd: Bool {
    isAt("}}") || next?.isTemplateSpace == true && text[(offset + 1)...].starts(with: "-}}".unicodeScalars)
  }

  /// Skips the end of the action if it is next, and returns whether it was. ` -}}` also removes the spaces after it.
  mutating func skipActionEnd() -> Bool {
    guard isAtActionEnd else { return false }
    if !skip("}}") {
      offset += " -}}".count
      while next?.isTemplateSpace == true { offset += 1 }
    }
    return true
  }

  /// Skips spaces within an action. Returns false if there are none.
  @discardableResult
  mutating func skipSpaces() -> Bool {
    let start = offset
    while next?.isTemplateSpace == true, !isAtActionEnd { offset += 1 }
    return offset > start
  }
}

// MARK: - Words, numbers and strings

extension TemplateScanner {
  /// Reads letters, digits and underscores, and returns an empty string if there are none. Throws if the character
  /// after them cannot follow a name.
  mutating func readName() throws(TemplateError) -> String {
    let start = offset
    while let next, next.isNameCharacter { offset += 1 }
    if let next, !next.isTemplateSpace, !".,|:()".unicodeScalars.contains(next), !isAt("}}") {
      throw unexpectedCharacterError
    }
    return String(text[start..<offset])
  }

  /// Reads `$name`.
  mutating func readVariable() throws(TemplateError) -> String {
    offset += 1
    return "$" + (try readName())
  }

  /// Whether a number begins here, and not a field such as `.Name`.
  var isAtNumber: Bool {
    guard let next else { return false }
    let digits = Unicode.Scalar("0")..."9"
    return digits.contains(next) || next == "+" || next == "-"
      || next == "." && text.dropFirst(offset + 1).first.map(digits.contains) ?? false
  }

  mutating func readNumber() throws(TemplateError) -> TemplateNumber {
    let start = offset
    offset += 1
    while let next {
      // An exponent can have a sign: `1e-5`. In a hexadecimal number, `e` is a digit, and `p` begins the exponent.
      let isHexadecimal = text[start..<offset].contains { $0 == "x" || $0 == "X" }
      let exponentMarks: [Unicode.Scalar] = isHexadecimal ? ["p", "P"] : ["e", "E"]
      let isExponentSign = (next == "+" || next == "-") && exponentMarks.contains(text[offset - 1])
      guard next.isNameCharacter || next == "." || isExponentSign else { break }
      offset += 1
    }
    let word = String(text[start..<offset])
    guard let number = TemplateNumber(word) else { throw TemplateError("invalid number '\(word)'", at: start) }
    return number
  }

  /// Reads a string in backquotes, in which a backslash is an ordinary character.
  mutating func readRawString() throws(TemplateError) -> String {
    let start = offset
    offset += 1
    while let next, next != "`" { offset += 1 }
    guard skip("`") else { throw TemplateError("the string has no closing quote", at: start) }
    return String(text[start + 1..<offset - 1].filter { $0 != "\r" })
  }

  /// Reads a string in single or double quotes. The caller checks that single quotes contain only one character.
  mutating func readString() throws(TemplateError) -> String {
    let start = offset
    let quote = text[start]
    var bytes: [UInt8] = []
    offset += 1
    while let character = next, character != quote, character != "\n" {
      offset += 1
      bytes += character == "\\" ? try readEscape(quote: quote) : Array(String(character).utf8)
    }
    guard next == quote else { throw TemplateError("the string has no closing quote", at: start) }
    offset += 1
    return String(decoding: bytes, as: UTF8.self)
  }

  /// Reads an escape sequence after its backslash, and returns the bytes that it represents.
  private mutating func readEscape(quote: Unicode.Scalar) throws(TemplateError) -> [UInt8] {
    let invalid = TemplateError("invalid escape sequence", at: offset - 1)
    guard let letter = next else { throw invalid }
    if let character = letter == quote ? quote : GoFormat.escapes[letter] {
      offset += 1
      return Array(String(character).utf8)
    }
    // The other sequences contain the code of a byte (`\101`, `\x41`) or of a character (`\u0041`, `\U00000041`).
    let (digitCount, radix) =
      switch letter {
      case "x": (2, 16)
      case "u": (4, 16)
      case "U": (8, 16)
      default: (3, 8)
      }
    if radix == 16 { offset += 1 }
    let digits = text[offset...].prefix(digitCount)
    guard digits.count == digitCount, digits.first != "+", digits.first != "-",
      let code = UInt32(String(digits), radix: radix)
    else {
      throw invalid
    }
    offset = digits.endIndex
    if letter == "u" || letter == "U" {
      guard let character = Unicode.Scalar(code) else { throw invalid }
      return Array(String(character).utf8)
    }
    guard let byte = UInt8(exactly: code) else { throw invalid }
    return [byte]
  }
}

extension Unicode.Scalar {
  fileprivate var isTemplateSpace: Bool { self == " " || self == "\t" || self == "\r" || self == "\n" }
  fileprivate var isNameCharacter: Bool {
    self == "_" || properties.isAlphabetic || properties.generalCategory == .decimalNumber
  }
}

extension String {
  fileprivate init(_ scalars: some Sequence<Unicode.Scalar>) {
    self.init(UnicodeScalarView(scalars))
  }
}

/// A literal number in a template. The parameter that receives it determines its type.
struct TemplateNumber {
  /// The value for a parameter of type `int`; nil if it has a fraction or is too large.
  var int: Int?
  /// The value for a parameter of type `uint`; nil if it is too large, or has a sign or a fraction.
  var uint: UInt?
  /// The value of a number with a decimal point or an exponent; nil for other numbers.
  var float: Double?

  /// Creates a number from a character in single quotes. Its value is the code point of the character.
  init(_ character: Unicode.Scalar) {
    int = Int(character.value)
    uint = UInt(character.value)
  }

  /// Parses a number by Go's rules.
  init?(_ text: String) {
    let isNegative = text.hasPrefix("-")
    let isSigned = isNegative || text.hasPrefix("+")
    let magnitude = text.dropFirst(isSigned ? 1 : 0).lowercased()
    if let integer = Self.integer(magnitude) {
      int = Int("\(isNegative ? "-" : "")\(integer)")
      // In Go, an integer with a sign is a `uint` only if it is zero.
      uint = !isSigned || integer == 0 ? integer : nil
      guard int != nil || uint != nil else { return nil }
    } else {
      // Only a number with a decimal point or an exponent is a float. `p` begins a hexadecimal exponent.
      let floatMarks = magnitude.hasPrefix("0x") ? "p" : ".e"
      guard magnitude.contains(where: floatMarks.contains), let value = Double(magnitude), value.isFinite else {
        return nil
      }
      let float = isNegative ? -value : value
      self.float = float
      int = Int(exactly: float)
      uint = UInt(exactly: float)
    }
  }

  /// Parses an integer with Go's prefixes and underscores. A leading zero means octal.
  private static func integer(_ text: String) -> UInt? {
    let bases = ["0x": 16, "0o": 8, "0b": 2]
    let prefixedBase = bases[String(text.prefix(2))]
    let base = prefixedBase ?? (text.count > 1 && text.hasPrefix("0") ? 8 : 10)
    let digits = prefixedBase == nil ? text : String(text.dropFirst(2))
    guard !digits.hasSuffix("_"), !digits.contains("__"), base != 10 || !digits.hasPrefix("_") else { return nil }
    return UInt(digits.filter { $0 != "_" }, radix: base)
  }
}
