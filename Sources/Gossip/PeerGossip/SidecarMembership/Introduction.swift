package import GossipCore
package import JoinMembership
package import JoinPrimitives

/// The join that the program would make through one seed, as a value: `step` takes a reply, and returns a request.
///
/// The seed gets the whole state of the program, and the program gets the answer. Both then apply their own checks and
/// rules. Unlike in the program's own join, it learns of no member if the seed has refused it.
///
/// Each read and each join makes the seed send its whole state. So a seed is read again only if that can tell
/// something new, and of several seeds in one cluster, only the first is joined.
package struct Introduction: Sendable {
  package enum Request: Sendable {
    /// Wait until no other introduction has the turn, and then read the program, so that each one checks what the last
    /// one has brought.
    case takeTurn
    case readProgram
    case readSeed
    case ping([KnownNode])
    /// Ask the program, which is this Dkron server, and the seed's servers for their voters.
    case askVoters(of: Member, and: [Member])
    /// Let the program join the seed by itself, so that it ignores earlier events.
    case joinThroughAPI
    /// Send this state as a join. The reply is the state that the seed had before.
    case joinSeed(RemoteState)
    case joinProgram(RemoteState)
    case tellProgram([StreamMessage])
    case finish(ExchangeResult)
  }

  package enum Reply: Sendable {
    case program(ProgramState)
    case seed(RemoteState)
    case answers([KnownNode: PingResult])
    case voters(own: Set<String>, seed: Set<String>)
    case apiFailure(Explanation)
    /// `joinedSeed` is the name of the seed through which this run of the program has joined before.
    case turn(ProgramState, hasWaited: Bool, joinedSeed: String?)
    /// The first input, and the reply to all other requests.
    case done
  }

  /// What the next reply ends.
  private enum Stage: Sendable {
    /// A first decision, so that a seed with silent servers does not keep the others waiting for their turn.
    case survey
    case decision
    case leaves
    case readAfterLeaves
    case apiJoin
    case seedJoin
    case seedCheck(answer: RemoteState)
    case programJoin
    case programCheck
    case intent
    case lastRead
  }

  private let terms: JoinTerms
  /// The name of the seed; nil if it is unknown.
  private let name: String?
  private let replaysEvents: Bool
  private(set) var program: ProgramState
  private var remote: RemoteState
  /// The record that the seed has under the name of the program after a join.
  private var recordAtSeed: NodeState?
  private var stage: Stage = .survey
  private var answers: [KnownNode: PingResult] = [:]
  /// Nil until the servers have been asked.
  private var voters: (own: Set<String>, seed: Set<String>)?
  private var verdict: JoinVerdict = .init(.join)
  private var rounds: Int = 0
  /// The voters of the seed's cluster, if the program is a server whose name was never one of them.
  private(set) var votersBeforeArrival: Set<String>?
  /// The names of the members that the seed has lost. A join does not tell them to the program.
  private(set) var lostNames: Set<String> = []

  /// Creates the introduction to a seed that has been read.
  ///
  /// - Parameter replaysEvents: whether a node may run its handlers for events that are older than its join.
  package init(
    of program: ProgramState, to remote: RemoteState, named name: String?, on terms: JoinTerms,
    replaysEvents: Bool = false
  ) {
    self.replaysEvents = replaysEvents
    self.program = program
    self.remote = remote
    self.name = name
    self.terms = terms
  }

  package mutating func step(_ reply: Reply) -> Request {
    switch reply {
    case .program(let state): program = state
    case .seed(let state): remote = state
    case .answers(let new): answers.merge(new) { $1 }
    case .voters(let own, let seed): voters = (own, seed)
    case .apiFailure(let failure):
      if program.requiresBuiltInJoin(to: remote) { return refuse(.earlierEvents(failure)) }
    case .turn(let state, let hasWaited, let joinedSeed):
      return beginTurn(with: state, hasWaited: hasWaited, after: joinedSeed)
    case .done: break
    }
    switch stage {
    case .survey: return decide() ?? .takeTurn
    case .decision: return decide() ?? abandonFailedMembers() ?? beginJoin()
    case .leaves: return request(.readProgram, ending: .readAfterLeaves)
    case .readAfterLeaves: return beginJoin()
    // The program now ignores the earlier events. It has not checked that the seed has accepted it, so the usual
    // exchange follows.
    case .apiJoin: return joinSeed()
    case .seedJoin:
      recordAtSeed = mayRefuse ? nil : mergedRecord
      return recordAtSeed == nil ? request(.readSeed, ending: .seedCheck(answer: remote)) : joinProgram(with: remote)
    case .seedCheck(let answer):
      recordAtSeed = remote.nodes[program.record.name]
      return joinProgram(with: answer)
    case .programJoin: return request(.readProgram, ending: .programCheck)
    case .programCheck: return confirm()
    // The program is read once more, so that the sidecar knows that it has the intent. If a later read lacks the
    // intent, the program has restarted.
    case .intent: return request(.readProgram, ending: .lastRead)
    case .lastRead: return .finish(ExchangeResult(.joined(name: name), verdict))
    }
  }

  private mutating func request(_ request: Request, ending next: Stage) -> Request {
    stage = next
    return request
  }

  private mutating func beginTurn(with state: ProgramState, hasWaited: Bool, after joinedSeed: String?) -> Request {
    let earlier: ProgramState = exchange(&program, with: state)
    // The terms are those of its earlier run.
    if state.hasRestarted(since: earlier) {
      return .finish(ExchangeResult(.failed(.general("\(state.product.subject) has restarted during the join"))))
    }
    if terms.source != .command, let joinedSeed, hearsOfJoin(through: joinedSeed),
      earlier.otherMembers.allSatisfy(remote.lists), !prefersBuiltInJoin
    {
      return .finish(ExchangeResult(.joined(name: name), JoinVerdict(.join, by: verdict.rule)))
    }
    // A server may have died during the wait.
    answers = answers.filter { $0.value != .answered }
    stage = .decision
    // A ping without an answer takes time too.
    return hasWaited || !answers.isEmpty ? .readSeed : step(.done)
  }

  /// Returns whether gossip from another seed makes this one list the program.
  private func hearsOfJoin(through other: String) -> Bool {
    guard other != name, let seed = name.flatMap({ remote.nodes[$0] }), program.state.lists(seed),
      program.state.nodes[other].map(remote.lists) == true
    else { return false }
    // The other seed may have forgotten a record of an earlier run, which the program has then not outranked.
    return mergedRecord == program.record
  }

  /// Returns nil if the seed may be joined.
  private mutating func decide() -> Request? {
    if name == program.record.name, remote.lists(program.record) { return .finish(ExchangeResult(.thisNode)) }
    if name.map(remote.showsLeave) == true { return .finish(ExchangeResult(.failed(.left))) }
    var own = program.view
    var seed = remote.message.view(of: name)
    lostNames = seed.names.filter { seed.live[$0] == nil }
    if let voters {
      own.raftVoters = voters.own
      seed.raftVoters = voters.seed
      votersBeforeArrival = own.isNewServer(in: seed, remembering: terms.memory) ? voters.seed : nil
    } else if let server = own.node, case let servers = own.serversToAsk(in: seed), !servers.isEmpty {
      return .askVoters(of: server, and: servers)
    }
    do {
      verdict = try JoinDecision.verdict(own: own, seed: seed, terms: terms, answers: answers)
    } catch {
      return answers.count < RollCall.answerLimit ? .ping(error.nodes) : .finish(ExchangeResult(RollCall.tooMany))
    }
    if let obstacle = verdict.obstacle { return finish(with: obstacle) }
    if let node = seed.node, leavesJoinToSeed { return refuse(.seedWouldReplay(node.endpoint)) }
    // It is tried once after each lookup, since some programs free a name early. Others log an error each time.
    return program.formerOwner(at: remote, named: name).flatMap { $0 == terms.lastObstacle ? wait(for: $0) : nil }
  }

  /// Returns nil unless the program follows new servers, and still lists old members as failed.
  private mutating func abandonFailedMembers() -> Request? {
    if verdict.abandonedMembers.isEmpty { return nil }
    return request(.tellProgram(program.state.message.leaveIntents(of: verdict.abandonedMembers)), ending: .leaves)
  }

  private mutating func beginJoin() -> Request {
    prefersBuiltInJoin ? request(.joinThroughAPI, ending: .apiJoin) : joinSeed()
  }

  /// Whether the program may otherwise handle events that the seed's cluster had before the program was a member.
  ///
  /// After a partition, the program has only missed the events, and Serf's own reconnect would deliver them too. But a
  /// program that starts may be known only because another new node has just introduced it.
  private var prefersBuiltInJoin: Bool {
    let isStarting = terms.source == .entry && terms.run.isFirstAttempt
    return !replaysEvents && (isStarting || !program.isKnown(to: remote)) && program.events(in: remote) != .absent
  }

  /// Whether the seed is new, and must join by itself so that it ignores the events of the program's cluster.
  ///
  /// In its first attempt, the program's built-in join would dial the seed too. And a new server cannot find the
  /// clients that have lost theirs.
  private var leavesJoinToSeed: Bool {
    !replaysEvents && terms.source != .command && !terms.run.isFirstAttempt && verdict.rule != .serversLost
      && program.wouldCauseReplay(at: remote)
  }

  private mutating func joinSeed() -> Request {
    rounds += 1
    return request(.joinSeed(program.state), ending: .seedJoin)
  }

  /// The record that the seed keeps if it gets that of the program; nil if it has the name at another address.
  private var mergedRecord: NodeState? {
    guard let former = remote.nodes[program.record.name] else { return program.record }
    guard former.address == program.record.address else { return nil }
    return former.incarnation < program.record.incarnation ? program.record : former
  }

  /// Whether the seed may refuse a free name. Dkron adds no checks to those of memberlist, which compares the versions.
  private var mayRefuse: Bool {
    guard let seed = name.flatMap({ remote.nodes[$0] }) else { return true }
    return Product(of: seed, in: remote) != .dkron || seed.versions != program.record.versions
  }

  private mutating func joinProgram(with answer: RemoteState) -> Request {
    guard recordAtSeed?.address.hasSameEndpoint(as: program.record.address) == true else {
      return refusal(by: "the seed")
    }
    return interruption(by: answer) ?? request(.joinProgram(answer), ending: .programJoin)
  }

  private mutating func confirm() -> Request {
    // A node that gets a record of its last run outranks it with a new one. A second round passes that on.
    if rounds == 1, !(isListedBySeed && isListedByProgram) { return interruption(by: remote) ?? joinSeed() }
    guard recordAtSeed?.state.isDeadOrLeft == false else { return refusal(by: "the seed") }
    guard isListedByProgram else { return refusal(by: program.product.subject) }
    // Serf passes on an intent that is new to it. Only this cancels an earlier intent to leave at all members.
    guard let intent = program.state.message.joinIntent(of: program.record.name) else {
      return .finish(ExchangeResult(.joined(name: name), verdict))
    }
    return request(.tellProgram([intent]), ending: .intent)
  }

  /// All live members stand for a seed whose name is unknown.
  private var isListedByProgram: Bool {
    remote.message.nodes.contains { node in
      (name.map { node.name == $0 } ?? (node.state == .alive && node.name != program.record.name))
        && program.state.lists(node)
    }
  }

  /// Whether the seed has the current record of the program.
  private var isListedBySeed: Bool {
    recordAtSeed.map { $0.state == .alive && $0.incarnation >= program.record.incarnation } == true
  }

  private mutating func interruption(by state: RemoteState) -> Request? {
    if name.map(state.showsLeave) == true { return .finish(ExchangeResult(.failed(.left))) }
    return JoinDecision.interruption(own: program.view, seed: state.message.view(of: name)).map { wait(for: $0) }
  }

  /// Ends a join after which one side does not list the other. Only its own log has the cause.
  private mutating func refusal(by side: String) -> Request {
    if let end = interruption(by: remote) { return end }
    if let obstacle = program.formerOwner(at: remote, named: name) { return wait(for: obstacle) }
    let remedy: String = "see its log, and use seeds of the same program"
    return .finish(ExchangeResult(.otherCluster(.otherCluster("\(side) has refused the join", remedy: remedy))))
  }

  private mutating func wait(for obstacle: JoinObstacle) -> Request {
    verdict.wait(for: obstacle)
    return finish(with: obstacle)
  }

  private mutating func refuse(_ obstacle: JoinObstacle) -> Request {
    verdict.answer = .refuse(obstacle)
    verdict.side = nil
    return finish(with: obstacle)
  }

  private func finish(with obstacle: JoinObstacle) -> Request {
    .finish(ExchangeResult(obstacle.result(side: program.product.subject), verdict))
  }
}
