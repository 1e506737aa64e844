// A string of Go may contain any bytes, and the name of a member must go back to the cluster exactly as it came.
// With a replacement character, others would take it for a second member at the same address. So each byte that is not
// UTF-8 becomes a character for private use, from which the byte can be restored.
extension String {
  /// The characters that stand for the bytes 0x80 to 0xFF.
  private static let substitutes: ClosedRange<UInt32> = 0x10_FE80...0x10_FEFF
  /// The first byte of each substitute in UTF-8.
  private static let substituteStart: UInt8 = 0xF4

  /// Creates a string whose `wireBytes` are these bytes.
  init(wireBytes bytes: [UInt8]) {
    // A large cluster's state has thousands of ASCII names.
    if bytes.allSatisfy({ $0 < 0x80 }) {
      self.init(decoding: bytes, as: UTF8.self)
      return
    }
    self.init()
    var rest = bytes[...]
    while let first = rest.first {
      let start = rest.prefix(Swift.max(1, (~first).leadingZeroBitCount))
      // If the bytes are those of a substitute, they need substitutes themselves.
      if let scalar = String(validating: start, as: UTF8.self)?.unicodeScalars.first,
        !Self.substitutes.contains(scalar.value)
      {
        unicodeScalars.append(scalar)
        rest.removeFirst(start.count)
      } else {
        unicodeScalars.append(Unicode.Scalar(Self.substitutes.lowerBound + UInt32(first - 0x80)) ?? "\u{FFFD}")
        rest.removeFirst()
      }
    }
  }

  /// The string in UTF-8, with the original byte for each substitute.
  var wireBytes: [UInt8] {
    let bytes = Array(utf8)
    guard bytes.contains(Self.substituteStart) else { return bytes }
    return unicodeScalars.flatMap { scalar in
      Self.substitutes.contains(scalar.value) ? [UInt8(truncatingIfNeeded: scalar.value)] : Array(String(scalar).utf8)
    }
  }
}
