internal import AgentAPI
internal import JoinMembership

extension Diagnosis {
  /// The agent's problems that say why it has not joined. The tests of the same entries say that in more detail.
  private static let joinKinds: [String] = [JoinMembership.Problem.Kind.notJoined, .otherCluster, .lookupFailed]
    .map(\.rawValue)

  /// Adds what is wrong with the running agent, unless the tests have already shown it.
  ///
  /// - Parameter isTrial: whether the tests have used other settings or entries than the agent does.
  mutating func add(_ agent: JoinStatus, isTrial: Bool) {
    let isExplained: Bool = !isTrial && !problems.isEmpty
    let lasting: [Problem] = (agent.problems ?? []).map { Problem(kind: $0.kind, message: $0.message) }
    var known: [Problem] = lasting.filter { !isExplained || !Self.joinKinds.contains($0.kind) }
    if !isExplained, lasting.isEmpty, let obstacle = Self.obstacle(of: agent) { known.append(obstacle) }
    let found: Set<String> = Set(problems.map(\.kind))
    problems += known.filter { !found.contains($0.kind) }.map {
      Problem(kind: $0.kind, message: "the running agent reports: \($0.message)")
    }
  }

  /// Returns what keeps an agent from its cluster, even if that has not lasted long enough to be a problem there.
  private static func obstacle(of agent: JoinStatus) -> Problem? {
    if let error = agent.membershipError { return Problem(kind: "program", message: error) }
    if let error = agent.addressError { return Problem(kind: "address", message: error) }
    let findsNothing: Bool = agent.phase == .alone && agent.entries.allSatisfy { $0.found == 0 }
    guard !agent.isReady || agent.gaveUp && agent.phase != .joined || findsNothing else { return nil }
    return Problem(
      kind: JoinMembership.Problem.Kind.notJoined.rawValue,
      message: (["it has not joined"] + agent.entryLines).joined(separator: "; "))
  }
}
