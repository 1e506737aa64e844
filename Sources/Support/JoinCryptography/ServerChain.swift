internal import COpenSSL
internal import JoinPrimitives

/// The certificates that a TLS server has sent. libcrypto verifies them, with the settings of curl.
package struct ServerChain {
  /// Requires 112 bits of security: RSA keys of 2,048 bits, curves of 224 bits, and no signatures with SHA-1 or MD5.
  private static let securityLevel: Int32 = 2

  private let server: ParsedCertificate
  private let issuers: [ParsedCertificate]

  /// Parses the certificate of the server and those that follow it.
  package init(_ certificates: [Certificate]) throws(ChainError) {
    let parsed: [ParsedCertificate] = certificates.compactMap(ParsedCertificate.init)
    guard let server = parsed.first, parsed.count == certificates.count else {
      throw ChainError(.invalid, "that cannot be read")
    }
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
  package func verify(host: String, trusting certificates: [Certificate]) throws(ChainError) {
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
    else { throw ChainError(.invalid, "that cannot be verified: \(Libcrypto.takeError())") }
    X509_STORE_CTX_set_flags(context, UInt(X509_V_FLAG_PARTIAL_CHAIN | X509_V_FLAG_TRUSTED_FIRST))
    X509_VERIFY_PARAM_set_auth_level(X509_STORE_CTX_get0_param(context), Self.securityLevel)
    let all: [ParsedCertificate] = issuers + trusted
    guard X509_verify_cert(context) == 1 else {
      let culprit: ParsedCertificate? = all.first { $0.pointer == X509_STORE_CTX_get_current_cert(context) }
      let error = ChainError(of: context, culprit: culprit ?? server, trusted: trusted)
      guard error.code == .unknownIssuer, trusted.count < certificates.count else { throw error }
      throw ChainError(.damagedIssuer, "whose issuer is damaged in the file of trusted certificates")
    }
    // libcrypto applies name constraints only to some common names, not to one with a wildcard or without a dot.
    let usesCommonName: Bool =
      server.hosts.isEmpty && all.allSatisfy { X509_get_ext_by_NID($0.pointer, NID_name_constraints, -1) < 0 }
    guard isValid(for: host, usesCommonName: usesCommonName) else {
      throw ChainError(host: host, names: server.hosts.isEmpty ? server.subject.suffix(1) : server.hosts)
    }
  }

  private func isValid(for host: String, usesCommonName: Bool) -> Bool {
    if let address = IPAddress(host)?.bytes { return X509_check_ip(server.pointer, address, address.count, 0) == 1 }
    // For libcrypto, a name with a leading dot stands for all hosts of the domain, and a final NUL is ignored.
    if host.isEmpty || host.hasPrefix(".") || host.utf8.contains(0) { return false }
    let flags = UInt32(
      X509_CHECK_FLAG_NO_PARTIAL_WILDCARDS | (usesCommonName ? 0 : X509_CHECK_FLAG_NEVER_CHECK_SUBJECT))
    // Unlike curl and Go, libcrypto applies no wildcard to a name with an underscore. So the wildcard itself is asked.
    let labels: [Substring] = host.split(separator: ".", omittingEmptySubsequences: false)
    let wildcard: [String] = host.contains("_") && labels.count > 2 ? ["*" + host.dropFirst(labels[0].count)] : []
    return ([host] + wildcard).contains { X509_check_host(server.pointer, $0, $0.utf8.count, flags, nil) == 1 }
  }
}
