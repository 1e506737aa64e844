import CloudHTTP
import JoinDiscovery
import JoinPrimitives
import Logging

/// A client for a vCenter, the server that manages virtual machines.
///
/// Its REST API and its SOAP API have separate sessions.
struct VCenter: Sendable {
  /// How long a logout may take. The lookup waits for it.
  static let logoutTimeout = Duration.seconds(3)

  let endpoint: ServiceEndpoint
  let user: String
  let password: Secret
  /// The host, the user and the source of the password, as lookup results show them.
  let origin: String
  private let context: DiscoveryContext

  init(_ options: ResolvedOptions, in context: DiscoveryContext) throws(DiscoveryError) {
    endpoint = try options.require(VSphere.host)
    user = try options.require(VSphere.user)
    password = try options.require(VSphere.password)
    let url = endpoint.base.dropLast()  // The base URL ends in a slash.
    origin = "\(url), user \(user), password from \(options.origin(of: VSphere.password))"
    self.context = context
  }

  /// Sends a request, with retries.
  func send<Value: Sendable>(
    _ request: CloudRequest, retries: RetryPolicy = .standard,
    classify: (ErrorResponse) -> ErrorClassification? = { _ in nil }, read: (HTTPResponse) async throws -> Value
  ) async throws(DiscoveryError) -> Value {
    let client = CloudClient(context, provider: VSphere.declaration.name, retries: retries)
    return try await client.perform({ request }, classify: classify, read: read)
  }

  /// Runs `body` in a session that is already open, and then sends the request `logout`, even if `body` throws.
  func withSession<Value: Sendable>(
    endedBy logout: CloudRequest, _ body: () async throws(DiscoveryError) -> Value
  ) async throws(DiscoveryError) -> Value {
    do {
      let value = try await body()
      await endSession(with: logout)
      return value
    } catch {
      await endSession(with: logout)
      throw error
    }
  }

  /// Ends a session. A failure is only logged, since the vCenter ends idle sessions by itself.
  private func endSession(with logout: CloudRequest) async {
    var logout = logout
    logout.timeout = Self.logoutTimeout
    // A vCenter limits the number of sessions, so the logout must happen even if the lookup is cancelled. Cancellation
    // does not reach a new task.
    await Task { [logout] in
      do throws(DiscoveryError) {
        try await send(logout, retries: .none) { _ = try await $0.body.collect(limit: CloudClient.textLimit) }
      } catch {
        context.logger.debug("vsphere: a session was not ended: \(error.message)")
      }
    }.value
  }
}
