import FoundationEssentials
import JoinDiscovery
import NIOSSL

/// The root certificates that `SSL_CERT_FILE` and `SSL_CERT_DIR` name, or those of the system.
struct TrustedCertificates: Sendable {
  /// The maximum size of a certificate file, in bytes.
  private static let fileLimit = 16 << 20
  private static let systemFolder = "/etc/ssl/certs"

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

  /// Reads all certificates that the variables name, except those in the index of `indexedFolder`. Returns nil if no
  /// variable is set. `SSL_CERT_FILE` must be valid; invalid files in the folders are ignored.
  func certificatesOutsideIndex() throws(HTTPTransportError) -> [NIOSSLCertificate]? {
    guard file != nil || !folders.isEmpty else { return nil }
    let fileSystem = InterruptibleFileSystem(fileSystem)
    var certificates: [NIOSSLCertificate] = []
    if let file { certificates = try read(file, in: fileSystem) }
    let indexedFolder = indexedFolder
    for path in folders.flatMap({ CertificateFolder($0).files(excludingIndexed: $0 == indexedFolder) })
    where path != file {
      let bytes = try? fileSystem.read(path, limit: Self.fileLimit)
      certificates += bytes.flatMap { try? NIOSSLCertificate.fromPEMBytes($0) } ?? []
    }
    if certificates.isEmpty, indexedFolder == nil {
      throw HTTPTransportError(
        .misconfigured,
        "SSL_CERT_DIR: no PEM certificate in \(folders.map(FileError.shownPath).joined(separator: " and "))")
    }
    return certificates
  }

  private func read(_ file: String, in fileSystem: any FileSystem) throws(HTTPTransportError) -> [NIOSSLCertificate] {
    let bytes: [UInt8]
    do {
      bytes = try fileSystem.readUTF8(file, limit: Self.fileLimit)
    } catch {
      throw HTTPTransportError(
        .misconfigured, "SSL_CERT_FILE: \(FileError(path: FileError.shownPath(file), reason: error.reason))")
    }
    if let certificates = try? NIOSSLCertificate.fromPEMBytes(bytes), !certificates.isEmpty { return certificates }
    throw HTTPTransportError(.misconfigured, "SSL_CERT_FILE: no PEM certificate in \(FileError.shownPath(file))")
  }
}

/// A folder with certificates. In an indexed one, `openssl rehash` has created links such as `5ed36f99.0`.
private struct CertificateFolder {
  /// Lists a folder as if it were a file with a NUL after each name, so that a caller can stop waiting for it.
  private struct Listing: FileSystem {
    static let shared = DetachedFileSystem(Listing())

    func read(_ path: String, limit: Int) -> [UInt8] {
      ((try? FileManager.default.contentsOfDirectory(atPath: path)) ?? []).flatMap { $0.utf8 + [0] }
    }
  }

  private let path: String
  private let names: Set<String>
  private let links: Set<String>

  init(_ path: String) {
    self.path = path
    let listing = (try? InterruptibleFileSystem(Listing.shared).read(path, limit: .max)) ?? []
    names = Set(listing.split(separator: 0).map { String(decoding: $0, as: UTF8.self) })
    links = names.filter { $0.wholeMatch(of: /[0-9A-Fa-f]{8}\.[0-9]+/) != nil }
  }

  var isIndexed: Bool { !links.isEmpty }

  /// Returns the paths of all certificate files, or only of those that the index does not contain.
  func files(excludingIndexed: Bool) -> [String] {
    var files = names
    for link in links {
      let target = (try? FileManager.default.destinationOfSymbolicLink(atPath: "\(path)/\(link)")) ?? ""
      // Without `excludingIndexed`, only links to files in `names` are removed, which would otherwise be read twice.
      if excludingIndexed || names.contains(target) { files.remove(link) }
      if excludingIndexed { files.remove(target) }
    }
    return files.sorted().map { "\(path)/\($0)" }
  }
}
