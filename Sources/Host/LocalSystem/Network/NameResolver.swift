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
  package var description: String {
    let servers = configuration?.namedServers ?? "the name servers"
    return switch reason {
    case .notFound where isKnownToServers:
      "\(name) has no address on this machine, although there is one\(askedServers)"
    case .notFound: "\(name) has no address\(askedServers)"
    case .timedOut: "\(name): \(servers) did not answer in time"
    case .busy: "\(name): too many earlier lookups are still waiting for \(servers)"
    case .failed(let message): "\(name): \(message)"
    case .cancelled: "\(name): the lookup was cancelled"
    }
  }

  /// The end of a message that says who was asked. Of several servers, the first one that answers decides.
  package var askedServers: String {
    configuration.map { " at the name server \($0.servers.map(\.description).joined(separator: " or "))" } ?? ""
  }

  /// What the operator can do; empty if the evidence points to nothing.
  package var remedy: String {
    switch reason {
    case .notFound where isKnownToServers: "if this persists, check the line hosts in /etc/nsswitch.conf"
    case .notFound: MissingName(name, configuration: configuration).remedy
    case .failed(let cause):
      MissingName(name, configuration: configuration).remedy(forFailure: cause)
        ?? configuration?.remedyForFailingServers ?? ""
    case .timedOut, .busy: configuration?.remedyForFailingServers ?? ""
    case .cancelled: ""
    }
  }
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
