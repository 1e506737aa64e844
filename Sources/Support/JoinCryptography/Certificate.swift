internal import COpenSSL
package import JoinPrimitives

/// An X.509 certificate.
package struct Certificate: Sendable, Hashable {
  /// The DER encoding.
  package let der: [UInt8]

  /// Returns all certificates of a PEM file. Throws if one is damaged, or if there are none.
  package static func all(in pem: String) throws(KeyError) -> [Certificate] {
    var certificates: [Certificate] = []
    for block in PEMBlock.all(in: pem) where block.label == "CERTIFICATE" {
      guard let parsed = block.bytes.flatMap({ Libcrypto.decode($0, with: d2i_X509) }) else {
        throw KeyError(
          .malformed, "certificate \(certificates.count + 1) in the file is damaged (\(Libcrypto.takeError()))",
          remedy: "copy the whole certificate again, with its line breaks")
      }
      defer { X509_free(parsed) }
      certificates.append(Certificate(parsed))
    }
    if certificates.isEmpty {
      throw KeyError(
        .missing, "the file contains no certificate", remedy: "use a file with the line -----BEGIN CERTIFICATE-----")
    }
    return certificates
  }

  /// Returns the certificates of a PEM text, including those with trust settings, without parsing them.
  package static func unchecked(in pem: String) -> [Certificate] {
    PEMBlock.all(in: pem).filter { $0.label.hasSuffix("CERTIFICATE") }.compactMap(\.bytes).map(Certificate.init(der:))
  }

  /// Returns the digest of the DER encoding.
  package func thumbprint(_ algorithm: DigestAlgorithm) throws(KeyError) -> [UInt8] {
    try algorithm.digest(of: der)
  }
}

extension Certificate {
  fileprivate init(_ parsed: OpaquePointer) {
    der = Libcrypto.encode { i2d_X509(parsed, $0) } ?? []
  }
}

/// A PKCS#12 file (`.p12`, `.pfx`): a private key with its certificates.
package struct PKCS12: Sendable {
  /// The private key.
  package let key: PrivateKey
  /// The certificate of the key, then the other certificates of the file.
  package let chain: [Certificate]

  /// Returns whether a file is probably a PKCS#12 file, not a PEM file.
  package static func isLikelyFormat(of file: [UInt8]) -> Bool {
    // PKCS#12 files start with the tag of an ASN.1 sequence, and with a length of 128 bytes or more.
    file.count > 1 && file[0] == 0x30 && file[1] >= 0x80
  }

  /// Reads a PKCS#12 file.
  package init(_ bytes: [UInt8], passphrase: Secret?) throws(KeyError) {
    guard let file = Libcrypto.decode(bytes, with: d2i_PKCS12) else {
      throw KeyError(
        .malformed, "the PKCS#12 file is damaged (\(Libcrypto.takeError()))", remedy: "copy the whole file again")
    }
    defer { PKCS12_free(file) }
    var key: OpaquePointer?
    var certificate: OpaquePointer?
    var others: OpaquePointer?
    // This also fails if an older tool encrypted the file with RC2, which OpenSSL 3 does not support by default.
    guard PKCS12_parse(file, passphrase?.reveal() ?? "", &key, &certificate, &others) == 1 else {
      let reason = Libcrypto.takeError()
      if passphrase == nil {
        throw KeyError(
          .encrypted, "the PKCS#12 file cannot be decrypted without a passphrase (\(reason))",
          remedy: "set its passphrase, or export the file again with AES encryption")
      }
      throw KeyError(
        .wrongPassphrase, "the PKCS#12 file cannot be decrypted with this passphrase (\(reason))",
        remedy: "correct the passphrase, or export the file again with AES encryption")
    }
    defer {
      X509_free(certificate)
      while let other = OPENSSL_sk_pop(others) { X509_free(OpaquePointer(other)) }
      OPENSSL_sk_free(others)
    }
    let handle = key.map { KeyHandle(owning: $0) }
    guard let handle, let certificate else {
      throw KeyError(
        .missing, "the PKCS#12 file does not contain both a private key and its certificate",
        remedy: "export the certificate together with its key")
    }
    self.key = try PrivateKey(handle)
    chain =
      [Certificate(certificate)]
      + (0..<max(0, OPENSSL_sk_num(others))).compactMap { index in
        OPENSSL_sk_value(others, index).map { Certificate(OpaquePointer($0)) }
      }
  }
}
