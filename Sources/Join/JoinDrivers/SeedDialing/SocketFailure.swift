internal import Glibc
package import JoinMembership
package import JoinPrimitives
internal import LocalSystem
internal import NIOCore
internal import NIOPosix

/// Translates errors of sockets.
package enum SocketFailure {
  /// Returns the result for a seed.
  package static func result(of error: any Error) -> SeedOutcome.Result {
    switch code(of: error) {
    case ECONNREFUSED: .refused
    case ETIMEDOUT: .timedOut
    default: .failed(reason: explanation(of: reason(of: error)).description)
    }
  }

  /// Returns a reason together with its remedy, if the cause lies with this machine.
  package static func explanation(of reason: String) -> Explanation {
    Explanation(reason, remedy: remedy(for: reason, ifRemote: ""))
  }

  /// Returns the cause, for a log line.
  package static func reason(of error: any Error) -> String {
    code(of: error).map(reason(ofCode:)) ?? unnamed(error)
  }

  /// Returns the remedy for a connection that has failed for a reason; empty if that points to none.
  ///
  /// - Parameter remote: the remedy if the cause lies with the other side or the path to it, and not with this machine.
  package static func remedy(for reason: String, ifRemote remote: String) -> String {
    switch reason {
    case Self.reason(ofCode: ECONNREFUSED), Self.reason(ofCode: ETIMEDOUT), Self.reason(ofCode: EHOSTUNREACH),
      Self.reason(ofCode: ECONNRESET):
      remote
    case Self.reason(ofCode: ENETUNREACH): "check the address, or give this machine a route to it"
    case Self.reason(ofCode: EPERM), Self.reason(ofCode: EACCES):
      "check the firewall, the routes and the security policy of this machine"
    case Self.reason(ofCode: EMFILE): Shortage.descriptors.remedy
    default: ""
    }
  }

  /// Returns the remedy for a port of `bind-addr` that cannot be bound; empty if the error points to none.
  package static func bindRemedy(for error: any Error, port: UInt16) -> String {
    switch code(of: error) {
    case EADDRINUSE?: "stop that program, or set bind-addr to a free port"
    case EADDRNOTAVAIL?, EINVAL?: "set bind-addr to an address of this machine"
    case EACCES? where (1..<1024).contains(port): "set bind-addr to a port above 1023"
    case EACCES?, EPERM?: "check the security policy of this machine"
    case EAFNOSUPPORT?: "set bind-addr to an address of the other IP version"
    case EMFILE?: Shortage.descriptors.remedy
    default: ""
    }
  }

  private static func reason(ofCode code: CInt) -> String {
    switch code {
    case ECONNREFUSED: "connection refused"
    case ETIMEDOUT: "no answer in time"
    case EHOSTUNREACH: SeedOutcome.Result.noRouteReason
    case ENETUNREACH: SeedOutcome.Result.noNetworkReason
    case ECONNRESET: "the connection was reset"
    case EPIPE: "the connection was closed"
    case EMFILE: "no file descriptor is free"
    case ENFILE: "the whole system has too many open files"
    case EADDRINUSE: "another program listens there already"
    case EADDRNOTAVAIL: "this machine does not have the address, or has no free port for it"
    case EACCES: "permission denied"
    case EPERM: "not permitted by the system or its firewall"
    case EINVAL: "unreachable from this address: loopback reaches only loopback, and link-local needs a zone"
    default: "the system says: \(String(cString: strerror(code)))"
    }
  }

  private static func code(of error: any Error) -> CInt? {
    switch error {
    case let error as IOError: return error.errnoCode
    case ChannelError.connectTimeout: return ETIMEDOUT
    case let error as NIOConnectionError:
      // Of several addresses, one that refuses was reached. The others may only be of an IP version that is off.
      let codes = error.connectionErrors.compactMap { code(of: $0.error) }
      return codes.contains(ECONNREFUSED) ? ECONNREFUSED : codes.first
    default: return nil
    }
  }

  private static func unnamed(_ error: any Error) -> String {
    guard let error = error as? NIOConnectionError else { return "\(error)" }
    if error.dnsAError == nil, error.dnsAAAAError == nil { return "no address of '\(error.host)' could be reached" }
    return error.host.contains("%")
      ? "the zone of '\(error.host)' is no network interface of this machine"
      : "the name '\(error.host)' could not be resolved"
  }
}
