package import HashTreeCollections
package import JoinDiscovery
package import JoinMembership
package import JoinPrimitives

/// An event that the retry loop handles. An `Int` value identifies an entry by its index in the list of entries.
package enum RetryJoinEvent: Sendable {
  /// The node has a peers file, which contains this memory. The times in the memory are seconds relative to the start
  /// of the loop.
  case remembered(ClusterMemory)
  /// The loop starts.
  case started
  /// The addresses and the join port of this node, in reply to the action `askLocal`.
  case local(LocalNode)
  /// The lookup of an entry has found a page of seeds.
  case page(Int, [Seed])
  /// The lookup of an entry may be about to request another page of results from a cloud API.
  case pageRequested(Int)
  /// A lookup has ended, after its last page.
  case lookupFinished(Int, EntryReport)
  /// The peers file was read. The list of seeds is empty if the file cannot be used.
  case savedPeers([Seed])
  /// The dial of a seed has ended.
  case seedOutcome(SeedOutcome, JoinVerdict? = nil)
  /// The dial of a seed in a manual join has ended.
  case manualOutcome(SeedOutcome, JoinVerdict)
  /// A probe has ended. `isUp` is true if the seed accepts connections.
  case probeOutcome(Seed, isUp: Bool)
  /// The peers file could not be written.
  case saveFailed
  /// A snapshot of this node and the other live members, which updates what the node remembers. A `members` event
  /// follows.
  case census(Census)
  /// The number of other live members, and their addresses.
  case members(live: Int, at: TreeSet<HostPort> = [])
  /// The membership layer cannot list the members at the moment.
  case membersUnknown
  /// The membership layer is available again, or an obstacle to joining has gone.
  case driverRecovered
  /// A timer has fired.
  case timerFired(RetryJoinTimer)
  /// The configuration was reloaded. The values are the new entries and, optionally, new intervals and limits.
  case reloaded([LoopEntry], RetryJoinConfiguration? = nil)
  /// An operator has started a manual join. A loop that has given up starts again.
  case manualJoin
  /// The agent stops.
  case stopRequested
}

/// Decides which membership events mean that the driver has recovered. The runner reports each such event as
/// `driverRecovered`.
struct RecoveryFilter {
  /// Whether a repeated `available` event counts as a recovery. True if the driver has the capability
  /// `reportsRecovery`.
  let countsRepeats: Bool
  /// Whether the driver is available; nil until the driver first reports its availability.
  var isAvailable: Bool?

  mutating func isRecovery(_ event: MembershipEvent) -> Bool {
    if case .changed = event { return false }
    defer { isAvailable = event == .available }
    return event == .available && (isAvailable == false || isAvailable == true && countsRepeats)
  }
}

/// An action that the retry loop takes.
package enum RetryJoinAction: Sendable, Equatable {
  /// Find out the addresses and the join port of this node.
  case askLocal
  /// Look up the entry with this index.
  case startLookup(Int)
  /// Read the peers file.
  case readSavedPeers
  /// Dial these seeds.
  case dial([Seed])
  /// Find out whether these seeds accept connections.
  case probe([Seed])
  /// Log the result of an attempt.
  case report(AttemptReport)
  /// Log the failures of seeds before the attempt has ended.
  case reportSeeds(SeedCounts, AssumedPort?)
  /// Log those of the entries that have not answered yet.
  case reportSlowLookups([RetryJoinStatus.Entry])
  /// Log that a seed that had been blocked is now joined.
  case reportAwaited(AttemptReport.Peer)
  /// Write the memory to the peers file. `at` is the current time in seconds, on the same scale as the times in the
  /// memory.
  case save(ClusterMemory, at: Int64)
  /// Log a warning.
  case warn(LoopWarning)
  /// Report that the limit on attempts or time is reached. With the policy `exit`, the loop ends with this error.
  case giveUp(RetryJoinExhausted)
}

/// Something that the operator should know, other than the result of a lookup or an attempt.
package enum LoopWarning: Sendable, Equatable {
  case allMembersLost
  case allLookupsPaused(for: Duration)
  /// The service has refused the password of the entry.
  case lookupsPaused(LoopEntry, for: Duration)
  /// A rule blocks the seed for now.
  case blockedSeed(HostPort, SeedFault)
  /// A seed that was blocked has turned out to be in another cluster.
  case awaitedSeedFailed(HostPort, SeedFault)
  /// A joined node has found a seed of another cluster.
  case otherCluster(HostPort, SeedFault)
  /// The node has followed new servers, and has marked these failed members as left.
  case followedNewServers(leaving: [String])
  case clustersMerged(with: [KnownNode])
}
