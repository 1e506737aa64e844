import JoinMembership
package import Logging

/// The details of an attempt, as a single metadata value of a log event. The text log shows `description`, and the JSON
/// log shows `fields`.
package struct AttemptDetails: CustomStringConvertible, Sendable {
  /// The maximum number of items that are shown from a list.
  static let listLimit: Int = 8

  let report: AttemptReport
  /// The number of preceding attempts that had the same results. If it is set, the details omit the results and the
  /// hint.
  var repeats: Int?
  /// Whether the node has joined only after the attempt had ended, for example because a seed came up in the wait.
  var followsAttempt: Bool = false

  /// The `key=value` pairs of the text log, such as `attempt=3 next_attempt=30s`. The causes have lines of their own.
  package var description: String {
    let peers: String? = report.peers.isEmpty ? nil : report.peers.field
    let attempt: String? = report.number > 0 ? "\(report.number)" : nil
    var facts: [(key: String, value: String?)] = [(followsAttempt ? "after_attempt" : "attempt", attempt)]
    switch report.conclusion {
    case .rejoinChecked: facts = [("joined", peers ?? "none")]
    case .joined(let elapsed):
      let members: String? = peers == nil ? "\(report.liveMembers)" : nil
      facts += [("elapsed", elapsed.text), ("live_members", members), ("peers", peers)]
    case .alone, .failed, .finishedLate:
      facts += [
        ("late", report.conclusion == .finishedLate ? "true" : nil), ("repeats", repeats.map(String.init)),
        ("next_attempt", report.nextAttempt?.text ?? "none"),
      ]
    }
    return facts.compactMap { fact in fact.value.map { "\(fact.key)=\($0)" } }.joined(separator: " ")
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
        report.peers.prefix(Self.listLimit).map { ["name": "\($0.name ?? "")", "address": "\($0.endpoint)"] })
    }
    // The results of the seeds already cover an entry that is an IP address.
    let entries = report.entries.filter { $0.source.kind.address == nil || $0.failure != nil }
    fields["entries"] = .array(
      entries.prefix(Self.listLimit).map { ["entry": "\($0.entry)", "result": "\($0.lookupResult)"] })
    if entries.count > Self.listLimit { fields["more_entries"] = .stringConvertible(entries.count - Self.listLimit) }
    fields["outcomes"] = .array(report.seeds.outcomes)
    fields["hint"] = report.hint.map { "\($0)" }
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
    let all = counted + unreachable.map { ($0.0, $0.1.count) } + [("failed", failedCount)]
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
      + rankedFaults.prefix(AttemptDetails.listLimit).map { ("failed", $0.seeds, "\($0.fault.explanation)") }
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
