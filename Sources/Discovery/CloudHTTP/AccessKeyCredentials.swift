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
  /// Decodes the JSON from a metadata service, or from a program such as the `credential_process` of an AWS profile.
  ///
  /// Errors quote only the error code and message of the response, because the rest may contain a secret. Their
  /// remedies fit only a metadata service, so a caller that runs a program throws its own error instead.
  package init(json: [UInt8], returnedBy service: String, origin: String, provider: String) throws(DiscoveryError) {
    // Without these optional fields, the key would be sent without its token, or be kept forever.
    let optionalKeys = ["Token", "SessionToken", "SecurityToken", "Expiration"]
    guard let response = try? JSONValue(json), case .object = response,
      optionalKeys.allSatisfy({ response.string($0) != nil || (response[$0] ?? .null).compactText == "null" })
    else {
      throw DiscoveryError(
        unexpectedResponse: "cannot read the access key from \(service): the response is not valid JSON", in: provider)
    }
    func string(_ keys: String...) -> String? { keys.compactMap { response.string($0) }.first { !$0.isEmpty } }
    // AWS and Alibaba Cloud use different names for the secret and the session token.
    let token = string("Token", "SessionToken", "SecurityToken")
    guard let id = string("AccessKeyId"), let secret = string("SecretAccessKey", "AccessKeySecret"),
      string("Code") ?? "Success" == "Success"
    else {
      let reason = UntrustedText.excerpt(code: string("Code"), message: string("Message"))
      throw DiscoveryError(
        .denied, in: provider,
        "\(service) returned no access key\(reason.isEmpty ? "" : ": \(reason)")",
        remedy: "check that the role exists and that its trust policy allows the service that runs this machine, for "
          + "example EC2")
    }
    self.init(
      key: AccessKey(id: id, secret: Secret(secret), sessionToken: token.map { Secret($0) }),
      expires: string("Expiration").flatMap(RFC3339Date.parse), origin: origin)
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
