import AsyncHTTPClient
import NIOCore
import Synchronization

/// An HTTP client that shuts down as soon as neither the cache nor a request refers to it.
final class SharedHTTPClient: Sendable {
  let client: HTTPClient

  fileprivate init(_ configuration: HTTPClient.Configuration) {
    client = HTTPClient(eventLoopGroupProvider: .singleton, configuration: configuration)
  }

  deinit {
    _ = client.shutdown() as EventLoopFuture<Void>
  }
}

/// The clients of the latest requests, by their settings.
///
/// Settings contain certificates and private keys, which are renewed again and again. So the cache releases clients
/// that are no longer used.
final class HTTPClientCache: Sendable {
  /// The maximum number of clients.
  static let limit = 16
  /// A client is released at the first request after it was unused for this time. Rejoin checks are more frequent.
  private static let lifetime = TimeAmount.hours(1)

  private struct Entry {
    let settings: ClientSettings
    let client: SharedHTTPClient
    let lastUse: NIODeadline
  }

  /// The entries in the order of their last use; nil after `shutdown`.
  private let entries = Mutex<[Entry]?>([])

  /// Returns the client for these settings. Calls `configure` if there is none yet. Returns nil after `shutdown`.
  func client<Failure: Error>(
    for settings: ClientSettings, configure: () async throws(Failure) -> HTTPClient.Configuration
  ) async throws(Failure) -> SharedHTTPClient? {
    if let client = use(settings, orCreateWith: nil) { return client }
    return use(settings, orCreateWith: try await configure())
  }

  /// Closes the connections of all clients in the cache.
  func shutdown() async {
    for entry in entries.withLock({ $0.take() }) ?? [] { try? await entry.client.client.shutdown() }
  }

  private func use(
    _ settings: ClientSettings, orCreateWith configuration: HTTPClient.Configuration?
  ) -> SharedHTTPClient? {
    let now = NIODeadline.now()
    return entries.withLock { entries in
      guard let current = entries else { return nil }
      let existing = current.first { $0.settings == settings }?.client
      guard let client = existing ?? configuration.map(SharedHTTPClient.init) else { return nil }
      let others = current.filter { $0.client !== client && now - $0.lastUse < Self.lifetime }
      entries = others.suffix(Self.limit - 1) + [Entry(settings: settings, client: client, lastUse: now)]
      return client
    }
  }
}
