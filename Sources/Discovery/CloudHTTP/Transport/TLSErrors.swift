import JoinDiscovery

/// Translates the errors of TLS handshakes.
enum TLSErrors {
  private typealias Reason = (text: String, cause: HTTPTransportError.Cause?)

  static func translate(_ error: any Error, host: String, hasClientCertificate: Bool) -> HTTPTransportError {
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
    let otherName: Reason = ("has a certificate for another host name", .otherHostName)
    let reasons: KeyValuePairs<String, Reason> = [
      "CERTIFICATE_VERIFY_FAILED":
        ("has a certificate that is not trusted: its issuer is unknown, or it has expired", .untrustedIssuer),
      "failedToValidateHostname": otherName,
      "in certificate from peer": otherName,
      "unableToValidateCertificate": ("has a certificate that cannot be verified", nil),
      "noCertificateToValidate": ("has no certificate", nil),
      "CERTIFICATE_REQUIRED": missing,
      // Older servers in Go also send this alert if there is no certificate.
      "BAD_CERTIFICATE": hasClientCertificate ? refused : missing,
      "ALERT_CERTIFICATE_": refused,
      "UNSUPPORTED_CERTIFICATE": refused,
      "UNKNOWN_CA": ("does not trust the issuer of the client certificate", .clientCertificateRefused),
      "PROTOCOL_VERSION": ("has no TLS version in common with this machine", .incompatibleTLS),
      "HANDSHAKE_FAILURE": hasClientCertificate
        ? ("has no cipher in common with this machine", .incompatibleTLS)
        : ("requires a client certificate, or has no cipher in common with this machine", .clientCertificateMissing),
    ]
    return reasons.first { description.contains($0.key) }?.value
  }
}
