internal import COpenSSL

/// A private key in OpenSSH's own format, which ssh-keygen writes and libcrypto does not support.
///
/// Format: https://github.com/openssh/openssh-portable/blob/master/PROTOCOL.key
struct OpenSSHPrivateKey {
  static let label = "OPENSSH PRIVATE KEY"
  private static let magic = Array("openssh-key-v1\0".utf8)

  /// The key in the DER encoding of a format that libcrypto supports.
  let der: [UInt8]

  init(_ block: PEMBlock) throws(KeyError) {
    let malformed = KeyError(
      .malformed, "the private key in the block '\(Self.label)' is damaged",
      remedy: "copy the whole key again, with its line breaks")

    guard let bytes = block.bytes, bytes.starts(with: Self.magic) else { throw malformed }
    var reader = SSHReader(Array(bytes.dropFirst(Self.magic.count)))
    // The fields: the cipher, the key derivation function, its options, the number of keys, the public key, and the
    // private key.
    guard let cipher = reader.text(), reader.bytes() != nil, reader.bytes() != nil, reader.number() == 1,
      reader.bytes() != nil, let privateKey = reader.bytes()
    else { throw malformed }
    guard cipher == "none" else {
      throw KeyError(
        .encrypted, "the private key is encrypted in OpenSSH's own format, which is not supported",
        remedy: "load it into an SSH agent with ssh-add, or remove the passphrase from a copy with ssh-keygen -p")
    }
    var fields = SSHReader(privateKey)
    // The key starts with two copies of a random number.
    guard let check = fields.number(), fields.number() == check, let type = fields.text() else { throw malformed }
    let der: [UInt8]?
    switch type {
    case "ssh-rsa": der = Self.rsa(&fields)
    case "ssh-ed25519": der = Self.ed25519(&fields)
    default:
      guard let curve = EllipticCurve(sshKeyType: type) else { throw .unsupportedKey }
      der = Self.ecdsa(curve, &fields)
    }
    guard let der else { throw malformed }
    self.der = der
  }

  /// Converts an RSA key to PKCS#1 (RFC 8017, appendix A.1.2).
  private static func rsa(_ fields: inout SSHReader) -> [UInt8]? {
    guard let n = fields.bytes(), let e = fields.bytes(), let d = fields.bytes(), let coefficient = fields.bytes(),
      let p = fields.bytes(), let q = fields.bytes(), let dp = exponent(d, for: p), let dq = exponent(d, for: q)
    else { return nil }
    return DER.sequence(
      DER.integer([0]), DER.integer(n), DER.integer(e), DER.integer(d), DER.integer(p), DER.integer(q), DER.integer(dp),
      DER.integer(dq), DER.integer(coefficient))
  }

  /// Returns d mod (p − 1), which PKCS#1 contains, but OpenSSH's format does not.
  private static func exponent(_ d: [UInt8], for p: [UInt8]) -> [UInt8]? {
    let context = BN_CTX_new()
    let exponent = BN_bin2bn(d, Int32(clamping: d.count), nil)
    let prime = BN_bin2bn(p, Int32(clamping: p.count), nil)
    defer {
      BN_clear_free(exponent)
      BN_clear_free(prime)
      BN_CTX_free(context)
    }
    guard let exponent, BN_sub_word(prime, 1) == 1, BN_div(nil, exponent, exponent, prime, context) == 1 else {
      return nil
    }
    return Libcrypto.bytes(of: exponent)
  }

  /// Converts an ECDSA key to SEC1 (RFC 5915).
  private static func ecdsa(_ curve: EllipticCurve, _ fields: inout SSHReader) -> [UInt8]? {
    guard fields.text() == curve.sshName, let point = fields.bytes(), let scalar = fields.bytes() else { return nil }
    return DER.sequence(
      DER.integer([1]), DER.octetString(scalar), DER.explicitlyTagged(0, DER.objectIdentifier(curve.rawValue)),
      DER.explicitlyTagged(1, DER.bitString(point)))
  }

  /// Converts an Ed25519 key to PKCS#8 (RFC 8410).
  private static func ed25519(_ fields: inout SSHReader) -> [UInt8]? {
    // The first field is the public key. The second is the private key followed by the public key, 32 bytes each.
    guard fields.bytes() != nil, let keyPair = fields.bytes(), keyPair.count == 64 else { return nil }
    return DER.sequence(
      DER.integer([0]), DER.sequence(DER.objectIdentifier("ED25519")),
      DER.octetString(DER.octetString(Array(keyPair.prefix(32)))))
  }
}
