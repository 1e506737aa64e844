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

/// Parses an XML document with Expat, and passes its parts to the methods that a subclass overrides.
///
/// Namespace prefixes are ignored. Document type declarations are errors, because their entities could expand without
/// limit.
package class ExpatParser {
  /// The attributes of an element, as Expat passes them: name, value, name, value, and so on, ended by nil.
  typealias Attributes = UnsafeMutablePointer<UnsafePointer<CChar>?>
  typealias Bytes = UnsafeBufferPointer<UInt8>

  /// The maximum nesting depth.
  private static let depthLimit: Int = 64

  private let parser: OpaquePointer
  private var depth: Int = 0
  private var error: XMLReadingError?

  init() throws(XMLReadingError) {
    guard let parser = XML_ParserCreate(nil) else { throw .noMemory }
    self.parser = parser
    XML_SetUserData(parser, Unmanaged.passUnretained(self).toOpaque())
    XML_SetElementHandler(
      parser, { ExpatParser.from($0)?.enter($1, $2) }, { context, _ in ExpatParser.from(context)?.leave() })
    XML_SetStartDoctypeDeclHandler(parser) { context, _, _, _, _ in
      ExpatParser.from(context)?.stop(because: .documentType)
    }
  }

  deinit {
    XML_ParserFree(parser)
  }

  /// Parses the next part of the document, which may begin and end anywhere.
  package final func feed(_ chunk: [UInt8], isLast: Bool = false) throws(XMLReadingError) {
    if let error { throw error }
    let status = chunk.withUnsafeBytes { bytes in
      XML_Parse(parser, bytes.bindMemory(to: CChar.self).baseAddress, Int32(clamping: bytes.count), isLast ? 1 : 0)
    }
    if status == XML_STATUS_OK { return }
    let message = XML_ErrorString(XML_GetErrorCode(parser)).map { String(cString: $0) } ?? "unknown error"
    let error = error ?? .malformed(message, line: Int(XML_GetCurrentLineNumber(parser)))
    self.error = error
    throw error
  }

  /// Ends the document. Throws if it is incomplete.
  package final func finish() throws(XMLReadingError) {
    try feed([], isLast: true)
  }

  func begin(_ name: Bytes, _ attributes: Attributes?) {}
  func end() {}
  func append(_ characters: UnsafeRawBufferPointer) {}

  /// Starts or stops the calls of `append`.
  final func setTextCollection(enabled: Bool) {
    guard enabled else { return XML_SetCharacterDataHandler(parser, nil) }
    XML_SetCharacterDataHandler(parser) { context, characters, count in
      ExpatParser.from(context)?.append(UnsafeRawBufferPointer(start: characters, count: Int(count)))
    }
  }

  final func stop(because reason: XMLReadingError) {
    error = reason
    _ = XML_StopParser(parser, 0)
  }

  /// Returns the value of the `type` attribute without its namespace prefix; nil if the element has no such attribute.
  static func typeAttribute(_ attributes: Attributes?) -> Bytes? {
    var index = 0
    while let attributes, let key = attributes[index], let value = attributes[index + 1] {
      if localName(key).elementsEqual("type".utf8) { return localName(value) }
      index += 2
    }
    return nil
  }

  /// Returns the parser that was set as the user data of Expat; nil after an error, when Expat may still call back.
  private static func from(_ context: UnsafeMutableRawPointer?) -> ExpatParser? {
    let parser = context.map { Unmanaged<ExpatParser>.fromOpaque($0).takeUnretainedValue() }
    return parser?.error == nil ? parser : nil
  }

  private func enter(_ name: UnsafePointer<CChar>?, _ attributes: Attributes?) {
    depth += 1
    if depth > Self.depthLimit { return stop(because: .tooDeep(limit: Self.depthLimit)) }
    if let name { begin(Self.localName(name), attributes) }
  }

  private func leave() {
    depth -= 1
    end()
  }

  /// Returns a name without its namespace prefix.
  private static func localName(_ name: UnsafePointer<CChar>) -> Bytes {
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

/// Parses a large XML document while it arrives, with constant memory. Use `XMLElement` for small documents.
package final class XMLEventParser: ExpatParser {
  /// The maximum size of the text in an element, in bytes.
  private static let textLimit: Int = 64 << 10

  private let consumer: any XMLEventConsumer
  /// The open elements of the outline. The first one is the document itself.
  private var open: [XMLOutline.Element]
  /// The number of open elements inside the last one of `open`. Their text and children are skipped.
  private var ignoredDepth: Int = 0
  private var text: [UInt8] = []

  /// Creates a parser for one document.
  package init(outline: XMLOutline, consumer: any XMLEventConsumer) throws(XMLReadingError) {
    self.consumer = consumer
    open = [outline.document]
    try super.init()
  }

  override func begin(_ name: Bytes, _ attributes: Attributes?) {
    guard ignoredDepth == 0, let element = open[open.count - 1].child(named: name) else {
      ignoredDepth += 1
      return
    }
    if element.isTypeOnly, let id = element.id {
      ignoredDepth += 1
      return consumer.leaf(id, text: Array(Self.typeAttribute(attributes) ?? name))
    }
    // A `mixed` element has either text or children, so text before a child is only indentation.
    text.removeAll(keepingCapacity: true)
    // Collecting only the text that is reported saves a callback for the whitespace between other elements.
    setTextCollection(enabled: element.reportsText)
    open.append(element)
    if !element.reportsText, let id = element.id { consumer.begin(id) }
  }

  override func end() {
    if ignoredDepth > 0 {
      ignoredDepth -= 1
      return
    }
    let element = open.removeLast()
    guard let id = element.id else { return }
    guard element.reportsText else { return consumer.end(id) }
    setTextCollection(enabled: false)
    consumer.leaf(id, text: text)
    text.removeAll(keepingCapacity: true)
  }

  override func append(_ characters: UnsafeRawBufferPointer) {
    guard ignoredDepth == 0 else { return }
    if text.count + characters.count > Self.textLimit { return stop(because: .textTooLong(limit: Self.textLimit)) }
    text += characters
  }
}

/// The reason why an XML document cannot be parsed.
package enum XMLReadingError: Error, Sendable, Equatable, CustomStringConvertible {
  /// The document is not valid XML. Contains the message of the parser and the line.
  case malformed(String, line: Int)
  case documentType
  case tooDeep(limit: Int)
  /// The text in an element has more bytes than the limit.
  case textTooLong(limit: Int)
  case noMemory

  /// The message for the operator.
  package var description: String {
    switch self {
    case .malformed(let message, let line): "the response is not valid XML: \(message) on line \(line)"
    case .documentType: "the response is a web page, or XML with a document type declaration"
    case .tooDeep(let limit): "the XML is nested more than \(limit) levels deep"
    case .textTooLong(let limit): "an XML element contains more than \(limit) bytes of text"
    case .noMemory: "there is not enough memory for an XML parser"
    }
  }
}
