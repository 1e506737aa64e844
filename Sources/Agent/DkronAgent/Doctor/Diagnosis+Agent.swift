internal import AgentAPI
internal import JoinMembership
internal import JoinPrimitives
internal import LocalSystem

extension Diagnosis {
  /// The agent's problems that the tests of the same settings show in more detail.
  private static let testedKinds: Set<JoinMembership.Problem.Kind?> = [
    .notJoined, .otherCluster, .lookupFailed, .reloadFailed,
  ]

  /// Adds what is wrong with the running agent, unless the tests have already shown it.
  ///
  /// - Parameter isTrial: whether the tests have used other settings or entries than the agent does.
  mutating func add(_ agent: JoinStatus, isTrial: Bool) {
    let isExplained: Bool = !isTrial && !problems.isEmpty
    let lasting: [Problem] = (agent.problems ?? []).map { Problem(kind: $0.kind, message: $0.message) }
    var known: [Problem] = lasting.filter { !isExplained || !Self.testedKinds.contains(.init(rawValue: $0.kind)) }
    if !isExplained, lasting.isEmpty, let obstacle = Self.obstacle(of: agent) { known.append(obstacle) }
    if problems.isEmpty, known.contains(where: { Self.testedKinds.contains(.init(rawValue: $0.kind)) }) {
      let reload: String = "'\(ProgramName.current) reload'"
      warnings.append(
        isTrial
          ? "the tests pass with your settings; give them to the agent, and run \(reload) or restart it"
          : "the tests pass now, but the agent has not tried again since; to let it try at once, run \(reload)")
    }
    let found: Set<String> = Set(problems.map(\.kind))
    problems += known.filter { !found.contains($0.kind) }.map {
      Problem(kind: $0.kind, message: "the running agent reports: \($0.message)")
    }
    if problems.isEmpty, !isTrial, agent.phase == .alone, let hint = agent.hint {
      warnings.append("the entries find only this node; \(hint)")
    }
  }

  /// Adds a warning if the agent lists members as failed. They may have been switched off on purpose.
  mutating func addFailures(among members: [JoinMembership.Member]) {
    let names: [String] = members.filter { $0.status == .failed }.map { String($0.name.prefix(32)) }
    if names.isEmpty { return }
    warnings.append(
      "failed members: \(names.sorted().abridged); start them or check their network, or if they are gone for good, "
        + "run '\(ProgramName.current) force-leave NAME'")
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
