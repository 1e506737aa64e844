import JoinDiscovery
package import JoinMembership
import LocalSystem

extension RetryJoinStatus {
  /// The faults that already say why no seed accepts this node.
  private static let obstacles: Set<Finding.Kind> = [.otherCluster, .nameConflict, .program, .programStarting]

  /// Returns `faults`, and the state of the join with the cause of each entry. `others` are those of other modules.
  package func findings(beside others: [Finding] = []) -> [Finding] {
    guard let missingJoin else { return faults + [firstNodeNote, unusedEntriesNote].compactMap(\.self) }
    // The missing join has the failures of the lookups, unless another fault explains it.
    let isExplained = (faults + others).contains { Self.obstacles.contains($0.kind) }
    return isExplained ? faults : faults.filter { $0.kind != .lookupFailed } + [missingJoin]
  }

  /// The finding of a node whose entries find nothing, or whose attempts fail.
  private var missingJoin: Finding? {
    switch phase {
    case .idle, .joined, .stopped: return nil
    case .alone: if seedCounts.thisNode > 0 { return nil }
    case .attempting, .waiting, .exhausted: break
    }
    // The node has lost a cluster that it had joined, and was told to make no further attempt.
    let isAsTold = phase == .exhausted && !hasGivenUp
    let command = ProgramName.current
    let restart = "correct the cause, and run '\(command) reload', or '\(command) join ADDRESS'"
    return Finding(
      entries.contains(where: \.hasOutage) ? .lookupFailed : .notJoined, joinState,
      details: entries.filter { !$0.findsOnlyThisNode }.map(\.detail),
      remedy: portHint ?? (phase == .exhausted ? restart : nil), severity: isAsTold ? .pending : .problem,
      // A server that is back at a new address is refused for up to a minute.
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
      .alone, "the entries find only this node", details: entries.filter(\.isFruitless).map(\.detail), remedy: hint,
      severity: .note, explainedBy: [.notListening, .address])
  }

  /// One entry that works would hide the mistake in another.
  private var unusedEntriesNote: Finding? {
    guard phase == .joined else { return nil }
    let stated = Set(faults.flatMap(\.details).map(\.subject))
    let details = entries.filter(\.isFruitless).map(\.detail).filter { !stated.contains($0.subject) }
    let summary = "\(details.count) \(details.count == 1 ? "entry leads" : "entries lead") to no member"
    return details.isEmpty ? nil : Finding(.unusedEntries, summary, details: details, severity: .note)
  }
}

extension RetryJoinStatus.Entry {
  /// Whether its lookup fails or finds nothing, or none of its seeds can be joined.
  package var isFruitless: Bool {
    if error != nil || found == 0 { return true }
    guard let seeds else { return false }
    let hasFailures = seeds.refused.count + seeds.timedOut.count + seeds.failed.count > 0
    return hasFailures && seeds.joined + seeds.notNeeded + seeds.thisNode + seeds.unfinished == 0
  }

  fileprivate var findsOnlyThisNode: Bool {
    error == nil && seeds.map { $0.thisNode > 0 && $0.possibleMembers == 0 } == true
  }

  /// The last result, with its remedy.
  fileprivate var detail: Finding.Detail {
    if let failure { return Finding.Detail(entry, cause: failure.message, remedy: failure.remedy) }
    let words = AttemptLine.describe(self)
    if heldFor == nil, found == 0 {
      guard let explanation else {
        return Finding.Detail(entry, cause: words, remedy: "correct the entry, or start the nodes that it looks for")
      }
      let end = "; \(explanation)"
      guard words.hasSuffix(end) else { return Finding.Detail(entry, cause: words) }
      return Finding.Detail(entry, cause: String(words.dropLast(end.count)), remedy: explanation)
    }
    guard heldFor == nil, let seeds else { return Finding.Detail(entry, cause: words) }
    if kind.address != nil, let result = seeds.onlyResult, case .failed = result { return result.detail(about: entry) }
    let results: [(count: Int, result: SeedOutcome.Result)] =
      [(seeds.refused.count, .refused), (seeds.timedOut.count, .timedOut)]
      + seeds.failed.map { ($0.value.count, .failed(reason: $0.key)) }
    let remedies = results.filter { $0.count > 0 }.compactMap(\.result.remedy)
    return Finding.Detail(entry, cause: words, remedy: remedies.isEmpty ? nil : remedies.joined(separator: "; "))
  }
}
