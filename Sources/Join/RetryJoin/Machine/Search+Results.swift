import JoinMembership
import JoinPrimitives

// What a search has found so far. Nothing here changes it.
extension Search {
  var hasNoEntries: Bool { entries.all.isEmpty }
  /// Whether all lookups have ended, except those that only test whether an outage lasts.
  var hasFinishedLookups: Bool { entries.running.count == entries.retryCount }
  var isRetrying: Bool { entries.retryCount > 0 }
  var hasUnfinishedSeeds: Bool { seeds.hasUnfinishedSeeds }
  var isDialing: Bool { seeds.isDialing }
  var dialedSeeds: Set<Seed> { seeds.dialed }
  var awaitsCluster: Bool { seeds.awaitsCluster }
  var isReadingSavedPeers: Bool { savedPeers == .requested }
  var census: Census { memory.census }

  /// Whether more seeds may be dialed soon.
  var expectsSeeds: Bool { !entries.running.isEmpty || seeds.hasQueuedSeeds || isReadingSavedPeers }

  /// Whether a lookup still runs, and the saved peers were not tried instead.
  var needsSavedPeers: Bool { !entries.running.isEmpty && savedPeers == .unused }

  /// Whether the last report lacks the results of some seeds. A node that is alone stays so if its saved peers fail.
  var hasReportedTooEarly: Bool { lastReport.map { $0.conclusion != .alone && $0.seeds.unfinished > 0 } ?? false }

  func isLookingUp(_ index: Int) -> Bool { entries.running.contains(index) }
  func hasEndedOutage(of index: Int) -> Bool { entries.all[index].hasEndedOutage }

  /// Returns the time until the first hold ends; nil unless all entries are held.
  func remainingHold(at now: Instant) -> Duration? { entries.remainingHold(at: now) }

  /// Returns whether the entries lead to no other node.
  ///
  /// The other nodes may start only when this one is ready, as in a StatefulSet of Kubernetes. Until then, their DNS
  /// names do not exist, and nothing listens at the addresses of the saved peers. So neither counts as another node.
  ///
  /// A missing name is still a failure if no entry leads to this node, because all names may be wrong, and if this is
  /// the only attempt, because this node would not notice when the name exists.
  ///
  /// A cloud lists its machines whether or not a node runs on them, so it should list at least this one. Any other
  /// source may be empty until this node is ready.
  func findsNoOtherNode(isOnlyAttempt: Bool) -> Bool {
    if entries.all.allSatisfy(\.findsNoMachine) { return false }
    let counts = seeds.countsOfEntries
    guard counts.possibleMembers == 0, !seeds.awaitsCluster else { return false }
    let acceptsMissingNames = counts.thisNode > 0 && !isOnlyAttempt && !seeds.hasOtherCluster
    return entries.all.allSatisfy { $0.hasAnswered || acceptsMissingNames && $0.isMissingName }
  }

  /// Returns whether all lookups and dials have ended, and have led to a member, this node or another cluster.
  func hasFoundAnswer(hasMembers: Bool, at now: Instant) -> Bool {
    guard !expectsSeeds, !seeds.hasUnfinishedSeeds, entries.hasAnyAnswered else { return false }
    if hasMembers { return !seeds.awaitsStart(at: now) }
    return !seeds.hasRedials && (seeds.hasFoundThisNode || lastReport?.hasOtherCluster == true)
  }

  // MARK: - The terms of a dial

  /// What the node remembers, without what only holds for one dial.
  var terms: JoinTerms {
    var terms = JoinTerms(memory: memory.clusters)
    terms.run = memory.run
    return terms
  }

  func terms(for seed: Seed, at now: Instant) -> JoinTerms {
    var terms = terms
    terms.source = seeds.source(of: seed)
    terms.survey = survey
    if terms.source == .memory {
      terms.name = memory.clusters.peerNames[seed.endpoint]
      // A running lookup counts only once it is so slow that the saved peers were read.
      terms.lacksLookup = entries.hasAnyFailed || !entries.running.isEmpty && savedPeers != .unused
    } else {
      // A check from before a restart of the program has left out the seeds that were members.
      terms.lacksLookup = !entries.haveAllAnswered || isOutdated
    }
    seeds.complete(&terms, for: seed, at: now)
    return terms
  }

  // MARK: - The status

  /// Returns the faults. Another cluster counts if it has been dialed within `lifetime`.
  func faults(at now: Instant, lifetime: Duration) -> [Finding] {
    seeds.faults(at: now, lifetime: lifetime) + [entries.fault].compactMap(\.self)
  }

  func entryStatus(at now: Instant) -> [RetryJoinStatus.Entry] {
    // An address counts as joined while a live member has it.
    var joined = SeedCounts()
    joined.joined = 1
    return entries.all.enumerated().map { index, state in
      let isMember = state.entry.kind.address.map(seeds.isMember) ?? false
      return state.status(seeds: isMember ? joined : seeds.result(of: index), isMember: isMember, at: now)
    }
  }
}
