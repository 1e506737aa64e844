internal import JoinDiscovery
package import JoinPrimitives
package import LocalSystem

/// A resolver that finds addresses in a table instead of DNS.
package final class ScriptedResolver: NameResolver {
  /// The result of a lookup.
  package enum Answer: Sendable {
    /// The name has these addresses.
    case addresses([IPAddress])
    /// The lookup fails.
    case failure(NameResolutionError.Reason)
    /// The lookup does not end until its task is cancelled.
    case hangs
  }

  private let answers: [String: Answer]

  /// Creates a resolver with a result for each name. Other names do not exist.
  package init(_ answers: [String: Answer] = [:]) {
    self.answers = answers
  }

  /// Creates a resolver with the addresses of each name. Other names do not exist.
  package convenience init(addresses: [String: [IPAddress]]) {
    self.init(addresses.mapValues { .addresses($0) })
  }

  package func addresses(
    of name: String, family: IPAddress.Family?, timeout: Duration
  ) async throws(NameResolutionError) -> [IPAddress] {
    switch answers[name] {
    case .addresses(let addresses): return addresses
    case .failure(let reason): throw NameResolutionError(name: name, reason: reason)
    case .hangs:
      await suspendUntilCancelled()
      throw NameResolutionError(name: name, reason: .failed("the lookup was cancelled"))
    case nil: throw NameResolutionError(name: name, reason: .notFound)
    }
  }
}
