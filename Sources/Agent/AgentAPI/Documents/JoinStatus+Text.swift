internal import JoinPrimitives

// The lines of `dkron join-status`.
extension JoinStatus {
  /// The state in one line, with the setting `membership` if it is not `gossip`, and the number of problems.
  package var headline: String {
    let others = peers == 1 ? "1 other live member" : "\(peers) other live members"
    let kind = membership == "gossip" ? "" : ", membership \(membership)"
    let age = membershipError == nil ? "" : " (last known)"
    let count: Int = problems?.count ?? 0
    let warning: String = count == 0 ? fruitlessEntries : "; \(count) \(count == 1 ? "problem" : "problems")"
    return "\(node): \(progress), \(others)\(age)\(kind)\(warning)"
  }

  /// The end of the headline if this node has joined although some entries lead to no member.
  private var fruitlessEntries: String {
    let count: Int = entries.count { entry in
      let results: Set<String> = Set((entry.seeds ?? [:]).keys)
      let allFail: Bool = !results.isEmpty && results.isSubset(of: ["failed", "refused", "timed_out"])
      return entry.error != nil || entry.found == 0 || allFail
    }
    guard phase == .joined, count > 0 else { return "" }
    return "; \(count) \(count == 1 ? "entry leads" : "entries lead") to no member"
  }

  /// The errors, the results and the hint, without what a problem states.
  package var detailLines: [String] {
    var lines: [String] = [membershipError, addressError].compactMap(\.self).filter(isNew) + entryLines
    // The lines of the entries do not show saved peers or seeds that wait for the join port.
    if !seeds.isEmpty, isNew(seeds), entries.allSatisfy({ $0.seeds == nil }) { lines.append("seeds: \(seeds)") }
    if let hint, isNew(hint) { lines.append("hint: \(hint)") }
    return lines
  }

  private func isNew(_ text: String) -> Bool { problems?.contains { $0.message.contains(text) } != true }

  /// The results of the entries, at most 41 lines. Many entries with the same result share a line.
  package var entryLines: [String] {
    let groups = Dictionary(grouping: entries.indices) { entries[$0].result }
    let lines = groups.values.flatMap { indices in
      guard indices.count > Self.maximumGroup else {
        return indices.map { (index: $0, text: "\(entries[$0].entry): \(result(at: $0))\(age(of: [$0]))") }
      }
      let examples = indices.prefix(Self.exampleCount).map { entries[$0].entry }.joined(separator: ", ")
      let names: String = "\(examples) and \(indices.count - Self.exampleCount) more"
      return [(indices[0], "\(names): \(result(at: indices[0]))\(age(of: indices))")]
    }
    let shown = lines.sorted { $0.index < $1.index }.map(\.text)
    guard shown.count > Self.maximumLines else { return shown }
    return shown.prefix(Self.maximumLines) + ["\(shown.count - Self.maximumLines) more lines; use --json to see all"]
  }

  private func result(at index: Int) -> String { entries[index].shortResult ?? entries[index].result }

  /// Returns the age of the oldest of these results, for the end of a line.
  private func age(of indices: [Int]) -> String {
    indices.compactMap { entries[$0].secondsAgo }.max().map { " (\(GoDuration.format(.seconds($0))) ago)" } ?? ""
  }

  /// The maximum number of entries with the same result that have a line each.
  private static let maximumGroup = 8
  /// The number of entries that a common line names.
  private static let exampleCount = 3
  private static let maximumLines = 40

  private var progress: String {
    if gaveUp { return "\(phase.rawValue), gave up after attempt \(attempt)" }
    switch phase {
    case .standalone: return "standalone, nothing to join"
    case .joined where attempt == 0: return "joined"
    case .trying where attempt == 0: return "trying, before the first attempt"
    case .trying, .alone, .joined, .exhausted: return "\(phase.rawValue), attempt \(attempt)"
    }
  }
}
