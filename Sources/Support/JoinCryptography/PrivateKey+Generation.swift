internal import COpenSSL

extension PrivateKey {
  /// Creates an RSA key with 2048 bits, which takes about a tenth of a second. The public key is in the DER encoding of
  /// X.509 (SubjectPublicKeyInfo).
  package static func generateRSA() throws(KeyError) -> (key: PrivateKey, publicKey: [UInt8]) {
    ERR_clear_error()
    let context = EVP_PKEY_CTX_new_from_name(nil, "RSA", nil)
    defer { EVP_PKEY_CTX_free(context) }
    var key: OpaquePointer?
    guard EVP_PKEY_keygen_init(context) == 1, EVP_PKEY_CTX_set_rsa_keygen_bits(context, 2048) == 1,
      EVP_PKEY_generate(context, &key) == 1, let key
    else {
      throw KeyError(
        .unsupported, "libcrypto cannot create an RSA key (\(Libcrypto.takeError()))",
        remedy: "allow RSA keys with 2048 bits in the system's cryptographic policy")
    }
    let publicKey = Libcrypto.encode { i2d_PUBKEY(key, $0) } ?? []
    return (try PrivateKey(KeyHandle(owning: key)), publicKey)
  }
}
