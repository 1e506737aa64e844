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

  /// Throws if the variables cannot name a certificate. A folder with files is only read when a chain needs it.
  func validate() throws(HTTPTransportError) {
    let needsFiles: Bool = !isOfSystem && known.withLock { $0 == nil }
    if needsFiles, folders.allSatisfy({ CertificateFolder($0).isEmpty }) { try readAll() }
  }

  /// Returns the certificates with these subjects that were read before, or that a folder has in its index. Most
  /// systems have such an index, so that nothing else has to be read.
  func certificates(of subjects: [CertificateIndex.NameHash]) throws(HTTPTransportError) -> [Certificate] {
    let files = InterruptibleFileSystem(fileSystem)
    let pem: [String] = (isOfSystem ? [Self.systemFolder] : folders).flatMap { folder in
      subjects.map { CertificateFolder(folder).pem(of: $0, in: files) }
    }
    try Self.checkReads(of: files)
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

  private func all(in files: InterruptibleFileSystem) throws(HTTPTransportError) -> CertificateIndex {
    func read(_ path: String) throws(FileError) -> String {
      String(decoding: try files.readUTF8(path, limit: CertificateFolder.sizeLimit), as: UTF8.self) + "\n"
    }
    var pem: String = ""
    for path in Self.systemBundles where isOfSystem && pem.isEmpty { pem = (try? read(path)) ?? "" }
    if let file {
      let shown: String = FileError.shownPath(file)
      do { pem = try read(file) } catch {
        throw Self.invalid("SSL_CERT_FILE: \(FileError(path: shown, reason: error.reason))")
      }
      guard pem.contains("CERTIFICATE-----") else {
        throw Self.invalid("SSL_CERT_FILE: no PEM certificate in \(shown)")
      }
    }
    let certificates = CertificateIndex(pem: pem + folders.map { CertificateFolder($0).pem(in: files) }.joined())
    if certificates.isEmpty || Task.isCancelled || files.shortage != nil { try Self.checkReads(of: files) }
    if isOfSystem || !certificates.isEmpty { return certificates }
    let paths: String = (file.map { [$0] } ?? folders).map(FileError.shownPath).joined(separator: " and ")
    throw Self.invalid("\(file == nil ? "SSL_CERT_DIR" : "SSL_CERT_FILE"): no PEM certificate in \(paths)")
  }

  /// Throws if a file is missing only because it could not be read now. Its certificates would seem untrusted.
  private static func checkReads(of files: InterruptibleFileSystem) throws(HTTPTransportError) {
    if let shortage = files.shortage {
      throw invalid("cannot read the trusted certificates: \(shortage.cause)", cause: .shortage(shortage))
    }
    guard let path = files.firstPendingPath else { return }
    throw invalid(
      "cannot read the trusted certificates: \(FileError(path: path, reason: .timedOut))", cause: .hangingFile)
  }

  private static func invalid(_ message: String, cause: HTTPTransportError.Cause? = nil) -> HTTPTransportError {
    HTTPTransportError(.misconfigured, message, cause: cause)
  }
}
