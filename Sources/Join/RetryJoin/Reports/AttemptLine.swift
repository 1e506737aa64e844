import JoinDiscovery
package import JoinMembership
import JoinPrimitives
import LocalSystem

/// Describes an attempt in one line: the members that were joined, the results of entries and seeds, and the time until
/// the next attempt.
package enum AttemptLine {
  /// The maximum number of items that are shown from a list.
  static let longestList = 8
  private static let shownPeers = 3
  private static let shownReasons = 3

  /// Returns the name of the event, with which the log line starts.
  package static func event(_ report: AttemptReport) -> String {
    switch report.conclusion {
    case .joined: "joined"
    case .alone: "alone"
    case .failed, .finishedLate: "join failed"
    case .rejoinChecked: "entries checked"
    }
  }

  /// Returns the `key=value` pairs of the log line, such as `attempt=3 next_attempt=30s`. `repeats` is the number of
  /// preceding attempts that had the same results.
  static func facts(_ report: AttemptReport, repeats: Int?, followsAttempt: Bool) -> String {
    let attemptKey = followsAttempt ? "after_attempt" : "attempt"
    var facts: [(key: String, value: String?)] = [(attemptKey, report.number > 0 ? "\(report.number)" : nil)]
    switch report.conclusion {
    case .rejoinChecked: facts = [("joined", peers(report.peers))]
    case .joined(let elapsed):
      let members = report.peers.isEmpty ? "\(report.liveMembers)" : nil
      facts += [("elapsed", format(elapsed)), ("live_members", members), ("peers", peers(report.peers))]
    case .alone, .failed, .finishedLate:
      let next = report.nextAttempt.map(format) ?? "none"
      facts += [
        ("late", report.conclusion == .finishedLate ? "true" : nil), ("repeats", repeats.map(String.init)),
        ("next_attempt", next),
      ]
    }
    return facts.compactMap { fact in fact.value.map { "\(fact.key)=\($0)" } }.joined(separator: " ")
  }

  private static func peers(_ peers: [AttemptReport.Peer]) -> String? {
    if peers.isEmpty { return nil }
    let shown = peers.prefix(shownPeers).map { peer in
      let name = peer.name ?? ""
      return (name.isEmpty ? "" : "\(UntrustedText.excerpt(name))@") + "\(peer.endpoint)"
    }
    return (shown + (peers.count > shownPeers ? ["+\(peers.count - shownPeers)"] : [])).joined(separator: ",")
  }

  /// Returns the parts of the log line that follow the `key=value` pairs: the results of the entries and seeds, and the
  /// hint.
  package static func parts(_ report: AttemptReport) -> [String] {
    let entries = shownEntries(in: report.entries)
    var parts = entries.prefix(longestList).map { "\($0.entry.label): \(describe($0.result))" }
    parts += rest(entries.dropFirst(longestList))
    let seeds = describe(report.seeds)
    if !seeds.isEmpty { parts.append("seeds: \(seeds)") }
    if let hint = hint(report) { parts.append("hint: \(hint)") }
    return parts
  }

  /// Returns advice for the operator; nil if no advice is needed.
  ///
  /// The advice has the next step to take, and the remedies for results that do not include their own, such as
  /// `refused`.
  static func hint(_ report: AttemptReport) -> String? {
    switch report.conclusion {
    case .joined, .rejoinChecked: return nil
    case .alone where report.findsNothing:
      if report.explainsEmptyResults { return nil }
      let subject: String = report.entries.count == 1 ? "the source lists" : "the sources list"
      return "\(subject) no node yet, not even this one; if that lasts, check the entries"
    case .alone:
      let hint = Finding.firstNodeHint
      return report.defaults.advice(for: .noOtherNode, after: report.assumedPort.map { "\(hint): \($0.hint)" } ?? hint)
    case .failed, .finishedLate: break
    }
    var hints = seedRemedies(report)
    let defaults: String = report.seeds.hasNoAnswer ? report.defaults.advice(for: .noAnswer) : ""
    if !defaults.isEmpty { hints.append(defaults) }
    if !hints.isEmpty || !report.seeds.failed.isEmpty {
      hints.append("'\(ProgramName.current) doctor' tests all seeds")
    }
    if report.findsNothing, !report.explainsEmptyResults {
      hints.insert("correct the entries, or start the machines that they look for", at: 0)
    }
    return hints.isEmpty ? nil : hints.joined(separator: "; ")
  }

  /// Returns the remedies for seed results that do not include their own, such as `refused`. Each remedy is preceded by
  /// its cause.
  static func seedRemedies(_ report: AttemptReport) -> [String] {
    var remedies = [report.assumedPort?.hint].compactMap(\.self)
    // If a seed has rejected this node, only the remedy in that rejection matters. The other seeds are probably just
    // down.
    if report.hasOtherCluster { return remedies }
    let seeds = report.seeds
    let noRoute = SeedOutcome.Result.noRouteReason
    let results: [(name: String, result: SeedOutcome.Result, seeds: SeedGroup?)] = [
      ("refused", .refused, seeds.refused), ("timed out", .timedOut, seeds.timedOut),
      ("no route", .failed(reason: noRoute), seeds.failed[noRoute]),
    ]
    remedies += results.filter { $0.seeds?.count ?? 0 > 0 }.map { "\($0.name): \($0.result.explanation.remedy)" }
    return remedies
  }

  /// Returns the entries to show. An entry that is an IP address is left out if its lookup succeeded, because the
  /// results of the seeds already cover it.
  static func shownEntries(in entries: [AttemptReport.Entry]) -> [AttemptReport.Entry] {
    entries.filter { entry in
      guard case .answered(let report) = entry.result, report.error == nil else { return true }
      return entry.entry.kind.address == nil
    }
  }

  /// Returns a list of the first three peers, followed by the number of remaining peers.
  static func list(_ peers: [AttemptReport.Peer]) -> String {
    peers.map(describe).abridged(to: shownPeers)
  }

  /// Returns the name of a peer, if it is known, and its address.
  static func describe(_ peer: AttemptReport.Peer) -> String {
    guard let name = peer.name, !name.isEmpty else { return "\(peer.endpoint)" }
    return "\(UntrustedText.excerpt(name)) (\(peer.endpoint))"
  }

  private static func rest(_ entries: some Collection<AttemptReport.Entry>) -> [String] {
    guard !entries.isEmpty else { return [] }
    var found = 0
    var failed = 0
    var unanswered = 0
    for entry in entries {
      switch entry.result {
      case .answered(let report):
        found += report.found
        failed += report.error == nil ? 0 : 1
      case .held, .running: unanswered += 1
      }
    }
    var parts = ["\(found) found"]
    if failed > 0 { parts.append("\(failed) failed") }
    if unanswered > 0 { parts.append("\(unanswered) without an answer") }
    return ["\(entries.count) more \(entries.count == 1 ? "entry" : "entries"): \(parts.joined(separator: ", "))"]
  }
}

