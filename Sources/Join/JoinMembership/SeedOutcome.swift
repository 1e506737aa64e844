public import JoinPrimitives

/// A seed with the result of dialing it.
public struct SeedOutcome: Sendable, Hashable {
  /// The result of dialing a seed.
  ///
  /// No future release will add a case, so a `switch` needs no `default`.
  public enum Result: Sendable, Hashable {
    /// A member of the seed's cluster has accepted this node. `name` is the name of the member at the seed's address,
    /// or nil if the driver does not know it.
    case joined(name: String?)
    /// The seed is this node itself.
    case thisNode
    /// This seed was not needed, because enough other members were joined first. It may or may not have been dialed.
    case notNeeded
    /// The port is closed.
    case refused
    /// Nothing accepted the connection before the deadline.
    case timedOut
    /// The seed belongs to a cluster with another key, label or protocol version.
    case otherCluster(reason: String)
    /// The join has failed for any other reason.
    case failed(reason: String)
  }

  /// The seed, with the port that was dialed.
  public let seed: Seed
  /// The result.
  public let result: Result

  /// Creates an outcome.
  public init(seed: Seed, result: Result) {
    self.seed = seed
    self.result = result
  }
}

extension SeedOutcome.Result {
  /// The `reason` of a `failed` result for the error `EHOSTUNREACH`, which has no case of its own. A connection that
  /// firewalld rejects fails with this error.
  package static let noRouteReason: String = "no route to the host"
  /// The beginning of the `reason` for the error `ENETUNREACH`, as for an IPv6 address on a machine without IPv6.
  package static let noNetworkReason: String = "the network is unreachable"

  package var isJoined: Bool { if case .joined = self { true } else { false } }

  /// The cause and the remedy of a failure; empty for other results.
  package var explanation: Explanation { SeedFault(self)?.explanation ?? Explanation("") }
}
