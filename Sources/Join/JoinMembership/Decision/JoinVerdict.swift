/// The decision about a seed, and what the retry loop learns from it.
package struct JoinVerdict: Sendable, Equatable {
  package enum Answer: Sendable, Equatable {
    case join
    /// The loop dials the seed again soon, without a lookup.
    case wait(JoinObstacle)
    case refuse(JoinObstacle)
  }

  package var answer: Answer
  /// The name of the seed; nil if it is unknown.
  package var name: String?
  /// Nil for `dkron join`, and if another node has taken the address of a waiting seed.
  package var rule: JoinRule?
  /// The side of the seed; nil if it has no part in the choice among the seeds.
  package var side: SeedSide?
  /// The time after which a waiting seed may be read again, or the longest wait for other seeds.
  package var pause: Duration = .seconds(1)
  /// The nodes of another cluster. Once they are members, the clusters have merged.
  package var strangers: [KnownNode] = []
  /// The number of the `ProgramRun` for which it was made; nil if it holds for any. A sidecar can notice a restart
  /// before the retry loop does, or decide just before one.
  package var run: Int?

  package init(_ answer: Answer, by rule: JoinRule? = nil, name: String? = nil) {
    self.answer = answer
    self.rule = rule
    self.name = name
  }

  /// Lets the seed wait for an unfinished start, a silent server or a name.
  package mutating func wait(for obstacle: JoinObstacle) {
    answer = .wait(obstacle)
    strangers = []
    rule =
      switch obstacle {
      case .startingDkron, .startingAlertmanager: .unfinishedStart
      case .silentServer: .silentServer
      case .duplicateName, .formerOwner: .nameConflict
      default: rule
      }
  }

  package var obstacle: JoinObstacle? {
    switch answer {
    case .join: nil
    case .wait(let obstacle), .refuse(let obstacle): obstacle
    }
  }
}

/// The end of an exchange with one seed.
package struct ExchangeResult: Sendable, Equatable {
  package let result: SeedOutcome.Result
  /// Nil if the exchange has ended before a decision.
  package let verdict: JoinVerdict?

  package init(_ result: SeedOutcome.Result, _ verdict: JoinVerdict? = nil) {
    self.result = result
    self.verdict = verdict
  }
}
