import Testing
import YAMLTree

@testable import AgentConfiguration

@Suite("JSON reader")
struct JSONReaderTests {
  static let validTexts: [(String, String)] = [
    (#"{"a": [1, -0.5e+3, true, null, "x"]}"#, "{a:[1,-0.5e+3,true,null,x]}"),
    ("\u{FEFF} {} \n", "{}"),
    (#"{"\u00e9": "\ud83d\ude00 \/ \\ \" \n"}"#, "{é:😀 / \\ \" \n}"),
    ("\t[\t]\t", "[]"),
    ("0", "0"),
    ("// one\n{ # two\r\n\"a\"://three\n\"//b/*\", /* fo\nur */ \"c\": 1 }// five", "{a://b/*,c:1}"),
    ("{\"a\": \"b:\u{A0}c\"}", "{a:b:\u{A0}c}"),
  ]

  @Test("Valid JSON is parsed", arguments: validTexts)
  func valid(_ text: String, expected: String) throws {
    #expect(Self.outline(try JSONReader.read(Array(text.utf8))) == expected)
  }

  /// Invalid texts with the line and column of the error.
  static let invalidTexts: [(String, Int, Int)] = [
    ("", 1, 1), (" \n ", 2, 2), ("{", 1, 2), (#"{"a": 1"#, 1, 8), (#"{"a": 1}}"#, 1, 9), (#"{"oops": }"#, 1, 10),
    (#"{"a" 1}"#, 1, 6), (#"{'a': 1}"#, 1, 2), ("{a: 1}", 1, 2), ("{\n  \"a\": 1,\n}", 3, 1), ("[1,]", 1, 4),
    ("[1 2]", 1, 4), (#"{"a": 01}"#, 1, 7), (#"{"a": 1.}"#, 1, 7), (#"{"a": +1}"#, 1, 7), (#"{"a": .5}"#, 1, 7),
    (#"{"a": NaN}"#, 1, 7), (#"{"a": True}"#, 1, 7), ("{\"a\": \"x\ny\"}", 1, 9), (#"{"a": "x"#, 1, 7),
    (#"{"a": "\x"}"#, 1, 7), (#"{"a": "\u12"}"#, 1, 7), (#"{"a": "\ud800"}"#, 1, 7), ("/* é */ x", 1, 9),
    ("{\n/* no", 2, 1),
    (#"{"é": "é", b}"#, 1, 12),
  ]

  @Test("The error for invalid JSON has the right position and a remedy", arguments: invalidTexts)
  func invalid(_ text: String, line: Int, column: Int) {
    let error = #expect(throws: YAMLError.self) { try JSONReader.read(Array(text.utf8)) }
    #expect(error?.position == FilePosition(line: line, column: column))
    #expect(error?.remedy.isEmpty == false)
  }

  @Test("The error for a code fence shows its character")
  func codeFence() {
    let error = #expect(throws: YAMLError.self) { try JSONReader.read(Array("```json\n{}\n```".utf8)) }
    #expect(error?.message == "JSON does not allow '`'")
  }

  @Test("Invalid UTF-8 is an error with the right position")
  func invalidUTF8() {
    let json = Array("{\"a\":\n \"é".utf8) + [0xFF] + Array("\"}".utf8)
    let error = #expect(throws: YAMLError.self) { try JSONReader.read(json) }
    #expect(error?.position == FilePosition(line: 2, column: 4))
    #expect(error?.message == "the file is not UTF-8 text")
    #expect(error?.remedy == "save the file as UTF-8 text")
  }

  @Test("The depth and the number of values are limited")
  func limits() {
    let deep = String(repeating: "[", count: 100_000) + String(repeating: "]", count: 100_000)
    let wide = "[" + String(repeating: "1,", count: 130_000) + "1]"
    for text in [deep, wide] {
      #expect(throws: YAMLError.self) { try JSONReader.read(Array(text.utf8)) }
    }
  }

  private static func outline(_ node: YAMLNode) -> String {
    switch node.content {
    case .null: "null"
    case .scalar(let text): text
    case .sequence(let items): "[\(items.map(outline).joined(separator: ","))]"
    case .mapping(let fields): "{\(fields.map { "\($0.key):\(outline($0.value))" }.joined(separator: ","))}"
    }
  }
}
