package import JoinPrimitives

/// What the agent would make of some seeds once it has read them all. `doctor` shows this.
package struct JoinForecast: Sendable {
  private let own: ClusterView
  private var terms: JoinTerms
  private var readings: [(seed: HostPort, view: ClusterView)] = []

  package init(own: ClusterView, terms: JoinTerms) {
    self.own = own
    self.terms = terms
  }

  /// Adds what a seed knows; nil if it is down.
  package mutating func add(_ view: ClusterView?, at seed: HostPort) {
    terms.survey.findServers(of: terms.memory) { $0.endpoint == seed }
    guard let view else { return terms.survey.record(ExchangeResult(.refused), of: seed, memory: terms.memory) }
    readings.append((seed, view))
  }

  /// Returns why seeds would not be joined. If it throws, ping those nodes, add their answers, and ask again.
  package func obstacles(answers: [KnownNode: Bool]) throws(RollCall) -> [HostPort: JoinObstacle] {
    var terms: JoinTerms = terms
    for (seed, var verdict) in try verdicts(on: terms, answers) {
      verdict.answer = .wait(.unreadSeeds)
      terms.survey.record(ExchangeResult(.notNeeded, verdict), of: seed, memory: terms.memory)
    }
    return try verdicts(on: terms, answers).compactMapValues { verdict in
      // A lone node is joined after the better seed.
      if case .betterSeed = verdict.obstacle, verdict.side?.isCluster == false { nil } else { verdict.obstacle }
    }
  }

  /// Throws the pings for all seeds together, so that their waits do not add up.
  private func verdicts(on terms: JoinTerms, _ answers: [KnownNode: Bool]) throws(RollCall) -> [HostPort: JoinVerdict] {
    var verdicts: [HostPort: JoinVerdict] = [:]
    var unasked: Set<KnownNode> = []
    for (seed, view) in readings {
      do {
        verdicts[seed] = try JoinDecision.verdict(own: own, seed: view, terms: terms, answers: answers)
      } catch {
        unasked.formUnion(error.nodes)
      }
    }
    guard unasked.isEmpty else { throw RollCall(nodes: unasked.sorted()) }
    return verdicts
  }
}
