package import FoundationEssentials
package import JoinCryptography
package import JoinPrimitives

/// Creates signed JSON web tokens (RFC 7519), which clients exchange for access tokens.
package enum JSONWebToken {
  /// The signature algorithm.
  package enum Algorithm: String, Sendable, Hashable {
    /// RSASSA-PKCS1-v1_5 with SHA-256.
    case rs256 = "RS256"
    /// RSASSA-PSS with SHA-256.
    case ps256 = "PS256"
  }

  /// Returns a signed token with these claims. `header` contains the fields in addition to `alg` and `typ`, for example
  /// `kid`.
  package static func sign(
    _ claims: [(name: String, value: JSONValue)], header: [(name: String, value: JSONValue)] = [],
    by algorithm: Algorithm,
    with key: PrivateKey
  ) throws(KeyError) -> Secret {
    let header = json([("alg", .string(algorithm.rawValue)), ("typ", .string("JWT"))] + header)
    let signedPart = [header, json(claims)].map { Base64.encodeURLSafe(Array($0.utf8)) }.joined(separator: ".")
    let signature = try key.signature(
      of: Array(signedPart.utf8), by: algorithm == .rs256 ? .rsaPKCS1(.sha256) : .rsaPSS(.sha256))
    return Secret("\(signedPart).\(Base64.encodeURLSafe(signature))")
  }

  /// Returns an object with the fields in their order.
  private static func json(_ fields: [(name: String, value: JSONValue)]) -> String {
    "{" + fields.map { "\($0.name.jsonString):\($0.value.compactText)" }.joined(separator: ",") + "}"
  }
}

extension JSONWebToken {
  /// Returns the expiry date of a token from a service; nil if it cannot be read. Does not check the signature.
  package static func expiryDate(of token: Secret) -> Date? {
    struct Claims: Decodable {
      let exp: Double
    }
    let parts = token.reveal().split(separator: ".", omittingEmptySubsequences: false)
    guard parts.count == 3 else { return nil }
    let base64 = parts[1].replacing("-", with: "+").replacing("_", with: "/")
    let padding = String(repeating: "=", count: (4 - base64.count % 4) % 4)
    guard let json = Base64.decode(base64 + padding) else { return nil }
    return (try? JSONDecoder().decode(Claims.self, from: Data(json))).map { Date(timeIntervalSince1970: $0.exp) }
  }
}
