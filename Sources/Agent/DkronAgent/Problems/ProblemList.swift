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

  /// The time without a leader, or without a join, goes on when its cause changes.
  private static let relatedKinds: [Problem.Kind: Problem.Kind] = [
    .noServers: .noLeader, .noLeader: .noServers, .notJoined: .lookupFailed, .lookupFailed: .notJoined,
  ]

  /// The problems that the results of the entries show.
  private static let entryKinds: Set<Problem.Kind> = [.notJoined, .otherCluster, .lookupFailed]

  /// The times by kind and subject.
  private var firstSeen: [Problem.Kind: [[String]: Duration]] = [:]
  private var reported: [Problem.Kind: JoinStatus.Problem] = [:]

  /// The reported problems, the most severe first.
  var current: [JoinStatus.Problem] { Problem.Kind.allCases.compactMap { reported[$0] } }

  /// Returns the reported problems of a node that has joined, without those that its loop has solved since the update.
  func current(afterJoinWith loopProblems: [Problem]) -> [JoinStatus.Problem] {
    let solved: Set<Problem.Kind> = Self.entryKinds.subtracting(loopProblems.map(\.kind))
    return Problem.Kind.allCases.filter { !solved.contains($0) }.compactMap { reported[$0] }
  }

  /// Stores everything that is wrong at a time.
  mutating func update(with problems: [Problem], at now: Duration) -> [Change] {
    let earlier: [Problem.Kind: [[String]: Duration]] = firstSeen
    return Problem.Kind.allCases.compactMap { kind in
      let related: Problem.Kind = Self.relatedKinds[kind] ?? kind
      let found: [(problem: Problem, since: Duration)] = problems.filter { $0.kind == kind }.map {
        ($0, earlier[kind]?[$0.subject] ?? earlier[related]?[$0.subject] ?? now)
      }
      firstSeen[kind] = Dictionary(found.map { ($0.problem.subject, $0.since) }, uniquingKeysWith: min)
      guard
        let (problem, since) = found.first(where: { now - $1 >= $0.delay })
          ?? (reported[kind] == nil ? nil : found.first)
      else { return reported.removeValue(forKey: kind).map(Change.ended) }
      let status = JoinStatus.Problem(
        kind: kind.rawValue, message: UntrustedText.excerpt(problem.message, limit: 4000),
        seconds: Int((now - since).components.seconds))
      return reported.updateValue(status, forKey: kind) == nil ? .began(status) : nil
    }
  }
}
