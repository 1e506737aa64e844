import JoinDiscovery
import JoinMembership
import JoinPrimitives
import JoinTestKit
import Testing

@testable import RetryJoin

@Suite("Each entry keeps its schedule")
struct EntryScheduleTests {
  /// How an entry answers each lookup.
  enum Source: Sendable {
    /// It finds one seed, which refuses at once.
    case refuses
    case findsThisNode
    case fails(DiscoveryError = .unreachable, after: Int = 0)
    /// It finds one seed, whose dial times out after this many seconds.
    case dialHangs(for: Int)
    case findsThisNodeSlowly(after: Int)
    /// It finds one seed, which accepts connections, and fails after this many seconds.
    case silentSeed(for: Int)
  }

  /// A loop whose entries answer as their sources say.
  private struct Run {
    var loop: TestLoop
    let sources: [Source]
    /// The times at which the lookups of each entry have begun.
    var lookups: [[Duration]]
    /// The causes for which seeds were reported as failed.
    var reportedFaults: Set<SeedFault> = []
    var phases: Set<RetryJoinStatus.Phase> = []
    private var pending: [(at: Duration, event: RetryJoinEvent)] = []

    init(
      _ sources: [Source], _ configuration: RetryJoinConfiguration = .init(), seed: UInt64 = 1, canProbe: Bool = false
    ) {
      self.sources = sources
      lookups = sources.map { _ in [] }
      loop = TestLoop(sources.indices.map { "entry\($0)" }, configuration, seed: seed)
      if canProbe {
        let entries = sources.indices.map { LoopEntry(text: "entry\($0)") }
        loop.machine = RetryJoinStateMachine(
          entries: entries, configuration: configuration, canProbe: true, seed: seed, now: loop.now)
      }
      perform(loop.send(.started))
    }

    mutating func run(until second: Int) {
      while true {
        let timer = loop.nextTimer.map { (at: $0.at.offset, event: RetryJoinEvent.timerFired($0.timer)) }
        let index = pending.indices.min { pending[$0].at < pending[$1].at }
        let isTimerFirst = index.map { timer?.at ?? .seconds(second) < pending[$0].at } ?? true
        guard let next = isTimerFirst ? timer : index.map({ pending[$0] }), next.at < .seconds(second) else { return }
        if !isTimerFirst, let index { pending.remove(at: index) }
        loop.advance(by: max(next.at - loop.now.offset, .zero))
        perform(loop.send(next.event))
        phases.insert(loop.phase)
      }
    }

    /// The times from each lookup of an entry to its next one.
    func gaps(of entry: Int) -> [Duration] { zip(lookups[entry].dropFirst(), lookups[entry]).map(-) }

    private mutating func perform(_ actions: [RetryJoinAction]) {
      for action in actions {
        switch action {
        case .askLocal: send(.local(.sample))
        case .startLookup(let entry): lookUp(entry)
        case .dial(let seeds):
          for seed in seeds {
            switch source(of: seed) {
            case .dialHangs(let time): send(.seedOutcome(SeedOutcome(seed, .timedOut)), after: time)
            case .silentSeed(let time): send(.seedOutcome(SeedOutcome(seed, .failed(reason: "silent"))), after: time)
            default: send(.seedOutcome(SeedOutcome(seed, .refused)))
            }
          }
        case .probe(let seeds):
          for seed in seeds {
            send(.probeOutcome(seed, isUp: { if case .silentSeed = source(of: seed) { true } else { false } }()))
          }
        case .reportSeeds(let seeds, _): reportedFaults.formUnion(seeds.failures.map(\.fault))
        default: break
        }
      }
    }

    private func source(of seed: Seed) -> Source { sources[Int(seed.address.bytes[3]) - 2] }

