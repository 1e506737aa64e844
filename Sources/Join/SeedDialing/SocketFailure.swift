internal import Glibc
package import JoinMembership
internal import NIOCore
internal import NIOPosix

/// Translates errors of sockets.
package enum SocketFailure {
  /// Returns the result for a seed.
  package static func result(of error: any Error) -> SeedOutcome.Result {
    switch code(of: error) {
    case ECONNREFUSED: .refused
    case ETIMEDOUT: .timedOut
    default: .failed(reason: reason(of: error))
    }
  }

  /// Returns the cause, for a log line.
  package static func reason(of error: any Error) -> String {
    switch code(of: error) {
    case ECONNREFUSED?: "connection refused"
    case ETIMEDOUT?: "no answer in time"
    case EHOSTUNREACH?: SeedOutcome.Result.noRouteReason
    case ENETUNREACH?: "the network is unreachable"
    case ECONNRESET?: "the connection was reset"
    case EPIPE?: "the connection was closed"
    case EMFILE?, ENFILE?: "no file descriptor is free"
    case EADDRINUSE?: "another program listens there already"
    case EADDRNOTAVAIL?: "this machine does not have the address, or has no free port for it"
    case EACCES?, EPERM?: "permission denied by the system or its firewall"
    case EINVAL?: "unreachable from this address: loopback reaches only loopback, and link-local needs a zone"
    case let code?: "the system says: \(String(cString: strerror(code)))"
    case nil: unnamed(error)
    }
  }

  private static func code(of error: any Error) -> CInt? {
    switch error {
    case let error as IOError: error.errnoCode
    case ChannelError.connectTimeout: ETIMEDOUT
    case let error as NIOConnectionError: error.connectionErrors.first.flatMap { code(of: $0.error) }
    default: nil
    }
  }

  private static func unnamed(_ error: any Error) -> String {
    guard let error = error as? NIOConnectionError else { return "\(error)" }
    return error.dnsAError == nil && error.dnsAAAAError == nil
      ? "no address of '\(error.host)' could be reached" : "the name '\(error.host)' could not be resolved"
  }
}
