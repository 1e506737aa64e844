package import HashTreeCollections
package import JoinDiscovery
package import JoinMembership
package import JoinPrimitives

/// An event that the retry loop handles. Entries are named by their index in the list.
package enum RetryJoinEvent: Sendable {
  /// The node has a peers file, with this content. Its times count from the start of the loop.
  case remembered(ClusterMemory)
  /// The loop starts.
  case started
  /// The answer to `askLocal`.
  case local(LocalNode)
  /// A lookup has found seeds.
  case page(Int, [Seed])
  /// A lookup may ask a cloud for a further page of its list.
  case pageRequested(Int)
  /// A lookup has ended, after its last page.
  case lookupFinished(Int, EntryReport)
  /// The peers file was read; empty if it cannot be used.
  case savedPeers([Seed])
  /// A dialed seed has a result.
  case seedOutcome(SeedOutcome, JoinVerdict? = nil)
  /// A seed of a manual join has a result.
  case manualOutcome(SeedOutcome, JoinVerdict)
  /// A probed seed accepts connections, or does not.
  case probeOutcome(Seed, isUp: Bool)
  /// The peers file could not be written.
  case saveFailed
  /// The members, for the memory. `members` follows.
  case census(Census)
  /// The number of other live members, and their addresses.
  case members(live: Int, at: TreeSet<HostPort> = [])
  /// The membership layer does not list members at the moment.
  case membersUnknown
  /// The membership layer is available again, or an obstacle to joining has gone.
  case driverRecovered
  /// A timer has fired.
  case timerFired(RetryJoinTimer)
  /// The configuration was reloaded. It contains these entries.
  case reloaded([LoopEntry], RetryJoinConfiguration? = nil)
  /// An operator has started a manual join. A loop that has given up starts again.
  case manualJoin
  /// The agent stops.
  case stopRequested
}

/// Decides which events of a driver become `driverRecovered`.
struct RecoveryFilter {
  /// Whether the driver has the capability `reportsRecovery`.
  let countsRepeats: Bool
  /// Nil before the driver has said either.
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
  /// Log that a blocked seed was joined.
  case reportAwaited(AttemptReport.Peer)
  /// Write the peers file. The number is the present time on the clock of the memory.
  case save(ClusterMemory, at: Int64)
  /// Log a warning.
  case warn(String)
  /// The limit of attempts or time is reached. With the policy `exit`, the loop ends with this error.
  case giveUp(RetryJoinExhausted)
}
