internal import JoinMembership
internal import JoinPrimitives

// The lines of `dkron join-status`.
extension JoinStatus {
  /// The state in one line, with the setting `membership` if it is not `gossip`, and the worst fault.
  package var headline: String {
    let others = peers == 1 ? "1 other live member" : "\(peers) other live members"
    let kind = membership == "gossip" ? "" : ", membership \(membership)"
    let age = membershipError == nil ? "" : " (last known)"
    return "\(node): \(progress), \(others)\(age)\(kind)" + (diagnosis.severity == nil ? "" : "; \(diagnosis.headline)")
  }

  /// The results of the seeds, if the lines of the entries do not show them: saved peers, or seeds without a port.
  package var seedLine: String? { !seeds.isEmpty && entries.allSatisfy { $0.seeds == nil } ? "seeds: \(seeds)" : nil }

  /// The results of the entries that no finding names, at most 41 lines. Many with the same result share a line.
  package var entryLines: [(text: String, hasFailed: Bool)] {
    let named = diagnosis.namedSubjects
    let groups = Dictionary(grouping: entries.indices.filter { !named.contains(entries[$0].entry.excerpt()) }) {
      entries[$0].result
    }
    let lines = groups.values.flatMap { indices in
      guard indices.count > Self.maximumGroup else {
        return indices.map { (index: $0, text: "\(entries[$0].entry): \(result(at: $0))\(age(of: [$0]))") }
      }
      let examples = indices.prefix(Self.exampleCount).map { entries[$0].entry }.joined(separator: ", ")
      let names: String = "\(examples) and \(indices.count - Self.exampleCount) more"
      return [(indices[0], "\(names): \(result(at: indices[0]))\(age(of: indices))")]
    }
    let shown = lines.sorted { $0.index < $1.index }.map {
      (text: $0.text, hasFailed: entries[$0.index].hasFailed == true)
    }
    guard shown.count > Self.maximumLines else { return shown }
    let rest = "\(shown.count - Self.maximumLines) more lines; use --json to see all"
    return shown.prefix(Self.maximumLines) + [(text: rest, hasFailed: false)]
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
