import Testing
import YAMLTree

@Suite("Reading YAML")
struct YAMLReaderTests {
  /// Returns the tree as a string: scalars are in quotes, lists in brackets and mappings in braces.
  private func outline(_ text: String) throws(YAMLError) -> String {
    try YAMLReader.read(Array(text.utf8)).map(outline) ?? ""
  }

  private func outline(_ node: YAMLNode) -> String {
    switch node.content {
    case .null: "null"
    case .scalar(let text): "'\(text)'"
    case .sequence(let items): "[\(items.map(outline).joined(separator: ","))]"
    case .mapping(let fields): "{\(fields.map { "\($0.key):\(outline($0.value))" }.joined(separator: ","))}"
    }
  }

  static let documents = [
    ("", ""), ("# nothing\n", ""), ("a: 1\n", "{a:'1'}"), ("a: yes\nb: 0x1F\nc: 1e3\n", "{a:'yes',b:'0x1F',c:'1e3'}"),
    ("a:\nb: ~\nc: null\nd: ''\ne: 'null'\n", "{a:null,b:null,c:null,d:'',e:'null'}"),
    ("a: !!str 12\nb: !!int \"3\"\n", "{a:'12',b:'3'}"), (#"{"a": ["b", {"c": null}]}"#, "{a:['b',{c:null}]}"),
    ("\u{FEFF}a: b\r\nc: d\r\n", "{a:'b',c:'d'}"), ("a: |\n  x\n  y\nb: >-\n  x\n  y\n", "{a:'x\ny\n',b:'x y'}"),
    ("---\n- a\n- - b\n...\n", "['a',['b']]"), ("a: &x b\n*x : c\n", "{a:'b',b:'c'}"),
    ("a: &x {b: c}\nd: *x\n", "{a:{b:'c'},d:{b:'c'}}"), ("- &x [1]\n- [*x, *x]\n", "[['1'],[['1'],['1']]]"),
    ("a: &x {b: c, d: e}\nf:\n  <<: *x\n  d: g\n", "{a:{b:'c',d:'e'},f:{d:'g',b:'c'}}"),
    ("- &x {a: 1}\n- &y {a: 2, b: 3}\n- <<: [*x, *y]\n", "[{a:'1'},{a:'2',b:'3'},{a:'1',b:'3'}]"),
    ("- &x a\n- &x b\n- *x\n", "['a','b','b']"), ("a: !!python/unicode 'b'\n", "{a:'b'}"),
    ("a: b\n---\n", "{a:'b'}"),
    ("---\n---\na: b\n--- # end\n---\n...\n", "{a:'b'}"),
    // No-break spaces stay in values.
    ("a: b,\u{A0}c:\u{A0}d\u{A0}", "{a:'b,\u{A0}c:\u{A0}d\u{A0}'}"),
    ("a: b\u{A0}c\nd: 'e:\u{A0}' # \u{A0}\n", "{a:'b\u{A0}c',d:'e:\u{A0}'}"),
    // A value with a custom tag becomes a mapping, so that it is not mistaken for the string itself.
    ("a: !secret b\n", "{a:{!secret:'b'}}"),
  ]

  @Test("A document becomes a tree in which numbers and Booleans remain strings", arguments: documents)
  func tree(_ text: String, expected: String) throws {
    #expect(try outline(text) == expected)
  }

  @Test("UTF-16 with a mark is read in both byte orders", arguments: [false, true])
  func utf16(isBigEndian: Bool) throws {
    let bytes = "\u{FEFF}a: é😀\r\n".utf16.flatMap { withUnsafeBytes(of: isBigEndian ? $0.bigEndian : $0, Array.init) }
    #expect(try YAMLReader.read(bytes).map(outline) == "{a:'é😀'}")
  }

  private func expectError(in bytes: [UInt8], _ message: String, line: Int, column: Int) {
    let error = #expect(throws: YAMLError.self) { try YAMLReader.read(bytes) }
    #expect(error?.message.contains(message) == true, "\(error?.message ?? "")")
    #expect(error?.position == FilePosition(line: line, column: column))
    #expect(error?.remedy.isEmpty == false)
  }

  static let invalidDocuments = [
    ("a:\n\u{A0}\u{A0}b: c\n", "the special space U+00A0", 2, 1), ("a:\u{A0}b\nc: d\n", "U+00A0", 1, 3),
    ("a:\n  -\u{202F}b\n", "U+202F", 2, 4), ("a: b\nc:\u{A0}d\ne: f\n", "U+00A0", 2, 1),
    ("a: *x\n", "unknown alias", 1, 4), ("a: &x [*x]\n", "unknown alias", 1, 8),
    ("a: 1\nb: 2\na: 3\n", "'a' is already set on line 1", 3, 1),
    ("<<: 1\n", "'<<' can only merge mappings", 1, 5),
    ("a: 1\n---\nb: 2\n", "more than one document", 2, 1), ("[a]: b\n", "cannot be a key", 1, 1),
    ("a: \"b\n", "invalid YAML", 1, 4), ("a:\n\t- b\n", "does not allow a tab", 2, 1),
    ("```yaml\na: b\n```\n", "cannot begin with '`'", 1, 1),
  ]

  @Test("The error for an invalid document contains the position of the mistake", arguments: invalidDocuments)
  func invalidDocument(_ text: String, message: String, line: Int, column: Int) {
    expectError(in: Array(text.utf8), message, line: line, column: column)
  }

  static let invalidBytes: [([UInt8], String, Int, Int)] = [
    ([0xFF, 0xFF], "the file is not UTF-8 text", 1, 1),
    (Array("a: b\nc: é".utf8) + [0xE9], "the file is not UTF-8 text", 2, 5),
    (Array("a: b\nc\0".utf8), "a NUL byte", 2, 2), ([0], "a NUL byte", 1, 1),
    (Array("a\0:\0".utf8), "UTF-16 without a byte order mark", 1, 2),
    (Array("a: b\u{1}\n".utf8), "does not allow the invisible character U+0001", 1, 5),
  ]

  @Test("The error for an invalid character contains its position", arguments: invalidBytes)
  func invalidCharacter(_ bytes: [UInt8], message: String, line: Int, column: Int) {
    expectError(in: bytes, message, line: line, column: column)
  }

  /// Aliases that expand to 10 billion values.
  private static let manyAliases: String = {
    var text = "a0: &a0 [x, x, x, x, x, x, x, x, x, x]\n"
    for level in 1...9 {
      let alias = "*a\(level - 1)"
      text += "a\(level): &a\(level) [\(Array(repeating: alias, count: 10).joined(separator: ", "))]\n"
    }
    return text
  }()

  /// Aliases that expand to 41 nested lists.
  private static let nestedAliases: String = {
    var text = "a0: &a0 [x]\n"
    for level in 1...40 { text += "a\(level): &a\(level) [*a\(level - 1)]\n" }
    return text
  }()

  static let largeDocuments = [
    (String(repeating: "[", count: 100_000), "levels deep"),
    ("[" + String(repeating: "1,", count: 200_000) + "1]", "more than"), (manyAliases, "more than"),
    (nestedAliases, "levels deep"),
  ]

  @Test("The number and nesting of values are limited, even if they come from aliases", arguments: largeDocuments)
  func limits(_ text: String, message: String) {
    let error = #expect(throws: YAMLError.self) { try outline(text) }
    #expect(error?.message.contains(message) == true)
  }

  @Test("A printed field contains neither its key nor its value")
  func printing() {
    let position = FilePosition(line: 1, column: 1)
    let field = YAMLField(key: "canary", at: position, value: YAMLNode(.scalar("canary"), at: position))
    var output = "\(field) \(String(reflecting: field)) \(String(reflecting: field.value))"
    dump(field, to: &output)
    #expect(!output.contains("canary"))
  }

  @Test("The value for a key is nil if the mapping does not contain the key")
  func subscripts() throws {
    let node = try #require(try YAMLReader.read(Array("token: x\n".utf8)))
    #expect(node["token"]?.content == .scalar("x"))
    #expect(node["tokens"] == nil)
  }
}
