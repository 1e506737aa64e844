import JoinCryptography
import JoinDiscovery
import Synchronization

/// The root certificates that `SSL_CERT_FILE` and `SSL_CERT_DIR` name, or those of the system.
///
/// The methods read files, so call them on a `BlockingExecutor`.
final class TrustedCertificates: Sendable {
  private static let systemFolder: String = "/etc/ssl/certs"
  /// The bundles of Debian and Alpine, of Fedora, and of SUSE.
  private static let systemBundles: [String] = [
    "/etc/ssl/certs/ca-certificates.crt", "/etc/pki/tls/certs/ca-bundle.crt", "/etc/ssl/ca-bundle.pem",
  ]

  private let file: String?
  private let folders: [String]
  private let fileSystem: any FileSystem
  /// The result of the last `readAll`.
  private let known: Mutex<CertificateIndex?> = Mutex(nil)

  /// Reads the environment variables, but not the files.
  init(_ environment: Environment, files: any FileSystem) {
    file = environment["SSL_CERT_FILE"]
    folders = environment["SSL_CERT_DIR"].map { $0.split(separator: ":").map(String.init) } ?? []
    fileSystem = files
  }

  private var isOfSystem: Bool { file == nil && folders.isEmpty }

  /// Throws if the variables name no certificate.
  func validate() throws(HTTPTransportError) {
    if isOfSystem || known.withLock({ $0 != nil }) || folders.contains(where: { CertificateFolder($0).isIndexed }) {
      return
    }
    try readAll()
  }

  /// Returns the certificates with these subjects that were read before, or that a folder has in its index. Most
  /// systems have such an index, so that nothing else has to be read.
  func certificates(of subjects: [CertificateIndex.NameHash]) throws(HTTPTransportError) -> [Certificate] {
    let files = InterruptibleFileSystem(fileSystem)
    let pem: [String] = (isOfSystem ? [Self.systemFolder] : folders).flatMap { folder in
      subjects.map { CertificateFolder(folder).pem(of: $0, in: files) }
    }
    if let path = files.firstPendingPath {
      throw HTTPTransportError(
        .misconfigured, "cannot read the trusted certificates: \(FileError(path: path, reason: .timedOut))",
        cause: .hangingFile)
    }
    return CertificateIndex(pem: pem.joined()).certificates(of: subjects)
      + (known.withLock { $0 }?.certificates(of: subjects) ?? [])
  }

  /// Reads the certificates that the variables name, or else the bundle of the system. `SSL_CERT_FILE` must be valid;
  /// invalid files in the folders are ignored. After an error, the certificates of the last call stay in use.
  func readAll() throws(HTTPTransportError) {
    do {
      let certificates: CertificateIndex = try all(in: InterruptibleFileSystem(fileSystem))
      known.withLock { $0 = certificates }
    } catch {
      if known.withLock({ $0 == nil }) { throw error }
    }
  }

  private func all(in files: any FileSystem) throws(HTTPTransportError) -> CertificateIndex {
    if isOfSystem {
      for path in Self.systemBundles {
        if let pem = try? read(path, in: files) { return CertificateIndex(pem: pem) }
      }
      return CertificateIndex(pem: "")
    }
    var pem: String = ""
    if let file { pem = try read(file, in: files) }
    for folder in folders { pem += CertificateFolder(folder).pem(in: files) }
    let certificates = CertificateIndex(pem: pem)
    guard certificates.isEmpty else { return certificates }
    let paths: String = (file.map { [$0] } ?? folders).map(FileError.shownPath).joined(separator: " and ")
    throw HTTPTransportError(
      .misconfigured, "\(file == nil ? "SSL_CERT_DIR" : "SSL_CERT_FILE"): no PEM certificate in \(paths)")
  }

  private func read(_ file: String, in files: any FileSystem) throws(HTTPTransportError) -> String {
    let pem: String
    do {
      pem = String(decoding: try files.readUTF8(file, limit: CertificateFolder.sizeLimit), as: UTF8.self)
    } catch {
      throw HTTPTransportError(
        .misconfigured, "SSL_CERT_FILE: \(FileError(path: FileError.shownPath(file), reason: error.reason))")
    }
    if pem.contains("CERTIFICATE-----") { return pem + "\n" }
    throw HTTPTransportError(.misconfigured, "SSL_CERT_FILE: no PEM certificate in \(FileError.shownPath(file))")
  }
}
