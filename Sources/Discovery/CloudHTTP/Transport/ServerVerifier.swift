import JoinCryptography
import JoinDiscovery

/// Finds the trusted certificates for the chain of a server, and lets libcrypto verify it.
///
/// It reads files, so use it on a `BlockingExecutor`.
struct ServerVerifier: Sendable {
  /// The certificates in the options of the request; nil if there are none.
  private let own: CertificateIndex?
  /// The certificates of the machine; nil if the options replace them.
  private let machine: TrustedCertificates?

  /// Throws if there is no certificate in the options that replace those of the machine.
  init(_ options: TLSOptions, machine: TrustedCertificates) throws(HTTPTransportError) {
    own = (options.rootsPEM ?? options.additionalRootsPEM).map(CertificateIndex.cached)
    self.machine = options.rootsPEM == nil ? machine : nil
    if self.machine == nil, own?.isEmpty == true { throw Self.invalid("the root certificates, as in cacert") }
  }

  /// Throws unless the certificates that a server has sent prove that it is `peer`.
  func verify(_ certificates: [Certificate], of peer: TLSPeer) throws {
    do {
      try verify(ServerChain(certificates), host: peer.name)
    } catch let error as ChainError {
      if error.code == .unknownIssuer, own?.isEmpty == true { throw Self.invalid("the additional root certificates") }
      throw TLSErrors.refusal(error, of: peer)
    }
  }

  /// Reads more of the machine's certificates for as long as the chain is refused. The issuer may be outside the index,
  /// or the operator has added or renewed it since the files were read.
  private func verify(_ chain: ServerChain, host: String) throws {
    let subjects: [CertificateIndex.NameHash] = chain.neededSubjects
    var trusted: [Certificate] = own?.certificates(of: subjects) ?? []
    guard let machine else { return try chain.verify(host: host, trusting: trusted) }
    // A source that cannot be read matters only if no other one has the issuer.
    var fault: HTTPTransportError?
    do { trusted += try machine.indexedCertificates(of: subjects) } catch { fault = error }
    var unread: ArraySlice<TrustedCertificates.Source> = fault == nil ? [.file, .folders] : [.file]
    while true {
      do {
        return try chain.verify(host: host, trusting: trusted + machine.knownCertificates(of: subjects))
      } catch let refusal {
        guard refusal.code != .otherHost, let source = unread.popFirst() else {
          if refusal.code == .unknownIssuer, let fault { throw fault }
          throw refusal
        }
        do { try machine.read(source) } catch { fault = fault ?? error }
      }
    }
  }

  private static func invalid(_ name: String) -> HTTPTransportError {
    HTTPTransportError(.misconfigured, "cannot read \(name): the PEM data is invalid")
  }
}
