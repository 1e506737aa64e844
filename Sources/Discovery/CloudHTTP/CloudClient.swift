public import JoinDiscovery
import JoinPrimitives
import Logging

/// Sends the HTTP requests of a provider during one lookup.
///
/// The client repeats a request after a temporary failure, and respects `Retry-After`. It uses the proxy in
/// `HTTPS_PROXY`, `HTTP_PROXY` and `NO_PROXY`, and the root certificates of the system, `SSL_CERT_FILE` and
/// `SSL_CERT_DIR`. It does not follow redirects, because requests contain credentials. Its errors contain no secrets.
public struct CloudClient: Sendable {
  /// The maximum size of one page of a list, in bytes.
  package static let pageLimit = 64 << 20
  /// The maximum size of a response with metadata or a token, in bytes.
  package static let textLimit = 1 << 20

  /// Whether the current task renews a value that is still valid. Then each attempt gets only a quarter of the lookup's
  /// time, so that the lookup can go on with that value.
  @TaskLocal static var hasFallback: Bool = false

  private enum Attempt<Value: Sendable>: Sendable {
    case success(Value)
    case failure(DiscoveryError, isTransient: Bool)
  }

  /// The context of the lookup.
  package let context: DiscoveryContext
  /// The name of the provider, for errors.
  package let provider: String
  private let retries: RetryPolicy
  private let budget: RetryBudget

  /// Creates a client.
  ///
  /// - Parameters:
  ///   - context: The context of the lookup.
  ///   - provider: The name of the provider, for errors.
  public init(_ context: DiscoveryContext, provider: String) {
    self.init(context, provider: provider, retries: .standard)
  }

  /// Creates a client. All clients of a provider share one retry budget, which the cache of `context` keeps.
  package init(_ context: DiscoveryContext, provider: String, retries: RetryPolicy) {
    self.context = context
    self.provider = provider
    self.retries = retries
    budget = context.cache.value("http.retries.\(provider)") { RetryBudget() }
  }

  /// Sends a request and reads the response, with retries.
  ///
  /// - Parameters:
  ///   - request: Creates the request. It is called for each attempt, because a signature contains the time.
  ///   - classify: Explains an error response. If it returns nil, the status code decides.
  ///   - remedy: Returns a remedy for a request without a response; nil for the usual one.
  ///   - read: Reads a response with a status from 200 to 299.
  package func perform<Value: Sendable>(
    _ request: () async throws(DiscoveryError) -> CloudRequest,
    classify: (ErrorResponse) -> ErrorClassification? = { _ in nil },
    remedy: (HTTPTransportError) -> String? = { _ in nil },
    read: (HTTPResponse) async throws -> Value
  ) async throws(DiscoveryError) -> Value {
    budget.recordRequest()
    var attempt = 1
    while true {
      var prepared: CloudRequest = try await request()
      try prepared.checkHeaders(provider: provider)
      if let tls = context.tls, prepared.tls == TLSOptions() { prepared.tls = tls }
      prepared.socketPath = context.socketPath
      if Self.hasFallback { prepared.timeout = min(prepared.timeout, context.timeLimit / 4) }
      try checkEncryption(of: prepared)
      context.secrets.add(prepared.secrets)
      if prepared.header("Authorization")?.hasPrefix("Basic ") == true, !prepared.hasBasicKey {
        prepared.hasPassword = true
      }
      if prepared.secrets.contains(where: context.secrets.passwords.contains) { prepared.hasPassword = true }
      if prepared.hasPassword { context.secrets.noteSentPassword() }
      switch await send(prepared, classify: classify, remedy: remedy, read: read) {
      case .success(let value): return value
      case .failure(let error, let isTransient):
        let error = context.secrets.mask(error)
        guard isTransient, let delay = retries.delay(after: error, attempt: attempt), budget.takeRetry() else {
          throw error
        }
        context.logger.debug("\(provider): attempt \(attempt) failed, retrying: \(error.message)")
        do {
          try await context.clock.sleep(for: delay)
        } catch {
          throw cancellationError(for: prepared)
        }
        attempt += 1
      }
    }
  }

  /// Sends a request and decodes the response as JSON, with retries.
  package func json<Value: Decodable & Sendable>(
    _ type: Value.Type, _ request: () async throws(DiscoveryError) -> CloudRequest,
    classify: (ErrorResponse) -> ErrorClassification? = { _ in nil },
    remedy: (HTTPTransportError) -> String? = { _ in nil }
  ) async throws(DiscoveryError) -> Value {
    try await page(type, request, classify: classify, remedy: remedy).content
  }

  /// Like `json`, but also returns the headers of the response.
  package func page<Value: Decodable & Sendable>(
    _ type: Value.Type, number: Int = 1, _ request: () async throws(DiscoveryError) -> CloudRequest,
    classify: (ErrorResponse) -> ErrorClassification?, remedy: (HTTPTransportError) -> String? = { _ in nil }
  ) async throws(DiscoveryError) -> ListPage<Value> {
    try await perform(request, classify: classify, remedy: remedy) { response in
      let bytes = try await response.body.collect(limit: Self.pageLimit)
      let content = try CloudJSON.decode(type, from: bytes, provider: provider, rowFilter: context.rowFilter)
      return ListPage(content: content, number: number, headers: response.headers)
    }
  }

