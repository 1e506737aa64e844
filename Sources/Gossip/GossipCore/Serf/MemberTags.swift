internal import JoinPrimitives

/// The encoding of a node's tags: a marker byte and a map of strings.
package enum MemberTags {
  private static let marker: UInt8 = 0xFF
  /// The encoded form of no tags.
  static let none = [marker, 0x80]

  /// The error for tags that are longer than memberlist allows.
  package struct SizeError: Error, Sendable, Hashable, CustomStringConvertible {
    /// The encoded size.
    package let bytes: Int
    /// The cause and the remedy.
    package var description: String {
      "the tags have \(bytes) bytes, and the limit is \(WireLimits.meta); shorten or remove some"
    }
  }

  /// Returns the encoded tags.
  package static func encode(_ tags: [String: String]) throws(SizeError) -> [UInt8] {
    var bytes = [marker]
    MessagePackValue.strings(tags).encode(into: &bytes)
    guard bytes.count <= WireLimits.meta else { throw SizeError(bytes: bytes.count) }
    return bytes
  }

  /// Decodes tags. Old versions of Serf send only the role, without the marker.
  package static func decode(_ meta: [UInt8]) -> [String: String] {
    guard meta.first == marker else { return ["role": String(decoding: meta, as: UTF8.self)] }
    return (try? MessagePackValue(afterFirstByteOf: meta))?.stringMap ?? [:]
  }
}
