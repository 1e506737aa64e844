package import JoinDiscovery
package import JoinPrimitives

/// The result of an attempt. `AttemptLine` puts it into words.
package struct AttemptReport: Sendable, Equatable {
  /// The end of an attempt.
  package enum Conclusion: Sendable, Equatable {
    /// Another live member has accepted this node, this long after the attempt began.
    case joined(after: Duration)
    /// The entries lead to no other node.
    case alone
    /// No member was joined.
    case failed
    /// The end of a rejoin check. The peers are the members that were missing.
    case rejoinChecked
    /// The last seeds of an attempt have a result after its report, and no member was joined.
    case finishedLate
  }

  /// The result of an entry.
  package enum EntryResult: Sendable, Equatable {
    /// The lookup has ended, perhaps with an error.
    case answered(EntryReport)
    /// The entry is held for this time, because of its last error. The error is nil after a reload.
    case held(for: Duration, because: DiscoveryError?)
    /// The lookup runs, and has found this many seeds.
    case running(found: Int)
  }

  /// An entry with its result.
  package struct Entry: Sendable, Equatable {
    /// The entry.
    package let entry: LoopEntry
    /// The result.
    package let result: EntryResult

    /// Creates an entry.
    package init(_ entry: LoopEntry, _ result: EntryResult) {
      self.entry = entry
      self.result = result
    }
  }

  /// A member that was joined through a seed.
  package struct Peer: Sendable, Equatable {
    /// The member's name; nil if the driver does not know it.
    package let name: String?
    /// The address that was dialed.
    package let endpoint: HostPort

    /// Creates a peer.
    package init(name: String?, endpoint: HostPort) {
      self.name = name
      self.endpoint = endpoint
    }
  }

  /// The number of the attempt, from 1; 0 before the first.
  package var number: Int
  /// The end of the attempt.
  package var conclusion: Conclusion
  /// The entries, in the order of the list; empty for `finishedLate`.
  package var entries: [Entry]
  /// The members that were joined through seeds.
  package var peers: [Peer]
  /// The number of other live members.
  package var liveMembers: Int
  /// The results of the seeds.
  package var seeds: SeedCounts
  /// An entry that may need a port.
  var assumedPort: AssumedPort?
  /// Whether a seed has answered, but has another key or cluster.
  var hasOtherCluster: Bool = false
  /// The time until the next attempt; nil if none follows.
  package var nextAttempt: Duration?

  /// Whether all lookups have succeeded, and none has found an address, not even that of this node.
  var findsNothing: Bool {
    !entries.isEmpty
      && entries.allSatisfy { entry in
        if case .answered(let lookup) = entry.result { lookup.error == nil && lookup.found == 0 } else { false }
      }
  }

  /// Whether each entry has found nothing, and its lookup says why.
  var explainsEmptyResults: Bool {
    entries.allSatisfy { entry in
      if case .answered(let lookup) = entry.result { lookup.explanation != nil } else { false }
    }
  }

  /// Creates a report.
  package init(
    number: Int, conclusion: Conclusion, entries: [Entry] = [], peers: [Peer] = [], liveMembers: Int = 0,
    seeds: SeedCounts = SeedCounts(), nextAttempt: Duration? = nil
  ) {
    self.number = number
    self.conclusion = conclusion
    self.entries = entries
    self.peers = peers
    self.liveMembers = liveMembers
    self.seeds = seeds
    self.nextAttempt = nextAttempt
  }
}
