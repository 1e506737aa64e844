import JoinCryptography
import JoinDiscovery
import NIOSSL

/// The root certificates that `SSL_CERT_FILE` and `SSL_CERT_DIR` name, or those of the system.
struct TrustedCertificates: Sendable {
  private static let systemFolder = "/etc/ssl/certs"
  private static let systemBundle: String = "/etc/ssl/certs/ca-certificates.crt"
  /// The trust settings that `openssl x509 -addtrust serverAuth` appends to a certificate, in DER.
  private static let trustForServers: [UInt8] = [0x30, 12, 0x30, 10, 0x06, 8, 0x2B, 6, 1, 5, 5, 7, 3, 1]

  private let file: String?
  private let folders: [String]
  private let fileSystem: any FileSystem

  /// Reads the environment variables, but not the files.
  init(_ environment: Environment, files: any FileSystem) {
    file = environment["SSL_CERT_FILE"]
    folders = environment["SSL_CERT_DIR"].map { $0.split(separator: ":").map(String.init) } ?? []
    fileSystem = files
  }

  /// A folder in which BoringSSL finds a certificate by the hash of its subject; nil if there is none. BoringSSL then
  /// reads only the certificate that it needs, which is much faster. Most systems have such a folder.
  var indexedFolder: String? {
    let folders = file == nil && folders.isEmpty ? [Self.systemFolder] : folders
    return folders.first { CertificateFolder($0).isIndexed }
  }

  /// Reads the certificates that the variables name, or else the bundle of the system; nil if there is none.
  /// `SSL_CERT_FILE` must be valid; invalid files in the folders are ignored.
  func all() throws(HTTPTransportError) -> [NIOSSLCertificate]? {
    let fileSystem = InterruptibleFileSystem(fileSystem)
    guard file != nil || !folders.isEmpty else {
      guard let bundle = try? read(Self.systemBundle, in: fileSystem) else { return nil }
      return Self.trustAnchors(in: bundle + CertificateFolder(Self.systemFolder).pem(in: fileSystem, onlyIndexed: true))
    }
    var pem: String = ""
    if let file { pem = try read(file, in: fileSystem) }
    for folder in folders { pem += CertificateFolder(folder).pem(in: fileSystem) }
    let certificates: [NIOSSLCertificate] = Self.trustAnchors(in: pem)
    if certificates.isEmpty {
      throw HTTPTransportError(
        .misconfigured,
        "SSL_CERT_DIR: no PEM certificate in \(folders.map(FileError.shownPath).joined(separator: " and "))")
    }
    return certificates
  }

  private func read(_ file: String, in fileSystem: any FileSystem) throws(HTTPTransportError) -> String {
    let pem: String
    do {
      pem = String(decoding: try fileSystem.readUTF8(file, limit: CertificateFolder.sizeLimit), as: UTF8.self)
    } catch {
      throw HTTPTransportError(
        .misconfigured, "SSL_CERT_FILE: \(FileError(path: FileError.shownPath(file), reason: error.reason))")
    }
    if pem.contains("CERTIFICATE-----") { return pem + "\n" }
    throw HTTPTransportError(.misconfigured, "SSL_CERT_FILE: no PEM certificate in \(FileError.shownPath(file))")
  }

  /// Returns the valid certificates in a PEM text. An intermediate one can end a chain, as in curl and Go.
  ///
  /// BoringSSL ends a chain at a certificate that is not self-signed only if it has trust settings. NIOSSL reads such
  /// settings only for the first certificate of a text, so each gets a text of its own.
  static func trustAnchors(in pem: String) -> [NIOSSLCertificate] {
    var seen: Set<[UInt8]> = []
    return PEMBlock.all(in: pem).flatMap { block -> [NIOSSLCertificate] in
      guard block.label.hasSuffix("CERTIFICATE"), let der = block.bytes, seen.insert(der).inserted else { return [] }
      var text: String = block.text
      // BoringSSL would let any certificate with trust settings issue others, also that of a server.
      if block.label == "CERTIFICATE", Certificate(der: der).isIntermediate {
        let label: String = "TRUSTED CERTIFICATE"
        text = "-----BEGIN \(label)-----\n\(Base64.encode(der + trustForServers))\n-----END \(label)-----\n"
      }
      return (try? NIOSSLCertificate.fromPEMBytes(Array(text.utf8))) ?? []
    }
  }
}
