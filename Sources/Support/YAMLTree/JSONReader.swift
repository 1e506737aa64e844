import JoinPrimitives

/// Reads JSON (RFC 8259) with comments. libyaml reads JSON too, but it gives invalid JSON another meaning.
package struct JSONReader {
  private static let delimiters = Set(" \t\r\n,:[]{}\"".utf8)
  private static let quoteRemedy = "add a double quote at the end of the string, and write \\n for a line break"

  private let bytes: [UInt8]
  private var index = 0
  private var line = 1
  private var column = 1
  private var tree: YAMLTreeBuilder

  /// Returns the root of a JSON text. `uniqueKeys` has the same meaning as for `YAMLReader`.
  package static func read(
    _ bytes: [UInt8], valueLimit: Int = YAMLReader.valueLimit, uniqueKeys: Set<String>? = nil
  ) throws(YAMLError) -> YAMLNode {
    let tree = YAMLTreeBuilder(valueLimit: valueLimit, uniqueKeys: uniqueKeys)
    var reader = JSONReader(bytes: SavedText.withoutComments(bytes), tree: tree)
    return try reader.read()
  }

  private mutating func read() throws(YAMLError) -> YAMLNode {
    try TextEncoding.validate(bytes)
    skipWhitespace()
    if index == bytes.count { throw error("the file is empty", remedy: "write at least {}") }
    if startsWithKey {
      throw YAMLError(
        "missing '{' before the first key", at: position,
        remedy: #"write {"key": value}, or if the file is YAML, give it the extension .yml"#)
    }
    try readValue()
    skipWhitespace()
    guard index == bytes.count, let root = tree.root else {
      throw error(
        "unexpected text after the end of the value",
        remedy: "check for a closing bracket that comes too early, or remove the text")
    }
    return root
  }

  private mutating func readValue() throws(YAMLError) {
    let position = position
    switch nextByte {
    case UInt8(ascii: "{"): try readObject(at: position)
    case UInt8(ascii: "["): try readArray(at: position)
    case UInt8(ascii: "\""):
      let text = try readString()
      try tree.add(YAMLNode(.scalar(text), at: position, isPlain: false), keyText: nil)
    default: try readWord(at: position)
    }
  }

  private mutating func readObject(at position: FilePosition) throws(YAMLError) {
    try tree.openMapping(at: position)
    advance()
    skipWhitespace()
    while nextByte != UInt8(ascii: "}") {
      guard nextByte == UInt8(ascii: "\"") else {
        throw error("expected a key in double quotes", remedy: #"write "key": value, with one comma between pairs"#)
      }
      let keyPosition = self.position
      let key = try readString()
      try tree.add(YAMLNode(.scalar(key), at: keyPosition), keyText: key)
      skipWhitespace()
      guard nextByte == UInt8(ascii: ":") else { throw error("missing ':'", remedy: "write \"key\": value") }
      advance()
      skipWhitespace()
      try readValue()
      try readSeparator(before: UInt8(ascii: "}"))
    }
    advance()
    try tree.close()
  }

  private mutating func readArray(at position: FilePosition) throws(YAMLError) {
    try tree.openSequence(at: position)
    advance()
    skipWhitespace()
    while nextByte != UInt8(ascii: "]") {
      try readValue()
      try readSeparator(before: UInt8(ascii: "]"))
    }
    advance()
    try tree.close()
  }

  /// Reads the comma after an item, unless the closing bracket `end` follows.
  private mutating func readSeparator(before end: UInt8) throws(YAMLError) {
    skipWhitespace()
    if nextByte == end { return }
    guard nextByte == UInt8(ascii: ",") else {
      let bracket = Character(Unicode.Scalar(end))
      throw error(
        "missing ',' or '\(bracket)'", remedy: "write commas between values, and close each list and object")
    }
    advance()
    skipWhitespace()
    if nextByte == end { throw error("extra comma after the last value", remedy: "remove the comma") }
  }

  /// Reads a number, a Boolean or `null`.
  private mutating func readWord(at position: FilePosition) throws(YAMLError) {
    let start = index
    while let byte = nextByte, !Self.delimiters.contains(byte) { advance() }
    let text = String(decoding: bytes[start..<index], as: UTF8.self)
    if text == "null" {
      try tree.add(YAMLNode(.null, at: position), keyText: nil)
    } else if text == "true" || text == "false" || JSONNumber.isValid(text) {
      try tree.add(YAMLNode(.scalar(text), at: position), keyText: nil)
    } else {
      throw Self.knownMistake(in: bytes[start...], at: position)
        ?? text.unicodeScalars.first(where: \.isHidden).map { Self.error(about: $0, at: position) }
        ?? YAMLError(
          text.isEmpty ? "missing value" : "invalid value", at: position,
          remedy: "write a string in double quotes, a number, true, false, null, a list or an object")
    }
  }

  private mutating func readString() throws(YAMLError) -> String {
    let startPosition = position
    let start = index
    advance()
    while let byte = nextByte, byte != UInt8(ascii: "\"") {
      if byte < 0x20 {
        throw error("the string contains a line break or a control character", remedy: Self.quoteRemedy)
      }
      if byte == UInt8(ascii: "\\") { advance() }
      advance()
    }
    guard nextByte != nil else {
      throw YAMLError("the string has no closing quote", at: startPosition, remedy: Self.quoteRemedy)
    }
    advance()
    guard let text = JSONString.decode(bytes[start + 1..<index - 1]) else {
      throw YAMLError(
        "the string contains an invalid escape", at: startPosition, remedy: "write \\\\ for a backslash")
    }
    return text
  }

  /// Whether the remaining text begins with a key outside of braces, as YAML does.
  private var startsWithKey: Bool {
    if nextByte == UInt8(ascii: "{") { return false }
    let start = String(decoding: bytes[index...].prefix(200), as: UTF8.self)
    return start.prefixMatch(of: /(---\s+)?("[\w-]+"|[\w-]+"?) *:/) != nil
  }

  private var position: FilePosition { FilePosition(line: line, column: column) }

  private var nextByte: UInt8? { index < bytes.count ? bytes[index] : nil }

  private mutating func advance() {
    guard index < bytes.count else { return }
    let byte = bytes[index]
    index += 1
    if byte == UInt8(ascii: "\n") {
      line += 1
      column = 1
    } else if byte & 0xC0 != 0x80 {
      // Only the first byte of a Unicode scalar changes the column.
      column += 1
    }
  }

  private mutating func skipWhitespace() {
    while let byte = nextByte, byte == 0x20 || byte == 0x09 || byte == 0x0A || byte == 0x0D { advance() }
  }

  private func error(_ message: String, remedy: String) -> YAMLError {
    Self.knownMistake(in: bytes[index...], at: position) ?? YAMLError(message, at: position, remedy: remedy)
  }

  /// Returns the error for a text that begins with something that people often write in JSON.
  private static func knownMistake(in rest: ArraySlice<UInt8>, at position: FilePosition) -> YAMLError? {
    if rest.starts(with: "/*".utf8) { return YAMLError("the comment has no end", at: position, remedy: "add */") }
    if rest.starts(with: "`".utf8) {
      return YAMLError("JSON does not allow '`'", at: position, remedy: "remove a code fence, or use double quotes")
    }
    guard let first = String(decoding: rest.prefix(4), as: UTF8.self).unicodeScalars.first else { return nil }
    if first.isHidden { return error(about: first, at: position) }
    guard first == "'" || first.isTypographicQuote else { return nil }
    return YAMLError(
      "JSON does not allow \(first == "'" ? "single" : "typographic") quotes", at: position,
      remedy: "use double quotes: \"")
  }

  private static func error(about scalar: Unicode.Scalar, at position: FilePosition) -> YAMLError {
    YAMLError("JSON does not allow \(scalar.nameInMessages) here", at: position, remedy: "remove it")
  }
}
