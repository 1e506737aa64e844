import FoundationEssentials
package import JoinDiscovery
import JoinPrimitives

/// Reads from the metadata service of an EC2 or Alibaba Cloud instance.
///
/// The service returns a token for a PUT request, and expects it in all other requests. AWS calls this protocol IMDSv2:
/// https://docs.aws.amazon.com/AWSEC2/latest/UserGuide/configuring-instance-metadata-service.html
///
/// If a service does not support tokens, requests have none. If no service answers, because this machine is not in the
/// cloud, errors have the code `unreachable`.
package struct InstanceMetadataClient: Sendable {
  /// The metadata service of one cloud.
  package struct Service: Sendable {
    /// The name in messages, for example `the metadata service of EC2`.
    package var name: String
    /// The URL, ending in a slash.
    package var url: String
    /// The URL to use if `url` accepts no connection, as on an instance without IPv4.
    package var otherURL: String?
    /// The header for the token. With `-ttl-seconds`, it is the one for the lifetime of a new token.
    package var tokenHeader: String
    /// The environment variable that currently forbids requests without a token; nil if none does.
    var tokenRequiredBy: String?
    /// The remedy if no service answers.
    var unreachableRemedy: String
    /// The remedy if only the response with the token is lost. This happens in containers: the service sends the token
    /// with an IP hop limit, which is often 1.
    var tokenTimeoutRemedy: String

    /// Creates a description of a metadata service.
    package init(
      name: String, url: String, tokenHeader: String, tokenRequiredBy: String?,
      unreachableRemedy: String, tokenTimeoutRemedy: String
    ) {
      self.name = name
      self.url = url
      self.tokenHeader = tokenHeader
      self.tokenRequiredBy = tokenRequiredBy
      self.unreachableRemedy = unreachableRemedy
      self.tokenTimeoutRemedy = tokenTimeoutRemedy
    }
  }

  private struct Access: Sendable {
    /// The URL at which the service is asked.
    let url: String
    /// Nil if requests have no token.
    var token: Secret?
    /// The error of the request for a token; nil if it was answered.
    var tokenError: String?
  }

  /// The lifetime of a token in seconds, the maximum that both clouds allow.
  private static let tokenLifetime = 21600
  /// How long to remember that the service does not support tokens, in seconds.
  private static let tokenSupportCheckInterval = 300.0
  /// EC2 answers 403 both if the service is turned off and if it does not allow a request.
  private static let refusalRemedy = "check that the metadata service is turned on, and that no proxy blocks it"

  private let service: Service
  private let provider: String
  private let context: DiscoveryContext
  private let access: ExpiringValue<Access>

  /// Creates a client. The cache of `context` keeps its token.
  package init(_ service: Service, provider: String, in context: DiscoveryContext) {
    self.service = service
    self.provider = provider
    self.context = context
    access = context.cache.value("\(provider).metadata.access.\(service.url)") { ExpiringValue(provider: provider) }
  }

  /// Returns the text at a path; nil if the path does not exist (404). `hasAnswered` is true if an earlier request has
  /// shown that the service exists.
  package func text(at path: String, hasAnswered: Bool = false) async throws(DiscoveryError) -> String? {
    try await access.renewingIfRefused { () throws(DiscoveryError) in
      try await requestText(at: path, hasAnswered: hasAnswered)
    }
  }

  /// Returns the access key of a role, or of the instance's own role if `role` is nil; nil if the instance has no role.
  /// `folder` is the path of the list of roles.
  package func roleCredentials(
    _ role: String? = nil, at folder: String
  ) async throws(DiscoveryError) -> AccessKeyCredentials? {
    var role = role
    let readsList = role == nil
    if readsList { role = try await self.role(at: folder) }
    guard let role else { return nil }
    guard let json = try await text(at: folder + PercentEncoding.encode(role), hasAnswered: readsList) else {
      throw failure(
        .noCredentials, "\(service.name) has no access key for the role \(role)",
        remedy: "attach the role to the instance")
    }
    return try AccessKeyCredentials(
      json: Array(json.utf8), returnedBy: "\(service.name) (role \(role))", origin: "the instance's role \(role)",
      provider: provider)
  }

  /// Returns the first role in the list at a path; nil if there is none. Throws if the name is invalid, because it
  /// becomes part of the next URL.
  package func role(at path: String) async throws(DiscoveryError) -> String? {
    guard let role = try await text(at: path)?.split(whereSeparator: \.isNewline).first else { return nil }
    guard role.wholeMatch(of: /[A-Za-z0-9_.+=,@-]{1,64}/) != nil, role != ".", role != ".." else {
      throw DiscoveryError(unexpectedResponse: "\(service.name) returned an invalid role name", in: provider)
    }
    return String(role)
  }

  private func requestText(at path: String, hasAnswered: Bool) async throws(DiscoveryError) -> String? {
    let access = try await currentAccess()
    // If the token request failed, there may be no service.
    let isProbe = access.tokenError != nil && !hasAnswered
    let client = CloudClient(context, provider: provider, retries: isProbe ? .metadataProbe : .metadata)
    let url = access.url + path
    do {
      return try await client.text { () throws(DiscoveryError) in
        let request: CloudRequest = isProbe ? .metadataProbe(url) : .metadata(url, in: context)
        guard let token = access.token else { return request }
        return try request.authorized(by: .token(token, in: service.tokenHeader), provider: provider)
      } classify: {
        ErrorClassification(statusOf: $0, credentialsRemedy: Self.refusalRemedy)
      }
    } catch {
      let status = error.response?.status
      if status == 404 { return nil }
      if let tokenError = access.tokenError, status == 401 || status == 403 {
        let cause = "\(service.name) requires a token, but the request for one failed"
        throw failure(.timedOut, cause, remedy: service.tokenTimeoutRemedy).noting([tokenError])
      }
      if status == nil, !Task.isCancelled {
        throw failure(.unreachable, "\(service.name) does not answer", remedy: service.unreachableRemedy)
          .noting([error.message])
      }
      throw error
    }
  }

  // MARK: - Tokens

  private func currentAccess() async throws(DiscoveryError) -> Access {
    try await access.value(now: context.wallClock.now, margin: .seconds(60)) { () throws(DiscoveryError) in
      try await requestAccess()
    }
  }

  private func requestAccess() async throws(DiscoveryError) -> (Access, expires: Date?) {
    let now = context.wallClock.now
    let (url, answer) = await requestToken()
    let token: String
    do {
      token = try answer.get()
    } catch {
      switch error.response?.status {
      // The service answers, but is turned off or does not support tokens.
      case 403, 404, 405:
        return (try accessWithoutToken(at: url, tokenError: nil), now + Self.tokenSupportCheckInterval)
      case nil where !Task.isCancelled:
        // This expires at once, so that the next request asks for a token again.
        return (try accessWithoutToken(at: url, tokenError: error), now)
      default: throw error
      }
    }
    guard !token.isEmpty, token.utf8.allSatisfy(\.isVisibleASCII) else {
      throw DiscoveryError(unexpectedResponse: "\(service.name) returned an invalid token", in: provider)
    }
    return (Access(url: url, token: Secret(token)), now + Double(Self.tokenLifetime))
  }

  /// Returns the answer of the first URL that accepts a connection, or else the failure of the usual one.
  private func requestToken() async -> (url: String, answer: Result<String, DiscoveryError>) {
    func isUnreachable(_ answer: Result<String, DiscoveryError>) -> Bool {
      if case .failure(let error) = answer { error.isBeforeConnection } else { false }
    }
    let answer = await requestToken(at: service.url)
    guard isUnreachable(answer), let otherURL = service.otherURL else { return (service.url, answer) }
    let otherAnswer = await requestToken(at: otherURL)
    return isUnreachable(otherAnswer) ? (service.url, answer) : (otherURL, otherAnswer)
  }

  private func requestToken(at url: String) async -> Result<String, DiscoveryError> {
    // In a container, the response is often lost, and the request without a token should follow soon.
    var request = CloudRequest.metadataProbe(
      url + "latest/api/token", headers: [("\(service.tokenHeader)-ttl-seconds", "\(Self.tokenLifetime)")])
    request.method = "PUT"
    do {
      return .success(try await CloudClient(context, provider: provider, retries: .metadataProbe).text { request })
    } catch {
      return .failure(error)
    }
  }

  private func accessWithoutToken(at url: String, tokenError: DiscoveryError?) throws(DiscoveryError) -> Access {
    guard let variable = service.tokenRequiredBy else { return Access(url: url, tokenError: tokenError?.message) }
    let cause = "\(variable) requires a token, but \(service.name) returned none"
    guard let tokenError else { throw failure(.badResponse, cause, remedy: "turn it on, or unset \(variable)") }
    // The hop limit drops only the response, so the service accepts the connection.
    let remedy = tokenError.isBeforeConnection ? service.unreachableRemedy : service.tokenTimeoutRemedy
    throw failure(tokenError.isBeforeConnection ? .unreachable : .timedOut, cause, remedy: remedy)
      .noting([tokenError.message])
  }

  private func failure(_ code: DiscoveryError.Code, _ message: String, remedy: String) -> DiscoveryError {
    DiscoveryError(code, in: provider, message, remedy: remedy)
  }
}
