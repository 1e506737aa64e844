import JoinMembership
import JoinPrimitives

// Read-only queries about what a search has found so far.
extension Search {
  var hasNoEntries: Bool { entries.all.isEmpty }
  /// Whether all lookups have ended. Retries do not count, because they only test whether an outage is over.
  var hasFinishedLookups: Bool { entries.running.count == entries.retryCount }
  var isRetrying: Bool { entries.retryCount > 0 }
  var hasUnfinishedSeeds: Bool { seeds.hasUnfinishedSeeds }
  var isDialing: Bool { seeds.isDialing }
  var dialedSeeds: Set<Seed> { seeds.dialed }
  var awaitsCluster: Bool { seeds.awaitsCluster }
  var isReadingSavedPeers: Bool { savedPeers == .requested }
  var census: Census { memory.census }

  /// Whether more seeds may be dialed soon, because seeds are queued, a lookup is running, or the peers file is being
  /// read.
  var expectsSeeds: Bool { !entries.running.isEmpty || seeds.hasQueuedSeeds || isReadingSavedPeers }

  /// Whether a lookup is still running, and this search has not requested the saved peers as a fallback yet.
  var needsSavedPeers: Bool { !entries.running.isEmpty && savedPeers == .unused }

  /// Whether the last report was made before all seeds had a result, so that a second report is needed.
  ///
  /// Always false if that report said that the entries find only this node. In that case, only saved peers can still
  /// lack a result, and a failure to reach them would not change the report.
  var hasReportedTooEarly: Bool { lastReport.map { $0.conclusion != .alone && $0.seeds.unfinished > 0 } ?? false }

  func isLookingUp(_ index: Int) -> Bool { entries.running.contains(index) }
  func hasEndedOutage(of index: Int) -> Bool { entries.all[index].hasEndedOutage }

  /// Returns the time until the first entry may be looked up again; nil unless every entry is paused by a `Hold`.
  func remainingHold(at now: Instant) -> Duration? { entries.remainingHold(at: now) }

  /// Returns whether the entries lead to no other node.
  ///
  /// The other nodes may start only after this node is ready, as in a Kubernetes StatefulSet. Until then, their DNS
  /// names do not exist, and nothing listens at the addresses of the saved peers. So neither a missing DNS name nor a
  /// saved peer counts as another node.
  ///
  /// A missing name still counts as a failure if no entry leads to this node, because all names may be wrong. It also
  /// counts as a failure if this is the only attempt, because this node would not notice when the name appears.
  ///
  /// A cloud lists its machines whether or not a node runs on them, so a cloud query should find at least this machine.
  /// Any other source may be empty until this node is ready.
  func findsNoOtherNode(isOnlyAttempt: Bool) -> Bool {
    if entries.all.allSatisfy(\.findsNoMachine) { return false }
    let counts = seeds.countsOfEntries
    guard counts.allSatisfy({ $0.possibleMembers == 0 }), !seeds.awaitsCluster else { return false }
    let acceptsMissingNames = counts.contains { $0.thisNode > 0 } && !isOnlyAttempt && !seeds.hasOtherCluster
    return entries.all.allSatisfy { $0.hasAnswered || acceptsMissingNames && $0.isMissingName }
  }

  /// Returns whether all lookups and dials have ended, and have led to a member, this node or another cluster.
  func hasFoundAnswer(hasMembers: Bool, at now: Instant) -> Bool {
    guard !expectsSeeds, !seeds.hasUnfinishedSeeds, entries.hasAnyAnswered else { return false }
    if hasMembers { return !seeds.awaitsStart(at: now) }
    return !seeds.hasRedials && (seeds.hasFoundThisNode || lastReport?.hasOtherCluster == true)
  }

  // MARK: - The terms of a dial

  /// The join terms that all dials share: what the node remembers, and the current run of its program.
  var terms: JoinTerms {
    var terms = JoinTerms(memory: memory.clusters)
    terms.run = memory.run
    terms.stoppedServers = machineLists.stoppedServers
    return terms
  }

  /// Adds the terms that depend on the seed, and on the state of this search.
  func complete(_ terms: inout JoinTerms, for seed: Seed, at now: Instant) {
    terms.source = seeds.source(of: seed)
    terms.survey = survey
    if terms.source == .memory {
      terms.name = memory.clusters.peerNames[seed.endpoint]
      // A running lookup counts as missing only if it is so slow that the saved peers were requested as a fallback.
      terms.lacksLookup = entries.hasAnyFailed || !entries.running.isEmpty && savedPeers != .unused
    } else {
      // An outdated search may lack seeds too. A rejoin check that began before the program restarted has skipped the
      // seeds that were members then.
      terms.lacksLookup = !entries.haveAllAnswered || isOutdated
    }
    seeds.complete(&terms, for: seed, at: now)
  }

  // MARK: - The status

  /// Returns the faults that the seeds and the lookups show. A seed of another cluster is reported only if it was
  /// dialed within the last `lifetime`.
  func faults(at now: Instant, lifetime: Duration) -> [Finding] {
    seeds.faults(at: now, lifetime: lifetime) + [entries.fault].compactMap(\.self)
  }

  func entryStatus(at now: Instant) -> [RetryJoinStatus.Entry] {
    // An entry that is an IP address counts as joined for as long as a live member has that address.
    var joined = SeedCounts()
    joined.joined = 1
    return entries.all.enumerated().map { index, state in
      let isMember = state.entry.kind.address.map(seeds.isMember) ?? false
      return state.status(seeds: isMember ? joined : seeds.result(of: index), isMember: isMember, at: now)
    }
  }
}
