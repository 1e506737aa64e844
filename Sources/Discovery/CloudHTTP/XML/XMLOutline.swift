/// The elements of a document that `XMLEventParser` reports, as a tree of names without namespace prefixes.
///
/// The parser skips all other elements without converting them to strings, which makes it fast.
package struct XMLOutline: Sendable {
  /// An element to report, or whose children are reported. `XMLEventConsumer` receives its `id`.
  package struct Element: Sendable {
    let name: StaticString
    /// The number that identifies the element in calls of `XMLEventConsumer`; nil if only its children are reported.
    let id: UInt8?
    /// Whether the text of the element is reported.
    var reportsText = false
    /// Whether only the `type` attribute of the element is reported.
    var isTypeOnly = false
    let children: [Element]

    /// Creates an element of which only the children are reported.
    package static func path(_ name: StaticString, _ children: [Element]) -> Element {
      Element(name: name, id: nil, children: children)
    }

    /// Creates an element whose start and end are reported.
    package static func group(_ name: StaticString, _ id: some RawRepresentable<UInt8>, _ children: [Element])
      -> Element
    {
      Element(name: name, id: id.rawValue, children: children)
    }

    /// Creates an element whose text is reported.
    package static func leaf(_ name: StaticString, _ id: some RawRepresentable<UInt8>) -> Element {
      Element(name: name, id: id.rawValue, reportsText: true, children: [])
    }

    /// Creates an element that contains either text or other elements. Its children are reported, and then its text,
    /// which is empty if a child was reported.
    package static func mixed(_ name: StaticString, _ id: some RawRepresentable<UInt8>, _ children: [Element])
      -> Element
    {
      Element(name: name, id: id.rawValue, reportsText: true, children: children)
    }

    /// Creates an element whose `type` attribute is reported as if it were its text. If it has no such attribute, its
    /// name is reported.
    package static func typeAttribute(of name: StaticString, _ id: some RawRepresentable<UInt8>) -> Element {
      Element(name: name, id: id.rawValue, isTypeOnly: true, children: [])
    }

    /// Returns the child with this name; nil if the outline has none.
    func child(named name: UnsafeBufferPointer<UInt8>) -> Element? {
      children.first { child in
        child.name.utf8CodeUnitCount == name.count && name.indices.allSatisfy { child.name.utf8Start[$0] == name[$0] }
      }
    }
  }

  let document: Element

  /// Creates an outline of documents with one of these root elements.
  package init(_ roots: [Element]) {
    document = .path("", roots)
  }
}
