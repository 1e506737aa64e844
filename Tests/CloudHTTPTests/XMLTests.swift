import CloudHTTP
import Testing

private enum Tag: UInt8 {
  case item, name, text, value, cause
}

/// The elements that the parser reports in most tests.
private let outline = XMLOutline([
  .path("list", [.group("item", Tag.item, [.leaf("name", Tag.name), .path("deep", [.leaf("text", Tag.text)])])])
])

/// Records all events: `+item` and `-item` for the start and end of an element, `name=x` for its text.
private final class Recorder: XMLEventConsumer {
  var events: [String] = []
  func begin(_ tag: UInt8) { events.append("+\(name(tag))") }
  func end(_ tag: UInt8) { events.append("-\(name(tag))") }
  func leaf(_ tag: UInt8, text: [UInt8]) { events.append("\(name(tag))=\(String(decoding: text, as: UTF8.self))") }
  private func name(_ tag: UInt8) -> String { Tag(rawValue: tag).map { "\($0)" } ?? "?" }
}

private func read(_ pieces: [[UInt8]]) throws(XMLReadingError) -> [String] {
  let recorder = Recorder()
  let parser = try XMLEventParser(outline: outline, consumer: recorder)
  for piece in pieces { try parser.feed(piece) }
  try parser.finish()
  return recorder.events
}

private func read(_ document: String) throws(XMLReadingError) -> [String] { try read([Array(document.utf8)]) }

@Suite("XML events")
struct XMLEventParserTests {
  @Test("The elements of the outline are reported in the order of the document")
  func events() throws {
    let document = """
      <?xml version="1.0"?><list a="b"><name>no</name><item><other><name>no</name></other><name> a &amp; &#x42; </name>
      <deep>x<text>t</text></deep><name/></item><item/></list>
      """
    #expect(try read(document) == ["+item", "name= a & B ", "text=t", "name=", "-item", "+item", "-item"])
  }

  @Test(
    "Namespaces, CDATA markers and elements outside the outline are ignored",
    arguments: [
      "<list xmlns='urn:a'><item><name>x</name></item></list>",
      "<p:list xmlns:p='urn:b'><p:item><p:name>x</p:name></p:item></p:list>",
      "<list><item><name><![CDATA[x]]></name></item></list>",
      "<list><item><name><b>y</b>x<b>y</b></name></item></list>",
    ])
  func ignored(document: String) throws {
    #expect(try read(document) == ["+item", "name=x", "-item"])
  }

  @Test(
    "The parser can report the text or the children of an element, or only its type attribute",
    arguments: [
      ("<list><value> a </value></list>", ["value= a "]),
      // After the children, the text is reported as empty.
      ("<list><value>\n <item/>\n <name>x</name>\n</value></list>", ["+item", "-item", "name=x", "value="]),
      // The second element has no type, so its name is reported.
      (
        "<list><fault><a:cause b:type='c:Timeout'><name>n</name></a:cause><cause/></fault></list>",
        ["cause=Timeout", "cause=cause"]
      ),
    ])
  func mixed(document: String, events: [String]) throws {
    let outline = XMLOutline([
      .path(
        "list",
        [
          .mixed("value", Tag.value, [.group("item", Tag.item, []), .leaf("name", Tag.name)]),
          .path("fault", [.typeAttribute(of: "cause", Tag.cause)]),
        ])
    ])
    let recorder = Recorder()
    let parser = try XMLEventParser(outline: outline, consumer: recorder)
    try parser.feed(Array(document.utf8))
    try parser.finish()
    #expect(recorder.events == events)
  }

  @Test(
    "An escaped string is read back unchanged",
    arguments: ["plain", "a<b>&amp;\"'c", "line\r\nend\t", "gr\u{FC}n \u{1F600}"])
  func escaping(text: String) throws {
    let escaped = try #require(XMLText.escape(text))
    #expect(try read("<list><item><name>\(escaped)</name></item></list>") == ["+item", "name=\(text)", "-item"])
  }

  @Test("A string with characters that XML forbids cannot be escaped", arguments: ["a\u{0}", "\u{1B}[0m", "\u{FFFE}"])
  func forbiddenCharacters(text: String) {
    #expect(XMLText.escape(text) == nil)
  }

