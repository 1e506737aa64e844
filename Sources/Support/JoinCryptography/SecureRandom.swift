internal import COpenSSL

/// Random bytes for keys and nonces.
package enum SecureRandom {
  /// Returns `count` random bytes. Throws if the system's generator fails.
  package static func bytes(_ count: Int) throws(SecureRandomError) -> [UInt8] {
    var bytes = [UInt8](repeating: 0, count: count)
    guard RAND_bytes(&bytes, Int32(clamping: count)) == 1 else { throw SecureRandomError() }
    return bytes
  }
}

/// A failure of the system's random number generator.
package struct SecureRandomError: Error, Sendable, Equatable, CustomStringConvertible {
  /// The error message.
  package var description: String { "the system's random number generator failed" }
}
