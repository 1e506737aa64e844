package import GossipCore
package import JoinMembership
internal import JoinPrimitives

/// Decides when a sidecar reads its program, what that shows, and which members it contacts.
///
/// It takes an event and the time, and returns actions. It keeps no seeds: those belong to the retry loop.
package struct SidecarStateMachine: Sendable {
  package enum Event: Sendable {
    /// A `pause` has passed.
    case tick
    /// The requests of a tick have ended.
    case tickEnded
    case read(ProgramState)
    case readFailed(MembershipError)
    /// `socket` identifies the program's socket if that is on this machine.
    case checked(isSilent: Bool, socket: Int?)
    case joinRequested
    case introductionBegan
    case introductionEnded(ExchangeResult)
    /// The state of the member of `readMember`; nil if it has sent none.
    case memberRead(RemoteState?)
    case membersPinged(Reachability.Round, by: ProgramState)
  }

  package enum Action: Sendable {
    case readProgram
    /// Find the program's socket, and with `sendsPing` also whether it answers.
    case checkProgram(ProgramState, sendsPing: Bool)
    /// Find out whether a member lists the program.
    case readMember(NodeState, ProgramState)
    case introduce(PeerAddress, JoinTerms)
    /// Let the program ping these members.
    case pingMembers([NodeState], ProgramState)
    case emit(MembershipEvent)
    case reportProgram(ProgramState, hasRestarted: Bool)
    case reportFailure(MembershipError)
    /// The program has members, but cannot be introduced to this one.
    case reportIncompleteJoin(PeerAddress)
  }

  /// An introduction to a random member, which is repeated until it succeeds.
  private struct OwedJoin: Sendable {
    var due: Duration
    var tries: Int = 0
  }

  package static let tick: Duration = .seconds(1)
  private static let shortestPause: Duration = .milliseconds(50)
  /// The time between two pings of a program on this machine. Its socket shows an end or a restart much more cheaply.
  private static let pingInterval: Duration = .seconds(5)
  /// The wait for a join after the program was found. Usually, the retry loop has joined by then.
  private static let waitAfterStart: Duration = .seconds(1)
  /// The wait after an intent that the sidecar has not sent. It may be from an earlier run, of which a member has told
  /// the program. But it may also begin a leave, which a join would cancel, and which ends within this time.
  private static let waitAfterIntent: Duration = .seconds(9)

  /// The result of the last read that has succeeded.
  package private(set) var program: ProgramState?
  /// The error of the last read, if that has failed.
  package private(set) var failure: MembershipError?
  /// Whether a member has listed the program at its present address.
  package private(set) var isAccepted: Bool = false
  /// How many starts of the program the sidecar has seen. One that has met nobody yet counts as just started.
  package private(set) var programStarts: Int = 0
  /// The starts for the diagnosis. Unlike `programStarts`, it has only those for which there is evidence.
  private(set) var recentStarts: RecentStarts = .init()
  private(set) var table: ProgramMembers = .init()
  /// The other live members that can be asked.
  private var contacts: [NodeState] = []
  private(set) var isStarting: Bool = false
  /// When the program was first found absent, or first found starting.
  private var waitingSince: Duration = .zero
  private var nextRead: Duration = .zero
  private var nextPing: Duration = .zero
  private var socket: Int?
  /// Whether the sidecar only shows the members. The first request for a join ends this.
  private var isPassive: Bool
  private var lastSeed: String?
  private var openIntroductions: Int = 0
  /// Members can reach a restarted program before the sidecar does. The retry loop then has no seed to dial, but the
  /// program may lack their state, and they may list it as leaving. Nil once it has joined.
  private var owedJoin: OwedJoin?
  /// When a member is asked whether it lists the program; nil while that runs.
  private var nextMemberRead: Duration? = .zero
  private var memberReads: Int = 0
  private(set) var reachability: Reachability = .init()
  private var isPingingMembers: Bool = false
  private var random: SeededGenerator

  package init(isPassive: Bool, seed: UInt64) {
    self.isPassive = isPassive
    random = SeededGenerator(seed: seed)
  }

  /// The members of the last read, sorted by name.
  package var members: [Member] { table.all.sorted { $0.name < $1.name } }
  var localMember: Member? { program.flatMap { table[$0.record.name] } }

  /// The members of the last read, with those of which only the names are known; nil if it has failed.
  package var view: ClusterView? {
    guard let program, failure == nil else { return nil }
    let serf: (times: [String: UInt64], left: Set<String>) = program.state.serfMembers ?? ([:], [])
    var view = ClusterView(table.all, otherNames: serf.times.keys, of: program.record.name)
    view.leavers.formUnion(serf.left)
    return view
  }

  /// Returns the time until the next tick.
  ///
  /// A program that has just gone or is starting will probably be ready soon, and gets no work until it is joined. So
  /// the pause is a tenth of the wait so far, which adds about 30 reads to its first ten seconds.
  func pause(at now: Duration) -> Duration {
    guard failure?.code == .unavailable else { return Self.tick }
    return min(max((now - waitingSince) / 10, Self.shortestPause), Self.tick)
  }

  /// The name of the seed that was joined last, unless something has happened that needs another join.
  package var joinedSeed: String? { isAccepted && owedJoin == nil ? lastSeed : nil }

  /// Returns the result of a seed that need not be read again: it has waited for a join that has brought its cluster.
  package func knownResult(of seed: PeerAddress, on terms: JoinTerms) -> ExchangeResult? {
    let wasPostponed: Bool = terms.source == .entry && !terms.mayPostpone && terms.wait == nil
    guard wasPostponed, let servers = terms.survey.newCluster(at: seed.endpoint),
      servers.contains(where: { $0.name == joinedSeed }),
      servers.allSatisfy({ table[$0.name]?.isLive == true && table[$0.name]?.endpoint == $0.endpoint })
    else { return nil }
    return servers.first { $0.endpoint == seed.endpoint }.map { ExchangeResult(.joined(name: $0.name)) }
  }

  /// Returns the terms for the present run of the program, of whose start the retry loop may not have heard yet.
  package func current(_ terms: JoinTerms) -> JoinTerms {
    guard terms.run.number < programStarts else { return terms }
    var terms: JoinTerms = terms
    terms.run = ProgramRun(number: programStarts)
    // A waiting seed is dialed by itself, and no other one has been read for this run.
    if terms.source == .entry, !terms.mayPostpone { terms.lacksLookup = true }
    return terms
  }

  package mutating func handle(_ event: Event, now: Duration) -> [Action] {
    switch event {
    case .tick:
      if now + Self.tick > nextRead { return [.readProgram] }
      guard let program, failure == nil else { break }
      let sendsPing: Bool = socket == nil || now >= nextPing
      if sendsPing { nextPing = now + Self.pingInterval }
      return [.checkProgram(program, sendsPing: sendsPing)]
    case .tickEnded: if let program, failure == nil { return contactMembers(of: program, now) }
    case .read(let state): return state.startError.map { record($0, isStarting: true, now) } ?? record(state, now)
    case .readFailed(let error): return record(error, isStarting: false, now)
    case .checked(let isSilent, let new):
      if exchange(&socket, with: new) ?? new != new || isSilent { return [.readProgram] }
    case .joinRequested: isPassive = false
    case .introductionBegan: openIntroductions += 1
    case .introductionEnded(let exchange):
      openIntroductions -= 1
      guard case .joined(let name) = exchange.result else { break }
      lastSeed = name
      owedJoin = nil
      return accept()
    case .memberRead(let state):
      // A name is free after about 30 s. Later, a member that refuses the program is asked less and less often.
      memberReads += 1
      let pause: Duration = memberReads > 45 ? .seconds(min(memberReads - 45, 30)) : .zero
      nextMemberRead = now + (state?.readInterval ?? Self.tick) - Self.tick + pause
      if let program, state?.lists(program.record) == true { return accept() }
    case .membersPinged(let round, let earlier):
      isPingingMembers = false
      // A program that has stopped meanwhile has pinged nobody.
      guard failure == nil, program?.hasRestarted(since: earlier) == false else { break }
      reachability.record(round, at: now, minimumWait: earlier.state.readInterval)
    }
    return []
  }

  private mutating func accept() -> [Action] { exchange(&isAccepted, with: true) ? [] : [.emit(.changed([]))] }

  private mutating func record(_ state: ProgramState, _ now: Duration) -> [Action] {
    let hasRestarted: Bool = program.map(state.hasRestarted) ?? false
    let isNew: Bool = program == nil || failure != nil || hasRestarted
    if hasRestarted || failure != nil && isStarting || isNew && state.view.isFresh { programStarts += 1 }
    recentStarts.record(hasRestarted ? .restarted : .ready, at: now)
    if isNew {
      (owedJoin, reachability) = (OwedJoin(due: now + Self.waitAfterStart), Reachability())
    } else {
      if state.intentTime != program?.intentTime { owedJoin = OwedJoin(due: now + Self.waitAfterIntent) }
      if program.map(state.hasRefuted) == true { reachability.noteRefutation(at: now) }
    }
    let isSameNode: Bool = program?.record.name == state.record.name && program?.record.address == state.record.address
    if !isSameNode || !state.state.message.nodes.contains(where: { !$0.state.isDeadOrLeft && $0 != state.record }) {
      (isAccepted, memberReads) = (false, 0)
    }
    // Members of which only the names are known can leave too.
    let hasSameNames: Bool = program?.state.hasSameNames(as: state.state) ?? true
    let hasSameRecords: Bool = program?.state.message.nodes == state.state.message.nodes
    if !hasSameRecords, program.map(state.hasTroubledMember) == true { reachability.noteTroubleOfMember(at: now) }
    (program, failure, nextRead) = (state, nil, now + state.state.readInterval)
    if !isNew, hasSameNames, hasSameRecords { return [] }
    // The former owner of its address may still be listed, but only the program itself would answer there.
    contacts = state.otherMembers.filter { !$0.address.hasSameEndpoint(as: state.record.address) }
    let changed: [Member]? = table.update(with: state.state)
    let changes: [Action] = changed == nil && hasSameNames ? [] : [.emit(.changed(changed ?? []))]
    return isNew ? [.reportProgram(state, hasRestarted: hasRestarted), .emit(.available)] + changes : changes
  }

  private mutating func record(_ error: MembershipError, isStarting: Bool, _ now: Duration) -> [Action] {
    if failure == nil || isStarting != self.isStarting { waitingSince = now }
    self.isStarting = isStarting
    if isStarting || error.isPortClosed { recentStarts.record(isStarting ? .starting : .absent, at: now) }
    // A program logs an error for each request with a wrong key or label. But the first such failure during a wait may
    // only mean that the read has met the program's exit or start.
    let isWaiting: Bool = error.code == .unavailable || failure?.code == .unavailable
    nextRead = now + (isWaiting ? Self.tick : .seconds(5))
    guard exchange(&failure, with: error) != error else { return [] }
    return [.reportFailure(error), .emit(.unavailable(reason: error.description))]
  }

  private mutating func contactMembers(of program: ProgramState, _ now: Duration) -> [Action] {
    var actions: [Action] = []
    let targets: [NodeState] = isPingingMembers ? [] : reachability.targets(among: contacts, at: now, using: &random)
    if !targets.isEmpty {
      isPingingMembers = true
      actions.append(.pingMembers(targets, program))
    }
    guard let member = contacts.randomElement(using: &random) else { return actions }
    if !isAccepted, let due = nextMemberRead, due <= now {
      nextMemberRead = nil
      actions.append(.readMember(member, program))
    }
    guard let join = owedJoin, join.due <= now, !isPassive, openIntroductions == 0 else { return actions }
    // The wait doubles, up to about a minute. One failure is normal if that member has just failed.
    owedJoin = OwedJoin(due: now + .seconds(1 << min(join.tries, 6)), tries: join.tries + 1)
    if join.tries == 3 { actions.append(.reportIncompleteJoin(member.address)) }
    return actions + [.introduce(member.address, JoinTerms(source: .memory, name: member.name))]
  }
}
