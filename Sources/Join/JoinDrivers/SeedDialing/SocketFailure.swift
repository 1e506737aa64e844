internal import Glibc
package import JoinMembership
internal import LocalSystem
internal import NIOCore
internal import NIOPosix

/// An error of a socket.
package struct SocketFailure: Error, Hashable {
  /// The system's error number; nil if the error has none.
  private let code: CInt?
  /// The cause in words.
  package let cause: String

  package init(_ error: any Error) {
    code = Self.code(of: error)
    cause = code.map(Self.cause(ofCode:)) ?? Self.unnamed(error)
  }

  package var isAddressInUse: Bool { code == EADDRINUSE }

  /// The result for a seed to which the connection has failed.
  package var result: DialResult {
    switch code {
    case ECONNREFUSED: .refused
    case ETIMEDOUT: .timedOut
    default: .failed(fault)
    }
  }

  /// The fault of a seed that this machine cannot reach.
  package var fault: SeedFault {
    // A connection that firewalld rejects also fails with `EHOSTUNREACH`.
    let hint = code == EHOSTUNREACH ? "check the address, and that the machine runs and its firewall is open" : ""
    return SeedFault(
      code == EHOSTUNREACH || code == ENETUNREACH ? .noRoute : .connectFailed, "this machine cannot reach a seed",
      cause: cause, remedy: remedy(ifRemote: hint))
  }

  /// Returns the remedy for a connection that has failed; empty if the error points to none.
  ///
  /// - Parameter remote: the remedy if the cause lies with the other side or the path to it, and not with this machine.
  package func remedy(ifRemote remote: String) -> String {
    switch code {
    case ECONNREFUSED, ETIMEDOUT, EHOSTUNREACH, ECONNRESET: remote
    case ENETUNREACH: "check the address, or give this machine a route to it"
    case EPERM, EACCES: "check the firewall, the routes and the security policy of this machine"
    case EMFILE: Shortage.descriptors.remedy
    default: ""
    }
  }

  /// Returns the remedy for an address that cannot be bound; empty if the error points to none.
  ///
  /// - Parameter setting: the option that has the address.
  package func bindRemedy(for setting: String = "bind-addr", port: Int) -> String {
    switch code {
    case EADDRINUSE?: "stop that program, or set \(setting) to a free port"
    case EADDRNOTAVAIL?, EINVAL?: "set \(setting) to an address of this machine"
    case EACCES? where (1..<1024).contains(port): "set \(setting) to a port above 1023"
    case EACCES?, EPERM?: "check the security policy of this machine"
    case EAFNOSUPPORT?: "set \(setting) to an address of the other IP version"
    case EMFILE?: Shortage.descriptors.remedy
    default: ""
    }
  }

  private static func cause(ofCode code: CInt) -> String {
    switch code {
    case ECONNREFUSED: "connection refused"
    case ETIMEDOUT: "no answer in time"
    case EHOSTUNREACH: "no route to the host"
    case ENETUNREACH: "the network is unreachable"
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
    if let error = error as? SocketAddressError.UnknownHost { return "the name '\(error.host)' could not be resolved" }
    guard let error = error as? NIOConnectionError else { return "\(error)" }
    if error.dnsAError == nil, error.dnsAAAAError == nil { return "no address of '\(error.host)' could be reached" }
    return error.host.contains("%")
      ? "the zone of '\(error.host)' is no network interface of this machine"
      : "the name '\(error.host)' could not be resolved"
  }
}
