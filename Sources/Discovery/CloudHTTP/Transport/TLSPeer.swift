import JoinCryptography
import JoinDiscovery
import JoinPrimitives

/// The other end of a TLS connection: a server, or an https proxy.
struct TLSPeer: Sendable {
  /// The host name or IP address that its certificate must have.
  let name: String
  /// How messages call it.
  let label: String
  let options: TLSOptions
  let isProxy: Bool
  /// Identifies the certificates and the key in the options.
  let digest: [UInt8]
  /// The trusted certificates, once they are read. An insecure connection has none.
  var roots: TrustStore?

  /// Throws if the name is neither a host name nor an IP address.
  init(_ name: String, label: String, options: TLSOptions, isProxy: Bool = false) throws(HTTPTransportError) {
    self.name = name.withoutFinalDot.lowercased()
    // For OpenSSL, a name with a leading dot stands for all hosts of the domain.
    guard URLParts("https://\(self.name.bracketed)")?.host == self.name, !name.hasPrefix("."), name.utf8.count <= 255
    else {
      throw HTTPTransportError(
        .tls, "cannot verify \(label): '\(UntrustedText.excerpt(name))' is not a host name", cause: .otherHostName)
    }
    self.label = label
    self.options = options
    self.isProxy = isProxy
    let texts: [String?] = [
      options.rootsPEM, options.additionalRootsPEM, options.certificatePEM, options.privateKeyPEM,
    ]
    digest = texts.flatMap { text in text.map { [1] + Digest.sha256(Array($0.utf8)) } ?? [0] }
  }

  /// Whether the certificates of the machine count.
  var usesMachineRoots: Bool { options.rootsPEM == nil && !options.isInsecure }

  /// The cause if no trusted certificate has issued that of this peer.
  var unknownIssuer: HTTPTransportError.Cause { isProxy ? .untrustedProxy : .untrustedIssuer }

  /// Returns whether other certificates of the machine might have prevented an error.
  func mayNeedOtherRoots(after error: HTTPTransportError) -> Bool {
    let causes: [HTTPTransportError.Cause?] = [
      unknownIssuer, .damagedIssuer, .expiredIssuer, .weakCertificate, .invalidCertificate,
    ]
    return usesMachineRoots && causes.contains(error.cause)
  }
}
