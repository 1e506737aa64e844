package import JoinCryptography

/// Builds the Authorization header of a request to Triton's CloudAPI or to Oracle Cloud. It contains a signature of the
/// Date header and, for Oracle Cloud, of other parts of the request.
///
/// Source: https://datatracker.ietf.org/doc/html/draft-cavage-http-signatures
package struct HTTPSignatureBuilder: Sendable {
  /// The value of the request's Date header.
  package let date: String
  private let signedHeaders: [(name: String, value: String)]

  /// Creates a builder for a request with this Date header. The signature also covers `otherHeaders`, whose names are
  /// in lower case. The name `(request-target)` means the method in lower case, and the path with the query.
  package init(date: String, otherHeaders: [(name: String, value: String)] = []) {
    self.date = date
    signedHeaders = [("date", date)] + otherHeaders
  }

  /// The message to sign.
  package var message: [UInt8] {
    Array(signedHeaders.map { "\($0.name): \($0.value)" }.joined(separator: "\n").utf8)
  }

  /// Returns the value of the Authorization header for a signature of `message`; nil if HTTP signatures do not support
  /// its algorithm.
  package func authorization(keyID: String, _ signature: KeySignature) -> String? {
    guard let algorithm = Self.name(of: signature.algorithm) else { return nil }
    let names = signedHeaders.map(\.name).joined(separator: " ")
    return "Signature keyId=\"\(keyID)\",algorithm=\"\(algorithm)\",headers=\"\(names)\","
      + "signature=\"\(Base64.encode(signature.bytes))\""
  }

  private static func name(of algorithm: SignatureAlgorithm) -> String? {
    switch algorithm {
    case .rsaPKCS1(let digest): name(of: digest).map { "rsa-\($0)" }
    case .ecdsa(let digest): name(of: digest).map { "ecdsa-\($0)" }
    case .ed25519: "ed25519-sha512"
    case .rsaPSS: nil
    }
  }

  private static func name(of digest: DigestAlgorithm) -> String? {
    digest == .md5 ? nil : digest.name.lowercased().replacing("-", with: "")
  }
}