    private mutating func lookUp(_ entry: Int) {
      lookups[entry].append(loop.now.offset)
      func find(_ host: Int, after time: Int = 0) {
        send(.page(entry, [.host(UInt8(host))]), after: time)
        send(.lookupFinished(entry, EntryReport(entry: "", found: 1)), after: time)
      }
      switch sources[entry] {
      case .refuses, .dialHangs, .silentSeed: find(entry + 2)
      case .findsThisNode: find(1)
      case .findsThisNodeSlowly(let time): find(1, after: time)
      case .fails(let error, let time):
        send(.lookupFinished(entry, EntryReport(entry: "", found: 0, error: error)), after: time)
      }
    }

    private mutating func send(_ event: RetryJoinEvent, after seconds: Int = 0) {
      pending.append((loop.now.offset + .seconds(seconds), event))
    }
  }

  private static let slowSources: [Source] = [
    .fails(after: 3), .fails(after: 20), .fails(after: 60), .fails(after: 9000), .dialHangs(for: 2),
    .dialHangs(for: 10),
    .dialHangs(for: 9000),
  ]

  @Test("An entry is retried as if the slow one were not there", arguments: slowSources, [Source.refuses, .fails()])
  func unaffected(slow: Source, healthy: Source) throws {
    for seed: UInt64 in 1...LongTests.size(1, long: 5) {
      var run = Run([slow, healthy], seed: seed)
      run.run(until: 600)
      let gaps = run.gaps(of: 1).map { $0 / .seconds(1) }
      #expect((1...3.1).contains(try #require(gaps.first)))
      #expect(gaps.allSatisfy { $0 <= 30.1 }, "\(gaps)")
      #expect(gaps.suffix(15).allSatisfy { $0 >= 28.5 }, "\(gaps)")
    }
  }

  @Test("A slow entry rests for a whole wait after each lookup and its dials", arguments: [3, 20])
  func noMoreCalls(seconds: Int) {
    for sources in [[.fails(after: seconds), .refuses], [.dialHangs(for: seconds), .fails(after: 60)]] as [[Source]] {
      var run = Run(sources)
      run.run(until: 900)
      #expect(run.gaps(of: 0).suffix(10).allSatisfy { $0 >= .seconds(28.5) + .seconds(seconds) }, "\(run.gaps(of: 0))")
    }
  }

  @Test("No entry has two lookups at once")
  func oneAtATime() {
    var run = Run([.fails(after: 100), .fails(after: 45), .refuses])
    run.run(until: 900)
    #expect(run.gaps(of: 0).allSatisfy { $0 >= .seconds(100) } && run.gaps(of: 1).allSatisfy { $0 >= .seconds(45) })
    #expect(run.lookups.allSatisfy { $0.count > 5 })
  }

  @Test("Entries that answer together are looked up together, once in each attempt")
  func together() {
    var run = Run([.refuses, .fails(), .findsThisNode])
    run.run(until: 300)
    #expect(Set(run.lookups).count == 1 && run.lookups[0].count == run.loop.status.attempt)
  }

  @Test("A paused entry is looked up at its first retry after the pause")
  func paused() throws {
    var run = Run([.fails(after: 9000), .fails(.throttled(for: .seconds(10)))])
    run.run(until: 300)
    #expect(run.gaps(of: 1).allSatisfy { $0 >= .seconds(10) && $0 <= .seconds(60) }, "\(run.gaps(of: 1))")
    #expect(run.lookups[1].count > 8)
  }

  @Test("The limits count attempts and time as before", arguments: [true, false])
  func limits(hasDeadline: Bool) throws {
    let limit = hasDeadline ? RetryJoinConfiguration(deadline: .seconds(100)) : RetryJoinConfiguration(maxAttempts: 3)
    var run = Run([.fails(after: 9000), .refuses], limit)
    run.run(until: 900)
    let exhaustion = try #require(run.loop.exhaustion)
    #expect(hasDeadline ? exhaustion.elapsed >= .seconds(100) : exhaustion.attempts == 3)
    #expect(exhaustion.elapsed <= .seconds(hasDeadline ? 105 : 161))
    #expect(run.lookups[1].allSatisfy { $0 <= exhaustion.elapsed })
  }

