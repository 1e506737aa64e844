import JoinDiscovery
import JoinMembership
package import JoinPrimitives

/// The result of an attempt or a rejoin check.
package struct AttemptReport: Sendable, Equatable {
  /// How an attempt or a rejoin check ended.
  enum Conclusion: Sendable, Equatable {
    /// Another live member has accepted this node. `after` is the time from the start of the attempt to the join.
    case joined(after: Duration)
    /// The entries lead to no other node.
    case alone
    /// No member was joined.
    case failed
    /// A rejoin check has ended. The `peers` of the report are the members that the check has joined.
    case rejoinChecked
    /// The remaining dials of an attempt ended after the attempt was reported, and none of them joined a member.
    case finishedLate
  }

  /// A member that was joined through a seed.
  package struct Peer: Sendable, Equatable {
    /// The member's name; nil if the driver does not know it.
    package let name: String?
    /// The address that was dialed.
    package let endpoint: HostPort
  }

  /// The number of the attempt, starting at 1; 0 before the first attempt.
  package var number: Int
  /// How the attempt ended.
  var conclusion: Conclusion
  /// The entries, in the order of the list; empty for `finishedLate`.
  package var entries: [RetryJoinStatus.Entry] = []
  /// The members that were joined through seeds.
  var peers: [Peer] = []
  /// The number of other live members.
  var liveMembers: Int = 0
  /// The results of the seeds.
  package var seeds: SeedCounts = .init()
  /// An entry that may be missing a port, because its seeds were dialed at this node's own port without success.
  var assumedPort: AssumedPort?
  /// Whether a seed has answered, but uses a different gossip key or belongs to another cluster.
  var hasOtherCluster: Bool = false
  /// The time until the next attempt; nil if none follows.
  var nextAttempt: Duration?

  /// Whether all lookups have succeeded without finding any address, not even the address of this node.
  var findsNothing: Bool { !entries.isEmpty && entries.allSatisfy { $0.failure == nil && $0.found == 0 } }

  /// The name of the event in the log.
  var event: String {
    switch conclusion {
    case .joined: "joined"
    case .alone: "alone"
    case .failed, .finishedLate: "join failed"
    case .rejoinChecked: "entries checked"
    }
  }

  /// The result in a sentence for the status page, which shows the causes and remedies elsewhere.
  var sentence: String {
    switch conclusion {
    case .joined: peers.isEmpty ? "Another member joined this node." : "Joined \(peers.text)."
    case .alone: findsNothing ? "Found no node, not even this one." : "Found only this node."
    case .failed, .finishedLate: "Could not join\(findsNothing ? ": the entries found no node" : failures)."
    case .rejoinChecked: "Checked the entries, and joined \(peers.isEmpty ? "no new member" : peers.text)\(failures)."
    }
  }

  /// The end of `sentence`: how many lookups have failed, and what the seeds have answered if any has failed.
  private var failures: String {
    func lookups(_ count: Int, _ words: String) -> String? {
      count == 0 ? nil : "\(count) \(count == 1 ? "lookup" : "lookups") \(words)"
    }
    let clauses = [
      lookups(entries.count { $0.failure != nil || $0.heldFor != nil }, "failed"),
      lookups(entries.count { $0.isRunning && $0.failure == nil }, "had not ended"),
      seeds.failures.isEmpty && seeds.unfinished == 0 ? nil : "of the seeds, \(seeds.text(withCauses: false))",
    ].compactMap(\.self)
    return clauses.isEmpty ? "" : ": \(clauses.joined(separator: "; "))"
  }

  /// The next step for the operator; nil if none is needed, or if the results of the lookups have their own remedies.
  var hint: String? {
    switch conclusion {
    case .joined, .rejoinChecked: return nil
    case .alone:
      if findsNothing { return nil }
      let alternatives = entries.flatMap { $0.answer?.alternatives ?? [] }
      return assumedPort?.hint ?? alternatives.advice(for: .noOtherNode, after: Finding.firstNodeHint)
    case .failed, .finishedLate:
      // If a seed has rejected this node, the other seeds are probably just down.
      let faults = seeds.failures.map(\.fault)
      let hint = (faults.first { !$0.isDown } ?? faults.first)?.hint(with: assumedPort)
      return hint == "" ? nil : hint
    }
  }
}
