import CCurl
import JoinCryptography
import JoinDiscovery

/// Gives one TLS connection of libcurl its trusted certificates, and records why it fails.
///
/// libcurl itself gets no certificates. So without this object, it would refuse every server.
final class TLSHandshake {
  /// Requires 112 bits of security: RSA keys of 2,048 bits, curves of 224 bits, and no signatures with SHA-1 or MD5.
  private static let securityLevel: Int32 = 2
  /// The usual signatures, and the one with SHA-1 that old servers need. OpenSSL may offer that only if it is named.
  private static let insecureSignatures: String = """
    ECDSA+SHA256:ECDSA+SHA384:ECDSA+SHA512:ed25519:RSA-PSS+SHA256:RSA-PSS+SHA384:RSA-PSS+SHA512:\
    RSA+SHA256:RSA+SHA384:RSA+SHA512:RSA+SHA1
    """
  /// The place in an `SSL_CTX` that keeps this object, for as long as OpenSSL may call it.
  private static let slot: Int32 = CRYPTO_get_ex_new_index(CRYPTO_EX_INDEX_SSL_CTX, 0, nil, nil, nil) {
    _, object, _, _, _, _ in
    if let object { Unmanaged<TLSHandshake>.fromOpaque(object).release() }
  }

  let peer: TLSPeer
  private(set) var isDone: Bool = false
  private var isCertificateRequested: Bool = false
  private var refusal: ChainError?
  /// OpenSSL's number for the first error, such as `SSL_R_WRONG_VERSION_NUMBER`.
  private var reason: Int32?

  /// Prepares the `SSL_CTX` of a new connection; nil if memory is short.
  init?(with peer: TLSPeer, in context: OpaquePointer?) {
    self.peer = peer
    let object: UnsafeMutableRawPointer = Unmanaged.passRetained(self).toOpaque()
    guard SSL_CTX_set_ex_data(context, Self.slot, object) == 1 else { return nil }
    SSL_CTX_set_info_callback(context) { connection, event, value in
      TLSHandshake.at(SSL_CTX_get_ex_data(SSL_get_SSL_CTX(connection), TLSHandshake.slot))?
        .observe(event, value: value, of: connection)
    }
    // libcurl would write the keys into the file that SSLKEYLOGFILE names.
    SSL_CTX_set_keylog_callback(context, nil)
    // Many servers close without the last message of TLS. As for Go, HTTP decides whether the body is whole.
    ignore_missing_close_notify(context)
    if peer.options.isInsecure {
      set_signatures(context, Self.insecureSignatures)
      accept_legacy_servers(context)
    }
    guard let roots = peer.roots else { return }
    guard roots.share(with: { set_verify_store(context, $0) == 1 }) else { return nil }
    SSL_CTX_set_security_level(context, max(Self.securityLevel, SSL_CTX_get_security_level(context)))
    SSL_CTX_set_cert_verify_callback(
      context, { chain, object in TLSHandshake.at(object)?.accepts(chain) == true ? 1 : 0 }, object)
  }

  private static func at(_ object: UnsafeMutableRawPointer?) -> TLSHandshake? {
    object.map { Unmanaged<TLSHandshake>.fromOpaque($0).takeUnretainedValue() }
  }

  private func accepts(_ chain: OpaquePointer?) -> Bool {
    guard let roots = peer.roots else { return false }
    do {
      try roots.verify(chain, host: peer.name)
      return true
    } catch {
      refusal = error
      return false
    }
  }

  private func observe(_ event: Int32, value: Int32, of connection: OpaquePointer?) {
    if event == SSL_CB_HANDSHAKE_DONE {
      isDone = true
      forbid_unsafe_renegotiation(connection)
    }
    if SSL_get_state(connection) == TLS_ST_CR_CERT_REQ { isCertificateRequested = true }
    // In TLS 1.3, a server refuses the client's certificate only after the handshake.
    if event == SSL_CB_ALERT | SSL_CB_READ, value >> 8 == SSL3_AL_FATAL {
      reason = reason ?? SSL_AD_REASON_OFFSET + value & 0xFF
    }
    if event & SSL_CB_EXIT != 0, ERR_GET_LIB(ERR_peek_error()) == ERR_LIB_SSL {
      reason = reason ?? ERR_GET_REASON(ERR_peek_error())
    }
  }

  // MARK: - Errors

  /// Returns the error for a failed transfer; nil if TLS is not its cause.
  func error(for fault: TransferFault) -> HTTPTransportError? {
    if let refusal { return error("has a certificate \(refusal.problem)", cause(of: refusal)) }
    if reason == nil, fault.code == CURLE_PEER_FAILED_VERIFICATION {
      // The name has passed our check. Since version 8.24, libcurl no longer matches the common name.
      return error("has a certificate that lacks the alternative name DNS:\(peer.name)", .invalidCertificate)
    }
    // A server that refuses a client may reset the connection before its alert is read.
    if reason == nil, isCertificateRequested, fault.code == CURLE_SEND_ERROR { return clientCertificateError }
    guard let reason, fault.step != .body else { return nil }
    switch reason {
    case SSL_R_WRONG_VERSION_NUMBER, SSL_R_PACKET_LENGTH_TOO_LONG:
      return HTTPTransportError(.plaintext, "\(peer.label) does not use TLS on this port")
    case SSL_R_TLSV13_ALERT_CERTIFICATE_REQUIRED, SSL_R_TLSV1_ALERT_UNKNOWN_CA,
      SSL_R_SSLV3_ALERT_BAD_CERTIFICATE...SSL_R_SSLV3_ALERT_CERTIFICATE_UNKNOWN:
      return clientCertificateError
    case SSL_R_TLSV1_ALERT_PROTOCOL_VERSION, SSL_R_UNSUPPORTED_PROTOCOL:
      return error("has no TLS version in common with this machine", .incompatibleTLS)
    case SSL_R_SSLV3_ALERT_HANDSHAKE_FAILURE:
      if isCertificateRequested { return clientCertificateError }
      return error("has no cipher in common with this machine", .incompatibleTLS)
    case SSL_R_UNSAFE_LEGACY_RENEGOTIATION_DISABLED:
      return error("does not announce secure renegotiation, which OpenSSL requires", .legacyServer)
    default:
      let text: String = tls_reason_text(reason).map { String(cString: $0) } ?? "error \(reason) of OpenSSL"
      return HTTPTransportError(.tls, "the TLS handshake with \(peer.label) failed: \(text)")
    }
  }

  private var clientCertificateError: HTTPTransportError {
    // No option gives a proxy a client certificate.
    peer.options.certificatePEM == nil
      ? error("requires a client certificate", peer.isProxy ? nil : .clientCertificateMissing)
      : error("does not accept the client certificate", .clientCertificateRefused)
  }

  private func error(_ problem: String, _ cause: HTTPTransportError.Cause?) -> HTTPTransportError {
    HTTPTransportError(.tls, "\(peer.label) \(problem)", cause: cause)
  }

  private func cause(of refusal: ChainError) -> HTTPTransportError.Cause {
    switch refusal.code {
    case .unknownIssuer: peer.unknownIssuer
    case .otherHost: peer.isProxy ? .otherProxyName : .otherHostName
    case .expired: .expired
    case .expiredIssuer: .expiredIssuer
    case .weak: .weakCertificate
    case .invalid: .invalidCertificate
    case .damagedIssuer: .damagedIssuer
    }
  }
}
