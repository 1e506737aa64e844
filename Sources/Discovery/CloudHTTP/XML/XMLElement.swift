internal import CExpat

/// An element of an XML document, with all its content in memory. Use `XMLEventParser` for large documents.
package struct XMLElement: Sendable {
  /// The name without its namespace prefix.
  package let name: String
  /// The value of the `type` attribute without its namespace prefix.
  package let type: String?
  /// The text directly inside the element, without the text of its children.
  package fileprivate(set) var text = ""
  /// The elements directly inside the element.
  package fileprivate(set) var children: [XMLElement] = []

  /// The first child with this name; nil if there is none.
  package subscript(name: String) -> XMLElement? { children.first { $0.name == name } }

  /// Parses a document, and creates its root element. If `allowsIncomplete` is true, the end of the document may be
  /// missing or invalid. This is for error responses, because only the start of a long one is read.
  package init(parsing document: [UInt8], allowsIncomplete: Bool = false) throws(XMLReadingError) {
    guard let parser = XML_ParserCreate(nil) else { throw XMLReadingError(.noMemory) }
    defer { XML_ParserFree(parser) }
    let builder = XMLElementBuilder(parser)
    XML_SetUserData(parser, Unmanaged.passUnretained(builder).toOpaque())
    XML_SetElementHandler(
      parser, { XMLElementBuilder.from($0)?.begin($1, $2) }, { context, _ in XMLElementBuilder.from(context)?.end() })
    XML_SetCharacterDataHandler(parser) { XMLElementBuilder.from($0)?.append($1, count: $2) }
    XML_SetStartDoctypeDeclHandler(parser) { context, _, _, _, _ in
      XMLElementBuilder.from(context)?.stop(because: .documentType)
    }
    let status = document.withUnsafeBytes { bytes in
      XML_Parse(parser, bytes.bindMemory(to: CChar.self).baseAddress, Int32(clamping: bytes.count), 1)
    }
    if let error = builder.error { throw error }
    if status != XML_STATUS_OK, !allowsIncomplete { throw XMLReadingError(parser) }
    guard let root = builder.finish() else { throw XMLReadingError(parser) }
    self = root
  }

  fileprivate init(name: String, type: String?) {
    self.name = name
    self.type = type
  }
}

/// Builds the tree of elements from the callbacks of Expat, the XML parser.
private final class XMLElementBuilder {
  private let parser: XML_Parser
  /// The elements whose end tags are still missing, the root first.
  private var open: [XMLElement] = []
  private var root: XMLElement?
  private(set) var error: XMLReadingError?

  init(_ parser: XML_Parser) {
    self.parser = parser
  }

  /// Returns the builder that was set as the user data of the parser.
  static func from(_ context: UnsafeMutableRawPointer?) -> XMLElementBuilder? {
    context.map { Unmanaged<XMLElementBuilder>.fromOpaque($0).takeUnretainedValue() }
  }

  func begin(_ name: UnsafePointer<XML_Char>?, _ attributes: UnsafeMutablePointer<UnsafePointer<XML_Char>?>?) {
    guard error == nil, let name else { return }
    if open.count == XMLEventParser.depthLimit { return stop(because: .tooDeep(limit: XMLEventParser.depthLimit)) }
    var type: String?
    var index = 0
    while let attributes, let key = attributes[index], let value = attributes[index + 1] {
      if Self.localName(key) == "type" { type = Self.localName(value) }
      index += 2
    }
    open.append(XMLElement(name: Self.localName(name), type: type))
  }

  func append(_ characters: UnsafePointer<XML_Char>?, count: Int32) {
    guard error == nil, !open.isEmpty, let characters else { return }
    let bytes = UnsafeRawBufferPointer(start: characters, count: Int(count))
    open[open.count - 1].text += String(decoding: bytes, as: UTF8.self)
  }

  func end() {
    guard let element = open.popLast() else { return }
    if open.isEmpty {
      root = element
    } else {
      open[open.count - 1].children.append(element)
    }
  }

  func stop(because reason: XMLReadingError.Reason) {
    error = error ?? XMLReadingError(reason)
    _ = XML_StopParser(parser, 0)
  }

  /// Ends all elements that are still open, and returns the root element.
  func finish() -> XMLElement? {
    while !open.isEmpty { end() }
    return root
  }

  private static func localName(_ name: UnsafePointer<XML_Char>) -> String {
    let name = String(cString: name)
    return name.split(separator: ":").last.map(String.init) ?? name
  }
}

/// Escapes text for XML documents.
package enum XMLText {
  /// Escapes a string for an element or attribute; nil if it contains a character that XML does not allow.
  package static func escape(_ text: String) -> String? {
    var escaped = ""
    for scalar in text.unicodeScalars {
      switch scalar {
      case "&": escaped += "&amp;"
      case "<": escaped += "&lt;"
      case ">": escaped += "&gt;"
      case "\"": escaped += "&quot;"
      case "'": escaped += "&apos;"
      case "\t", "\n", "\r": escaped += "&#\(scalar.value);"
      case "\u{0}"..."\u{1F}", "\u{FFFE}", "\u{FFFF}": return nil
      default: escaped.unicodeScalars.append(scalar)
      }
    }
    return escaped
  }
}
