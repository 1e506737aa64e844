package import JoinPrimitives

/// A private key for signatures.
package struct PrivateKey: Sendable {
  /// The type of a key.
  package enum Kind: Sendable, Hashable {
    /// RSA.
    case rsa
    /// ECDSA.
    case ecdsa(EllipticCurve)
    /// Ed25519.
    case ed25519
  }

  /// The type of the key.
  package let kind: Kind
  private let der: [UInt8]

  /// Reads the first private key of a PEM file.
  ///
  /// Encrypted keys are supported in the formats PKCS#8, PKCS#1 and SEC1, but not in OpenSSH's own format.
  package init(pem: Secret, passphrase: Secret? = nil) throws(KeyError) {
    let blocks = PEMBlock.all(in: pem.reveal())
    guard let block = blocks.first(where: \.isPrivateKey) else {
      let labels = blocks.map { "'\($0.label)'" }.joined(separator: ", ")
      throw KeyError(
        .missing, blocks.isEmpty ? "no PEM block was found" : "no private key was found, only \(labels)",
        remedy: "use a file with the line -----BEGIN PRIVATE KEY-----")
    }
    if block.label == OpenSSHPrivateKey.label {
      try self.init(KeyHandle(der: OpenSSHPrivateKey(block).der), of: block)
      return
    }
    if block.isEncrypted, passphrase == nil {
      throw KeyError(
        .encrypted, "the private key is encrypted, and the passphrase is missing",
        remedy: "set the passphrase, or use a key without one")
    }
    try self.init(KeyHandle(pem: block.text, passphrase: passphrase?.reveal() ?? ""), of: block)
  }

  private init(_ handle: consuming KeyHandle?, of block: PEMBlock) throws(KeyError) {
    if let handle {
      try self.init(handle)
    } else if block.isEncrypted {
      throw KeyError(
        .wrongPassphrase, "the private key cannot be decrypted with this passphrase (\(Libcrypto.takeError()))",
        remedy: "correct the passphrase, or create a new key")
    } else {
      throw KeyError(
        .malformed, "the private key in the block '\(block.label)' is damaged (\(Libcrypto.takeError()))",
        remedy: "copy the whole key again, with its line breaks")
    }
  }

  init(_ handle: borrowing KeyHandle) throws(KeyError) {
    guard let kind = handle.kind, let der = handle.der else { throw .unsupportedKey }
    self.kind = kind
    self.der = der
  }

  /// The signature algorithm that most services expect for this type of key.
  package var defaultAlgorithm: SignatureAlgorithm {
    switch kind {
    case .rsa: .rsaPKCS1(.sha256)
    case .ecdsa(let curve): .ecdsa(curve.digest)
    case .ed25519: .ed25519
    }
  }

  /// Signs a message.
  package func signature(of message: [UInt8], by algorithm: SignatureAlgorithm) throws(KeyError) -> [UInt8] {
    switch (kind, algorithm) {
    case (.rsa, .rsaPKCS1), (.rsa, .rsaPSS), (.ecdsa, .ecdsa), (.ed25519, .ed25519): break
    default:
      throw KeyError(
        .unsupported, "\(self) cannot sign with this algorithm",
        remedy: "use a key of the type that the service requires")
    }
    guard let signature = KeyHandle(der: der)?.signature(of: message, by: algorithm) else {
      throw KeyError(
        .unsupported, "libcrypto cannot sign with \(self) (\(Libcrypto.takeError()))",
        remedy: "use a longer key, or allow this one in the system's cryptographic policy")
    }
    return signature
  }

  /// The public key in the format of SSH.
  package var publicKey: SSHPublicKey {
    get throws(KeyError) {
      guard let key = KeyHandle(der: der)?.sshPublicKey(kind).flatMap(SSHPublicKey.init) else {
        throw KeyError(
          .malformed, "the public key cannot be derived from the private key (\(Libcrypto.takeError()))",
          remedy: "create a new key")
      }
      return key
    }
  }

  /// Returns whether the certificate contains the public key of this private key.
  package func belongs(to certificate: Certificate) -> Bool {
    KeyHandle(der: der)?.belongs(to: certificate) ?? false
  }
}

extension PrivateKey: CustomStringConvertible, CustomReflectable {
  /// The type of the key, for example `an RSA key`.
  package var description: String {
    switch kind {
    case .rsa: "an RSA key"
    case .ecdsa(let curve): "an ECDSA key with the curve \(curve.sshName)"
    case .ed25519: "an Ed25519 key"
    }
  }
  /// An empty mirror, so that `dump` does not print the key.
  package var customMirror: Mirror { Mirror(self, children: []) }
}
