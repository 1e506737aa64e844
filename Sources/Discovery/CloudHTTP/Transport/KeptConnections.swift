import LocalSystem
import NIOCore
import Synchronization

/// Chooses the servers whose connections stay open after a response. An idle connection has no turn, so a lookup of
/// many servers would otherwise use up the descriptors.
final class KeptConnections: Sendable {
  /// The maximum number of connections that AsyncHTTPClient opens to one server.
  private static let connectionsPerServer: Int = 8

  /// When the connections of each server will have been closed.
  private let ends = Mutex<[String: NIODeadline]>([:])

  /// Returns whether the connection for a request may stay open.
  func keeps(_ server: String) -> Bool {
    let (now, limit) = (NIODeadline.now(), max(1, Share.requests.limit / Self.connectionsPerServer))
    return ends.withLock { ends in
      if ends[server] == nil {
        ends = ends.filter { $0.value > now }
        guard ends.count < limit else { return false }
      }
      ends[server] = now + ClientSettings.idleTimeout
      return true
    }
  }
}
