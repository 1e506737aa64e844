import JoinCryptography
import JoinDiscovery
import LocalSystem
import Synchronization

/// The root certificates of this machine: as in Go, those of one file and of some folders. `SSL_CERT_FILE` replaces
/// only the file of the system, and `SSL_CERT_DIR` only its folders.
///
/// The methods read files, so call them on a `BlockingExecutor`.
final class TrustedCertificates: Sendable {
  /// What is read if the index of the folders lacks an issuer, the cheaper one first.
  enum Source: CaseIterable {
    case file, folders
  }

  private static let systemFolders: [String] = ["/etc/ssl/certs", "/etc/pki/tls/certs"]
  /// The bundles of Debian, Fedora, SUSE, OpenELEC, RHEL and Alpine. The first one that exists counts.
  private static let systemBundles: [String] = [
    "/etc/ssl/certs/ca-certificates.crt", "/etc/pki/tls/certs/ca-bundle.crt", "/etc/ssl/ca-bundle.pem",
    "/etc/pki/tls/cacert.pem", "/etc/pki/ca-trust/extracted/pem/tls-ca-bundle.pem", "/etc/ssl/cert.pem",
  ]

  private let file: String?
  private let folders: [String]
  private let fileSystem: any FileSystem
  /// The results of `read`.
  private let known: Mutex<[Source: CertificateIndex]> = Mutex([:])

  /// Reads the environment variables, but not the files.
  init(_ environment: Environment, files: any FileSystem) {
    file = environment["SSL_CERT_FILE"]
    folders = environment["SSL_CERT_DIR"].map { $0.split(separator: ":").map(String.init) } ?? Self.systemFolders
    fileSystem = files
  }

  /// Returns the certificates with these subjects that a folder has in its index. Most systems have such an index, so
  /// that nothing else has to be read.
  func indexedCertificates(of subjects: [CertificateIndex.NameHash]) throws(HTTPTransportError) -> [Certificate] {
    let files = TimedFileSystem(fileSystem)
    let pem: [String] = folders.flatMap { folder in subjects.map { CertificateFolder(folder).pem(of: $0, in: files) } }
    try Self.checkReads(of: files)
    return CertificateIndex(pem: pem.joined()).certificates(of: subjects)
  }

  /// Returns the certificates with these subjects that `read` has found.
  func knownCertificates(of subjects: [CertificateIndex.NameHash]) -> [Certificate] {
    known.withLock { known in Source.allCases.flatMap { known[$0]?.certificates(of: subjects) ?? [] } }
  }

  /// Reads all certificates of a source. Throws if some may be missing, or if a variable names none. If it finds none,
  /// those of the last call stay in use.
  func read(_ source: Source) throws(HTTPTransportError) {
    let files = TimedFileSystem(fileSystem)
    let certificates = CertificateIndex(
      pem: source == .file ? try bundle(in: files) : folders.map { CertificateFolder($0).pem(in: files) }.joined())
    if !certificates.isEmpty { known.withLock { $0[source] = certificates } }
    try Self.checkReads(of: files)
    guard certificates.isEmpty else { return }
    if source == .file, let file {
      throw Self.invalid("SSL_CERT_FILE: no PEM certificate in \(FileError.shownPath(file))")
    }
    // Beside a file, an empty folder is the way to trust nothing else.
    if source == .folders, file == nil, folders != Self.systemFolders {
      let paths: String = folders.map(FileError.shownPath).joined(separator: " and ")
      throw Self.invalid("SSL_CERT_DIR: no PEM certificate in \(paths)")
    }
  }

  private func bundle(in files: TimedFileSystem) throws(HTTPTransportError) -> String {
    for path in file.map({ [$0] }) ?? Self.systemBundles {
      do {
        return String(decoding: try files.readUTF8(path, limit: CertificateFolder.sizeLimit), as: UTF8.self)
      } catch {
        if file == nil || error.shortage != nil { continue }
        let shown = FileError(path: FileError.shownPath(path), reason: error.reason)
        throw Self.invalid("SSL_CERT_FILE: \(shown)", cause: .unreadableFile(error.reason))
      }
    }
    return ""
  }

  /// Throws if a file is missing only because it could not be read now. Its certificates would seem untrusted.
  private static func checkReads(of files: TimedFileSystem) throws(HTTPTransportError) {
    guard let error = files.temporaryFailure else { return }
    if let shortage = error.shortage {
      throw invalid("cannot read the trusted certificates: \(shortage.cause)", cause: .shortage(shortage))
    }
    throw invalid("cannot read the trusted certificates: \(error)", cause: .unreadableFile(.timedOut))
  }

  private static func invalid(_ message: String, cause: HTTPTransportError.Cause? = nil) -> HTTPTransportError {
    HTTPTransportError(.misconfigured, message, cause: cause)
  }
}
