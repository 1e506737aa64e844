import JoinDiscovery
package import JoinMembership

extension RetryJoinStatus {
  /// The most results that the problem states.
  private static let resultLimit: Int = 4
  /// The most entries that it names for one result.
  private static let nameLimit: Int = 3

  /// The problems that already say why a seed does not accept this node.
  private static let causes: Set<Problem.Kind> = [.otherCluster, .nameConflict, .programStarting]

  /// Returns the problems of the loop and some others, with one more if this node has not joined.
  package func problems(adding others: [Problem]) -> [Problem] {
    let all: [Problem] = others + problems
    guard let joinProblem, !all.contains(where: { Self.causes.contains($0.kind) }) else { return all }
    return all.filter { $0.kind != .lookupFailed } + [joinProblem]
  }

  /// The problem of a node whose entries find nothing, or whose attempts fail. It has the cause of each entry.
  private var joinProblem: Problem? {
    switch phase {
    case .idle, .joined, .stopped: return nil
    case .alone: if seedCounts.thisNode > 0 { return nil }
    // Without this flag, the node has lost a cluster that it had joined, and was told to make no further attempt.
    case .exhausted: if !hasGivenUp { return nil }
    case .attempting, .waiting: break
    }
    let state: String = phase == .alone ? "the entries find no node, not even this one" : "this node cannot join"
    let advice: [String] = phase == .alone ? [] : [hint].compactMap(\.self).map { "Hint: \($0)" }
    return Problem(
      entries.contains(where: \.hasOutage) ? .lookupFailed : .notJoined,
      ([state] + results + advice).joined(separator: ". "),
      // A server that is back at a new address is refused for up to a minute.
      delay: awaitsCluster ? .seconds(120) : .seconds(60), subject: entries.map(\.entry))
  }

  /// The result of each entry. Entries with the same result share it.
  private var results: [String] {
    let texts: [String] = entries.map(AttemptLine.describe)
    let groups: [[Int]] = Dictionary(grouping: entries.indices) { texts[$0] }.values.sorted { $0[0] < $1[0] }
    let shown: [String] = groups.prefix(Self.resultLimit).map { group in
      let names: [String] = group.prefix(Self.nameLimit).map { UntrustedText.excerpt(entries[$0].entry, limit: 200) }
      let others: String = group.count > names.count ? " and \(group.count - names.count) more" : ""
      return "\(group.count == 1 ? "Entry" : "Entries") \(names.joined(separator: ", "))\(others): \(texts[group[0]])"
    }
    let hidden: Int = groups.dropFirst(Self.resultLimit).joined().count
    return hidden == 0 ? shown : shown + ["And \(hidden) more \(hidden == 1 ? "entry" : "entries")"]
  }
}