// MARK: - Parts

extension AttemptLine {
  /// Describes the result of an entry.
  static func describe(_ result: AttemptReport.EntryResult) -> String {
    switch result {
    case .answered(let report): report.summary
    case .held(let wait, let error?): "failed\(nextLookup(in: wait)): \(error.summary)"
    case .held(let wait, nil): paused(for: wait)
    case .running(found: 0): "no answer yet"
    case .running(let found): "\(found) found, more to come"
    }
  }

  /// Describes the results of seeds. Returns an empty string if there were no seeds.
  static func describe(_ counts: SeedCounts) -> String { describe(counts) { $0 } }

  private static func describe(_ counts: SeedCounts, wordsForCause: (String) -> String?) -> String {
    var texts = [
      counted(counts.joined, "joined"), counted(counts.notNeeded, "not needed"), named(counts.timedOut, "timed out"),
      named(counts.refused, "refused"),
      counted(counts.thisNode, counts.thisNode == 1 ? "is this node" : "are this node"),
      counted(counts.withoutPort, "waiting for the join port (not known yet; set join-port)"),
      counted(counts.open, "still being dialed"),
      counted(counts.leftOut, "not dialed, because an attempt dials at most \(SeedQueue.seedLimit)"),
    ].compactMap(\.self)
    let ranked = counts.failed.sorted { ($1.value.count, $0.key) < ($0.value.count, $1.key) }
    // The reason comes last, because it may be a sentence with a remedy.
    texts += ranked.prefix(shownReasons).map {
      explained("\($0.value.count) failed (\($0.value.words))", by: wordsForCause($0.key))
    }
    let rest = ranked.dropFirst(shownReasons).reduce(0) { $0 + $1.value.count }
    if rest > 0 { texts.append("\(rest) for other reasons") }
    return texts.joined(separator: ", ")
  }

