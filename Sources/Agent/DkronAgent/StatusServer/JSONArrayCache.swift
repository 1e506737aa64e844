internal import NIOCore

/// Writes JSON arrays, and encodes only the elements that have changed since the last array.
///
/// A cache for the whole array would rarely help: each probe changes the latency of a member.
struct JSONArrayCache<Element: Equatable & Sendable>: Sendable {
  private var encoded: [String: (element: Element, json: String)] = [:]
  private var lastLength: Int = 0

  /// The number of elements whose JSON is stored.
  var count: Int { encoded.count }

  /// Returns the array of the elements' documents. Throws `CancellationError` if the task is cancelled, or if
  /// `isWanted` returns false. The elements that were encoded until then stay in the cache.
  ///
  /// - Parameter embedding: completes the JSON of an element with what differs between arrays.
  mutating func array(
    of elements: [Element], name: (Element) -> String, while isWanted: () -> Bool,
    document: (Element) -> some Encodable, embedding: (String, Element) -> String = { json, _ in json }
  ) throws -> ByteBuffer {
    if encoded.count > elements.count {
      let names = Set(elements.map(name))
      encoded = encoded.filter { names.contains($0.key) }
    }
    var array = ByteBuffer(string: "[")
    array.reserveCapacity(lastLength)
    for (index, element) in elements.enumerated() {
      if index > 0 { array.writeStaticString(",") }
      if let known = encoded[name(element)], known.element == element {
        array.writeString(embedding(known.json, element))
        continue
      }
      guard isWanted(), !Task.isCancelled else { throw CancellationError() }
      let json = try StatusServer.jsonText(document(element))
      encoded[name(element)] = (element, json)
      array.writeString(embedding(json, element))
    }
    array.writeStaticString("]")
    lastLength = array.readableBytes
    return array
  }
}
