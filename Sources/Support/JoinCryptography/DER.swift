internal import COpenSSL

/// Encodes keys and signatures in DER (ITU-T X.690). Each function for a type returns a complete element.
enum DER {
  static func sequence(_ elements: [UInt8]...) -> [UInt8] { element(tag: 0x30, Array(elements.joined())) }

  /// Encodes a non-negative integer, given in big-endian order.
  static func integer(_ bytes: [UInt8]) -> [UInt8] {
    let content = twosComplement(bytes)
    return element(tag: 0x02, content.isEmpty ? [0] : content)
  }

  static func octetString(_ bytes: [UInt8]) -> [UInt8] { element(tag: 0x04, bytes) }

  /// Encodes a bit string of whole bytes. Its first byte is the number of unused bits.
  static func bitString(_ bytes: [UInt8]) -> [UInt8] { element(tag: 0x03, [0] + bytes) }

  /// Encodes the identifier of an algorithm or curve, given by its name in libcrypto.
  static func objectIdentifier(_ name: String) -> [UInt8] {
    Libcrypto.encode { i2d_ASN1_OBJECT(OBJ_txt2obj(name, 0), $0) } ?? []
  }

  /// Encodes an optional field of a sequence. Specifications write its number in brackets: `[0]`, `[1]`.
  static func explicitlyTagged(_ number: UInt8, _ content: [UInt8]) -> [UInt8] { element(tag: 0xA0 | number, content) }

  /// Returns the shortest two's complement form of a non-negative integer, which DER and SSH use.
  ///
  /// A number whose first bit is set gets a leading zero byte, since it would otherwise be negative. The result for
  /// zero is empty, as in SSH; DER requires one zero byte.
  static func twosComplement(_ bytes: [UInt8]) -> [UInt8] {
    let significantBytes = bytes.drop { $0 == 0 }
    let isFirstBitSet = (significantBytes.first ?? 0) >= 0x80
    return isFirstBitSet ? [0] + significantBytes : Array(significantBytes)
  }

  private static func element(tag: UInt8, _ content: [UInt8]) -> [UInt8] {
    if content.count < 0x80 { return [tag, UInt8(content.count)] + content }
    // Before a length of 128 or more, DER writes the number of bytes that the length needs.
    let length = withUnsafeBytes(of: content.count.bigEndian) { bytes in Array(bytes.drop { $0 == 0 }) }
    return [tag, 0x80 | UInt8(length.count)] + length + content
  }
}
