internal import JoinMembership
internal import JoinPrimitives
internal import RetryJoin

extension JoinStatus {
  /// Creates the status of an agent, with its diagnosis.
  init(node: String, membership: String, phase: Phase, seen: Observations, watch: FindingWatch, at now: Duration) {
    let loop = seen.loop
    let diagnosis = watch.diagnosis(of: seen.findings, calmHeadline: "\(node) \(phase.words)", at: now)
    var stated = Set(diagnosis.findings.flatMap(\.shownDetails).joined().flatMap(\.about))
    // While the membership has an error, that is why the seeds fail.
    if seen.membershipError != nil { stated.formUnion(loop?.entries.flatMap(\.failedSeeds).map { .node($0) } ?? []) }
    // The hint for a node that is alone says that this is normal for the first node of a cluster. Leave the hint out if
    // a problem explains why the node is alone.
    let isWronglyAlone = loop?.phase == .alone && !diagnosis.findings.contains { $0.kind == .alone }
    // A node that is alone or has no entries is the first one, and must be ready before the others start.
    let unreachable = phase == .joined && loop?.entries.isEmpty == false ? seen.unreachable : nil
    self.init(
      node: node, membership: membership, phase: phase, attempt: loop?.attempt ?? 0,
      gaveUp: loop.map { $0.phase != .alone && ($0.hasGivenUp || $0.phase == .exhausted) } ?? false,
      peers: loop?.liveMembers ?? 0, entries: loop?.entries.map { Entry($0, stated: stated) } ?? [],
      seeds: loop?.seeds ?? "", hint: isWronglyAlone && diagnosis.severity == .problem ? nil : loop?.hint,
      membershipError: seen.membershipError?.description,
      addressError: seen.addressError?.description ?? unreachable?.message,
      attempts: loop?.attempts.map(Attempt.init) ?? [], problems: Problem.all(in: diagnosis),
      votes: seen.leaderships.map(VoteStatus.init), diagnosis: diagnosis)
  }
}

extension JoinStatus.Phase {
  /// The phrase that follows the node's name in the headline when nothing is wrong.
  fileprivate var words: String {
    switch self {
    case .joined: "has joined"
    case .alone: "found no other member"
    case .standalone: "runs alone"
    case .trying: "is joining"
    case .exhausted: "makes no further attempt to join"
    }
  }
}

extension JoinStatus.Attempt {
  fileprivate init(_ attempt: RetryJoinStatus.Attempt) {
    self.init(
      secondsAgo: Int(attempt.age.components.seconds), number: attempt.number, event: attempt.event,
      details: attempt.details, summary: attempt.summary)
  }
}

extension JoinStatus.Entry {
  /// Creates the status of an entry. `stated` are the subjects whose causes the findings show.
  fileprivate init(_ entry: RetryJoinStatus.Entry, stated: Set<Finding.Subject>) {
    let result: String = entry.result
    let isStated: Bool =
      stated.contains(.entry(entry.entry)) || entry.failedSeeds.contains { stated.contains(.node($0)) }
    let shortResult: String = isStated ? entry.shortResult : result
    self.init(
      entry: entry.entry, result: result, shortResult: shortResult == result ? nil : shortResult, found: entry.found,
      seeds: entry.seeds?.counts, error: entry.error, hasSkippedPages: entry.hasSkippedPages ? true : nil,
      secondsAgo: entry.age.map { Int($0.components.seconds) }, hasFailed: entry.isFruitless)
  }
}

extension VoteStatus {
  init(_ leadership: Leadership) {
    let dead: [JoinMembership.Voter] = leadership.deadVoters
    self.init(
      product: leadership.servers.id.product.label, region: leadership.servers.id.place, checked: leadership.isChecked,
      leaders: leadership.leaders,
      voters: leadership.voters.map { Voter(name: $0.name, address: $0.address, alive: !dead.contains($0)) },
      summary: leadership.summary)
    if leadership.isLeaderUnknown { leaderUnknown = true }
  }
}
