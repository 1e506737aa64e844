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

  /// Throws if there is no certificate in the options that replace those of the machine, or in the variables.
  init(_ options: TLSOptions, machine: TrustedCertificates) throws(HTTPTransportError) {
    own = (options.rootsPEM ?? options.additionalRootsPEM).map(CertificateIndex.init)
    self.machine = options.rootsPEM == nil ? machine : nil
    try self.machine?.validate()
    if self.machine == nil, own?.isEmpty == true { throw Self.invalid("the root certificates, as in cacert") }
  }

  /// Throws unless the certificates that a server has sent prove that it is `peer`.
  func verify(_ certificates: [Certificate], of peer: TLSPeer) throws(HTTPTransportError) {
    guard let chain = ServerChain(certificates) else { throw TLSErrors.unreadableCertificate(of: peer) }
    let subjects: [CertificateIndex.NameHash] = chain.neededSubjects
    func attempt() throws(HTTPTransportError) -> ServerChain.Failure? {
      let trusted: [Certificate] =
        try (own?.certificates(of: subjects) ?? []) + (machine?.certificates(of: subjects) ?? [])
      do {
        try chain.verify(host: peer.name, trusting: trusted)
        return nil
      } catch {
        return error
      }
    }
    guard var failure = try attempt() else { return }
    if let machine, failure.dependsOnIssuers {
      // The issuer may be outside the index, or the operator has added or renewed it since the files were read.
      try machine.readAll()
      guard let remaining = try attempt() else { return }
      if own?.isEmpty == true { throw Self.invalid("the additional root certificates") }
      failure = remaining
    }
    throw TLSErrors.translate(failure, of: peer)
  }

  private static func invalid(_ name: String) -> HTTPTransportError {
    HTTPTransportError(.misconfigured, "cannot read \(name): the PEM data is invalid")
  }
}

extension ServerChain.Failure {
  /// Whether other trusted certificates can change the result.
  fileprivate var dependsOnIssuers: Bool {
    switch self {
    case .unknownIssuer: true
    case .defect(_, let issuer): issuer != nil
    case .otherHost: false
    }
  }
}
