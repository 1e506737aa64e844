internal import COpenSSL

/// Encryption with AES in Galois/counter mode (NIST SP 800-38D).
package struct AESGCM: Sendable {
  /// The length of a nonce in bytes.
  package static let nonceSize = 12
  /// The length of an authentication tag in bytes.
  package static let tagSize = 16

  private let key: [UInt8]

  /// Creates a cipher; nil unless the key has 16, 24 or 32 bytes.
  package init?(key: [UInt8]) {
    guard [16, 24, 32].contains(key.count) else { return nil }
    self.key = key
  }

  /// Encrypts a message, and returns the ciphertext followed by the tag.
  ///
  /// `additionalData` is not encrypted, but `open` needs the same bytes. Every message needs a new nonce.
  package func seal(_ plaintext: [UInt8], nonce: [UInt8], authenticating additionalData: [UInt8]) -> [UInt8] {
    precondition(nonce.count == Self.nonceSize, "a nonce needs \(Self.nonceSize) bytes, not \(nonce.count)")
    var tag = [UInt8](repeating: 0, count: Self.tagSize)
    let ciphertext = process(plaintext[...], isSealing: true, nonce: nonce, additionalData: additionalData, tag: &tag)
    guard let ciphertext else { preconditionFailure("libcrypto cannot encrypt with AES-GCM") }
    return ciphertext + tag
  }

  /// Decrypts the result of `seal`; nil if it was changed, or if the key, the nonce or `additionalData` is different.
  package func open(_ sealed: ArraySlice<UInt8>, nonce: [UInt8], authenticating additionalData: [UInt8]) -> [UInt8]? {
    guard sealed.count >= Self.tagSize, nonce.count == Self.nonceSize else { return nil }
    var tag = Array(sealed.suffix(Self.tagSize))
    let ciphertext = sealed.dropLast(Self.tagSize)
    return process(ciphertext, isSealing: false, nonce: nonce, additionalData: additionalData, tag: &tag)
  }

  /// Encrypts the input and sets `tag`, or decrypts the input and checks `tag`; nil if that fails.
  private func process(
    _ input: ArraySlice<UInt8>, isSealing: Bool, nonce: [UInt8], additionalData: [UInt8], tag: inout [UInt8]
  ) -> [UInt8]? {
    let cipher = EVP_CIPHER_CTX_new()
    defer { EVP_CIPHER_CTX_free(cipher) }
    let algorithm =
      switch key.count {
      case 16: EVP_aes_128_gcm()
      case 24: EVP_aes_192_gcm()
      default: EVP_aes_256_gcm()
      }
    let tagSize = Int32(Self.tagSize)
    var output = [UInt8](repeating: 0, count: input.count)
    var count: Int32 = 0
    guard EVP_CipherInit_ex(cipher, algorithm, nil, key, nonce, isSealing ? 1 : 0) == 1 else { return nil }
    if !additionalData.isEmpty {
      // Without an output buffer, the data is authenticated, but not encrypted.
      let size = Int32(clamping: additionalData.count)
      guard EVP_CipherUpdate(cipher, nil, &count, additionalData, size) == 1 else { return nil }
    }
    if !input.isEmpty {
      let result = input.withUnsafeBufferPointer { bytes in
        EVP_CipherUpdate(cipher, &output, &count, bytes.baseAddress, Int32(clamping: bytes.count))
      }
      guard result == 1, count == input.count else { return nil }
    }
    if !isSealing {
      guard EVP_CIPHER_CTX_ctrl(cipher, EVP_CTRL_AEAD_SET_TAG, tagSize, &tag) == 1 else { return nil }
    }
    // In GCM, the last step writes no output. It computes or checks the tag.
    var unusedOutput = [UInt8](repeating: 0, count: 16)
    guard EVP_CipherFinal_ex(cipher, &unusedOutput, &count) == 1 else { return nil }
    if isSealing {
      guard EVP_CIPHER_CTX_ctrl(cipher, EVP_CTRL_AEAD_GET_TAG, tagSize, &tag) == 1 else { return nil }
    }
    return output
  }
}

extension AESGCM: CustomStringConvertible, CustomReflectable {
  /// The name of the cipher, without the key.
  package var description: String { "AES-\(key.count * 8)-GCM" }
  /// An empty mirror, so that `dump` does not print the key.
  package var customMirror: Mirror { Mirror(self, children: []) }
}
