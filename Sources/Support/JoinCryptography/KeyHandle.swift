internal import COpenSSL

/// A private key in the memory of libcrypto, which is freed together with the handle.
///
/// If a method returns nil, `Libcrypto.takeError()` returns the reason.
struct KeyHandle: ~Copyable {
  private let key: OpaquePointer

  init(owning key: OpaquePointer) { self.key = key }

  /// Reads a key in the DER encoding of PKCS#1, SEC1 or PKCS#8.
  init?(der: [UInt8]) {
    guard let key = Libcrypto.decode(der, with: d2i_AutoPrivateKey) else { return nil }
    self.key = key
  }

  /// Reads a key from a PEM block. The passphrase is ignored if the key is not encrypted.
  init?(pem: String, passphrase: String) {
    ERR_clear_error()
    let source = BIO_new(BIO_s_mem())
    defer { BIO_free(source) }
    BIO_write(source, pem, Int32(clamping: pem.utf8.count))
    // Without a callback, the last argument is the passphrase.
    let key = passphrase.withCString {
      PEM_read_bio_PrivateKey(source, nil, nil, UnsafeMutableRawPointer(mutating: $0))
    }
    guard let key else { return nil }
    self.key = key
  }

  deinit {
    EVP_PKEY_free(key)
  }

  /// The type of the key; nil if it is not supported.
  var kind: PrivateKey.Kind? {
    switch EVP_PKEY_get_base_id(key) {
    case EVP_PKEY_RSA: return .rsa
    case EVP_PKEY_ED25519: return .ed25519
    case EVP_PKEY_EC:
      var name = [CChar](repeating: 0, count: 64)
      guard EVP_PKEY_get_group_name(key, &name, name.count, nil) == 1 else { return nil }
      let bytes = name.prefix { $0 != 0 }.map { UInt8(bitPattern: $0) }
      return EllipticCurve(rawValue: String(decoding: bytes, as: UTF8.self)).map { .ecdsa($0) }
    default: return nil
    }
  }

  /// The key in a form that `init(der:)` reads.
  var der: [UInt8]? { Libcrypto.encode { i2d_PrivateKey(key, $0) } }

  /// Signs a message.
  func signature(of message: [UInt8], by algorithm: SignatureAlgorithm) -> [UInt8]? {
    ERR_clear_error()
    let context = EVP_MD_CTX_new()
    defer { EVP_MD_CTX_free(context) }
    var keyContext: OpaquePointer?
    guard EVP_DigestSignInit_ex(context, &keyContext, algorithm.digest?.name, nil, nil, key, nil) == 1 else {
      return nil
    }
    if case .rsaPSS = algorithm {
      guard EVP_PKEY_CTX_set_rsa_padding(keyContext, RSA_PKCS1_PSS_PADDING) == 1,
        EVP_PKEY_CTX_set_rsa_pss_saltlen(keyContext, RSA_PSS_SALTLEN_DIGEST) == 1
      else { return nil }
    }
    var count = 0
    guard EVP_DigestSign(context, nil, &count, message, message.count) == 1 else { return nil }
    var signature = [UInt8](repeating: 0, count: count)
    guard EVP_DigestSign(context, &signature, &count, message, message.count) == 1 else { return nil }
    return Array(signature.prefix(count))
  }

  /// Returns the public key in the binary format of SSH (RFC 4253, section 6.6).
  func sshPublicKey(_ kind: PrivateKey.Kind) -> [UInt8]? {
    var writer = SSHWriter()
    switch kind {
    case .rsa:
      guard let exponent = integer("e"), let modulus = integer("n") else { return nil }
      writer.string("ssh-rsa".utf8)
      writer.integer(exponent)
      writer.integer(modulus)
    case .ecdsa(let curve):
      // Some files contain a compressed point, with only one coordinate. SSH needs both.
      EVP_PKEY_set_utf8_string_param(key, OSSL_PKEY_PARAM_EC_POINT_CONVERSION_FORMAT, "uncompressed")
      guard let point = Libcrypto.encode({ EVP_PKEY_get1_encoded_public_key(key, $0) }) else { return nil }
      writer.string("ecdsa-sha2-\(curve.sshName)".utf8)
      writer.string(curve.sshName.utf8)
      writer.string(point)
    case .ed25519:
      var point = [UInt8](repeating: 0, count: 32)
      var count = point.count
      guard EVP_PKEY_get_raw_public_key(key, &point, &count) == 1 else { return nil }
      writer.string("ssh-ed25519".utf8)
      writer.string(point)
    }
    return writer.bytes
  }

  /// Returns a number of an RSA key: the exponent `e` or the modulus `n`.
  private func integer(_ name: String) -> [UInt8]? {
    var number: OpaquePointer?
    guard EVP_PKEY_get_bn_param(key, name, &number) == 1 else { return nil }
    defer { BN_free(number) }
    return number.map(Libcrypto.bytes(of:))
  }

  /// Returns whether the certificate contains the public key of this private key.
  func belongs(to certificate: Certificate) -> Bool {
    guard let parsed = Libcrypto.decode(certificate.der, with: d2i_X509) else { return false }
    defer { X509_free(parsed) }
    return X509_check_private_key(parsed, key) == 1
  }
}
