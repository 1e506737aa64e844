/// Reads the data types of SSH (RFC 4251, section 5). Each method returns nil if the data is too short.
package struct SSHReader: Sendable {
  private var rest: ArraySlice<UInt8>

  /// Creates a reader.
  package init(_ bytes: [UInt8]) {
    rest = bytes[...]
  }

  /// Whether all data has been read.
  package var isAtEnd: Bool { rest.isEmpty }

  /// Reads one byte.
  package mutating func byte() -> UInt8? { rest.popFirst() }

  /// Reads a 32-bit number.
  package mutating func number() -> UInt32? {
    guard rest.count >= 4 else { return nil }
    defer { rest = rest.dropFirst(4) }
    return rest.prefix(4).reduce(0) { $0 << 8 | UInt32($1) }
  }

  /// Reads a length and that many bytes, which SSH calls a string.
  package mutating func bytes() -> [UInt8]? {
    guard let count = number(), rest.count >= Int(count) else { return nil }
    defer { rest = rest.dropFirst(Int(count)) }
    return Array(rest.prefix(Int(count)))
  }

  /// Reads a string that contains UTF-8 text.
  package mutating func text() -> String? { bytes().map { String(decoding: $0, as: UTF8.self) } }
}

/// Writes the data types of SSH (RFC 4251, section 5).
package struct SSHWriter: Sendable {
  /// The data that has been written.
  package private(set) var bytes: [UInt8] = []

  /// Creates a writer.
  package init() {}

  /// Writes one byte.
  package mutating func byte(_ byte: UInt8) { bytes.append(byte) }

  /// Writes a 32-bit number.
  package mutating func number(_ number: UInt32) {
    withUnsafeBytes(of: number.bigEndian) { bytes += $0 }
  }

  /// Writes a string: its length, followed by its bytes.
  package mutating func string(_ string: some Collection<UInt8>) {
    number(UInt32(clamping: string.count))
    bytes += string
  }

  /// Writes a non-negative integer of any length, given in big-endian order.
  mutating func integer(_ bytes: [UInt8]) { string(DER.twosComplement(bytes)) }
}

/// A public key in the binary format of SSH (RFC 4253, section 6.6).
package struct SSHPublicKey: Sendable, Hashable {
  /// The key in binary format. Files with the extension `.pub` contain it in base64.
  package let blob: [UInt8]
  /// The type of the key, for example `ssh-rsa` or `ecdsa-sha2-nistp256`.
  package let format: String

  /// Reads a public key; nil if it is incomplete.
  package init?(blob: [UInt8]) {
    var reader = SSHReader(blob)
    guard let format = reader.text(), !format.isEmpty, !reader.isAtEnd else { return nil }
    self.blob = blob
    self.format = format
  }

  /// The MD5 fingerprint: pairs of hexadecimal digits, separated by colons.
  package var md5Fingerprint: String {
    get throws(KeyError) {
      try DigestAlgorithm.md5.digest(of: blob).map { Hex.encode([$0]) }.joined(separator: ":")
    }
  }

  /// The SHA-256 fingerprint, as `ssh-add -l` prints it: `SHA256:` and base64 without padding.
  package var sha256Fingerprint: String {
    "SHA256:" + String(Base64.encode(Digest.sha256(blob)).prefix { $0 != "=" })
  }
}

/// A signature by an SSH key, in the format that protocols other than SSH expect.
package struct KeySignature: Sendable, Hashable {
  /// The signature algorithm.
  package let algorithm: SignatureAlgorithm
  /// The signature. An ECDSA signature is a DER sequence of two integers.
  package let bytes: [UInt8]

  /// Creates a signature.
  package init(algorithm: SignatureAlgorithm, bytes: [UInt8]) {
    self.algorithm = algorithm
    self.bytes = bytes
  }

  /// Reads a signature in the binary format of SSH (RFC 4253, section 6.6).
  package init(wire: [UInt8]) throws(KeyError) {
    var reader = SSHReader(wire)
    guard let format = reader.text(), let blob = reader.bytes(), !blob.isEmpty else {
      throw KeyError(.malformed, "the SSH agent returned an incomplete signature", remedy: "restart the SSH agent")
    }
    switch format {
    case "ssh-rsa": self.init(algorithm: .rsaPKCS1(.sha1), bytes: blob)
    case "rsa-sha2-256": self.init(algorithm: .rsaPKCS1(.sha256), bytes: blob)
    case "rsa-sha2-512": self.init(algorithm: .rsaPKCS1(.sha512), bytes: blob)
    case "ssh-ed25519": self.init(algorithm: .ed25519, bytes: blob)
    default:
      var integers = SSHReader(blob)
      guard let curve = EllipticCurve(sshKeyType: format), let r = integers.bytes(), let s = integers.bytes() else {
        throw KeyError(
          .unsupported, "the SSH agent returned a signature in an unsupported format",
          remedy: "use an RSA, Ed25519 or ECDSA key; ECDSA needs the curve P-256, P-384 or P-521")
      }
      self.init(algorithm: .ecdsa(curve.digest), bytes: DER.sequence(DER.integer(r), DER.integer(s)))
    }
  }
}
