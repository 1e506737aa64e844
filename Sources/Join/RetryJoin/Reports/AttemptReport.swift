package import JoinDiscovery
package import JoinPrimitives

/// The result of an attempt or a rejoin check. `AttemptLine` formats it for the log.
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

  /// The result of an entry.
  package enum EntryResult: Sendable, Equatable {
    /// The lookup has ended, perhaps with an error.
    case answered(EntryReport)
    /// The lookups of the entry are paused for the given time, because of its last error. The error is nil after a
    /// reload.
    case held(for: Duration, because: DiscoveryError?)
    /// The lookup is still running, and has found `found` seeds so far.
    case running(found: Int)
  }

  /// An entry with its result.
  package struct Entry: Sendable, Equatable {
    /// The entry.
    package let entry: LoopEntry
    /// The result.
    package let result: EntryResult

    /// Creates an entry.
    init(_ entry: LoopEntry, _ result: EntryResult) {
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
  }

  /// The number of the attempt, starting at 1; 0 before the first attempt.
  package var number: Int
  /// How the attempt ended.
  var conclusion: Conclusion
  /// The entries, in the order of the list; empty for `finishedLate`.
  package var entries: [Entry] = []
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
  var findsNothing: Bool {
    !entries.isEmpty
      && entries.allSatisfy { entry in
        if case .answered(let lookup) = entry.result { lookup.error == nil && lookup.found == 0 } else { false }
      }
  }

  /// The defaults that have decided the results of the lookups.
  var defaults: [UsedDefault] {
    entries.flatMap { entry -> [UsedDefault] in
      if case .answered(let lookup) = entry.result { lookup.defaults } else { [] }
    }
  }

  /// Whether every lookup has ended with an explanation of why it found nothing.
  var explainsEmptyResults: Bool {
    entries.allSatisfy { entry in
      if case .answered(let lookup) = entry.result { lookup.explanation != nil } else { false }
    }
  }
}
