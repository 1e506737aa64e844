/// A signature algorithm.
package enum SignatureAlgorithm: Sendable, Hashable {
  /// RSASSA-PKCS1-v1_5 (RFC 8017).
  case rsaPKCS1(DigestAlgorithm)
  /// RSASSA-PSS (RFC 8017). The salt is as long as the digest.
  case rsaPSS(DigestAlgorithm)
  /// ECDSA (FIPS 186). The signature is a DER sequence of two integers.
  case ecdsa(DigestAlgorithm)
  /// Ed25519 (RFC 8032).
  case ed25519

  /// The hash function; nil for Ed25519, which always uses SHA-512.
  package var digest: DigestAlgorithm? {
    switch self {
    case .rsaPKCS1(let digest), .rsaPSS(let digest), .ecdsa(let digest): digest
    case .ed25519: nil
    }
  }
}

/// An elliptic curve for ECDSA. The raw value is libcrypto's name.
package enum EllipticCurve: String, Sendable, Hashable, CaseIterable {
  /// P-256.
  case p256 = "prime256v1"
  /// P-384.
  case p384 = "secp384r1"
  /// P-521.
  case p521 = "secp521r1"

  /// Creates the curve of an SSH key type such as `ecdsa-sha2-nistp256`.
  init?(sshKeyType: String) {
    guard let curve = Self.allCases.first(where: { "ecdsa-sha2-\($0.sshName)" == sshKeyType }) else { return nil }
    self = curve
  }

  /// The name of the curve in SSH.
  var sshName: String {
    switch self {
    case .p256: "nistp256"
    case .p384: "nistp384"
    case .p521: "nistp521"
    }
  }

  /// The hash function that SSH uses with the curve.
  var digest: DigestAlgorithm {
    switch self {
    case .p256: .sha256
    case .p384: .sha384
    case .p521: .sha512
    }
  }
}
