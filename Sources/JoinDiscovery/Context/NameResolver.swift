package import JoinPrimitives

/// Resolves host names.
package protocol NameResolver: Sendable {
  /// Returns the addresses of a name without duplicates. If `family` is nil, IPv4 and IPv6 addresses alternate. Throws
  /// if no address is found before the deadline.
  func addresses(
    of name: String, family: IPAddress.Family?, timeout: Duration
  ) async throws(NameResolutionError) -> [IPAddress]
}

/// The error thrown if a host name cannot be resolved.
package struct NameResolutionError: Error, Sendable, Equatable, CustomStringConvertible {
  /// The cause of the error.
  package enum Reason: Error, Equatable {
    /// The name does not exist or has no address.
    case notFound
    /// The name servers did not answer before the deadline.
    case timedOut
    /// Too many earlier lookups are still waiting for name servers.
    case busy
    /// The resolver failed. The string is its error message.
    case failed(String)
    /// The task was cancelled.
    case cancelled
  }

  /// The host name.
  package let name: String
  /// The cause of the error.
  package let reason: Reason

  /// Creates an error.
  package init(name: String, reason: Reason) {
    self.name = name
    self.reason = reason
  }

  /// The name and the cause.
  package var description: String {
    switch reason {
    case .notFound: "\(name) has no address"
    case .timedOut: "\(name): the name servers did not answer in time"
    case .busy: "\(name): too many earlier lookups are still waiting for name servers"
    case .failed(let message): "\(name): \(message)"
    case .cancelled: "\(name): the lookup was cancelled"
    }
  }
}
