import JoinCryptography
import NIOSSL
import Synchronization

/// Reads the certificates that end a chain. Each is parsed once, however many bundles and clients have it.
final class TrustAnchors: Sendable {
  /// The most certificates that are remembered. If there are more, all are forgotten.
  static let limit: Int = 1024
  /// The trust settings that `openssl x509 -addtrust serverAuth` appends to a certificate, in DER.
  private static let trustForServers: [UInt8] = [0x30, 12, 0x30, 10, 0x06, 8, 0x2B, 6, 1, 5, 5, 7, 3, 1]

  /// The keys are base64, because a string is hashed much faster than an array.
  private let parsed: Mutex<[String: NIOSSLCertificate]> = Mutex([:])

  /// Returns the valid certificates in a PEM text. An intermediate one can end a chain, as in curl and Go.
  func all(in pem: String) -> [NIOSSLCertificate] {
    var seen: Set<String> = []
    return PEMBlock.all(in: pem).compactMap { block in
      let key: String = block.base64
      guard block.label.hasSuffix("CERTIFICATE"), seen.insert(key).inserted else { return nil }
      if let known = parsed.withLock({ $0[key] }) { return known }
      let certificate: NIOSSLCertificate? = Base64.decode(key).flatMap { Self.parse($0, of: block) }
      parsed.withLock { parsed in
        if parsed.count >= Self.limit { parsed = [:] }
        parsed[key] = certificate
      }
      return certificate
    }
  }

  /// BoringSSL ends a chain at a certificate that is not self-signed only if it has trust settings. NIOSSL reads such
  /// settings only for the first certificate of a PEM text, so each gets a text of its own.
  private static func parse(_ der: [UInt8], of block: PEMBlock) -> NIOSSLCertificate? {
    guard block.label == "CERTIFICATE" else { return try? NIOSSLCertificate.fromPEMBytes(Array(block.text.utf8)).first }
    // BoringSSL would let any certificate with trust settings issue others, also that of a server.
    guard Certificate(der: der).isIntermediate else { return try? NIOSSLCertificate(bytes: der, format: .der) }
    let label: String = "TRUSTED CERTIFICATE"
    let text: String = "-----BEGIN \(label)-----\n\(Base64.encode(der + trustForServers))\n-----END \(label)-----\n"
    return try? NIOSSLCertificate.fromPEMBytes(Array(text.utf8)).first
  }
}
