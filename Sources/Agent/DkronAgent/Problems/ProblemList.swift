internal import AgentAPI
internal import JoinDiscovery
internal import JoinMembership

/// The problems that have lasted long enough to be reported, at most one of each kind.
struct ProblemList: Sendable {
  /// The begin or the end of a problem.
  enum Change: Equatable {
    case began(JoinStatus.Problem)
    case ended(JoinStatus.Problem)
  }

  private var firstSeen: [Problem.Kind: Duration] = [:]
  private var reported: [Problem.Kind: JoinStatus.Problem] = [:]

  /// The reported problems, the most severe first.
  var current: [JoinStatus.Problem] { Problem.Kind.allCases.compactMap { reported[$0] } }

  /// Stores everything that is wrong at a time.
  mutating func update(with problems: [Problem], at now: Duration) -> [Change] {
    Problem.Kind.allCases.compactMap { kind in
      guard let problem = problems.first(where: { $0.kind == kind }) else {
        firstSeen[kind] = nil
        return reported.removeValue(forKey: kind).map(Change.ended)
      }
      let since: Duration = firstSeen[kind] ?? now
      firstSeen[kind] = since
      guard reported[kind] != nil || now - since >= problem.delay else { return nil }
      let status = JoinStatus.Problem(
        kind: kind.rawValue, message: UntrustedText.excerpt(problem.message, limit: 1000),
        seconds: Int((now - since).components.seconds))
      return reported.updateValue(status, forKey: kind) == nil ? .began(status) : nil
    }
  }
}
