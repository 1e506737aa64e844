internal import CExpat

/// Receives the elements of an `XMLOutline` in the order of the document. `id` is the number that the outline gives
/// to the element.
package protocol XMLEventConsumer: AnyObject {
  /// A `group` element begins.
  func begin(_ id: UInt8)
  /// A `group` element ends.
  func end(_ id: UInt8)
  /// Receives the text of a `leaf` or `mixed` element at its end, or the type of a `typeAttribute` element at its
  /// start. `text` is UTF-8 with entities decoded and whitespace preserved.
  func leaf(_ id: UInt8, text: [UInt8])
}

/// Parses a large XML document while it arrives, with constant memory. Use `XMLElement` for small documents.
///
/// Namespace prefixes are ignored. Document type declarations are errors, because their entities could expand without
/// limit.
package final class XMLEventParser {
  /// The maximum nesting depth.
  package static let depthLimit = 64
  /// The maximum size of the text in an element, in bytes.
  package static let textLimit = 64 << 10

  /// The attributes of an element, as Expat passes them: name, value, name, value, and so on, ended by nil.
  private typealias Attributes = UnsafeMutablePointer<UnsafePointer<XML_Char>?>

  private let parser: XML_Parser
  private let outline: XMLOutline
  private let consumer: any XMLEventConsumer
  /// The open elements, as indexes of `outline.nodes`. The first one is the document itself.
  private var openNodes = [0]
  /// The number of open elements inside the last one of `openNodes`. Their text and children are skipped.
  private var ignoredDepth = 0
  private var text: [UInt8] = []
  private var error: XMLReadingError?

  /// Creates a parser for one document.
  package init(outline: XMLOutline, consumer: any XMLEventConsumer) throws(XMLReadingError) {
    guard let parser = XML_ParserCreate(nil) else { throw XMLReadingError(.noMemory) }
    self.parser = parser
    self.outline = outline
    self.consumer = consumer
    XML_SetUserData(parser, Unmanaged.passUnretained(self).toOpaque())
    XML_SetElementHandler(
      parser,
      { context, name, attributes in XMLEventParser.from(context)?.begin(name, attributes) },
      { context, _ in XMLEventParser.from(context)?.end() })
    XML_SetStartDoctypeDeclHandler(parser) { context, _, _, _, _ in
      XMLEventParser.from(context)?.stop(because: .documentType)
    }
  }

  deinit {
    XML_ParserFree(parser)
  }

  /// Parses the next part of the document, which may begin and end anywhere.
  package func feed(_ chunk: [UInt8]) throws(XMLReadingError) {
    try parse(chunk, isLast: false)
  }

  /// Ends the document. Throws if it is incomplete.
  package func finish() throws(XMLReadingError) {
    try parse([], isLast: true)
  }

  private func parse(_ chunk: [UInt8], isLast: Bool) throws(XMLReadingError) {
    if let error { throw error }
    let status = chunk.withUnsafeBytes { bytes in
      XML_Parse(parser, bytes.bindMemory(to: CChar.self).baseAddress, Int32(clamping: bytes.count), isLast ? 1 : 0)
    }
    if status == XML_STATUS_OK { return }
    let error = error ?? XMLReadingError(parser)
    self.error = error
    throw error
  }

  // MARK: - Callbacks

  /// Returns the parser that was set as the user data of the Expat parser.
  private static func from(_ context: UnsafeMutableRawPointer?) -> XMLEventParser? {
    context.map { Unmanaged<XMLEventParser>.fromOpaque($0).takeUnretainedValue() }
  }

  private func begin(_ name: UnsafePointer<XML_Char>?, _ attributes: Attributes?) {
    guard error == nil, let name else { return }
    if openNodes.count + ignoredDepth > Self.depthLimit { return stop(because: .tooDeep(limit: Self.depthLimit)) }
    let parent = openNodes[openNodes.count - 1]
    guard ignoredDepth == 0, let node = outline.child(of: parent, named: Self.localName(name)) else {
      ignoredDepth += 1
      return
    }
    if outline.nodes[node].isTypeOnly, let id = outline.nodes[node].id {
      ignoredDepth += 1
      return consumer.leaf(id, text: Self.typeAttribute(attributes) ?? Array(Self.localName(name)))
    }
    if outline.nodes[parent].reportsText {
      // A `mixed` element has either text or children, so text before a child is only indentation.
      setTextCollection(enabled: false)
      text.removeAll(keepingCapacity: true)
    }
    openNodes.append(node)
    if outline.nodes[node].reportsText {
      setTextCollection(enabled: true)
    } else if let id = outline.nodes[node].id {
      consumer.begin(id)
    }
  }

  private func end() {
    guard error == nil else { return }
    if ignoredDepth > 0 {
      ignoredDepth -= 1
      return
    }
    let node = openNodes.removeLast()
    guard let id = outline.nodes[node].id else { return }
    if outline.nodes[node].reportsText {
      setTextCollection(enabled: false)
      consumer.leaf(id, text: text)
      text.removeAll(keepingCapacity: true)
    } else {
      consumer.end(id)
    }
  }

  /// Starts or stops the collection of text. It is enabled only inside elements whose text is reported, which saves a
  /// callback for the whitespace between other elements.
  private func setTextCollection(enabled: Bool) {
    guard enabled else { return XML_SetCharacterDataHandler(parser, nil) }
    XML_SetCharacterDataHandler(parser) { context, characters, count in
      XMLEventParser.from(context)?.append(characters, Int(count))
    }
  }

  private func append(_ characters: UnsafePointer<XML_Char>?, _ count: Int) {
    guard error == nil, ignoredDepth == 0, let characters else { return }
    if text.count + count > Self.textLimit { return stop(because: .textTooLong(limit: Self.textLimit)) }
    characters.withMemoryRebound(to: UInt8.self, capacity: count) { bytes in
      text.append(contentsOf: UnsafeBufferPointer(start: bytes, count: count))
    }
  }

  private func stop(because reason: XMLReadingError.Reason) {
    error = error ?? XMLReadingError(reason)
    _ = XML_StopParser(parser, 0)
  }

  /// Returns the value of the `type` attribute without its namespace prefix; nil if the element has no such attribute.
  private static func typeAttribute(_ attributes: Attributes?) -> [UInt8]? {
    var index = 0
    while let attributes, let key = attributes[index], let value = attributes[index + 1] {
      if localName(key).elementsEqual("type".utf8) { return Array(localName(value)) }
      index += 2
    }
    return nil
  }

  /// Returns a name without its namespace prefix.
  private static func localName(_ name: UnsafePointer<XML_Char>) -> UnsafeBufferPointer<UInt8> {
    let bytes = UnsafeRawPointer(name).assumingMemoryBound(to: UInt8.self)
    var start = 0
    var end = 0
    while bytes[end] != 0 {
      if bytes[end] == UInt8(ascii: ":") { start = end + 1 }
      end += 1
    }
    return UnsafeBufferPointer(start: bytes + start, count: end - start)
  }
}

