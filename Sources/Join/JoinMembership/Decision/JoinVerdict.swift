/// The decision about a seed, and what the retry loop learns from it.
package struct JoinVerdict: Sendable, Equatable {
  package enum Answer: Sendable, Equatable {
    case join
    /// The seed cannot be joined yet. The retry loop dials it again soon, without a new lookup.
    case wait(JoinObstacle)
    case refuse(JoinObstacle)
  }

  package var answer: Answer
  /// The name of the seed; nil if it is unknown.
  package var name: String?
  /// The rule that made the decision. Nil for a join that `dkron join` has requested, and if another node has taken the
  /// address of a waiting seed.
  package var rule: JoinRule?
  /// A summary of the seed's cluster, for comparing it with other seeds; nil if the seed is not part of that
  /// comparison.
  package var side: SeedSide?
  /// How long to wait before the seed is read again. If the obstacle is `unreadSeeds`, this is instead the maximum time
  /// to wait for the other seeds.
  package var pause: Duration = .seconds(1)
  /// Nodes to remember as belonging to another cluster. If they later appear as members, the two clusters have merged.
  package var strangers: [KnownNode] = []
  /// The names of the failed members that the driver marks as left before it joins, so that nobody dials them again.
  package var abandonedMembers: [String] = []
  /// The value of `JoinTerms.allowsMerge`, which still holds if the seed must wait and is dialed again.
  package var allowsMerge: Bool = false
  /// The `ProgramRun.number` for which this verdict was made; nil if the verdict holds for any run. The number can
  /// differ from the retry loop's: a sidecar may notice a restart of its program first, or decide just before a
  /// restart.
  package var run: Int?

  package init(_ answer: Answer, by rule: JoinRule? = nil, name: String? = nil) {
    self.answer = answer
    self.rule = rule
    self.name = name
  }

  /// Changes the answer to `wait`, and sets the rule that matches the obstacle: an unfinished start, a silent server or
  /// a name conflict.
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

/// The result of a gossip exchange with one seed, together with the verdict about that seed.
package struct ExchangeResult: Sendable, Equatable {
  package let result: DialResult
  /// The decision about the seed; nil if the exchange ended before a decision was made.
  package let verdict: JoinVerdict?

  package init(_ result: DialResult, _ verdict: JoinVerdict? = nil) {
    self.result = result
    self.verdict = verdict
  }
}
