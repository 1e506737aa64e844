import CLibYAML
import JoinPrimitives

/// Reads a YAML file with libyaml.
package struct YAMLReader {
  /// The maximum number of values in a file with settings.
  static let valueLimit: Int = 100_000
  private static let nullSpellings: Set<String> = ["", "~", "null", "Null", "NULL"]

  private var tree: YAMLTreeBuilder
  /// The position of the current document, until its first value.
  private var documentStart: FilePosition?
  /// The line on which the last single value begins.
  private var lineOfLastScalar: Int = 0

  /// Returns the root of a file with one document; nil if the file contains only comments and whitespace.
  /// Empty documents, as after a final `---`, do not count. With `uniqueKeys`, only these keys of the root, in lower
  /// case, must not be repeated.
  package static func read(
    _ bytes: [UInt8], valueLimit: Int = valueLimit, uniqueKeys: Set<String>? = nil
  ) throws(YAMLError) -> YAMLNode? {
    let bytes: [UInt8] = SavedText.utf8(bytes)
    try TextEncoding.validate(bytes)
    var reader = YAMLReader(tree: YAMLTreeBuilder(valueLimit: valueLimit, uniqueKeys: uniqueKeys))
    return try bytes.withUnsafeBufferPointer { (input) throws(YAMLError) in try reader.read(input) }
  }

  private mutating func read(_ input: UnsafeBufferPointer<UInt8>) throws(YAMLError) -> YAMLNode? {
    let parser = UnsafeMutablePointer<yaml_parser_t>.allocate(capacity: 1)
    defer { parser.deallocate() }
    guard yaml_parser_initialize(parser) == 1 else {
      throw YAMLError("out of memory", at: FilePosition(line: 1, column: 1), remedy: "free some memory")
    }
    defer { yaml_parser_delete(parser) }
    yaml_parser_set_input_string(parser, input.baseAddress, input.count)
    while true {
      var event = yaml_event_t()
      guard yaml_parser_parse(parser, &event) == 1 else { throw YAMLError(parser.pointee, input: input) }
      defer { yaml_event_delete(&event) }
      if event.type == YAML_STREAM_END_EVENT { return tree.root }
      try handle(event)
    }
  }

  private mutating func handle(_ event: yaml_event_t) throws(YAMLError) {
    let position = FilePosition(event.start_mark)
    if let start = documentStart.take() {
      if event.type == YAML_SCALAR_EVENT, event.start_mark.index == event.end_mark.index { return }
      if tree.root != nil {
        throw YAMLError(
          "the file contains more than one document", at: start,
          remedy: "remove the line '---' to merge them, or remove one of them")
      }
    }
    switch event.type {
    case YAML_DOCUMENT_START_EVENT: documentStart = position
    case YAML_SCALAR_EVENT: try addScalar(event, at: position)
    case YAML_SEQUENCE_START_EVENT:
      try tree.openSequence(at: position, anchor: Self.string(event.data.sequence_start.anchor))
    case YAML_MAPPING_START_EVENT:
      try tree.openMapping(at: position, anchor: Self.string(event.data.mapping_start.anchor))
    case YAML_SEQUENCE_END_EVENT, YAML_MAPPING_END_EVENT: try tree.close()
    case YAML_ALIAS_EVENT: try tree.addAlias(Self.string(event.data.alias.anchor) ?? "", at: position)
    default: break
    }
  }

  private mutating func addScalar(_ event: yaml_event_t, at position: FilePosition) throws(YAMLError) {
    let scalar = event.data.scalar
    let text = String(decoding: UnsafeBufferPointer(start: scalar.value, count: scalar.length), as: UTF8.self)
    let isPlain = scalar.style == YAML_PLAIN_SCALAR_STYLE && scalar.tag == nil
    if isPlain, position.line > lineOfLastScalar { try Self.checkSpaces(atStartOf: text, at: position) }
    if !text.isEmpty { lineOfLastScalar = position.line }
    let isNull = isPlain && Self.nullSpellings.contains(text)
    var node = YAMLNode(isNull ? .null : .scalar(text), at: position, isPlain: isPlain)
    if let tag = Self.string(scalar.tag), tag.hasPrefix("!"), tag != "!" {
      // Only another program understands a custom tag, such as Ansible's `!vault`. A mapping around the value makes
      // sure that it is rejected, and not used as a plain string.
      node = YAMLNode(.mapping([YAMLField(key: tag, at: position, value: node)]), at: position)
    }
    try tree.add(node, keyText: text, anchor: Self.string(scalar.anchor))
  }

  /// Throws if the first text of a line has a special space where YAML needs a plain one: as its indentation, or after
  /// `-` or `key:`. YAML would take that line for something else.
  private static func checkSpaces(atStartOf text: String, at position: FilePosition) throws(YAMLError) {
    let word = text.unicodeScalars.prefix { $0 != " " }
    guard let index = word.firstIndex(where: \.isHidden) else { return }
    let before = word[..<index]
    guard before.isEmpty || before.elementsEqual(["-"]) || before.last == ":" else { return }
    throw YAMLError(
      "YAML does not allow \(word[index].nameInMessages) here",
      at: FilePosition(line: position.line, column: position.column + before.count),
      remedy: "replace it with a plain space, or remove it")
  }

  private static func string(_ text: UnsafePointer<UInt8>?) -> String? { text.map { String(cString: $0) } }
}