/// The reason why an XML document cannot be parsed.
package struct XMLReadingError: Error, Sendable, Equatable, CustomStringConvertible {
  /// The cause of the error.
  package enum Reason: Sendable, Equatable {
    /// The document is not valid XML. Contains the message of the parser and the line.
    case malformed(String, line: Int)
    /// The document has a document type declaration.
    case documentType
    /// The elements are nested deeper than the limit.
    case tooDeep(limit: Int)
    /// The text in an element has more bytes than the limit.
    case textTooLong(limit: Int)
    /// There is not enough memory for a parser.
    case noMemory
  }

  /// The cause of the error.
  package let reason: Reason

  /// Creates an error.
  package init(_ reason: Reason) {
    self.reason = reason
  }

  /// Creates an error from the last error of an Expat parser.
  init(_ parser: XML_Parser) {
    let message = XML_ErrorString(XML_GetErrorCode(parser)).map { String(cString: $0) } ?? "unknown error"
    self.init(.malformed(message, line: Int(XML_GetCurrentLineNumber(parser))))
  }

  /// The message for the operator.
  package var description: String {
    switch reason {
    case .malformed(let message, let line): "the response is not valid XML: \(message) on line \(line)"
    case .documentType: "the response is a web page, or XML with a document type declaration"
    case .tooDeep(let limit): "the XML is nested more than \(limit) levels deep"
    case .textTooLong(let limit): "an XML element contains more than \(limit) bytes of text"
    case .noMemory: "there is not enough memory for an XML parser"
    }
  }
}
