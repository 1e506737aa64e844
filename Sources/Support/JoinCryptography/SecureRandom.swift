internal import COpenSSL
package import JoinPrimitives

/// Random bytes for keys and nonces.
package enum SecureRandom {
  /// Returns `count` random bytes. Throws if the system's generator fails.
  package static func bytes(_ count: Int) throws(Explanation) -> [UInt8] {
    var bytes = [UInt8](repeating: 0, count: count)
    guard RAND_bytes(&bytes, Int32(clamping: count)) == 1 else {
      throw Explanation("the system's random number generator failed")
    }
    return bytes
  }
}
