import JoinCryptography
import JoinDiscovery
import LocalSystem
import Synchronization

/// The root certificates of this machine: as in Go, those of one file and of some folders. `SSL_CERT_FILE` replaces
/// only the file of the system, and `SSL_CERT_DIR` only its folders.
///
/// Parsing all certificates of a system takes as long as a lookup. So at first, only those that a variable adds are
/// read, and OpenSSL finds the others through the index of the system's folders. It gets no other folder, since one
/// that hangs would stop all requests.
///
/// The methods read files, so call them on a `BlockingExecutor`.
final class TrustedCertificates: Sendable {
  private struct State {
    /// The certificates of the machine that have been read; nil before the first use.
    var machine: [Certificate]?
    /// The stores of the latest requests, by the digests of their options.
    var stores: [(digest: [UInt8], store: TrustStore)] = []
  }

  /// The maximum number of stores that are kept.
  private static let limit: Int = 16

  private static let systemFolders: [String] = ["/etc/ssl/certs", "/etc/pki/tls/certs"]
  /// The bundles of Debian, Fedora, SUSE, OpenELEC, RHEL and Alpine. The first one that exists counts.
  private static let systemBundles: [String] = [
    "/etc/ssl/certs/ca-certificates.crt", "/etc/pki/tls/certs/ca-bundle.crt", "/etc/ssl/ca-bundle.pem",
    "/etc/pki/tls/cacert.pem", "/etc/pki/ca-trust/extracted/pem/tls-ca-bundle.pem", "/etc/ssl/cert.pem",
  ]

  private let file: String?
  private let folders: [String]
  private let fileSystem: any FileSystem
  private let state = Mutex(State())

  /// Reads the environment variables, but not the files.
  init(_ environment: Environment, files: any FileSystem) {
    file = environment["SSL_CERT_FILE"]
    folders = environment["SSL_CERT_DIR"].map { $0.split(separator: ":").map(String.init) } ?? Self.systemFolders
    fileSystem = files
  }

  /// Returns the certificates that a peer may rely on. Throws if its options should have some, but have none.
  func store(for peer: TLSPeer) throws(HTTPTransportError) -> TrustStore {
    if peer.usesMachineRoots, state.withLock({ $0.machine == nil }) {
      let added: [Certificate] = read(withSystem: false).certificates
      state.withLock { $0.machine = $0.machine ?? added }
    }
    // The lock is held while parsing, so that the requests to many regions share the work.
    return try state.withLock { state throws(HTTPTransportError) in
      if let known = state.stores.first(where: { $0.digest == peer.digest }) { return known.store }
      let own: [Certificate] = Certificate.unchecked(in: peer.options.rootsPEM ?? peer.options.additionalRootsPEM ?? "")
      if own.isEmpty, !peer.usesMachineRoots {
        throw Self.invalid("cannot read the root certificates, as in cacert: the PEM data is invalid")
      }
      let store =
        peer.usesMachineRoots
        ? TrustStore(own + (state.machine ?? []), indexedFolders: folders.filter(Self.systemFolders.contains))
        : TrustStore(own, indexedFolders: [])
      state.stores = state.stores.suffix(Self.limit - 1) + [(peer.digest, store)]
      return store
    }
  }

  /// Reads all certificates of the machine. If they have changed, each peer gets a new store.
  ///
  /// Returns an error if some may be missing, or if a variable names none. Then the known ones stay in use too.
  func readAll() -> HTTPTransportError? {
    let (found, fault) = read(withSystem: true)
    state.withLock { state in
      let all: [Certificate] = fault == nil ? found : Self.withoutRepeats((state.machine ?? []) + found)
      if all != state.machine { state = State(machine: all) }
    }
    return fault
  }

  private func read(withSystem: Bool) -> (certificates: [Certificate], fault: HTTPTransportError?) {
    let files = TimedFileSystem(fileSystem)
    var fault: HTTPTransportError?
    var inFile: [Certificate] = []
    if withSystem || file.map(Self.systemBundles.contains) == false {
      do { inFile = try bundle(in: files) } catch { fault = error }
    }
    let inFolders: [Certificate] = folders.filter { withSystem || !Self.systemFolders.contains($0) }
      .flatMap { Certificate.unchecked(in: CertificateFolder($0).pem(in: files)) }
    fault = fault ?? Self.temporaryFault(of: files)
    // Beside a file, an empty folder is the way to trust nothing else.
    if inFolders.isEmpty, file == nil, folders != Self.systemFolders {
      let paths: String = folders.map(FileError.shownPath).joined(separator: " and ")
      fault = fault ?? Self.invalid("SSL_CERT_DIR: no PEM certificate in \(paths)")
    }
    return (Self.withoutRepeats(inFile + inFolders), fault)
  }

  private func bundle(in files: TimedFileSystem) throws(HTTPTransportError) -> [Certificate] {
    for path in file.map({ [$0] }) ?? Self.systemBundles {
      let pem: [UInt8]
      do {
        pem = try files.readUTF8(path, limit: CertificateFolder.sizeLimit)
      } catch {
        if file == nil || error.shortage != nil { continue }
        let shown = FileError(path: FileError.shownPath(path), reason: error.reason)
        throw Self.invalid("SSL_CERT_FILE: \(shown)", cause: .unreadableFile(error.reason))
      }
      let certificates: [Certificate] = Certificate.unchecked(in: String(decoding: pem, as: UTF8.self))
      guard certificates.isEmpty, file != nil else { return certificates }
      throw Self.invalid("SSL_CERT_FILE: no PEM certificate in \(FileError.shownPath(path))")
    }
    return []
  }

  /// Returns an error if a file is missing only because it could not be read now. Its certificates seem untrusted.
  private static func temporaryFault(of files: TimedFileSystem) -> HTTPTransportError? {
    guard let error = files.temporaryFailure else { return nil }
    if let shortage = error.shortage {
      return invalid("cannot read the trusted certificates: \(shortage.cause)", cause: .shortage(shortage))
    }
    return invalid("cannot read the trusted certificates: \(error)", cause: .unreadableFile(.timedOut))
  }

  /// A system has each certificate in its file, in its folder, and in the index there.
  private static func withoutRepeats(_ certificates: [Certificate]) -> [Certificate] {
    var seen: Set<Certificate> = []
    return certificates.filter { seen.insert($0).inserted }
  }

  private static func invalid(_ message: String, cause: HTTPTransportError.Cause? = nil) -> HTTPTransportError {
    HTTPTransportError(.misconfigured, message, cause: cause)
  }
}
