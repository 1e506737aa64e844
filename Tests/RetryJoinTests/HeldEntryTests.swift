import JoinDiscovery
import JoinMembership
import JoinPrimitives
import JoinTestKit
import Testing

@testable import RetryJoin

@Suite("Held entries")
struct HeldEntryTests {
  @Test("Only the throttled entry is held, and the report contains the hold")
  func holdsOneEntry() throws {
    var loop = TestLoop.started(["aws", "static"])
    loop.fail(0, .throttled(for: .seconds(600)))
    loop.fail(1)
    #expect(loop.lookups(in: loop.fire(.wait)) == [1])
    loop.fail(1)
    let entry = try #require(loop.reports.last?.entries.first)
    let wait = try #require(entry.heldFor)
    #expect(entry.failure?.code == .throttled)
    #expect((.seconds(500) ... .seconds(660)).contains(wait))
  }

  @Test("A held entry is looked up again after its hold")
  func holdEnds() {
    var loop = TestLoop.started(["aws", "static"])
    loop.fail(0, .throttled)
    loop.fail(1)
    loop.advance(by: .seconds(6))
    #expect(loop.lookups(in: loop.fire(.wait)) == [0, 1])
  }

  @Test("If all entries are held, the next attempt begins after the shortest hold")
  func allHeld() throws {
    var loop = TestLoop.started(["a", "b"])
    loop.fail(0, .throttled(for: .seconds(100)))
    loop.fail(1, .denied)
    let wait = try #require(loop.remaining(.wait))
    #expect(wait >= .seconds(100) && wait <= .seconds(110))
    #expect(loop.lookups(in: loop.fire(.wait)) == [0])
  }

  @Test("If a node loses its cluster while all entries are held, it dials the saved peers")
  func isolation() {
    var loop = TestLoop.started(["a"])
    loop.findSeeds(0, [.host(2), .host(3)])
    loop.finish([.host(3, port: 8946)], .joined(name: "c"))
    loop.send(.members(live: 2))
    loop.fire(.joinReport)
    // The saved peer below has the same address, and is dialed in spite of this result.
    loop.finish([.host(2, port: 8946)], .timedOut)
    loop.fail(0, .throttled(for: .seconds(600)))
    loop.send(.members(live: 0))
    let actions = loop.fire(.isolation, answersSavedPeers: false)
    #expect(loop.phase == .waiting)
    #expect(loop.lookups(in: actions).isEmpty)
    #expect(loop.warnings.last == loop.remaining(.wait).map { .allLookupsPaused(for: $0) })
    #expect(actions.contains(.readSavedPeers))
    loop.send(.savedPeers([.host(2, port: 8946)]))
    loop.fire(.gather)
    #expect(loop.dials.count == 2)
    loop.finish([.host(2, port: 8946)], .joined(name: "b"))
    #expect(loop.phase == .joined)
  }

  @Test("A role that begins to work is used within the retry interval", arguments: [8, 62, 80, 420, 600, 7200])
  func newRole(seconds: Int) {
    var loop = TestLoop.started(["aws"])
    let repair = loop.now.advanced(by: .seconds(seconds))
    while loop.now < repair {
      loop.fail(0, .refusedToken)
      #expect(loop.lookups(in: loop.fire(.wait)) == [0])
    }
    #expect(repair.duration(to: loop.now) <= .seconds(30))
    #expect(loop.warnings.isEmpty)
  }

  @Test("A throttled entry is looked up again within a minute")
  func longestPause() throws {
    var loop = TestLoop.started(["aws"])
    for _ in 0..<500 {
      loop.fail(0, .throttled)
      #expect(try #require(loop.remaining(.wait)) <= .seconds(60))
      #expect(loop.lookups(in: loop.fire(.wait)) == [0])
    }
  }

  @Test("After a reload, an entry with the same label but another identity does not inherit a hold")
  func sameLabel() {
    var loop = TestLoop.started(["url=…"])
    loop.fail(0, .throttled(for: .seconds(600)))
    let other = LoopEntry(identity: "other", kind: .other, label: "url=…")
    #expect(loop.lookups(in: loop.send(.reloaded(["url=…", other]))) == [1])
  }
}
