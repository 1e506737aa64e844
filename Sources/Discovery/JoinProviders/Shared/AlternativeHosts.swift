import JoinDiscovery
import Synchronization

/// Two hosts of one service, of which a machine may be able to reach only one.
final class AlternativeHosts: Sendable {
  private let hosts: Mutex<(first: String, second: String)>

  /// Returns the hosts for a session, which remembers the one that has worked last.
  static func of(_ usual: String, or other: String, in context: DiscoveryContext) -> AlternativeHosts {
    context.cache.value("hosts.\(usual).\(other)") { AlternativeHosts(usual, other) }
  }

  private init(_ first: String, _ second: String) {
    hosts = Mutex((first, second))
  }

  /// Calls `request` with one host, and with the other if the first accepts no connection.
  ///
  /// If neither can be reached, the error names both causes, and has the remedy for the first.
  func trying<Value>(
    _ request: (_ host: String) async throws(DiscoveryError) -> Value
  ) async throws(DiscoveryError) -> Value {
    let (first, second) = hosts.withLock { $0 }
    var failure: DiscoveryError
    do {
      return try await request(first)
    } catch {
      guard error.isBeforeConnection, error.code != .proxy else { throw error }
      failure = error
    }
    do {
      let value = try await request(second)
      hosts.withLock { $0 = (second, first) }
      return value
    } catch {
      guard error.response == nil, [.unreachable, .timedOut].contains(error.code) else { throw error }
      failure.cause += ", and \(error.cause)"
      throw failure
    }
  }
}
