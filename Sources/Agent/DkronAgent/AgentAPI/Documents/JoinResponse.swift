/// The response to `POST /v1/join`: the results of a manual join.
package struct JoinResponse: Codable, Sendable {
  /// The result of one entry.
  package struct Entry: Codable, Sendable {
    /// The entry without secrets.
    package let entry: String
    /// The number of seeds that the lookup found.
    package let found: Int
    /// Whether the lookup failed or timed out.
    package let failed: Bool
    /// The members that accepted this node, each with its `address` and, if it is known, its `name`.
    package let joined: [[String: String]]
    /// The result in one line.
    package let result: String
  }

  /// The name of this node.
  package let node: String
  /// The results, in the order of the request.
  package let entries: [Entry]
  /// Warnings for the operator.
  package let warnings: [String]

  /// Whether this node has joined at least one member.
  package var hasJoined: Bool { entries.contains { !$0.joined.isEmpty } }
  /// Whether a lookup failed and nothing was found.
  package var hasFailedWithoutSeeds: Bool { entries.allSatisfy { $0.found == 0 } && entries.contains(where: \.failed) }
}