  @Test("The only attempt of the option `join` retries nothing")
  func oneShot() {
    var run = Run([.fails(after: 9000), .refuses], .oneShot())
    run.run(until: 300)
    #expect(run.lookups == [[.zero], [.zero]])
  }

  @Test(
    "A node is alone only if all entries have answered, and their latest seeds are only this node",
    arguments: [
      ([.fails(after: 9000), .findsThisNode], false), ([.findsThisNodeSlowly(after: 4), .refuses], false),
      ([.findsThisNodeSlowly(after: 4), .findsThisNode], true),
    ] as [([Source], Bool)])
  func alone(sources: [Source], isAlone: Bool) {
    var run = Run(sources)
    run.run(until: 4)
    #expect(!run.phases.contains(.alone))
    run.run(until: 5)
    run.phases = []
    run.run(until: 900)
    #expect(isAlone ? run.phases == [.alone] : !run.phases.contains(.alone))
  }

  @Test("A seed that two entries share keeps the node from being alone, even after one of them stops finding it")
  func sharedSeed() {
    var loop = TestLoop.started(["slow", "a", "b"])
    let seed = Seed.host(2, port: 8946)
    loop.answer(1, [seed])
    loop.finish([seed], .refused)
    loop.advance(by: .milliseconds(900))
    loop.answer(2, [seed])
    #expect(loop.lookups(in: loop.fire(.entrySchedule)) == [1])
    loop.answer(1, [.host(1)])
    loop.answer(0, [.host(1)])
    #expect(loop.reports.map(\.conclusion) == [.failed])
  }

  @Test("A seed that accepts probes, but stays silent, is counted once, reported, and does not hold up its entry")
  func silentSeed() {
    var run = Run([.silentSeed(for: 10), .refuses, .fails(after: 9000)], canProbe: true)
    run.run(until: 20)
    #expect(run.reportedFaults.contains(.general("silent")))
    run.run(until: 300)
    #expect(run.gaps(of: 0).count > 7 && run.gaps(of: 0).allSatisfy { $0 <= .seconds(41) }, "\(run.gaps(of: 0))")
    #expect(run.loop.status.entries[0].seeds?.failedCount == 1)
  }

  @Test("When the driver recovers during an attempt, the entries that are done are retried at once, and then on time")
  func recovery() {
    var run = Run([.fails(after: 9000), .refuses])
    run.run(until: 1)
    run.loop.send(.driverRecovered)
    run.run(until: 25)
    #expect(run.lookups[1].count >= 3 && run.lookups[1][1] <= .seconds(1), "\(run.lookups)")
  }

  @Test("Entries that have not answered after 5 s of the first attempt are reported, once")
  func slowLookups() {
    var loop = TestLoop.started(["slow"])
    #expect(loop.fire(.slowLookups) == [.reportSlowLookups(loop.status.entries)] && loop.now.offset == .seconds(5))
    #expect(loop.remaining(.slowLookups) == nil)
  }

  @Test("A join and a reload end the schedules", arguments: [RetryJoinEvent.members(live: 1), .reloaded([])])
  func ends(event: RetryJoinEvent) {
    var run = Run([.fails(after: 9000), .refuses])
    run.run(until: 10)
    #expect(run.loop.remaining(.entrySchedule) != nil)
    run.loop.send(event)
    #expect(run.loop.remaining(.entrySchedule) == nil)
  }

  @Test("A seed that was down is probed and dialed while another entry hangs")
  func probes() {
    var loop = TestLoop()
    loop.machine = RetryJoinStateMachine(
      entries: ["slow", "b"], configuration: .init(maxAttempts: 5), canProbe: true, seed: 1, now: loop.now)
    let seed = Seed.host(2, port: 8946)
    loop.send(.started)
    loop.send(.local(.sample))
    loop.answer(1, [seed])
    loop.finish([seed], .refused)
    #expect(loop.fire(.probe) == [.probe([seed])] && loop.now.offset < .seconds(1))
    loop.send(.probeOutcome(seed, isUp: true))
    #expect(loop.fire(.gather) == [.dial([seed])])
  }
}
