import FoundationEssentials
import JoinCryptography
import JoinDiscovery

/// Translates the errors of TLS handshakes.
enum TLSErrors {
  private typealias Reason = (text: String, cause: HTTPTransportError.Cause?)

  /// Translates the verdict of libcrypto.
  static func translate(_ failure: ServerChain.Failure, of peer: TLSPeer) -> HTTPTransportError {
    let reason: Reason
    switch failure {
    case .unknownIssuer(let issuer):
      reason = (
        "that is not trusted: its chain ends at the unknown issuer '\(UntrustedText.excerpt(issuer))'",
        peer.isProxy ? .untrustedProxy : .untrustedIssuer
      )
    case .otherHost(let hosts):
      let names: String = UntrustedText.excerpt(hosts.joined(separator: ", "))
      reason = (
        "for another host name\(names.isEmpty ? "" : ": \(names)")", peer.isProxy ? .untrustedProxy : .otherHostName
      )
    case .defect(let defect, let issuer):
      let subject: String = issuer.map { "from the issuer '\(UntrustedText.excerpt($0))', whose certificate" } ?? "that"
      let expired: HTTPTransportError.Cause = issuer == nil ? .expired : .expiredIssuer
      reason =
        switch defect {
        case .notYetValid(let start): ("\(subject) is not valid before \(start.formatted(.iso8601))", expired)
        case .expired(let end): ("\(subject) has expired on \(end.formatted(.iso8601))", expired)
        case .weakKey: ("\(subject) has a key that is too short", .weakCertificate)
        case .weakSignature: ("\(subject) has a weak signature, such as SHA-1", .weakCertificate)
        case .other(let text): ("\(subject) is not trusted: \(text)", .invalidCertificate)
        }
    }
    return HTTPTransportError(.tls, "\(peer.label) has a certificate \(reason.text)", cause: reason.cause)
  }

  static func unreadableCertificate(of peer: TLSPeer) -> HTTPTransportError {
    HTTPTransportError(.tls, "\(peer.label) has a certificate that cannot be read")
  }

  /// Translates an error of NIOSSL or BoringSSL.
  static func translate(_ error: any Error, of peer: TLSPeer) -> HTTPTransportError {
    let (host, hasClientCertificate) = (peer.label, peer.options.certificatePEM != nil)
    let text: String = "\(error)"
    if text.contains("WRONG_VERSION_NUMBER") || text.contains("HTTP_REQUEST") {
      return HTTPTransportError(.plaintext, "\(host) does not use TLS on this port")
    }
    if let reason = reason(in: text, hasClientCertificate: hasClientCertificate) {
      return HTTPTransportError(.tls, "\(host) \(reason.text)", cause: reason.cause)
    }
    // BoringSSL writes the name of an error after this prefix.
    let name = text.ranges(of: "OPENSSL_internal:").last.map { range in
      text[range.upperBound...].prefix { $0.isLetter || $0.isNumber || $0 == "_" }
    }
    let reason = name.map { ": \(UntrustedText.excerpt($0.replacing("_", with: " ").lowercased()))" } ?? ""
    return HTTPTransportError(.tls, "the TLS handshake with \(host) failed\(reason)")
  }

  /// Finds the reason by a part of the description that BoringSSL or NIOSSL gives an error. Its text follows the name
  /// of the host in a message.
  private static func reason(in description: String, hasClientCertificate: Bool) -> Reason? {
    let missing: Reason = ("requires a client certificate", .clientCertificateMissing)
    let refused: Reason = ("does not accept the client certificate", .clientCertificateRefused)
    let oldVersion: Reason = ("has no TLS version in common with this machine", .incompatibleTLS)
    let reasons: KeyValuePairs<String, Reason> = [
      "CERTIFICATE_VERIFY_FAILED": ("has a certificate that cannot be read", nil),
      "CERTIFICATE_REQUIRED": missing,
      // Older servers in Go also send this alert if there is no certificate.
      "BAD_CERTIFICATE": hasClientCertificate ? refused : missing,
      "ALERT_CERTIFICATE_": refused,
      "UNSUPPORTED_CERTIFICATE": refused,
      "UNKNOWN_CA": ("does not trust the issuer of the client certificate", .clientCertificateRefused),
      "PROTOCOL_VERSION": oldVersion,
      "UNSUPPORTED_PROTOCOL": oldVersion,
      "HANDSHAKE_FAILURE": hasClientCertificate
        ? ("has no cipher in common with this machine", .incompatibleTLS)
        : ("requires a client certificate, or has no cipher in common with this machine", .clientCertificateMissing),
    ]
    return reasons.first { description.contains($0.key) }?.value
  }
}
