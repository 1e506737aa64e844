import JoinDiscovery
import NIOSSL

/// The root certificates that `SSL_CERT_FILE` and `SSL_CERT_DIR` name, or those of the system.
struct TrustedCertificates: Sendable {
  private static let systemFolder = "/etc/ssl/certs"
  private static let systemBundle: String = "/etc/ssl/certs/ca-certificates.crt"

  let anchors: TrustAnchors = TrustAnchors()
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
      return anchors.all(in: bundle + CertificateFolder(Self.systemFolder).pem(in: fileSystem, onlyIndexed: true))
    }
    var pem: String = ""
    if let file { pem = try read(file, in: fileSystem) }
    for folder in folders { pem += CertificateFolder(folder).pem(in: fileSystem) }
    let certificates: [NIOSSLCertificate] = anchors.all(in: pem)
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
}
