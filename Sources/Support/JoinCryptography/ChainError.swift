internal import COpenSSL
internal import FoundationEssentials
internal import JoinPrimitives

/// The reason why the certificates of a server are refused.
package struct ChainError: Error, Sendable, Equatable {
  /// The kind of error.
  package enum Code: Sendable {
    /// No trusted certificate has signed the last one of the chain.
    case unknownIssuer
    /// The certificate of the server is not for the host.
    case otherHost
    /// The certificate of the server is not valid at this time.
    case expired
    /// The certificate of an issuer is not valid at this time.
    case expiredIssuer
    /// A key or a signature is too weak.
    case weak
    /// A certificate is damaged, or used for something that it does not allow.
    case invalid
    /// The issuer is unknown, and one of the trusted certificates cannot be parsed.
    case damagedIssuer
  }

  /// The kind of error.
  package let code: Code
  /// What is wrong, to follow the words "has a certificate". Names from certificates are safe to print.
  package let problem: String

  init(_ code: Code, _ problem: String) {
    self.code = code
    self.problem = problem
  }

  /// Describes the error of a verification.
  init(of context: OpaquePointer?) {
    guard let culprit = ParsedCertificate(sharing: X509_STORE_CTX_get_current_cert(context)) else {
      self.init(.invalid, "that cannot be verified: \(Libcrypto.takeError())")
      return
    }
    let error: Int32 = X509_STORE_CTX_get_error(context)
    let isOfServer: Bool = X509_STORE_CTX_get_error_depth(context) == 0
    let subject: String = isOfServer ? "that" : "from the issuer '\(Self.list(culprit.subject))', whose certificate"
    let expired: Code = isOfServer ? .expired : .expiredIssuer
    switch error {
    case X509_V_ERR_UNABLE_TO_GET_ISSUER_CERT_LOCALLY, X509_V_ERR_UNABLE_TO_GET_ISSUER_CERT,
      X509_V_ERR_UNABLE_TO_VERIFY_LEAF_SIGNATURE, X509_V_ERR_DEPTH_ZERO_SELF_SIGNED_CERT,
      X509_V_ERR_SELF_SIGNED_CERT_IN_CHAIN, X509_V_ERR_CERT_SIGNATURE_FAILURE:
      let namesake = X509_STORE_CTX_get_obj_by_subject(context, X509_LU_X509, X509_get_issuer_name(culprit.pointer))
      defer { X509_OBJECT_free(namesake) }
      let hint: String =
        if namesake != nil {
          ", and the trusted certificate of this name is another one"
        } else if error == X509_V_ERR_DEPTH_ZERO_SELF_SIGNED_CERT {
          ", which is the server itself"
        } else { "" }
      self.init(
        .unknownIssuer,
        "that is not trusted: its chain ends at the unknown issuer '\(Self.list(culprit.issuer))'\(hint)")
    case X509_V_ERR_CERT_NOT_YET_VALID:
      self.init(expired, "\(subject) is not valid before \(culprit.validity.start.formatted(.iso8601))")
    case X509_V_ERR_CERT_HAS_EXPIRED:
      self.init(expired, "\(subject) has expired on \(culprit.validity.end.formatted(.iso8601))")
    case X509_V_ERR_EE_KEY_TOO_SMALL, X509_V_ERR_CA_KEY_TOO_SMALL:
      self.init(.weak, "\(subject) has a key that is too short")
    case X509_V_ERR_CA_MD_TOO_WEAK: self.init(.weak, "\(subject) has a weak signature, such as SHA-1")
    default:
      self.init(.invalid, "\(subject) is not trusted: \(String(cString: X509_verify_cert_error_string(Int(error))))")
    }
  }

  /// Describes a certificate that is not for `host`. `names` are the hosts that it names.
  init(host: String, names: [String]) {
    if names.contains(host) {
      self.init(
        .invalid, "that lacks the alternative name \(IPAddress(host) == nil ? "DNS" : "IP"):\(Self.list([host]))")
    } else {
      self.init(.otherHost, "for another host name\(names.isEmpty ? "" : ": \(Self.list(names))")")
    }
  }

  private static func list(_ names: [String]) -> String { names.joined(separator: ", ").excerpt(limit: 200) }
}
