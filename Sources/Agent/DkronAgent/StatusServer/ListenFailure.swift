internal import Glibc
internal import JoinPrimitives
internal import NIOCore

/// The reason why the status server cannot listen at an address.
struct ListenFailure: Error, Sendable, CustomStringConvertible {
  /// The cause.
  let reason: String
  /// The suggested remedy; empty if the error points to none.
  let remedy: String
  private(set) var isAddressInUse: Bool = false

  /// The reason with the remedy.
  var description: String { reason.withRemedy(remedy) }
}

extension ListenFailure {
  /// Creates a failure from the error of SwiftNIO.
  init(_ error: any Error) {
    switch error {
    case let error as IOError: self.init(errno: error.errnoCode)
    case let error as SocketAddressError.UnknownHost:
      self.init(reason: "the host '\(error.host)' has no address", remedy: "check its spelling")
    case is SocketAddressError:
      self.init(reason: "the address is invalid", remedy: "check its spelling")
    default: self.init(reason: "\(error)", remedy: "")
    }
  }

  private init(errno code: CInt) {
    switch code {
    case EADDRINUSE:
      self.init(
        reason: "another program uses this address",
        remedy: "stop that program, which 'ss -ltnp' shows, or use another port")
      isAddressInUse = true
    case EADDRNOTAVAIL:
      self.init(
        reason: "this machine has no such address", remedy: "use one that 'ip address' shows, or :PORT for all")
    case EACCES, EPERM:
      self.init(
        reason: "permission denied", remedy: "use a port above 1023, or a folder that this user can write to")
    case EAFNOSUPPORT:
      self.init(
        reason: "this machine does not support this type of address",
        remedy: "use an IPv4 address, such as 0.0.0.0:PORT")
    case EMFILE, ENFILE:
      self.init(reason: "too many files are open", remedy: "raise the limit of open files (ulimit -n)")
    case let code:
      self.init(reason: String(cString: strerror(code)), remedy: "")
    }
  }
}
