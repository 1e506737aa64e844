import JoinCryptography
import JoinDiscovery
import JoinPrimitives
import NIOCore
import NIOSSL

/// The other end of a TLS connection: a server, or an https proxy.
struct TLSPeer: Hashable, Sendable {
  /// The host name or IP address that its certificate must have.
  let name: String
  /// How messages call it.
  let label: String
  let options: TLSOptions
  var isProxy: Bool = false
}

/// Starts TLS on the connections to one peer.
///
/// AsyncHTTPClient can only verify with BoringSSL, which skips checks that curl and Go make, and which compares an IP
/// address with that of the proxy. So it opens plain connections, and this type encrypts them before their first use.
struct TLSConnector: Sendable {
  /// BoringSSL's signatures and groups, with those that curl and Go also offer, and without SHA-1.
  private static let signatures: [NIOSSL.SignatureAlgorithm] = [
    .ecdsaSecp256R1Sha256, .rsaPssRsaeSha256, .rsaPkcs1Sha256, .ecdsaSecp384R1Sha384, .rsaPssRsaeSha384,
    .rsaPkcs1Sha384, .rsaPssRsaeSha512, .rsaPkcs1Sha512, .ecdsaSecp521R1Sha512, .ed25519,
  ]
  private static let groups: [NIOTLSCurve] = [.x25519_MLKEM768, .x25519, .secp256r1, .secp384r1, .secp521r1]

  let peer: TLSPeer
  private let context: NIOSSLContext
  /// Nil if any certificate is accepted.
  let verifier: ServerVerifier?

  /// Reads the certificates and the key, which may block.
  init(to peer: TLSPeer, trusting machine: TrustedCertificates) throws(HTTPTransportError) {
    self.peer = peer
    verifier = peer.options.isInsecure ? nil : try ServerVerifier(peer.options, machine: machine)
    let configuration: TLSConfiguration = try Self.configuration(peer.options)
    guard let context = try? NIOSSLContext(configuration: configuration) else {
      throw HTTPTransportError(.misconfigured, "the private key does not belong to the client certificate")
    }
    self.context = context
  }

  /// Begins the handshake on a new connection. NIOSSL holds back all that is written until the handshake has succeeded.
  func start(
    in pipeline: ChannelPipeline.SynchronousOperations, before next: any ChannelHandler, onSuccess: @escaping () -> Void
  ) throws {
    let handshake = HandshakeHandler(for: self, onSuccess: onSuccess)
    // The handshake can only carry a host name.
    let name: String.UTF8View = peer.name.utf8
    let isServerName: Bool = IPAddress(peer.name) == nil && (1...255).contains(name.count) && !name.contains(0)
    let encryption = try NIOSSLClientHandler(
      context: context, serverHostname: isServerName ? peer.name : nil, customVerificationCallback: handshake.verify)
    try pipeline.addHandler(handshake, position: .before(next))
    try pipeline.addHandler(encryption, position: .before(handshake))
  }

  private static func configuration(_ options: TLSOptions) throws(HTTPTransportError) -> TLSConfiguration {
    var configuration: TLSConfiguration = .makeClientConfiguration()
    configuration.applicationProtocols = ["http/1.1"]
    configuration.curves = groups
    configuration.verifySignatureAlgorithms = signatures + (options.isInsecure ? [.rsaPkcs1Sha1] : [])
    configuration.minimumTLSVersion = options.isInsecure ? .tlsv1 : .tlsv12
    // The callback replaces BoringSSL's check of the chain, and also checks the name.
    configuration.certificateVerification = options.isInsecure ? .none : .noHostnameVerification
    configuration.trustRoots = .certificates([])
    if let pem = options.certificatePEM {
      guard let chain = try? NIOSSLCertificate.fromPEMBytes(normalized(pem)) else {
        throw HTTPTransportError(
          .misconfigured, "cannot read the client certificate, as in cert: the PEM data is invalid")
      }
      configuration.certificateChain = chain.map { .certificate($0) }
    }
    if let pem = options.privateKeyPEM {
      guard let key = try? NIOSSLPrivateKey(bytes: normalized(pem), format: .pem) else {
        throw HTTPTransportError(
          .misconfigured,
          "cannot read the private key of the client certificate: it is not PEM, or it has a passphrase")
      }
      configuration.privateKey = .privateKey(key)
    }
    return configuration
  }

  /// Returns the blocks of a PEM text without the spaces and line breaks that BoringSSL does not accept.
  private static func normalized(_ pem: String) -> [UInt8] { Array(PEMBlock.all(in: pem).map(\.text).joined().utf8) }
}