  @Test("A document can arrive in chunks of any size")
  func chunks() throws {
    let document = Array(
      "<list><item><name>gr\u{FC}n &lt; \u{1F600}</name><deep><text>t</text></deep></item></list>".utf8)
    let whole = try read([document])
    #expect(whole == ["+item", "name=gr\u{FC}n < \u{1F600}", "text=t", "-item"])
    for index in 0...document.count {
      #expect(try read([Array(document[..<index]), Array(document[index...])]) == whole)
    }
    #expect(try read(document.map { [$0] }) == whole)
  }

  @Test("A document type declaration is an error")
  func documentType() {
    let expandingDocument = """
      <!DOCTYPE list [<!ENTITY a "aaaaaaaaaa"><!ENTITY b "&a;&a;&a;&a;&a;&a;&a;&a;">]>
      <list><item><name>&b;</name></item></list>
      """
    #expect(throws: XMLReadingError.documentType) { try read(expandingDocument) }
    #expect(throws: XMLReadingError.documentType) { try read("<!DOCTYPE list SYSTEM 'file:///etc/passwd'><list/>") }
  }

  @Test("The nesting depth and the length of an element's text are limited")
  func limits() throws {
    func nested(_ depth: Int) -> String {
      String(repeating: "<x>", count: depth) + String(repeating: "</x>", count: depth)
    }
    #expect(try read(nested(64)).isEmpty)
    #expect(throws: XMLReadingError.tooDeep(limit: 64)) { try read(nested(65)) }

    func long(_ count: Int) -> String {
      "<list><item><name>\(String(repeating: "x", count: count))</name></item></list>"
    }
    let textLimit = 64 * 1024
    #expect(try read(long(textLimit)).count == 3)
    #expect(throws: XMLReadingError.textTooLong(limit: textLimit)) { try read(long(textLimit + 1)) }
  }

  @Test(
    "An error about an invalid document names the line",
    arguments: [
      ("<list>\n<item>", 2), ("", 1), ("<list></item>", 1), ("no xml", 1), ("<a>&b;</a>", 1), ("<a/>\n<b/>", 2),
    ])
  func invalid(document: String, line: Int) throws {
    let error = try #require(throws: XMLReadingError.self) { try read(document) }
    guard case .malformed(let reason, let errorLine) = error else {
      Issue.record("\(error)")
      return
    }
    #expect(errorLine == line)
    #expect(!reason.isEmpty)
  }

  @Test("After an error, the parser accepts no more input")
  func useAfterError() throws {
    let parser = try XMLEventParser(outline: outline, consumer: Recorder())
    #expect(throws: XMLReadingError.self) { try parser.feed(Array("<a></b>".utf8)) }
    #expect(throws: XMLReadingError.self) { try parser.feed(Array("<a/>".utf8)) }
    #expect(throws: XMLReadingError.self) { try parser.finish() }
  }
}

@Suite("XML elements")
struct XMLElementTests {
  @Test("An element has its name, type, text and children, without namespace prefixes")
  func elements() throws {
    let document = "<a:list><item b:type='c:Kind'>one &amp; <b>two</b></item><item/></a:list>"
    let root = try XMLElement(parsing: Array(document.utf8))
    #expect(root.name == "list")
    #expect(root.children.map(\.name) == ["item", "item"])
    #expect(root["item"]?.type == "Kind")
    #expect(root["item"]?.text == "one & ")
    #expect(root["item"]?["b"]?.text == "two")
    #expect(root["other"] == nil)
  }

  @Test(
    "A document with a missing or invalid end can be read if `allowsIncomplete` is true",
    arguments: ["<a><b>text</b><c>", "<a><b>text</b></x>"])
  func incomplete(document: String) throws {
    let root = try XMLElement(parsing: Array(document.utf8), allowsIncomplete: true)
    #expect(root["b"]?.text == "text")
    #expect(throws: XMLReadingError.self) { try XMLElement(parsing: Array(document.utf8)) }
  }

  @Test(
    "A document without an element, with a document type or with too many levels is always an error",
    arguments: ["", "text", "<!DOCTYPE a><a/>", String(repeating: "<a>", count: 65)])
  func invalid(document: String) {
    #expect(throws: XMLReadingError.self) { try XMLElement(parsing: Array(document.utf8), allowsIncomplete: true) }
  }
}
