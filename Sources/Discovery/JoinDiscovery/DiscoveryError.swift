package import JoinPrimitives
package import LocalSystem

/// An error from a lookup: what failed, why, and how the operator can correct it.
public struct DiscoveryError: Error, Sendable, Equatable, CustomStringConvertible {
  /// The kind of failure. It decides when a node that joins a cluster looks up the entry again.
  ///
  /// The cases are final: no release adds one, so a `switch` needs no `default`.
  public enum Code: Sendable, Hashable {
    /// An option, a variable, a file or a setting in the cloud is wrong. Another attempt cannot succeed until it is
    /// corrected.
    case configuration
    /// No credentials were found, or they cannot be read.
    case noCredentials
    /// The service refused the credentials, or they lack a permission (usually HTTP status 401 or 403). A node tries
    /// again as after any other failure, but waits at least five minutes if a password was refused. A password is that
    /// of Basic authentication, or a secret option with `pass` in its key.
    case denied
    /// The service received too many requests. The next attempt follows after a random delay of up to a minute, but
    /// not before `retryAfter`.
    case throttled
    /// A name cannot be resolved, a connection fails, or an `@env:` or `@file:` reference cannot be read. If the
    /// reference is for a secret option, the code is `noCredentials`.
    case unreachable
    /// The proxy refused the connection or failed. If it refused a password, a node waits at least five minutes.
    case proxy
    /// The deadline has passed.
    case timedOut
    /// The lookup was cancelled.
    case cancelled
    /// The response is invalid, exceeds a limit or has an unexpected HTTP status.
    case badResponse
    /// The service failed (usually HTTP status 5xx).
    case serverFault
  }

  /// The kind of failure.
  public let code: Code
  /// The provider's name, `dns` for name resolution, `template` for address templates, or `entry` if the entry names no
  /// provider.
  public let provider: String
  /// The failure and its cause, without secrets.
  public var message: String { notes.isEmpty ? cause : "\(cause) (\(notes.joined(separator: "; ")))" }
  /// The failure in a few words. The log and `join-status` show it in place of `message`.
  package var cause: String
  /// The rest of the account, such as each source of credentials that was tried.
  package var notes: [String] = []
  /// The remedy for the operator; empty if the evidence points to none.
  public package(set) var remedy: String
  /// How long to wait before the next request; nil if the service did not say.
  public let retryAfter: Duration?
  /// The error response of the service; nil if it sent none. Only the provider can read it: it may contain secrets, so
  /// the lookup removes it from the error.
  package var response: ErrorResponse?
  /// The status of `response`, which the lookup keeps.
  package var status: Int?
  /// Whether the service refused the credentials themselves. A retry with new ones may succeed.
  package var refusesCredentials = false
  /// Whether a service or proxy has refused a password, so that more attempts could lock an account. The code can be
  /// any. To add to the message of an error, change a copy, which keeps this.
  package var mayLockAccount = false
  /// Whether the service had accepted the password before this error.
  package var followsLogin: Bool = false
  /// Whether a DNS name does not exist or has no address.
  package var isMissingName = false
  /// Whether a metadata service has shown that this machine is not in the provider's cloud.
  package var isOutsideCloud: Bool = false
  /// Whether no connection to the service was established, so that it has got nothing.
  package var isBeforeConnection: Bool = false
  /// The value that a header cannot carry. The lookup names the option or variable that it comes from, and removes it.
  package var invalidHeaderValue: Secret?

  /// Creates an error.
  ///
  /// - Parameters:
  ///   - code: The kind of failure.
  ///   - provider: The name of the provider.
  ///   - message: The failure and its cause. Pass text from a server through ``UntrustedText`` first.
  ///   - remedy: The action that corrects the failure; empty if the evidence points to none.
  ///   - retryAfter: How long to wait before the next request; nil if the service did not say.
  public init(
    _ code: Code, in provider: String, _ message: String, remedy: String, retryAfter: Duration? = nil
  ) {
    self.code = code
    self.provider = provider
    cause = message
    self.remedy = remedy
    self.retryAfter = retryAfter
  }

  /// Returns whether the public properties of two errors are equal.
  public static func == (left: Self, right: Self) -> Bool {
    left.code == right.code && left.provider == right.provider && left.message == right.message
      && left.remedy == right.remedy && left.retryAfter == right.retryAfter
  }

  /// The provider, message and remedy on one line.
  public var description: String { "\(provider): \(summary)" }

  /// The message and the remedy on one line.
  package var summary: String { explanation.description }

  package var explanation: Explanation { Explanation(message, remedy: remedy) }

  /// The cause and the remedy, without the notes.
  package var briefExplanation: Explanation { Explanation(cause, remedy: remedy) }

  /// Returns this error with further notes.
  package func noting(_ notes: [String]) -> DiscoveryError {
    var error = self
    error.notes += notes
    return error
  }

  /// Returns whether an error repeats an earlier one. The words of an error response do not count, because they may
  /// contain the ID of the request.
  package func repeats(_ earlier: DiscoveryError) -> Bool {
    guard code == earlier.code, status == earlier.status else { return false }
    return status == nil ? briefExplanation == earlier.briefExplanation : remedy == earlier.remedy
  }
}

extension DiscoveryError {
  /// Creates the error of a lookup that could not resolve a name. `source` is the provider, or `dns` for a host.
  package init(_ error: NameResolutionError, in source: String) {
    let code: Code =
      switch error.reason {
      case .timedOut: .timedOut
      case .cancelled: .cancelled
      default: .unreachable
      }
    self.init(code, in: source, error.description, remedy: error.remedy)
    isMissingName = error.reason == .notFound
  }

  /// Creates the error of an entry that is a host name. Its cause does not repeat that name.
  init(ofHostEntry error: NameResolutionError) {
    self.init(error, in: "dns")
    cause = error.cause
    if isMissingName { notes = ["SRV records were not looked up: provider=dns type=srv reads those"] }
  }
}
