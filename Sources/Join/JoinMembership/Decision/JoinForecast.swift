package import JoinPrimitives

/// Predicts which seeds the agent would join after reading the state of all of them. `doctor` shows the prediction.
package struct JoinForecast: Sendable {
  private let own: ClusterView
  private var terms: JoinTerms
  private var readings: [(seed: HostPort, view: ClusterView)] = []

  package init(own: ClusterView, terms: JoinTerms) {
    self.own = own
    self.terms = terms
  }

  /// Adds a seed's view of its cluster. Pass nil if the seed is down.
  package mutating func add(_ view: ClusterView?, at seed: HostPort) {
    terms.survey.findServers(of: terms.memory) { $0.endpoint == seed }
    guard let view else { return terms.survey.record(ExchangeResult(.refused), of: seed, memory: terms.memory) }
    readings.append((seed, view))
  }

  /// Returns the obstacle for each seed that would not be joined.
  ///
  /// - Throws: `RollCall` if nodes must be pinged first. Ping them, add the results to `answers`, and call again.
  package func obstacles(answers: [KnownNode: PingResult]) throws(RollCall) -> [HostPort: JoinObstacle] {
    var terms: JoinTerms = terms
    for (seed, var verdict) in try verdicts(on: terms, answers) {
      verdict.answer = .wait(.unreadSeeds)
      terms.survey.record(ExchangeResult(.notNeeded, verdict), of: seed, memory: terms.memory)
    }
    return try verdicts(on: terms, answers).compactMapValues { verdict in
      // A seed that is not in a cluster is only delayed, not refused: it is joined after the better seed.
      if case .betterSeed = verdict.obstacle, verdict.side?.isCluster == false { nil } else { verdict.obstacle }
    }
  }

  /// Returns the verdict for each seed. If pings are needed, throws one `RollCall` for all seeds together, so that the
  /// waits for the pings do not add up.
  private func verdicts(on terms: JoinTerms, _ answers: [KnownNode: PingResult]) throws(RollCall)
    -> [HostPort: JoinVerdict]
  {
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
