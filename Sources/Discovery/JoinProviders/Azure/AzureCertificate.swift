import CloudHTTP
import FoundationEssentials
import JoinCryptography
import JoinPrimitives

/// An application's certificate and its private key.
struct AzureCertificate: Sendable {
  /// The lifetime of an assertion in seconds.
  private static let lifetime = 600

  private let key: PrivateKey
  private let certificate: Certificate
  private let chain: [Certificate]

  /// Reads a PEM or PKCS#12 file, which may contain further certificates in any order.
  init(_ file: [UInt8], passphrase: Secret?) throws(KeyError) {
    if PKCS12.isLikelyFormat(of: file) {
      let bundle = try PKCS12(file, passphrase: passphrase)
      (key, chain) = (bundle.key, bundle.chain)
    } else {
      let pem = String(decoding: file, as: UTF8.self)
      key = try PrivateKey(pem: Secret(pem), passphrase: passphrase)
      chain = try Certificate.all(in: pem)
    }
    guard let certificate = chain.first(where: key.belongs(to:)) else {
      throw KeyError(
        .missing, "the file contains no certificate for its private key",
        remedy: "put the certificate and its private key into the file")
    }
    self.certificate = certificate
  }

  /// Returns a client assertion: a signed token that proves the identity of the application.
  ///
  /// `audience` is the URL that receives the assertion. With `sendsChain`, the assertion contains all certificates, for
  /// applications whose registration trusts the issuer of the certificate instead of the certificate itself.
  ///
  /// Format: https://learn.microsoft.com/en-us/entra/identity-platform/certificate-credentials
  func assertion(
    clientID: String, audience: String, at now: Date, nonce: String, sendsChain: Bool
  ) throws(KeyError) -> Secret {
    let seconds = Int(now.timeIntervalSince1970)
    var header: [(name: String, value: JSONValue)] = [
      // Like Microsoft's library for Go, this uses padded Base64 and not base64url.
      ("x5t#S256", .string(Base64.encode(try certificate.thumbprint(.sha256))))
    ]
    if sendsChain {
      let certificates = [certificate] + chain.filter { $0 != certificate }
      header.append(("x5c", .strings(certificates.map { Base64.encode($0.der) })))
    }
    return try JSONWebToken.sign(
      [
        ("aud", .string(audience)), ("iss", .string(clientID)), ("sub", .string(clientID)), ("jti", .string(nonce)),
        ("nbf", .literal("\(seconds)")), ("exp", .literal("\(seconds + Self.lifetime)")),
      ], header: header, by: .ps256, with: key)
  }
}
