internal import COpenSSL
internal import JoinPrimitives
internal import Synchronization

/// The certificates at which the chain of a TLS server may end, in the memory of libcrypto.
package final class TrustStore: Sendable {
  private let store: Mutex<OpaquePointer?>
  private let hasDamagedCertificate: Bool

  /// Parses certificates. In `indexedFolders`, libcrypto reads only the links that a chain needs, such as `5ed36f99.0`.
  package init(_ certificates: [Certificate], indexedFolders: [String]) {
    let pointer: OpaquePointer? = X509_STORE_new()
    var hasDamaged: Bool = false
    for certificate in certificates {
      guard let parsed = ParsedCertificate(certificate) else {
        hasDamaged = true
        continue
      }
      withExtendedLifetime(parsed) { _ = X509_STORE_add_cert(pointer, parsed.pointer) }
    }
    for folder in indexedFolders { X509_STORE_load_path(pointer, folder) }
    // As for curl, any certificate of a chain can be the trusted one.
    X509_STORE_set_flags(pointer, UInt(X509_V_FLAG_PARTIAL_CHAIN | X509_V_FLAG_TRUSTED_FIRST))
    ERR_clear_error()
    hasDamagedCertificate = hasDamaged
    store = Mutex(pointer)
  }

  deinit {
    store.withLock { X509_STORE_free($0) }
  }

  /// Passes the `X509_STORE` to a function that gives it to a TLS connection, and returns whether that has succeeded.
  /// OpenSSL counts the references to a store, and locks it by itself.
  package func share(with body: (OpaquePointer?) -> Bool) -> Bool { store.withLock { body($0) } }

  /// Throws unless a chain is trusted, and valid for a host name or IP address.
  ///
  /// `context` is the `X509_STORE_CTX` of a handshake that uses this store.
  package func verify(_ context: OpaquePointer?, host: String) throws(ChainError) {
    guard X509_verify_cert(context) == 1 else {
      let error = ChainError(of: context)
      guard error.code == .unknownIssuer, hasDamagedCertificate else { throw error }
      throw ChainError(.damagedIssuer, "\(error.problem), and one of the trusted certificates is damaged")
    }
    let stack: OpaquePointer? = X509_STORE_CTX_get0_chain(context)
    let chain: [ParsedCertificate] = (0..<OPENSSL_sk_num(stack)).compactMap {
      ParsedCertificate(sharing: OpaquePointer(OPENSSL_sk_value(stack, $0)))
    }
    guard let server = chain.first else { throw ChainError(.invalid, "that cannot be read") }
    // libcrypto applies name constraints only to some common names, not to one with a wildcard or without a dot.
    let usesCommonName: Bool =
      server.hosts.isEmpty && chain.allSatisfy { X509_get_ext_by_NID($0.pointer, NID_name_constraints, -1) < 0 }
    guard server.isValid(for: host, usesCommonName: usesCommonName) else {
      X509_STORE_CTX_set_error(context, X509_V_ERR_HOSTNAME_MISMATCH)
      throw ChainError(host: host, names: server.hosts.isEmpty ? server.subject.suffix(1) : server.hosts)
    }
  }
}

extension ParsedCertificate {
  /// libcurl also compares the name, but it accepts an address as a common name, and version 7.76 a partial wildcard.
  fileprivate func isValid(for host: String, usesCommonName: Bool) -> Bool {
    if let address = IPAddress(host)?.bytes { return X509_check_ip(pointer, address, address.count, 0) == 1 }
    let flags = UInt32(
      X509_CHECK_FLAG_NO_PARTIAL_WILDCARDS | (usesCommonName ? 0 : X509_CHECK_FLAG_NEVER_CHECK_SUBJECT))
    // Unlike curl and Go, libcrypto applies no wildcard to a name with an underscore. So the wildcard itself is asked.
    let labels: [Substring] = host.split(separator: ".", omittingEmptySubsequences: false)
    let wildcard: [String] = host.contains("_") && labels.count > 2 ? ["*" + host.dropFirst(labels[0].count)] : []
    return ([host] + wildcard).contains { X509_check_host(pointer, $0, $0.utf8.count, flags, nil) == 1 }
  }
}
