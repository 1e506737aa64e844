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
  /// The result with the code and the facts of a failure.
  package let dialResult: DialResult

  /// The result.
  public var result: Result {
    switch dialResult {
    case .joined(let name): .joined(name: name)
    case .thisNode: .thisNode
    case .notNeeded: .notNeeded
    case .refused: .refused
    case .timedOut: .timedOut
    case .otherCluster(let fault): .otherCluster(reason: fault.explanation.description)
    case .failed(let fault): .failed(reason: fault.explanation.description)
    }
  }

  /// Creates an outcome.
  public init(seed: Seed, result: Result) {
    self.seed = seed
    dialResult =
      switch result {
      case .joined(let name): .joined(name: name)
      case .thisNode: .thisNode
      case .notNeeded: .notNeeded
      case .refused: .refused
      case .timedOut: .timedOut
      case .otherCluster(let reason): .otherCluster(.otherCluster(reason))
      case .failed(let reason): .failed(.general(reason))
      }
  }

  package init(_ seed: Seed, _ result: DialResult) {
    self.seed = seed
    dialResult = result
  }

  /// Returns whether the seeds and the results of two outcomes are equal.
  public static func == (left: Self, right: Self) -> Bool { left.seed == right.seed && left.result == right.result }

  /// Hashes the seed.
  public func hash(into hasher: inout Hasher) { hasher.combine(seed) }
}

/// The result of dialing a seed. Unlike in `SeedOutcome.Result`, a failure is a value, and not a text.
package enum DialResult: Sendable, Hashable {
  case joined(name: String?)
  case thisNode
  case notNeeded
  case refused
  case timedOut
  // A search keeps the results of up to 200,000 seeds, so the large faults are stored elsewhere.
  indirect case otherCluster(SeedFault)
  indirect case failed(SeedFault)

  package var isJoined: Bool { if case .joined = self { true } else { false } }

  /// What is wrong with the seed; nil if the dial has not failed.
  package var fault: SeedFault? {
    switch self {
    case .joined, .notNeeded, .thisNode: nil
    case .refused: .refused
    case .timedOut: .timedOut
    case .otherCluster(let fault), .failed(let fault): fault
    }
  }
}
