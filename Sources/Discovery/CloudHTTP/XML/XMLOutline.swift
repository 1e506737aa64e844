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
  }

  struct Node {
    let name: StaticString
    let id: UInt8?
    var reportsText = false
    var isTypeOnly = false
    var children: Range<Int>
  }

  /// All elements in breadth-first order, so that the children of a node are adjacent. The first node is the document.
  let nodes: [Node]

  /// Creates an outline of documents with one of these root elements.
  package init(_ roots: [Element]) {
    var nodes = [Node(name: "", id: nil, children: 0..<0)]
    var queue = [(node: 0, children: roots)]
    var next = 0
    while next < queue.count {
      let (parent, children) = queue[next]
      next += 1
      nodes[parent].children = nodes.count..<nodes.count + children.count
      for child in children {
        queue.append((nodes.count, child.children))
        nodes.append(
          Node(
            name: child.name, id: child.id, reportsText: child.reportsText, isTypeOnly: child.isTypeOnly,
            children: 0..<0))
      }
    }
    self.nodes = nodes
  }

  /// Returns the index of the child with this name; nil if the outline has none.
  func child(of parent: Int, named name: UnsafeBufferPointer<UInt8>) -> Int? {
    for index in nodes[parent].children where Self.isEqual(nodes[index].name, name) { return index }
    return nil
  }

  private static func isEqual(_ name: StaticString, _ bytes: UnsafeBufferPointer<UInt8>) -> Bool {
    guard name.utf8CodeUnitCount == bytes.count else { return false }
    for index in 0..<bytes.count where name.utf8Start[index] != bytes[index] { return false }
    return true
  }
}
