internal import COpenSSL
package import JoinCryptography

/// Verifies signatures with OpenSSL.
package enum SignatureVerifier {
  /// Returns whether a signature of `message` was made with a private key. `digest` is nil for Ed25519. An RSA
  /// signature has PKCS #1 v1.5 padding, or PSS padding if `isPSS` is true. The PSS salt is as long as the digest.
  package static func accepts(
    _ signature: [UInt8], of message: [UInt8], digest: DigestAlgorithm?, isPSS: Bool = false, privateKeyPEM: String
  ) -> Bool {
    let key = Array(privateKeyPEM.utf8).withUnsafeBytes { bytes in
      let source = BIO_new_mem_buf(bytes.baseAddress, Int32(bytes.count))
      defer { BIO_free(source) }
      return PEM_read_bio_PrivateKey(source, nil, nil, nil)
    }
    let context = EVP_MD_CTX_new()
    defer {
      EVP_MD_CTX_free(context)
      EVP_PKEY_free(key)
    }
    var settings: OpaquePointer?
    guard EVP_DigestVerifyInit_ex(context, &settings, digest?.name, nil, nil, key, nil) == 1 else { return false }
    if isPSS {
      guard EVP_PKEY_CTX_set_rsa_padding(settings, RSA_PKCS1_PSS_PADDING) == 1,
        EVP_PKEY_CTX_set_rsa_pss_saltlen(settings, RSA_PSS_SALTLEN_DIGEST) == 1
      else { return false }
    }
    return EVP_DigestVerify(context, signature, signature.count, message, message.count) == 1
  }
}
