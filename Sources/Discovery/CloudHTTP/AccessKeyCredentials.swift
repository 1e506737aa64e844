package import FoundationEssentials
package import JoinDiscovery
package import JoinPrimitives

/// An access key with its expiry date and its source.
package struct AccessKeyCredentials: Sendable {
  /// The access key.
  package let key: AccessKey
  /// When the access key expires; nil if it does not, or if that is unknown.
  package var expires: Date?
  /// Where the access key comes from, as a text for messages, for example `profile ops`.
  package let origin: String

  /// Creates credentials.
  package init(key: AccessKey, expires: Date? = nil, origin: String) {
    self.key = key
    self.expires = expires
    self.origin = origin
  }
}

extension AccessKeyCredentials {
  private struct Response: Decodable {
    let code: String?
    let message: String?
    let accessKeyID: String?
    let secret: String?
    let token: String?
    let expiration: String?

    /// AWS and Alibaba Cloud use different names for the secret and the session token.
    enum CodingKeys: String, CodingKey {
      case code = "Code"
      case message = "Message"
      case accessKeyID = "AccessKeyId"
      case expiration = "Expiration"
      case secretAccessKey = "SecretAccessKey"
      case accessKeySecret = "AccessKeySecret"
      case token = "Token"
      case sessionToken = "SessionToken"
      case securityToken = "SecurityToken"
    }

    init(from decoder: any Decoder) throws {
      let fields = try decoder.container(keyedBy: CodingKeys.self)
      func firstString(_ keys: CodingKeys...) throws -> String? {
        for key in keys {
          if let string = try fields.decodeIfPresent(String.self, forKey: key), !string.isEmpty { return string }
        }
        return nil
      }
      code = try firstString(.code)
      message = try firstString(.message)
      accessKeyID = try firstString(.accessKeyID)
      secret = try firstString(.secretAccessKey, .accessKeySecret)
      token = try firstString(.token, .sessionToken, .securityToken)
      expiration = try firstString(.expiration)
    }
  }

  /// Decodes the JSON from a metadata service, or from a program such as the `credential_process` of an AWS profile.
  ///
  /// Errors quote only the error code and message of the response, because the rest may contain a secret. Their
  /// remedies fit only a metadata service, so a caller that runs a program throws its own error instead.
  package init(json: [UInt8], returnedBy service: String, origin: String, provider: String) throws(DiscoveryError) {
    guard let response = try? CloudJSON.decode(Response.self, from: json, provider: provider) else {
      throw DiscoveryError(
        .badResponse, in: provider, "cannot read the access key from \(service): the response is not valid JSON",
        remedy: "check the endpoint and any proxy in between")
    }
    guard let id = response.accessKeyID, let secret = response.secret, response.code ?? "Success" == "Success" else {
      let reason = UntrustedText.excerpt(code: response.code, message: response.message)
      throw DiscoveryError(
        .denied, in: provider,
        "\(service) returned no access key\(reason.isEmpty ? "" : ": \(reason)")",
        remedy: "check that the role exists and that its trust policy allows the service that runs this machine, for "
          + "example EC2")
    }
    self.init(
      key: AccessKey(id: id, secret: Secret(secret), sessionToken: response.token.map { Secret($0) }),
      expires: response.expiration.flatMap(RFC3339Date.parse), origin: origin)
  }
}

extension AccessKey {
  /// Creates an access key from settings; nil if neither `id` nor `secret` is given. Throws if only one of them is.
  /// `names` are the names of these two settings, for the error.
  package init?(
    id: String?, secret: Secret?, sessionToken: Secret?, names: (id: String, secret: String), provider: String
  ) throws(DiscoveryError) {
    if id == nil, secret == nil { return nil }
    guard let id, let secret else {
      let (given, missing) = id == nil ? (names.secret, names.id) : (names.id, names.secret)
      throw DiscoveryError(
        .configuration, in: provider, "\(given) is given without \(missing)", remedy: "give both or neither")
    }
    self.init(id: id, secret: secret, sessionToken: sessionToken)
  }
}
