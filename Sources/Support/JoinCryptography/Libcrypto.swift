internal import COpenSSL

/// Wrappers for C functions of libcrypto, the cryptography library of OpenSSL.
enum Libcrypto {
  /// A function such as `d2i_X509`, which creates an object from its DER encoding.
  typealias Decoder = (
    UnsafeMutablePointer<OpaquePointer?>?, UnsafeMutablePointer<UnsafePointer<UInt8>?>?, Int
  ) -> OpaquePointer?

  /// Creates an object from its DER encoding; nil if the encoding is invalid. The caller frees the object.
  static func decode(_ der: [UInt8], with decoder: Decoder) -> OpaquePointer? {
    ERR_clear_error()
    return der.withUnsafeBufferPointer { bytes in
      var start = bytes.baseAddress
      return decoder(nil, &start, bytes.count)
    }
  }

  /// Returns the encoding of an object. `body` calls a function that allocates the result, such as `i2d_X509` for DER.
  static func encode(_ body: (UnsafeMutablePointer<UnsafeMutablePointer<UInt8>?>) -> some BinaryInteger) -> [UInt8]? {
    var start: UnsafeMutablePointer<UInt8>?
    let count = Int(body(&start))
    guard count > 0, let start else { return nil }
    defer { CRYPTO_clear_free(start, count, #fileID, #line) }
    return Array(UnsafeBufferPointer(start: start, count: count))
  }

  /// Returns the bytes of a `BIGNUM` in big-endian order, without leading zeros.
  static func bytes(of number: OpaquePointer) -> [UInt8] {
    var bytes = [UInt8](repeating: 0, count: (Int(BN_num_bits(number)) + 7) / 8)
    BN_bn2bin(number, &bytes)
    return bytes
  }

  /// Returns the reason for the last error on this thread, and clears the error.
  static func takeError() -> String {
    let code = ERR_peek_last_error()
    ERR_clear_error()
    guard code != 0, let reason = ERR_reason_error_string(code) else { return "unknown reason" }
    return String(cString: reason)
  }
}
