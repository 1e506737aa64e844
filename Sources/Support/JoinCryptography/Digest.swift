internal import COpenSSL

/// A hash function.
package enum DigestAlgorithm: String, Sendable, Hashable {
  /// MD5, only for fingerprints.
  case md5 = "MD5"
  /// SHA-1, only for signatures by old SSH agents that do not support SHA-2.
  case sha1 = "SHA-1"
  /// SHA-2 with 256 bits.
  case sha256 = "SHA-256"
  /// SHA-2 with 384 bits.
  case sha384 = "SHA-384"
  /// SHA-2 with 512 bits.
  case sha512 = "SHA-512"

  /// The name, for example `SHA-256`.
  package var name: String { rawValue }

  /// Returns the digest of a message. Throws if the system forbids the algorithm, as FIPS mode does with MD5.
  package func digest(of message: [UInt8]) throws(KeyError) -> [UInt8] {
    var digest = [UInt8](repeating: 0, count: Int(EVP_MAX_MD_SIZE))
    var count = 0
    guard EVP_Q_digest(nil, name, nil, message, message.count, &digest, &count) == 1 else {
      throw KeyError(
        .unsupported, "libcrypto does not allow \(name) (\(Libcrypto.takeError()))",
        remedy: "allow \(name) in the system's cryptographic policy")
    }
    return Array(digest.prefix(count))
  }
}

/// SHA-256 digests. Unlike other algorithms, SHA-256 is always available.
package enum Digest {
  /// Returns the SHA-256 digest of a message, 32 bytes.
  package static func sha256(_ message: [UInt8]) -> [UInt8] {
    var digest = [UInt8](repeating: 0, count: 32)
    let result = sha256_without_setup(message, message.count, &digest)
    precondition(result == 1, "libcrypto has no SHA-256")
    return digest
  }
}

/// Message authentication codes.
package enum MessageAuthentication {
  /// Returns the HMAC-SHA256 (RFC 2104) of a message, 32 bytes. The key can have any length.
  package static func hmacSHA256(key: [UInt8], message: [UInt8]) -> [UInt8] {
    var code = [UInt8](repeating: 0, count: 32)
    // An empty array can become a null pointer, which libcrypto does not accept as a key.
    let keyBytes = key.isEmpty ? [0] : key
    let result = HMAC(EVP_sha256(), keyBytes, Int32(clamping: key.count), message, message.count, &code, nil)
    precondition(result != nil, "libcrypto has no HMAC with SHA-256")
    return code
  }
}
