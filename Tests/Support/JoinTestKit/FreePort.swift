internal import Glibc
internal import JoinPrimitives
internal import NIOCore
internal import Synchronization

/// Finds free ports at `ownAddress`, for programs that cannot choose one themselves, and for refused connections.
package enum FreePort {
  /// Ports below the ephemeral range of Linux, from which outgoing connections take their ports.
  private static let range: ClosedRange<UInt16> = 10_000...31_999
  /// The first value depends on the process, so that processes that run at the same time try different ports.
  private static let lastAttempt = Atomic<Int>(Int(getpid()) &* 7919)

  /// Returns a port that is free for TCP and UDP. Later calls return other ports.
  package static func find() throws -> UInt16 {
    for _ in range {
      let attempt = lastAttempt.wrappingAdd(1, ordering: .relaxed).newValue
      let port = range.lowerBound + UInt16(attempt.magnitude % UInt(range.count))
      if try isFree(port, SOCK_STREAM), try isFree(port, SOCK_DGRAM) { return port }
    }
    throw IOError(errnoCode: EADDRINUSE, reason: "no free port at \(ownAddress)")
  }

  private static func isFree(_ port: UInt16, _ type: __socket_type) throws -> Bool {
    let descriptor = socket(AF_INET, Int32(type.rawValue) | Int32(SOCK_CLOEXEC.rawValue), 0)
    defer { _ = close(descriptor) }
    return try SocketAddress(ipAddress: "\(ownAddress)", port: Int(port))
      .withSockAddr { bind(descriptor, $0, socklen_t($1)) } == 0
  }
}
