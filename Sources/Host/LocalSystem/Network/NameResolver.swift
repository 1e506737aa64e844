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
    /// The name servers are silent, cannot be reached, or answer with an error. `getaddrinfo` does not say which.
    case serverFailure
    /// A name server has answered with this error code, such as `SERVFAIL`.
    case rejected(by: HostPort, code: String)
    /// This process has no descriptor or thread for the lookup.
    case shortage(Shortage)
    /// A multicast query could not be sent. `isForbidden` is true if the system does not permit that.
    case notSent(String, isForbidden: Bool)
    /// The resolver failed. The string is its error message.
    case failed(String)
    /// The task was cancelled.
    case cancelled
  }

  /// The host name.
  package let name: String
  /// The cause of the error.
  package let reason: Reason
  /// The name servers that were asked; nil if they are unknown, or have no part in the failure.
  package var configuration: ResolverConfiguration?
  /// Whether the name servers had an address when they were asked directly.
  var isKnownToServers: Bool = false

  /// Creates an error.
  package init(name: String, reason: Reason, configuration: ResolverConfiguration? = nil) {
    self.name = name
    self.reason = reason
    self.configuration = configuration
  }

  /// Returns whether the names and the reasons of two errors are equal.
  package static func == (left: Self, right: Self) -> Bool { left.name == right.name && left.reason == right.reason }

  /// The name and the cause.
  package var description: String { "\(name): \(cause)" }

  /// What was observed, without the name.
  package var cause: String {
    let servers = configuration?.namedServers ?? "the name servers"
    return switch reason {
    case .notFound where isKnownToServers: "no address on this machine, although there is one\(askedServers)"
    case .notFound: "no address record\(askedServers)"
    case .timedOut: "\(servers) did not answer in time"
    case .busy: "too many earlier lookups are still waiting for \(servers)"
    case .serverFailure: "\(servers) gave no answer, or an error"
    case .rejected(let server, let code): "the name server \(server) answered with \(code)"
    case .shortage(let shortage): shortage.cause
    case .notSent(let cause, _): "cannot send multicast queries: \(cause)"
    case .failed(let message): message
    case .cancelled: "the lookup was cancelled"
    }
  }

  /// The end of a message that says who was asked. Of several servers, the first one that answers decides.
  package var askedServers: String {
    configuration.map { " at the name server \($0.servers.map(\.description).joined(separator: " or "))" } ?? ""
  }

  /// What the operator can do; empty if the evidence points to nothing.
  package var remedy: String {
    let name = MissingName(self.name, configuration: configuration)
    return switch reason {
    case .notFound where isKnownToServers: "check the line hosts in /etc/nsswitch.conf"
    case .notFound: name.remedy
    case .rejected where name.isRejectedIfUnknown: name.remedy
    case .timedOut, .busy, .serverFailure, .rejected, .failed: configuration?.remedyForFailingServers ?? ""
    case .shortage(let shortage): shortage.remedy
    case .notSent(_, isForbidden: true): "allow UDP to port 5353 in the firewall or security policy of this machine"
    case .notSent: "check the network interfaces of this machine"
    case .cancelled: ""
    }
  }
}

extension NameResolutionError.Reason {
  /// Whether a resolver has tried in vain to get an answer, and has neither run out of time nor been canceled.
  package var isFailure: Bool { ![.notFound, .timedOut, .busy, .cancelled].contains(self) }
}

extension ResolverConfiguration {
  fileprivate var remedyForFailingServers: String {
    let check = servers.count == 1 ? "check that server and the path to it" : "check those servers and the path to them"
    return switch origin {
    case .file: "\(check), or correct \(Self.path)"
    case .fallback: "add a line with nameserver to \(Self.path), which has none"
    case .entry: "\(check), or correct resolver="
    }
  }
}
