internal import JoinMembership
internal import JoinPrimitives

extension DoctorReport {
  /// Adds the findings of the running agent.
  ///
  /// - Parameters:
  ///   - isTrial: whether the tests used settings or entries that differ from the agent's.
  ///   - hasOtherSettings: whether the tests used settings that differ from the agent's. Entries do not count here.
  mutating func add(_ agent: JoinStatus, isTrial: Bool, hasOtherSettings: Bool = false) {
    let haveTestsPassed = !hasProblem
    // If the tests have read a configuration, they have their own notes about it.
    var known = agent.diagnosis.findings.filter { $0.kind != .configuration || membership == nil }
    // The agent is not in its cluster, but has not reported a problem yet. Turn its pending findings that block the
    // join into problems, unless a test with the agent's own settings and entries has already found a problem.
    if agent.isOutside, agent.diagnosis.problems.isEmpty, haveTestsPassed || isTrial {
      for index in known.indices
      where known[index].severity == .pending && known[index].kind.has(.blocksJoin) {
        known[index].severity = .problem
      }
    }
    let tested = findings.lazy.filter { $0.severity == .problem }.compactMap(\.details.first?.about.first).first
    for index in known.indices {
      let twin: Finding? = findings.first { $0.kind == known[index].kind }
      // JSON has no subjects. So assume that a finding without any is about the same as a test's finding of its kind.
      if let twin, known[index].subject == nil, known[index].about.isEmpty {
        known[index].subject = twin.subject
        known[index].about = twin.about
      }
      if hasOtherSettings, let twin, !twin.about.isEmpty, twin.about == known[index].about {
        // The other settings have the same kind of fault. Without its age, the agent's finding merges into the test's,
        // whose words describe those settings.
        known[index].seconds = nil
      } else if hasOtherSettings {
        // The tests used other settings, so their findings cannot explain the agent's. Clearing the subjects keeps the
        // two from being merged.
        known[index].about = []
      } else if !isTrial, known[index].isMissingJoin, known[index].severity == .pending, let tested {
        // The agent may have no recent result that says why it has not joined. Assume that the cause is the first
        // problem that the tests found.
        known[index].about = [tested]
      }
    }
    findings += known
    if haveTestsPassed, known.contains(where: { $0.severity == .problem && $0.kind.has(.showsLastTry) }) {
      let reload = SuggestedCommand.text("reload")
      if isTrial {
        let remedy = "give them to the agent, and run \(reload), which tells you if they need a restart"
        note(.agent, "the tests pass with your settings", remedy: remedy)
      } else if agent.gaveUp {
        // This note needs no remedy, because the agent's own finding already has one.
        note(.agent, "the tests pass now, but the agent has reached retry-max or retry-deadline")
      } else {
        let remedy = "to let it try at once, run \(reload)"
        note(.agent, "the tests pass now, but the agent has not tried again since", remedy: remedy)
      }
    }
  }
}