  /// Sends one request, and decodes the response as JSON.
  ///
  /// - Parameters:
  ///   - type: The type of the response.
  ///   - request: The request. It is sent again after a temporary failure, so it must not change anything.
  ///   - authorization: The credentials to add to the request; nil for none.
  ///   - classify: Explains an error response. If it returns nil, the status code decides.
  /// - Returns: The decoded response.
  /// - Throws: ``DiscoveryError`` if the request fails, or if the response cannot be decoded.
  public func json<Value: Decodable & Sendable>(
    _ type: Value.Type, from request: CloudRequest, authorizedBy authorization: Authorization?,
    classify: (ErrorResponse) -> ErrorClassification? = { _ in nil }
  ) async throws(DiscoveryError) -> Value {
    let request = try request.authorized(by: authorization, provider: provider)
    return try await json(type, { request }, classify: classify)
  }

  /// Sends a request and returns the response as text without surrounding whitespace, with retries.
  package func text(
    _ request: () async throws(DiscoveryError) -> CloudRequest,
    classify: (ErrorResponse) -> ErrorClassification? = { _ in nil },
    remedy: (HTTPTransportError) -> String? = { _ in nil }
  ) async throws(DiscoveryError) -> String {
    try await perform(request, classify: classify, remedy: remedy) { response in
      let bytes = try await response.body.collect(limit: Self.textLimit)
      return String(decoding: bytes.trimming { $0 <= UInt8(ascii: " ") }, as: UTF8.self)
    }
  }

  // MARK: - Attempts

  /// Throws if a request would send credentials without TLS only because an option has no scheme.
  private func checkEncryption(of request: CloudRequest) throws(DiscoveryError) {
    guard !request.secrets.isEmpty, !context.urlsWithoutScheme.isEmpty, let url = URLParts(request.url),
      url.isReadableOnNetwork
    else { return }
    for (option, text) in context.urlsWithoutScheme where URLParts("http://\(text)")?.origin == url.origin {
      throw DiscoveryError(
        .configuration, in: provider, "cannot send the credentials to \(url.authority): \(option) has no scheme",
        remedy: "write https://\(url.authority), or http://\(url.authority) to send them without encryption")
    }
  }

  private func send<Value: Sendable>(
    _ request: CloudRequest, classify: (ErrorResponse) -> ErrorClassification?,
    remedy: (HTTPTransportError) -> String?, read: (HTTPResponse) async throws -> Value
  ) async -> Attempt<Value> {
    do {
      let response = try await context.http.send(request)
      if let credentials = response.proxy?.credentials { context.secrets.add([credentials]) }
      if (200..<300).contains(response.status) { return .success(try await read(response)) }
      var body = try await response.body.firstBytes()
      // Many error pages repeat the path.
      if let path = URLParts(request.url)?.path, path != "/" { body.replace(path.utf8, with: "/…".utf8) }
      let errorResponse = ErrorResponse(
        status: response.status, headers: response.headers, body: body, url: request.shownURL,
        receivedAt: context.wallClock.now)
      let classification = classify(errorResponse) ?? ErrorClassification(statusOf: errorResponse)
      var error = DiscoveryError(classification, for: errorResponse, in: provider)
      if let proxy = response.proxy { error.notes = ["the answer may also be that of the proxy \(proxy.address)"] }
      // Some servers answer a wrong password with status 403.
      let refusesLogin = error.refusesCredentials || error.code == .denied && [400, 401, 403].contains(response.status)
      error.mayLockAccount = request.hasPassword && refusesLogin
      return .failure(error, isTransient: classification.isTransient && !error.mayLockAccount)
    } catch var error as DiscoveryError {
      error.cause = "\(request.shownURL): \(error.cause)"
      // Some services report throttling and temporary failures with a successful status.
      return .failure(error, isTransient: error.code == .throttled || error.code == .serverFault)
    } catch let error as HTTPTransportError {
      let isTransient = !Task.isCancelled && retries.repeats(after: error)
      return .failure(
        DiscoveryError(error, in: provider, remedy: remedy(error), hasTLSOptions: context.tls != nil),
        isTransient: isTransient)
    } catch is CancellationError {
      return .failure(cancellationError(for: request), isTransient: false)
    } catch {
      let reason = (error as? any CustomStringConvertible).map { ": \(UntrustedText.excerpt($0.description))" } ?? ""
      let error = DiscoveryError(
        unexpectedResponse: "cannot read the response of \(request.shownURL)\(reason)", in: provider)
      return .failure(error, isTransient: false)
    }
  }

  private func cancellationError(for request: CloudRequest) -> DiscoveryError {
    DiscoveryError(HTTPTransportError(.cancelled, "the request to \(request.shownURL) was cancelled"), in: provider)
  }
}

extension CloudRequest {
  /// The URL or the Unix socket, for messages.
  var shownURL: String {
    socketPath.map { "unix://\($0.escapingControls)" } ?? URLParts(url)?.shown ?? "an invalid URL"
  }
}

extension HTTPBody {
  /// Returns the first bytes of an error response, or as many of them as arrive before the connection breaks.
  func firstBytes() async throws -> [UInt8] {
    let limit = ErrorResponse.bodyLimit
    var bytes: [UInt8] = []
    do {
      for try await chunk in self {
        bytes += chunk.prefix(limit - bytes.count)
        if bytes.count == limit { break }
      }
    } catch let error as HTTPTransportError where error.code != .cancelled {
      return bytes
    }
    return bytes
  }
}

// MARK: - Recovery

/// Makes a call, and repeats it once if the service refused the credentials and `recover` returns true.
///
/// `recover` replaces the credentials or removes another cause of the refusal, such as a wrong clock.
package func retryingAfterRefusal<Value>(
  _ call: () async throws(DiscoveryError) -> Value,
  recover: (DiscoveryError) async throws(DiscoveryError) -> Bool
) async throws(DiscoveryError) -> Value {
  do {
    return try await call()
  } catch {
    guard error.refusesCredentials, try await recover(error) else { throw error }
    return try await call()
  }
}
