package import JoinDiscovery
package import JoinMembership
package import JoinPrimitives

extension RetryJoinStatus {
  /// Returns the findings about joining: the `faults`, and a finding about the state of the join with details for each
  /// entry.
  ///
  /// `others` are the findings of other modules. They are not returned, but may already explain why this node has not
  /// joined.
  package func findings(beside others: [Finding] = []) -> [Finding] {
    guard let missingJoin else { return faults + [firstNodeNote, unusedEntriesNote].compactMap(\.self) }
    // The finding `missingJoin` includes the failed lookups, so they are not listed twice. Leave `missingJoin` out if
    // another fault already explains why this node has not joined.
    let isExplained = (faults + others).contains { $0.kind.has(.replacesMissingJoin) }
    return isExplained ? faults : faults.filter { $0.kind != .lookupFailed } + [missingJoin]
  }

  /// Whether this node has entries, and whether it has joined every seed that they find. If it has not, the entries may
  /// lead to servers that this node has never seen.
  package var entryFacts: LocalFacts.Entries {
    if entries.isEmpty { return .missing }
    let areAllJoined = entries.allSatisfy { entry in
      entry.failure == nil && entry.seeds.map { $0.possibleMembers == $0.joined } == true
    }
    return areAllJoined ? .allJoined : .incomplete
  }

  /// A few failed seeds of each entry, if no entry leads to a member. Nil if any entry works, if no seed has failed, or
  /// if one of the seeds is this node.
  package var seedsIfAllFail: [HostPort]? {
    guard entries.allSatisfy(\.isFruitless), !entries.contains(where: { $0.seeds?.thisNode ?? 0 > 0 }) else {
      return nil
    }
    let seeds = entries.flatMap(\.failedSeeds)
    return seeds.isEmpty ? nil : seeds
  }

  /// The finding that this node has not joined, because its entries find nothing or its attempts fail; nil otherwise.
  private var missingJoin: Finding? {
    switch phase {
    case .idle, .joined, .stopped: return nil
    case .alone: if seedCounts.thisNode > 0 { return nil }
    case .attempting, .waiting, .exhausted: break
    }
    // True if the node has stopped trying without reaching a limit, for example after it has lost a cluster that it
    // joined with the option `join`. That is the configured behavior, so it is not reported as a problem.
    let isAsTold = phase == .exhausted && !hasGivenUp
    let restart = "correct the cause, and run \(SuggestedCommand.text("reload"))"
    var details = entries.filter { !$0.findsOnlyThisNode }.flatMap(\.details)
    // A fault of this node itself can make every seed fail, so mark each detail as being about this node too.
    for index in details.indices { details[index].about += [.program, .ownAddress, .ownName] }
    return Finding(
      entries.contains(where: \.hasOutage) ? .notJoinedAfterOutage : .notJoined, joinState, details: details,
      remedy: portHint ?? (phase == .exhausted ? restart : nil), severity: isAsTold ? .pending : .problem,
      // Wait longer if a cluster is expected to accept this node. A server that returns at a new address is refused for
      // up to a minute.
      delay: awaitsCluster ? .seconds(120) : .seconds(60), topic: entries.map(\.entry))
  }

  private var joinState: String {
    if phase == .alone { return "the entries find no node, not even this one" }
    if hasGivenUp { return "this node has given up joining" }
    return counters.isolations > 0 ? "this node has lost all other members" : "this node has not joined"
  }

  private var firstNodeNote: Finding? {
    guard phase == .alone else { return nil }
    return Finding(
      .alone, Finding.onlyThisNode, details: entries.filter(\.isFruitless).flatMap(\.details),
      remedy: hint, severity: .note, explainedBy: [.notListening, .address], subject: .entries)
  }

  /// A note that lists the entries that lead to no member, although this node has joined. Without the note, one working
  /// entry would hide a mistake in another entry.
  private var unusedEntriesNote: Finding? {
    guard phase == .joined else { return nil }
    let stated = Set(faults.flatMap(\.details).flatMap(\.about))
    let unused = entries.filter { $0.isFruitless && stated.isDisjoint(with: $0.details.flatMap(\.about)) }
    let summary = "\(unused.count) \(unused.count == 1 ? "entry leads" : "entries lead") to no member"
    return unused.isEmpty ? nil : Finding(.unusedEntries, summary, details: unused.flatMap(\.details), severity: .note)
  }
}

extension RetryJoinStatus.Entry {
  /// Whether the entry leads to no member: its lookup fails or finds nothing, or none of its seeds can be joined.
  package var isFruitless: Bool {
    if failure != nil || found == 0 { return true }
    guard let seeds else { return false }
    let hasFailures = seeds.refused.count + seeds.timedOut.count + seeds.failed.count > 0
    return hasFailures && seeds.joined + seeds.notNeeded + seeds.thisNode + seeds.unfinished == 0
  }

  /// A few of the seeds with each fault.
  package var failedSeeds: [HostPort] { seeds?.failures.flatMap(\.seeds.named) ?? [] }

  fileprivate var findsOnlyThisNode: Bool {
    failure == nil && seeds.map { $0.thisNode > 0 && $0.possibleMembers == 0 } == true
  }

  /// Why the entry leads to no member: one detail about its lookup, or one for each of the first seeds that fail.
  fileprivate var details: [Finding.Detail] {
    let subject = Finding.Subject.entry(entry)
    if let explanation = failure?.briefExplanation ?? answer?.emptiness {
      return [Finding.Detail(entry, explanation, about: [subject])]
    }
    guard heldFor == nil, let failures = seeds?.failures, !failures.isEmpty else {
      return [Finding.Detail(entry, cause: result, about: [subject])]
    }
    let details = failures.flatMap { fault, group in
      group.named.flatMap { seed in
        fault.finding(of: source.kind.address == nil ? "\(seed)" : entry, about: [subject, .node(seed)]).details
      }
    }
    // If all seeds are down, the lookup may have seen other addresses.
    let trouble = isFruitless ? Alternative.Trouble(failures.map(\.fault)) : nil
    guard let answer, let advice = trouble.map({ answer.alternatives.advice(for: $0) }), !advice.isEmpty else {
      return details
    }
    return details + [Finding.Detail(entry, cause: answer.summary, remedy: advice, about: details[0].about)]
  }
}

extension Alternative.Trouble {
  /// Creates the trouble that the faults of seeds show; nil unless all those seeds are down.
  package init?(_ faults: [SeedFault]) {
    guard !faults.isEmpty, faults.allSatisfy(\.isDown) else { return nil }
    self = faults.contains(.refused) ? .refusal : .noAnswer
  }
}
