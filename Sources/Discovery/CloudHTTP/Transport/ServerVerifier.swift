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
    own = (options.rootsPEM ?? options.additionalRootsPEM).map(CertificateIndex.cached)
    self.machine = options.rootsPEM == nil ? machine : nil
    try self.machine?.validate()
    if self.machine == nil, own?.isEmpty == true { throw Self.invalid("the root certificates, as in cacert") }
  }

  /// Throws unless the certificates that a server has sent prove that it is `peer`.
  func verify(_ certificates: [Certificate], of peer: TLSPeer) throws {
    do {
      let chain = try ServerChain(certificates)
      let subjects: [CertificateIndex.NameHash] = chain.neededSubjects
      func verify() throws {
        let others: [Certificate] = try machine?.certificates(of: subjects) ?? []
        try chain.verify(host: peer.name, trusting: (own?.certificates(of: subjects) ?? []) + others)
      }
      do {
        try verify()
      } catch let error as ChainError where machine != nil && error.code != .otherHost {
        // The issuer may be outside the index, or the operator has added or renewed it since the files were read.
        try machine?.readAll()
        try verify()
      }
    } catch let error as ChainError {
      if error.code == .unknownIssuer, own?.isEmpty == true { throw Self.invalid("the additional root certificates") }
      throw TLSErrors.refusal(error, of: peer)
    }
  }

  private static func invalid(_ name: String) -> HTTPTransportError {
    HTTPTransportError(.misconfigured, "cannot read \(name): the PEM data is invalid")
  }
}
