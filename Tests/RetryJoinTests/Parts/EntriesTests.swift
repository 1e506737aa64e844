import JoinDiscovery
import JoinMembership
import JoinPrimitives
import JoinTestKit
import Testing

@testable import RetryJoin

@Suite("The entries by themselves")
struct EntriesTests {
  private var entries = Entries<ManualClock.Instant>(["a", "b", "c"])
  private var random = SeededGenerator(seed: 1)

  private mutating func lookUp(_ index: Int, failingWith error: DiscoveryError? = nil) {
    #expect(entries.startLookup(of: index, isRetry: false, at: .at(0)) == .started)
    _ = entries.finishLookup(
      of: index, with: EntryReport(entry: "", found: 1, error: error), at: .at(0), using: &random)
  }

  @Test("The answers about all entries follow each lookup")
  mutating func answers() {
    lookUp(0)
    lookUp(1, failingWith: .unreachable)
    #expect(entries.hasAnyAnswered)
    #expect(entries.hasAnyFailed)
    lookUp(1)
    #expect(!entries.hasAnyFailed)
    #expect(!entries.haveAllAnswered)
    lookUp(2)
    #expect(entries.haveAllAnswered)
    #expect(entries.startLookup(of: 2, isRetry: true, at: .at(0)) == .started)
    #expect(!entries.haveAllAnswered)
    #expect(entries.running == [2])
    #expect(entries.retryCount == 1)
    #expect(entries.startLookup(of: 2, isRetry: false, at: .at(0)) == .stillRunning)
    #expect(entries.retryCount == 0)
  }

  @Test("There is a hold for all entries only while each has one")
  mutating func holds() {
    for index in 0..<2 { lookUp(index, failingWith: .denied) }
    #expect(entries.remainingHold(at: .at(0)) == nil)
    lookUp(2, failingWith: .denied)
    #expect(entries.remainingHold(at: .at(100)) == .seconds(200))
    #expect(entries.startLookup(of: 0, isRetry: false, at: .at(100)) == .held)
  }

  @Test("Each failed entry is retried once, after its hold")
  mutating func retries() {
    lookUp(0, failingWith: .denied)
    lookUp(2, failingWith: .unreachable)
    for _ in 1...3 { entries.planRetries(isSentinel: true, at: .at(0), using: &random) }
    #expect(entries.takeDueRetries(at: .at(13)) == [])
    #expect(entries.takeDueRetries(at: .at(312)) == [2])
    #expect(entries.takeDueRetries(at: .at(317)) == [0])
    #expect(entries.nextRetry == nil)
  }

  @Test("A node that is no sentinel retries only an entry that has never answered")
  mutating func sentinels() {
    lookUp(0)
    for index in 0..<2 { lookUp(index, failingWith: .unreachable) }
    entries.planRetries(isSentinel: false, at: .at(0), using: &random)
    #expect(entries.takeDueRetries(at: .at(60)) == [1])
  }

  @Test("A reload moves an outage and a hold for throttling to the new index of their entry")
  mutating func reload() {
    lookUp(2, failingWith: .throttled(for: .seconds(100)))
    let change = entries.reload(["c", "a"], among: 0, at: .at(1), using: &random)
    #expect(change.newIndices == [1, nil, 0])
    #expect(change.hasNewEntries)
    #expect(entries.takeDueRetries(at: .at(1)) == [0])
    #expect(entries.startLookup(of: 0, isRetry: true, at: .at(1)) == .held)
  }

  // If each event walked through all entries, the long test would take many minutes instead of seconds.
  @Test("An attempt and a reload cope with thousands of entries", arguments: [false, true])
  func many(isJoined: Bool) {
    let names = (0..<LongTests.size(1000, long: 5000)).map { "entry \($0)" }
    var loop = TestLoop.started(names)
    if isJoined { loop.send(.members(live: 1)) }
    for index in names.indices {
      loop.findSeeds(index, [.node(index + 2)])
      loop.fail(index)
      loop.finish([.node(index + 2)], .refused)
    }
    #expect(loop.reports.map(\.seeds.refused.count) == [names.count])
    loop.send(.reloaded(names.reversed().map(LoopEntry.init(text:))))
    #expect(loop.status.entries.first?.entry == names.last)
  }
}
