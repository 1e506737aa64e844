package import Logging

/// The details of an attempt, as a single metadata value of a log event. The text log shows `description`, and the JSON
/// log shows `fields`.
package struct AttemptDetails: CustomStringConvertible, Sendable {
  let report: AttemptReport
  /// The number of preceding attempts that had the same results. If it is set, the details omit the results and the
  /// hint.
  var repeats: Int?
  /// Whether the node has joined only after the attempt had ended, for example because a seed came up in the wait.
  var followsAttempt: Bool = false

  /// The details as text: the `key=value` pairs, followed by the results and the hint.
  package var description: String {
    let results = repeats == nil ? AttemptLine.parts(report) : []
    let facts: String = AttemptLine.facts(report, repeats: repeats, followsAttempt: followsAttempt)
    // `facts` is empty only for a rejoin check that has joined no member.
    return ([facts.isEmpty ? "without finding a new member" : facts] + results).joined(separator: " | ")
  }

  /// The details as structured fields for the JSON log.
  package var fields: Logger.Metadata {
    var fields: Logger.Metadata = ["attempt": .stringConvertible(report.number), "result": "\(report.conclusion.word)"]
    fields["next_attempt_ms"] = report.nextAttempt.map { .stringConvertible($0.milliseconds) }
    if let repeats {
      fields["repeats"] = .stringConvertible(repeats)
      return fields
    }
    if case .joined(let elapsed) = report.conclusion {
      fields["elapsed_ms"] = .stringConvertible(elapsed.milliseconds)
      fields["live_members"] = .stringConvertible(report.liveMembers)
    }
    if !report.peers.isEmpty {
      fields["peers"] = .array(
        report.peers.prefix(AttemptLine.longestList).map { ["name": "\($0.name ?? "")", "address": "\($0.endpoint)"] })
    }
    let entries = AttemptLine.shownEntries(in: report.entries)
    fields["entries"] = .array(
      entries.prefix(AttemptLine.longestList).map {
        ["entry": "\($0.entry.label)", "result": "\(AttemptLine.describe($0.result))"]
      })
    if entries.count > AttemptLine.longestList {
      fields["more_entries"] = .stringConvertible(entries.count - AttemptLine.longestList)
    }
    fields["outcomes"] = .array(report.seeds.outcomes)
    fields["hint"] = AttemptLine.hint(report).map { "\($0)" }
    return fields
  }
}

extension AttemptReport.Conclusion {
  fileprivate var word: String {
    switch self {
    case .joined: "joined"
    case .alone: "alone"
    case .failed: "failed"
    case .finishedLate: "finished_late"
    case .rejoinChecked: "rejoin_check"
    }
  }
}

extension SeedCounts {
  private var counted: [(String, Int)] {
    [
      ("joined", joined), ("not_needed", notNeeded), ("this_node", thisNode), ("waiting_for_join_port", withoutPort),
      ("dialing", open), ("not_dialed", leftOut),
    ]
  }

  private var unreachable: [(String, SeedGroup)] { [("timed_out", timedOut), ("refused", refused)] }

  /// The number of seeds with each result, by the names that the JSON log uses.
  package var counts: [String: Int] {
    let failures = failed.values.reduce(0) { $0 + $1.count }
    let all = counted + unreachable.map { ($0.0, $0.1.count) } + [("failed", failures)]
    return Dictionary(uniqueKeysWithValues: all.filter { $0.1 > 0 })
  }

  /// The results for the JSON log, with one object for each kind of result.
  fileprivate var outcomes: [Logger.MetadataValue] {
    var objects: [Logger.MetadataValue] = []
    for (word, count) in counted where count > 0 {
      objects.append(["outcome": "\(word)", "count": .stringConvertible(count)])
    }
    let groups =
      unreachable.map { ($0.0, $0.1, String?.none) }
      + failed.sorted { $0.key < $1.key }.prefix(AttemptLine.longestList).map { ("failed", $0.value, $0.key) }
    for (word, group, reason) in groups where group.count > 0 {
      var object: Logger.Metadata = [
        "outcome": "\(word)", "count": .stringConvertible(group.count),
        "seeds": .array(group.named.map { "\($0)" }),
      ]
      if let reason { object["reason"] = "\(reason)" }
      objects.append(.dictionary(object))
    }
    return objects
  }
}

extension Duration {
  /// The duration, rounded to whole milliseconds.
  fileprivate var milliseconds: Int { Int((self / .milliseconds(1)).rounded()) }
}
