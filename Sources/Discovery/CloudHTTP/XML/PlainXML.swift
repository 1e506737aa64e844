/// Finds the end of elements that are so simple that they are valid without doubt, so that Expat need not read them.
///
/// A plain element has a name of letters and digits, no attributes, and only ASCII text and plain elements inside.
/// Most of a response of EC2 is plain and of no interest, and Expat would spend most of the lookup on it.
struct PlainXML {
  /// What is not plain is tried again at each level, so this limits how often a byte is read.
  private static let depthLimit: Int = 6

  private let bytes: UnsafeBufferPointer<UInt8>
  /// The index after all that was skipped.
  private(set) var position: Int
  /// The number of line feeds that were skipped.
  private(set) var lineCount: Int = 0

  /// `position` must be inside an element, and directly after a tag.
  init(_ bytes: UnsafeBufferPointer<UInt8>, at position: Int) {
    self.bytes = bytes
    self.position = position
  }

  /// Skips elements and the text before them, up to one that is wanted, incomplete, not plain, or deeper than `depth`.
  mutating func skipElements(depth: Int, until isWanted: (UnsafeBufferPointer<UInt8>) -> Bool) {
    let depth: Int = min(depth, Self.depthLimit)
    var next: PlainXML = self
    while next.skipText(), let name = next.readName(), !isWanted(name), next.skipRest(of: name, depth: depth) {
      self = next
    }
  }

  /// Skips what follows the name in a start tag, through the end of the element.
  private mutating func skipRest(of name: UnsafeBufferPointer<UInt8>, depth: Int) -> Bool {
    guard depth > 0 else { return false }
    guard skip(">") else { return skip("/") && skip(">") }
    while skipText() {
      if skip("/") { return name.allSatisfy { skip(Unicode.Scalar($0)) } && skip(">") }
      guard let child = readName(), skipRest(of: child, depth: depth - 1) else { return false }
    }
    return false
  }

  /// Skips text and the `<` after it.
  private mutating func skipText() -> Bool {
    while true {
      skip { (" "..."~").contains($0) && $0 != "<" && $0 != ">" && $0 != "&" }
      guard skip("\n") else { return skip("<") }
      lineCount += 1
    }
  }

  private mutating func readName() -> UnsafeBufferPointer<UInt8>? {
    let start: Int = position
    skip { ("a"..."z").contains($0) || ("A"..."Z").contains($0) || ("0"..."9").contains($0) }
    guard position > start, bytes[start] > UInt8(ascii: "9") else { return nil }
    return UnsafeBufferPointer(rebasing: bytes[start..<position])
  }

  private mutating func skip(while isSkipped: (Unicode.Scalar) -> Bool) {
    var end: Int = position
    while end < bytes.count, isSkipped(Unicode.Scalar(bytes[end])) { end += 1 }
    position = end
  }

  private mutating func skip(_ character: Unicode.Scalar) -> Bool {
    guard position < bytes.count, Unicode.Scalar(bytes[position]) == character else { return false }
    position += 1
    return true
  }
}
