import Testing

@testable import JoinCryptography

@Suite("SSH signatures and public keys")
struct KeySignatureTests {
  /// Returns a signature in the binary format of SSH.
  private static func signature(_ format: String, _ blob: [UInt8]) -> [UInt8] {
    var writer = SSHWriter()
    writer.string(format.utf8)
    writer.string(blob)
    return writer.bytes
  }

  /// Returns the two integers of an ECDSA signature in the binary format of SSH.
  private static func integers(_ first: [UInt8], _ second: [UInt8]) -> [UInt8] {
    var writer = SSHWriter()
    writer.integer(first)
    writer.integer(second)
    return writer.bytes
  }

  @Test(
    "The format name of a signature determines its algorithm",
    arguments: [
      ("ssh-rsa", SignatureAlgorithm.rsaPKCS1(.sha1)), ("rsa-sha2-256", .rsaPKCS1(.sha256)),
      ("rsa-sha2-512", .rsaPKCS1(.sha512)), ("ssh-ed25519", .ed25519),
    ])
  func formats(format: String, algorithm: SignatureAlgorithm) throws {
    let signature = try KeySignature(wire: Self.signature(format, [1, 2, 3]))
    #expect(signature == KeySignature(algorithm: algorithm, bytes: [1, 2, 3]))
  }

  @Test("An ECDSA signature becomes a DER sequence of two positive integers")
  func ecdsa() throws {
    let shortIntegers = Self.integers([0x80, 0x01], [0x00, 0x00, 0x7F])
    let signature = try KeySignature(wire: Self.signature("ecdsa-sha2-nistp384", shortIntegers))
    #expect(signature.algorithm == .ecdsa(.sha384))
    // A sequence of 8 bytes: the integer 008001 and the integer 7f, each after its type and length.
    #expect(Hex.encode(signature.bytes) == "3008" + "0203" + "008001" + "0201" + "7f")

    let longIntegers = Self.integers([UInt8](repeating: 0xFF, count: 66), [UInt8](repeating: 0x01, count: 66))
    // A sequence of 137 bytes (0x89, after 0x81 for a length of more than 127), which starts with an integer of 67
    // (0x43) bytes.
    let longSignature = try KeySignature(wire: Self.signature("ecdsa-sha2-nistp521", longIntegers))
    #expect(Hex.encode(longSignature.bytes.prefix(6)) == "308189024300")
  }

  @Test(
    "An incomplete signature or an unsupported format is an error",
    arguments: [
      [], [0, 0, 0, 9, 1], signature("ssh-rsa", []), signature("ssh-dss", [1]),
      signature("ecdsa-sha2-nistp256", [0, 0, 0, 1]), signature("ecdsa-sha2-nistb233", [1]),
    ] as [[UInt8]])
  func invalidSignatures(bytes: [UInt8]) {
    #expect(throws: KeyError.self) { try KeySignature(wire: bytes) }
  }

  @Test("A public key needs a type and data", arguments: [[], [0, 0, 0, 0, 1], [0, 0, 0, 1, 65]] as [[UInt8]])
  func invalidPublicKeys(bytes: [UInt8]) {
    #expect(SSHPublicKey(blob: bytes) == nil)
  }
}
