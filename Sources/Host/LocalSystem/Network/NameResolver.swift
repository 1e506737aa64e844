public import JoinPrimitives

/// Resolves host names.
@_documentation(visibility: internal)
public protocol NameResolver: Sendable {
  /// Returns the addresses of a name without duplicates. If `family` is nil, IPv4 and IPv6 addresses alternate. Throws
  /// if no address is found before the deadline.
  func addresses(
    of name: String, family: IPAddress.Family?, timeout: Duration
  ) async throws(NameResolutionError) -> [IPAddress]

  // Resolvers for the first release implement this one. See the folder Deprecated.

  @available(*, deprecated, message: "use addresses(of:family:timeout:)")
  func addresses(of name: String, deadline: Duration) async throws(NameResolutionError) -> [IPAddress]
}

/// The error thrown if a host name cannot be resolved.
@_documentation(visibility: internal)
public struct NameResolutionError: Error, Sendable, Equatable, CustomStringConvertible {
  /// The cause of the error.
  public enum Reason: Error, Equatable {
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
  public let name: String
  /// The cause of the error.
  public let reason: Reason

  /// Creates an error.
  public init(name: String, reason: Reason) {
    self.name = name
    self.reason = reason
  }

  /// The name and the cause.
  public var description: String {
    switch reason {
    case .notFound: "\(name) has no address"
    case .timedOut: "\(name): the name servers did not answer in time"
    case .busy: "\(name): too many earlier lookups are still waiting for name servers"
    case .failed(let message): "\(name): \(message)"
    case .cancelled: "\(name): the lookup was cancelled"
    }
  }
}
