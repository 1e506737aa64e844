import JoinPrimitives
import JoinTestKit
import Testing

@testable import JoinMembership
@testable import RetryJoin

@Suite("The loop dials blocked seeds again")
struct BlockedSeedTests {
  private let seeds = (2...5).map { Seed.host($0, port: 8946) }
  private var loop = TestLoop.started(["a", "b"], RetryJoinConfiguration(rejoinInterval: .zero))

  private mutating func wait(for obstacle: JoinObstacle = .startingDkron, side: SeedSide? = nil) {
    loop.answer(0)
    loop.answer(1, [seeds[0]])
    loop.block(seeds[0], obstacle, side: side)
  }

  @Test("A seed is dialed every second, without a lookup and with one warning, until it is joined")
  mutating func joined() {
    wait()
    for _ in 1...5 {
      #expect(loop.remaining(.redial) == .seconds(1))
      #expect(loop.fire(.redial) == [.dial([seeds[0]])])
      #expect(loop.terms(seeds[0]).name == "seed")
      loop.block(seeds[0], .startingDkron)
    }
    loop.fire(.redial)
    loop.finish([seeds[0]], .joined(name: "seed"))
    #expect(loop.phase == .joined)
    #expect(loop.remaining(.redial) == nil)
    #expect(loop.status.counters.seeds == ["failed": 1, "joined": 1])
    #expect(
      loop.warnings.map { if case .blockedSeed(Seed.host(2, port: 8946).endpoint, _) = $0 { true } else { false } } == [
        true
      ])
    #expect(loop.actions.contains(.reportAwaited(.init(name: "seed", endpoint: seeds[0].endpoint))))
  }

  @Test(
    "After a reload, it waits only if its entry has stayed",
    arguments: [["b"], ["a"], ["a", "c"], []] as [[LoopEntry]])
  mutating func reload(entries: [LoopEntry]) {
    wait()
    loop.fire(.redial)
    loop.send(.reloaded(entries))
    #expect(loop.fire(.redial) == (entries == ["b"] ? [.dial([seeds[0]])] : []))
  }

  @Test("It outlasts a failed lookup, but not one that no longer finds it", arguments: [true, false])
  mutating func lookup(fails: Bool) {
    wait()
    loop.fire(.wait)
    if fails { loop.fail(1) } else { loop.answer(1) }
    #expect((loop.remaining(.redial) != nil) == fails)
  }

  @Test("The seed of a manual join keeps its terms, but only for the same node", arguments: [true, false])
  mutating func manual(allowsMerge: Bool) {
    let outcome = SeedOutcome(seeds[0], .failed(reason: "wait"))
    var verdict = JoinVerdict(.wait(.startingDkron), name: "seed")
    verdict.allowsMerge = allowsMerge
    loop.send(.manualOutcome(outcome, verdict))
    loop.send(.reloaded([]))
    #expect(loop.fire(.redial) == [.dial([seeds[0]])])
    #expect(loop.terms(seeds[0]).source == .command && loop.terms(seeds[0]).allowsMerge == allowsMerge)
    #expect(loop.terms(seeds[0]).name == "seed")
  }

  @Test("At most 16 seeds are dialed again, for 15 minutes, also while they are down")
  mutating func limits() {
    let many = (2...40).map { Seed.host($0, port: 8946) }
    loop.answer(0, many)
    for seed in many { loop.block(seed, .startingDkron) }
    loop.clearActions()
    for _ in 0..<200 { if case .dial(let due) = loop.fire(.redial).first { loop.finish(due, .refused) } }
    #expect(loop.dials.map(\.count) == Array(repeating: 16, count: 180))
    #expect(!loop.machine.isDialing)
  }

  @Test("The terms say how long a seed has been blocked")
  mutating func silentServer() {
    let obstacle = JoinObstacle.silentServer(KnownNode(.server(9)))
    wait(for: obstacle)
    for second in 1...121 {
      loop.fire(.redial)
      #expect(loop.terms(seeds[0]).hasWaited(.seconds(120), for: .silentServer) == (second >= 120))
      loop.block(seeds[0], obstacle)
    }
  }

  @Test("A name is a problem only while both of its nodes answer", arguments: [true, false])
  mutating func nameConflict(bothAnswer: Bool) {
    wait(for: .duplicateName(own: KnownNode(.worker(8)), seed: KnownNode(.worker(9)), bothAnswer: bothAnswer))
    #expect(loop.status.faults.map(\.kind) == (bothAnswer ? [.nameConflict] : []))
  }

  @Test("The other seeds know of a blocked one, until it is down or no longer found", arguments: [true, false])
  mutating func survey(isDown: Bool) {
    wait(side: .of(servers: 3))
    #expect(Array(loop.terms(seeds[1]).survey.sides.keys) == [seeds[0].endpoint])
    if isDown {
      loop.fire(.redial)
      loop.finish([seeds[0]], .refused)
    } else {
      loop.fire(.wait)
      for entry in 0...1 { loop.answer(entry) }
    }
    let survey = loop.terms(seeds[1]).survey
    #expect(survey.sides.isEmpty)
    #expect(survey.down == (isDown ? [seeds[0].endpoint] : []))
  }

  @Test("The terms have the own servers that the last lookup has found, also if it has skipped them as members")
  mutating func foundServers() {
    loop = TestLoop.started()
    loop.answer(0)
    loop.list([.server(2), .server(3)])
    for (found, names) in [([Seed.host(2), .host(3, port: 1)], ["n2"]), ([.host(3, port: 8946)], ["n3"]), ([], [])] {
      loop.beginRejoinCheck()
      loop.answer(0, found)
      #expect(loop.terms(seeds[3]).survey.foundServers.map(\.name) == names)
      loop.finish([.host(3, port: 1)], .refused)
    }
  }

  @Test("They also have those from an earlier page of a lookup that outlasts its attempt")
  mutating func foundServersOfSlowLookup() {
    loop = TestLoop.started()
    loop.answer(0)
    loop.list([.server(2), .server(3)])
    loop.list([])
    loop.fire(.isolation)
    loop.findSeeds(0, [seeds[0]])
    loop.finish([seeds[0]], .refused)
    loop.fire(.attemptEnd)
    loop.fire(.wait)
    loop.answer(0)
    #expect(loop.terms(seeds[3]).survey.foundServers.map(\.name) == ["n2"])
  }

  @Test("A blocked seed that was down does not overtake the seeds of an attempt")
  mutating func wasDown() {
    loop.answer(0, [seeds[0], seeds[1]])
    loop.block(seeds[0], .startingDkron)
    loop.fire(.redial)
    loop.finish([seeds[0]], .refused)
    #expect(loop.fire(.redial) == [])
    loop.finish([seeds[1]], .refused)
    #expect(loop.fire(.redial) == [.dial([seeds[0]])])
  }

  @Test("Postponed seeds follow the lookups, within 10 s, and take turns until one joins", arguments: [true, false])
  mutating func postponed(endsInTime: Bool) {
    loop.answer(0, seeds)
    loop.clearActions()
    for (seed, servers) in zip(seeds, [1, 1, 1, 2]).reversed() {
      #expect(loop.terms(seed).mayPostpone)
      loop.block(seed, .unreadSeeds, side: .of(servers: servers))
    }
    #expect(loop.actions == [])
    #expect(loop.remaining(.patience) == .seconds(10))
    if endsInTime { loop.answer(1) } else { loop.fire(.patience) }
    #expect(!loop.terms(seeds[3]).mayPostpone)
    loop.finish([seeds[3]], .refused)
    loop.finish([seeds[0]], .joined(name: "b"))
    #expect(loop.dials == [[seeds[3]], [seeds[0]], [seeds[1], seeds[2]]])
  }

  @Test(
    "A check that has skipped the members chooses no cluster for a program that restarts",
    arguments: [nil, .membersUnknown, .driverRecovered] as [RetryJoinEvent?])
  mutating func restartDuringCheck(event: RetryJoinEvent?) {
    let (member, stranger) = (seeds[0], seeds[1])
    loop = TestLoop.started()
    loop.answer(0)
    loop.list([.server(2)])
    loop.beginRejoinCheck()
    loop.answer(0, [member, stranger])
    if let event { loop.send(event) }
    loop.block(stranger, .unreadSeeds, side: .of(servers: 1))
    #expect(loop.dials == (event == nil ? [[stranger], [stranger]] : [[stranger]]))
    guard event != nil else { return }

    #expect(loop.reports.last?.conclusion == .rejoinChecked)
    loop.list([])
    loop.fire(.isolation)
    loop.answer(0, [member, stranger])
    #expect(loop.dials.last.map(Set.init) == [member, stranger])
  }

  @Test("The same holds if the verdict arrives before all other news of the restart", arguments: [1, 2])
  mutating func verdictOfLaterRun(run: Int) {
    let (member, stranger) = (seeds[0], seeds[1])
    loop = TestLoop.started()
    loop.answer(0)
    loop.list([.server(2)])
    loop.beginRejoinCheck()
    loop.answer(0, [member, stranger])
    loop.block(stranger, .unreadSeeds, side: .of(servers: 1), run: run)
    #expect(loop.dials == (run == 1 ? [[stranger], [stranger]] : [[stranger]]))
  }

  @Test("A join from before a restart does not put the new run into a cluster", arguments: [1, 2])
  func verdictOfEarlierRun(run: Int) throws {
    var verdict = JoinVerdict(.join)
    verdict.side = .of(servers: 3)
    verdict.run = run
    var programRun = ProgramRun(number: 2)
    var memory = ClusterMemory()
    memory.learn(from: ExchangeResult(.joined(name: "seed"), verdict), during: &programRun, at: 0)
    #expect(programRun.isComplete(try #require(verdict.side).group) == (run == 2))
  }

  @Test("If the lookup of a check outlasts the members, it is repeated before a cluster is chosen")
  mutating func restartDuringLookup() {
    let (member, stranger) = (seeds[0], seeds[1])
    loop = TestLoop.started()
    loop.answer(0)
    loop.list([.server(2)])
    loop.beginRejoinCheck()
    loop.findSeeds(0, [member])
    loop.list([])
    loop.fire(.isolation)
    loop.findSeeds(0, [stranger])
    loop.block(stranger, .unreadSeeds, side: .of(servers: 1))
    #expect(loop.answer(0) == [.startLookup(0)])
    loop.answer(0, [member, stranger])
    #expect(loop.dials == [[stranger], [member]])
  }

  @Test("A live member is no other cluster, whether the merge or the dial ends first", arguments: [true, false])
  mutating func merge(endsFirst: Bool) {
    loop.answer(0, [seeds[0]])
    loop.list([.server(3)] + (endsFirst ? [.server(2)] : []))
    let refusal = ExchangeResult.refusal(of: [.server(2)])
    loop.send(.seedOutcome(SeedOutcome(seeds[0], refusal.result), refusal.verdict))
    #expect(loop.warnings.isEmpty == endsFirst)
    if !endsFirst { loop.list([.server(2), .server(3)]) }
    #expect(loop.status.faults == [])
  }
}
