internal import AgentAPI
internal import JoinMembership
internal import LocalSystem

extension DoctorReport {
  /// The agent's faults that show only the result of its last try.
  private static let retriedKinds: Set<Finding.Kind> = [.notJoined, .otherCluster, .lookupFailed, .reloadFailed]

  /// Adds the findings of the running agent.
  ///
  /// - Parameter isTrial: whether the tests have used other settings or entries than the agent does.
  mutating func add(_ agent: JoinStatus, isTrial: Bool) {
    let haveTestsPassed = !findings.contains { $0.severity == .problem }
    var known = agent.shownDiagnosis.findings
    // This command sees by itself that the agent is not in its cluster. So that is a problem, unless a test has one.
    if agent.isOutside, agent.shownDiagnosis.problems.isEmpty, haveTestsPassed || isTrial {
      for index in known.indices
      where known[index].severity == .pending && Finding.Kind.joinObstacles.contains(known[index].kind) {
        known[index].severity = .problem
      }
    }
    findings += known
    if haveTestsPassed, known.contains(where: { $0.severity == .problem && Self.retriedKinds.contains($0.kind) }) {
      let reload = "'\(ProgramName.current) reload'"
      note(
        .agent,
        isTrial
          ? "the tests pass with your settings; give them to the agent, and run \(reload) or restart it"
          : "the tests pass now, but the agent has not tried again since; to let it try at once, run \(reload)")
    }
  }
}