/// The encoding of documents after `SavedText` has converted them: UTF-8 without NUL bytes.
enum TextEncoding {
  /// Throws an error with the position of the first invalid character, if there is one.
  static func validate(_ bytes: [UInt8]) throws(YAMLError) {
    var position = FilePosition(line: 1, column: 1)
    var decoder = UTF8()
    var input = bytes.makeIterator()
    while true {
      switch decoder.decode(&input) {
      case .emptyInput: return
      case .error:
        throw YAMLError("the file is not UTF-8 text", at: position, remedy: "save the file as UTF-8 text")
      case .scalarValue("\0"):
        throw YAMLError(
          "the file contains a NUL byte, as UTF-16 without a byte order mark does", at: position,
          remedy: "save the file as UTF-8 text, or remove the byte")
      case .scalarValue("\n"): position = FilePosition(line: position.line + 1, column: 1)
      case .scalarValue: position = FilePosition(line: position.line, column: position.column + 1)
      }
    }
  }
}

// MARK: - libyaml errors

extension YAMLError {
  /// Creates an error from the state of a parser that has failed.
  fileprivate init(_ parser: yaml_parser_t, input: UnsafeBufferPointer<UInt8>) {
    let context = parser.context.map { String(cString: $0) }
    var problem = parser.problem.map { String(cString: $0) } ?? "unknown error"
    let position: FilePosition
    var remedy = "check quotes, colons and indentation here and in the line above"
    if parser.error == YAML_READER_ERROR {
      position = FilePosition(offset: parser.problem_offset, in: input)
      remedy = "remove the character, or write it as an escape in double quotes"
    } else if let context, problem.contains("end of stream") {
      // For an unclosed quote, report where it starts instead of the end of the file.
      position = FilePosition(parser.context_mark)
      problem += " \(context)"
    } else if problem.contains("expected ':'"),
      FilePosition(parser.context_mark).text(in: input).unicodeScalars.contains(where: \.isHidden)
    {
      // libyaml notices only in a later line that a special space follows a colon.
      position = FilePosition(parser.context_mark)
    } else {
      position = FilePosition(parser.problem_mark)
    }
    let line = position.text(in: input)
    let quoteRemedy = "put the whole value in single quotes"
    switch line.unicodeScalars.dropFirst(position.column - 1).first {
    case "\t": self.init("YAML does not allow a tab here", at: position, remedy: "indent with spaces only")
    case "`":
      self.init("in YAML, a value cannot begin with '`'", at: position, remedy: "remove a code fence, or add quotes")
    case let first? where first == "@" || first == "%":
      self.init("in YAML, a value cannot begin with '\(first)'", at: position, remedy: "put the value in quotes")
    case let scalar? where scalar.isHidden:
      self.init("YAML does not allow \(scalar.nameInMessages) here", at: position, remedy: remedy)
    case _ where line.contains(/(?:^\s*-|:)\s+\[[^\s\[\]]+\]:\d|[\[,]\s*\[[^\s\[\]]+\]:\d/):
      self.init("YAML reads the '[' of an address as the start of a list", at: position, remedy: quoteRemedy)
    case _ where line.contains(/(?:^\s*-|:)\s+\{\{/):
      self.init("YAML reads the '{' of a template as the start of a mapping", at: position, remedy: quoteRemedy)
    case ":" where line.unicodeScalars.prefix(position.column - 1).contains("="):
      self.init("YAML reads the text before ': ' as a key", at: position, remedy: quoteRemedy)
    default:
      let suspect = line.unicodeScalars.first { $0.isHidden || $0.isTypographicQuote }
      let note = suspect.map { ", in a line with \($0.nameInMessages)" } ?? ""
      self.init("invalid YAML: \(problem)\(note)", at: position, remedy: remedy)
    }
  }
}

extension FilePosition {
  /// Converts a libyaml position, which counts from 0.
  fileprivate init(_ mark: yaml_mark_t) {
    self.init(line: Int(mark.line) + 1, column: Int(mark.column) + 1)
  }

  /// Converts a byte offset.
  fileprivate init(offset: Int, in input: UnsafeBufferPointer<UInt8>) {
    let text = input.prefix(offset)
    let lineStart = text.lastIndex(of: UInt8(ascii: "\n")).map { $0 + 1 } ?? 0
    let lastLine = String(decoding: text[lineStart...], as: UTF8.self)
    self.init(line: text.count { $0 == UInt8(ascii: "\n") } + 1, column: lastLine.unicodeScalars.count + 1)
  }

  /// Returns the start of the line of this position.
  fileprivate func text(in input: UnsafeBufferPointer<UInt8>) -> String {
    var rest = input[...]
    for _ in 1..<line { rest = rest.drop { $0 != UInt8(ascii: "\n") }.dropFirst() }
    return String(decoding: rest.prefix(4096).prefix { $0 != UInt8(ascii: "\n") }, as: UTF8.self)
  }
}