  /// Describes the result of one seed.
  package static func describe(_ result: SeedOutcome.Result) -> String {
    switch result {
    case .joined(let name?): "joined: \(UntrustedText.excerpt(name))"
    case .joined(nil): "joined"
    case .notNeeded: "not needed, others were joined first"
    case .timedOut: "timed out"
    case .refused: "refused"
    case .thisNode: "this node"
    case .otherCluster(let reason), .failed(let reason): "failed: \(reason.isEmpty ? "unknown reason" : reason)"
    }
  }

  /// Describes the last result of an entry for `dkron join-status`.
  package static func describe(_ entry: RetryJoinStatus.Entry) -> String { describe(entry) { $0 } }

  /// Describes the last result of an entry. `wordsForCause` receives each cause of a failure, and returns the text to
  /// show in its place, or nil to omit the cause.
  static func describe(_ entry: RetryJoinStatus.Entry, wordsForCause: (String) -> String?) -> String {
    if let error = entry.error {
      let cause = error.withoutSubject(entry.entry)
      return explained("lookup failed\(nextLookup(in: entry.heldFor))", by: wordsForCause(cause))
    }
    if let wait = entry.heldFor { return paused(for: wait) }
    guard let summary = entry.summary else { return "no answer yet" }
    if entry.found == 0 {
      let words = wordsForCause(summary)
      return words == summary ? summary : explained("nothing found", by: words)
    }
    guard let seeds = entry.seeds else { return "\(summary), not dialed yet" }
    guard let place = entry.kind.address else { return "\(summary): \(describe(seeds, wordsForCause: wordsForCause))" }
    if case .failed(let reason) = seeds.onlyResult { return explained("failed", by: wordsForCause(reason)) }
    // Omit the address from the result, so that `dkron join-status` can combine entries with the same result in one
    // line.
    let port = seeds.refused.named.first?.port ?? seeds.timedOut.named.first?.port
    let words = seeds.onlyResult.map(describe) ?? "being dialed"
    return place.port == nil ? words + (port.map { " at port \($0)" } ?? "") : words
  }

  private static func explained(_ result: String, by cause: String?) -> String {
    cause.map { "\(result): \($0)" } ?? result
  }

  /// Describes an entry whose lookups are still paused after a reload. The reload has discarded the error that caused
  /// the pause.
  private static func paused(for wait: Duration) -> String {
    "paused\(nextLookup(in: wait)): the service has asked for fewer requests"
  }

  private static func nextLookup(in wait: Duration?) -> String {
    guard let wait, wait >= .milliseconds(1) else { return "" }
    return ", next lookup in \(format(wait))"
  }

  private static func counted(_ count: Int, _ words: String) -> String? {
    count > 0 ? "\(count) \(words)" : nil
  }

  private static func named(_ group: SeedGroup, _ words: String) -> String? {
    group.count > 0 ? "\(group.count) \(words) (\(group.words))" : nil
  }

  /// Formats a duration for people, for example `250ms`, `2.3s` or `4m30s`.
  package static func format(_ duration: Duration) -> String {
    let unit: Duration =
      duration < .seconds(1) ? .milliseconds(1) : duration < .seconds(60) ? .milliseconds(100) : .seconds(1)
    let steps = (max(duration, .zero) / unit).rounded()
    return GoDuration.format(unit * Int(steps))
  }
}
