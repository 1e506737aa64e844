package import JoinMembership

/// The response to `GET /v1/join`: whether this node has joined a cluster, and the result of each entry.
package struct JoinStatus: Codable, Sendable {
  /// The phase of joining.
  package enum Phase: String, Codable, Sendable {
    /// This node does not try to join: there are no entries, or the agent gave up and keeps running alone.
    case standalone
    /// An attempt is running, or the agent waits for the next one.
    case trying
    /// All lookups succeeded but found no other member, as on the first node of a cluster.
    case alone
    /// At least one other live member has accepted this node.
    case joined
    /// No allowed attempt is left. With `retry-exhausted: continue`, the agent still tries again, but less often.
    case exhausted
  }

  /// The last result of one entry.
  package struct Entry: Codable, Sendable {
    /// The entry without secrets.
    var entry: String
    /// The result in one line.
    package var result: String
    /// The result without the causes that a finding states; nil if it has none of those.
    var shortResult: String?
    /// The number of seeds that the last successful lookup found; nil before the first one.
    package var found: Int?
    /// The number of seeds for each outcome, such as `joined`, `refused`, `timed_out` or `this_node`.
    package var seeds: [String: Int]?
    /// The error of the last lookup, with the remedy.
    package var error: String?
    /// True if the last successful lookup has not read its list to the end, because this node had joined; else nil.
    var hasSkippedPages: Bool?
    /// The age of the result in whole seconds; nil before the first lookup has ended.
    var secondsAgo: Int?
    /// Whether the entry leads to no member: its lookup fails or finds nothing, or none of its seeds can be joined.
    var hasFailed: Bool?
  }

  /// The result of an attempt or rejoin check.
  package struct Attempt: Codable, Sendable, Equatable {
    /// The time since its end, in whole seconds.
    var secondsAgo: Int
    /// The number of the attempt; nil for a rejoin check.
    package var number: Int?
    /// The event, such as `join failed`.
    package var event: String
    /// The fields of its line in the text log.
    package var details: String
    /// The result in a sentence, without causes and remedies.
    package var summary: String
  }

  /// The problems of one kind, as one text.
  package struct Problem: Codable, Sendable, Equatable {
    /// The kind, such as `no_servers`.
    package var kind: String
    /// The cause and the remedy.
    package var message: String
    /// How long it has lasted.
    package var seconds: Int
  }

  /// The name of this node.
  package var node: String
  /// The membership driver.
  package var membership: String
  /// The phase of joining.
  package var phase: Phase
  /// The number of the current or last attempt, from 1; 0 before the first.
  package var attempt: Int
  /// Whether the agent has given up joining.
  package var gaveUp: Bool = false
  /// The number of live members other than this node.
  package var peers: Int
  /// The last result of every entry.
  package var entries: [Entry]
  /// The outcomes of the seeds of the last attempt, grouped by cause; empty if there were none.
  package var seeds: String = ""
  /// The suggested remedy for the last attempt; nil if none is needed, or if the results contain it.
  package var hint: String?
  /// The reason why the members cannot be listed, with the remedy; nil if they can. With it, `peers` is the last known
  /// number.
  package var membershipError: String?
  /// The reason why other members cannot reach this node; nil if no problem is known.
  var addressError: String?
  /// The attempts and rejoin checks of the last hour, the newest first, at most 120.
  package var attempts: [Attempt] = []
  /// The current problems, the most severe first. They do not change `isReady`.
  var problems: [Problem] = []
  /// The votes of Dkron, Consul or Nomad; empty in other clusters.
  package var votes: [VoteStatus] = []
  /// The problems, the pending findings and the notes.
  package var diagnosis: Diagnosis
  /// Whether gossip is encrypted; nil if that is unknown.
  package var encrypted: Bool?
  /// The number of members that this node remembers from its last run; 0 once it has met a member in this one.
  package var formerPeers: Int?

  /// Whether this node can be reached, and has joined or does not have to join.
  package var isReady: Bool {
    guard addressError == nil else { return false }
    return switch phase {
    case .standalone, .alone, .joined: true
    case .trying, .exhausted: false
    }
  }
}
