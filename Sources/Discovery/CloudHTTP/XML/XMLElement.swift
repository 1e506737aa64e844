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
}

extension XMLElement {
  /// Parses a document, and creates its root element. If `allowsIncomplete` is true, the end of the document may be
  /// missing or invalid. This is for error responses, because only the start of a long one is read.
  package init(parsing document: [UInt8], allowsIncomplete: Bool = false) throws(XMLReadingError) {
    let builder = try XMLElementBuilder()
    builder.setTextCollection(enabled: true)
    do {
      try builder.feed(document, isLast: true)
    } catch {
      guard allowsIncomplete, case .malformed = error, !builder.open[0].children.isEmpty || builder.open.count > 1
      else { throw error }
      while builder.open.count > 1 { builder.end() }
    }
    self = builder.open[0].children[0]
  }
}

/// Builds the tree of elements.
private final class XMLElementBuilder: ExpatParser {
  /// The document itself, and then the elements whose end tags are still missing.
  private(set) var open: [XMLElement] = [XMLElement(name: "", type: nil)]

  override func begin(_ name: Bytes, _ attributes: Attributes?) {
    let type = Self.typeAttribute(attributes).map { String(decoding: $0, as: UTF8.self) }
    open.append(XMLElement(name: String(decoding: name, as: UTF8.self), type: type))
  }

  override func append(_ characters: UnsafeRawBufferPointer) {
    open[open.count - 1].text += String(decoding: characters, as: UTF8.self)
  }

  override func end() {
    let element = open.removeLast()
    open[open.count - 1].children.append(element)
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
