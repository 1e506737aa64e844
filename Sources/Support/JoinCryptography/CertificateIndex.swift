internal import COpenSSL
internal import Synchronization

/// The certificates of a PEM text, by their subjects.
///
/// libcrypto needs as long to parse the 140 roots of a bundle as a whole lookup takes. So only their subjects are read.
package struct CertificateIndex: Sendable {
  /// The hash of a name, as `openssl x509 -hash` prints it. Different names can have the same one.
  package struct NameHash: Hashable, Sendable, CustomStringConvertible {
    private let value: UInt32

    init(_ name: OpaquePointer?) {
      value = UInt32(truncatingIfNeeded: X509_NAME_hash_ex(name, nil, nil, nil))
    }

    /// The eight hexadecimal digits.
    package var description: String { Hex.encode(withUnsafeBytes(of: value.bigEndian, Array.init)) }
  }

  private static let latest: Mutex<(encodings: [[UInt8]], index: CertificateIndex)?> = Mutex(nil)

  private var certificates: [NameHash: [Certificate]] = [:]

  /// Reads a PEM text. Other blocks than certificates are ignored, and so are those without a readable subject.
  package init(pem: String) {
    self.init(Self.encodings(in: pem))
  }

  private init(_ encodings: [[UInt8]]) {
    for der in encodings {
      guard let subject = Self.subject(of: der) else { continue }
      let certificate = Certificate(der: der)
      if certificates[subject]?.contains(certificate) != true { certificates[subject, default: []].append(certificate) }
    }
  }

  /// Returns the index of a PEM text. It remembers only the last one, which the hosts of many regions share.
  package static func cached(pem: String) -> CertificateIndex {
    // The text itself is not kept, because the file may also contain a private key.
    let encodings: [[UInt8]] = encodings(in: pem)
    return latest.withLock { latest in
      if let latest, latest.encodings == encodings { return latest.index }
      let index = CertificateIndex(encodings)
      latest = (encodings, index)
      return index
    }
  }

  /// Whether there is no certificate.
  package var isEmpty: Bool { certificates.isEmpty }

  /// Returns the certificates that have one of these subjects.
  package func certificates(of subjects: [NameHash]) -> [Certificate] { subjects.flatMap { certificates[$0] ?? [] } }

  private static func encodings(in pem: String) -> [[UInt8]] {
    PEMBlock.all(in: pem).filter { $0.label.hasSuffix("CERTIFICATE") }.compactMap(\.bytes)
  }

  private static func subject(of der: [UInt8]) -> NameHash? {
    guard let certificate = DER.elements(in: der[...]).first, let signed = DER.elements(in: certificate.content).first
    else { return nil }
    // The subject follows the algorithm, the issuer and the dates, which are the only sequences before it (RFC 5280).
    let sequences: [ArraySlice<UInt8>] = DER.elements(in: signed.content).map(\.whole).filter { $0.first == 0x30 }
    guard sequences.count > 3, let name = Libcrypto.decode(Array(sequences[3]), with: d2i_X509_NAME) else { return nil }
    defer { X509_NAME_free(name) }
    return NameHash(name)
  }
}
