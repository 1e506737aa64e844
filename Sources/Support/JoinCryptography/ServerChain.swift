internal import COpenSSL
package import FoundationEssentials
internal import JoinPrimitives

/// The certificates that a TLS server has sent. libcrypto verifies them, with the settings of curl.
package struct ServerChain {
  /// The reason why a chain is refused. Its texts come from the certificates, and are not safe to print.
  package enum Failure: Error, Sendable, Equatable {
    /// No trusted certificate has signed the last one of the chain, which names this issuer.
    case unknownIssuer(String)
    /// The certificate of the server is only for these hosts.
    case otherHost([String])
    /// A certificate has a defect. `issuer` is its subject, or nil if it is the certificate of the server.
    case defect(Defect, issuer: String?)
  }

  /// What is wrong with one certificate.
  package enum Defect: Sendable, Equatable {
    case notYetValid(start: Date)
    case expired(end: Date)
    case weakKey
    case weakSignature
    /// Another defect, in the words of libcrypto.
    case other(String)
  }

  /// Requires 112 bits of security: RSA keys of 2,048 bits, curves of 224 bits, and no signatures with SHA-1 or MD5.
  private static let securityLevel: Int32 = 2

  private let server: ParsedCertificate
  private let issuers: [ParsedCertificate]

  /// Parses the certificate of the server and those that follow it; nil if one is damaged, or if there is none.
  package init?(_ certificates: [Certificate]) {
    let parsed: [ParsedCertificate] = certificates.compactMap(ParsedCertificate.init)
    guard let server = parsed.first, parsed.count == certificates.count else { return nil }
    self.server = server
    issuers = Array(parsed.dropFirst())
  }

  /// The subjects of the only trusted certificates that matter, because the first trusted one ends the chain.
  package var neededSubjects: [CertificateIndex.NameHash] {
    let names: [OpaquePointer?] =
      ([server] + issuers).map { X509_get_issuer_name($0.pointer) } + [X509_get_subject_name(server.pointer)]
    return Array(Set(names.map(CertificateIndex.NameHash.init)))
  }

  /// Throws unless the chain leads to one of the trusted certificates, and is valid for a host name or IP address.
  package func verify(host: String, trusting certificates: [Certificate]) throws(Failure) {
    let trusted: [ParsedCertificate] = certificates.compactMap(ParsedCertificate.init)
    let (store, context, untrusted) = (X509_STORE_new(), X509_STORE_CTX_new(), OPENSSL_sk_new_null())
    defer {
      X509_STORE_CTX_free(context)
      X509_STORE_free(store)
      OPENSSL_sk_free(untrusted)
      ERR_clear_error()
      extendLifetime((self, trusted))
    }
    for certificate in trusted { X509_STORE_add_cert(store, certificate.pointer) }
    for certificate in issuers { OPENSSL_sk_push(untrusted, UnsafeRawPointer(certificate.pointer)) }
    guard X509_STORE_CTX_init(context, store, server.pointer, untrusted) == 1,
      X509_STORE_CTX_set_default(context, "ssl_server") == 1
    else { throw .defect(.other(Libcrypto.takeError()), issuer: nil) }
    X509_STORE_CTX_set_flags(context, UInt(X509_V_FLAG_PARTIAL_CHAIN | X509_V_FLAG_TRUSTED_FIRST))
    X509_VERIFY_PARAM_set_auth_level(X509_STORE_CTX_get0_param(context), Self.securityLevel)
    guard X509_verify_cert(context) == 1 else { throw failure(of: context, among: issuers + trusted) }
    guard isValid(for: host) else { throw .otherHost(server.hosts.isEmpty ? server.subject.suffix(1) : server.hosts) }
  }

  private func isValid(for host: String) -> Bool {
    if let address = IPAddress(host)?.bytes { return X509_check_ip(server.pointer, address, address.count, 0) == 1 }
    // For libcrypto, a name with a leading dot stands for all hosts of the domain, and a final NUL is ignored.
    if host.isEmpty || host.hasPrefix(".") || host.utf8.contains(0) { return false }
    let flags = UInt32(
      X509_CHECK_FLAG_NO_PARTIAL_WILDCARDS | (server.hosts.isEmpty ? 0 : X509_CHECK_FLAG_NEVER_CHECK_SUBJECT))
    // Unlike curl and Go, libcrypto applies no wildcard to a name with an underscore. So the wildcard itself is asked.
    let labels: [Substring] = host.split(separator: ".", omittingEmptySubsequences: false)
    let wildcard: [String] = host.contains("_") && labels.count > 2 ? ["*" + host.dropFirst(labels[0].count)] : []
    return ([host] + wildcard).contains { X509_check_host(server.pointer, $0, $0.utf8.count, flags, nil) == 1 }
  }

  private func failure(of context: OpaquePointer?, among others: [ParsedCertificate]) -> Failure {
    let code: Int32 = X509_STORE_CTX_get_error(context)
    let culprit: ParsedCertificate = others.first { $0.pointer == X509_STORE_CTX_get_current_cert(context) } ?? server
    let issuer: String? = X509_STORE_CTX_get_error_depth(context) == 0 ? nil : culprit.subject.joined(separator: ", ")
    return switch code {
    case X509_V_ERR_UNABLE_TO_GET_ISSUER_CERT_LOCALLY, X509_V_ERR_UNABLE_TO_GET_ISSUER_CERT,
      X509_V_ERR_UNABLE_TO_VERIFY_LEAF_SIGNATURE, X509_V_ERR_DEPTH_ZERO_SELF_SIGNED_CERT,
      X509_V_ERR_SELF_SIGNED_CERT_IN_CHAIN, X509_V_ERR_CERT_SIGNATURE_FAILURE:
      .unknownIssuer(culprit.issuer.joined(separator: ", "))
    case X509_V_ERR_CERT_NOT_YET_VALID: .defect(.notYetValid(start: culprit.validity.start), issuer: issuer)
    case X509_V_ERR_CERT_HAS_EXPIRED: .defect(.expired(end: culprit.validity.end), issuer: issuer)
    case X509_V_ERR_EE_KEY_TOO_SMALL, X509_V_ERR_CA_KEY_TOO_SMALL: .defect(.weakKey, issuer: issuer)
    case X509_V_ERR_CA_MD_TOO_WEAK: .defect(.weakSignature, issuer: issuer)
    default: .defect(.other(String(cString: X509_verify_cert_error_string(Int(code)))), issuer: issuer)
    }
  }
}
