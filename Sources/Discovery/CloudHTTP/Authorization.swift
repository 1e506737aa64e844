import JoinCryptography
package import JoinDiscovery
public import JoinPrimitives

/// The credentials of a request, as a header such as `Authorization: Bearer TOKEN`.
///
/// If a server repeats the credentials in an error response, the error shows `<secret>` instead.
public struct Authorization: Sendable {
  fileprivate let name: String
  fileprivate let value: Secret
  /// The secrets to mask in error messages: the credentials as the header contains them, and a password in plain text.
  fileprivate let secrets: [Secret]
  fileprivate var isBasicKey: Bool = false

  private init(_ name: String, _ value: String, secrets: [Secret]) {
    self.name = name
    self.value = Secret(value)
    self.secrets = secrets
  }

  /// Creates the header `Authorization: Bearer TOKEN`.
  public static func bearer(_ token: Secret) -> Self {
    Self("Authorization", "Bearer \(token.reveal())", secrets: [token])
  }

  /// Creates the header `Authorization: Basic CREDENTIALS` for a user name and password.
  ///
  /// If the service refuses them, a node pauses the entry, so that the account is not locked.
  public static func basic(user: String, password: Secret) -> Self {
    let credentials = Base64.encode(Array("\(user):\(password.reveal())".utf8))
    return Self("Authorization", "Basic \(credentials)", secrets: [Secret(credentials), password])
  }

  /// Creates the header `Authorization: Basic CREDENTIALS` for an API key or client secret, which locks no account.
  package static func basic(id: String, key: Secret) -> Self {
    var authorization = basic(user: id, password: key)
    authorization.isBasicKey = true
    return authorization
  }

  /// Creates the header `Authorization: Basic CREDENTIALS` for a key that is already encoded.
  package static func basic(credentials: Secret) -> Self {
    var authorization = Self("Authorization", "Basic \(credentials.reveal())", secrets: [credentials])
    authorization.isBasicKey = true
    return authorization
  }

  /// Creates a header that contains only a token, such as `X-Auth-Token: TOKEN`.
  ///
  /// - Parameters:
  ///   - token: The value of the header.
  ///   - header: The name of the header.
  public static func token(_ token: Secret, in header: String) -> Self {
    Self(header, token.reveal(), secrets: [token])
  }
}

extension CloudRequest {
  /// Creates a POST request with a form as its body.
  package init(url: String, form: [FormField]) {
    self.init(
      method: "POST", url: url, headers: [("Content-Type", "application/x-www-form-urlencoded")], body: form.encoded,
      secrets: form.secrets)
  }

  /// Returns the request with the credentials, if there are any, in a header. Throws if they contain a character that
  /// is invalid there.
  package func authorized(
    by authorization: Authorization?, provider: String
  ) throws(DiscoveryError) -> CloudRequest {
    guard let authorization else { return self }
    let text = authorization.value.reveal()
    let printableASCII: ClosedRange<UInt8> = 0x20...0x7E
    guard text.utf8.allSatisfy(printableASCII.contains) else {
      throw DiscoveryError(invalidHeader: authorization.name, value: text, in: provider)
    }
    var request = self
    request.headers.append((authorization.name, text))
    request.secrets += authorization.secrets
    if authorization.isBasicKey { request.hasBasicKey = true }
    return request
  }

  /// Throws if a header has a control character, for example one with a credential that was wrapped over two lines.
  func checkHeaders(provider: String) throws(DiscoveryError) {
    for (name, value) in headers where value.utf8.contains(where: { $0.isControlASCII && $0 != UInt8(ascii: "\t") }) {
      throw DiscoveryError(invalidHeader: name, value: value, in: provider)
    }
  }
}

extension DiscoveryError {
  fileprivate init(invalidHeader name: String, value: String, in provider: String) {
    let character = value.contains(where: \.isNewline) ? "a line break" : "a control or non-ASCII character"
    self.init(
      .configuration, in: provider,
      "cannot send the request: the credential for the header \(UntrustedText.excerpt(name)) contains \(character)",
      remedy: "remove it from the credential")
    invalidHeaderValue = Secret(value)
  }
}

/// A field of a form (`application/x-www-form-urlencoded`).
package struct FormField: Sendable {
  fileprivate let name: String
  fileprivate let value: Secret
  fileprivate var isSecret: Bool = false

  /// Creates a field.
  package init(_ name: String, _ value: String) {
    self.name = name
    self.value = Secret(value)
  }

  /// Creates a field with a secret, which is masked in error messages.
  package static func secret(_ name: String, _ value: Secret) -> FormField {
    var field = FormField(name, value.reveal())
    field.isSecret = true
    return field
  }
}

extension [FormField] {
  /// The form as the body of a request. A space becomes `+`, as in the AWS SDKs.
  package var encoded: [UInt8] {
    let fields = map { "\(PercentEncoding.encode($0.name))=\(PercentEncoding.encode($0.value.reveal()))" }
    return [UInt8](fields.joined(separator: "&").replacing("%20", with: "+").utf8)
  }

  /// The values of the secret fields.
  package var secrets: [Secret] { filter(\.isSecret).map(\.value) }
}
