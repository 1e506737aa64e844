import HashTreeCollections
import JoinMembership
import JoinPrimitives
import JoinTestKit
import Testing

@testable import RetryJoin

@Suite("Rejoin checks")
struct RejoinTests {
  private static let port: UInt16 = 8946

  private func endpoints(_ hosts: ClosedRange<UInt8>) -> TreeSet<HostPort> {
    TreeSet(hosts.map { HostPort(Seed.host($0).address, port: Self.port) })
  }

  /// Returns a node that has joined 10.0.0.2 in a cluster with these other members.
  private func joined(
    _ others: ClosedRange<UInt8> = 2...2, interval: Duration = .seconds(900), seed: UInt64 = 1
  ) -> TestLoop {
    var loop = TestLoop.started(["a"], RetryJoinConfiguration(rejoinInterval: interval), seed: seed)
    loop.answer(0, [.host(2)])
    loop.finish([.host(2, port: Self.port)], .joined(name: "b"))
    loop.send(.members(live: others.count, at: endpoints(others)))
    return loop
  }

  @Test("Checks follow 5, 10, 20, 40 seconds after the join, and so on, and later once an interval")
  func schedule() throws {
    var loop = joined()
    var elapsed = Duration.zero
    for expected in [5, 10, 20, 40, 80, 160, 320, 640] {
      elapsed += try #require(loop.remaining(.rejoinCheck))
      #expect(elapsed > .seconds(expected) * 0.9 && elapsed < .seconds(expected) * 1.1)
      loop.fire(.rejoinCheck)
      loop.answer(0)
    }
    for _ in 0..<3 {
      let wait = try #require(loop.remaining(.rejoinCheck))
      #expect(wait >= .seconds(810) && wait <= .seconds(900), "at most the interval")
      loop.fire(.rejoinCheck)
      loop.answer(0)
    }
  }

  @Test("If rejoin-interval is 0, there are no checks")
  func noChecks() {
    let loop = joined(interval: .zero)
    #expect(loop.phase == .joined)
    #expect(loop.remaining(.rejoinCheck) == nil)
  }

  @Test("About eight nodes take part in a check, whatever the size of the cluster", arguments: [10, 1000])
  func participants(size: Int) {
    var lookups = 0
    for seed in 0..<UInt64(size) {
      var loop = TestLoop.started(["a"], seed: seed)
      loop.send(.members(live: size - 1))
      loop.answer(0)
      lookups += loop.lookups(in: loop.fire(.rejoinCheck)).count
    }
    #expect((3...16).contains(lookups))
  }

  @Test("A check dials neither members nor seeds that were dialed within the interval")
  func missingMembers() {
    var loop = joined(2...4)
    #expect(loop.lookups(in: loop.beginRejoinCheck()) == [0])
    loop.answer(0, [.host(2), .host(3), .host(4), .host(5), .host(6)])
    #expect(loop.dials.last?.map(\.address).sorted() == [Seed.host(5).address, Seed.host(6).address])
    loop.finish([.host(5, port: Self.port)], .refused)
    loop.finish([.host(6, port: Self.port)], .joined(name: "f"))
    #expect(loop.reports.last?.conclusion == .rejoinChecked)
    #expect(loop.reports.last?.peers.map(\.name) == ["f"])
    #expect(loop.phase == .joined)

    let before = loop.dials.count
    loop.beginRejoinCheck()
    loop.answer(0, [.host(5), .host(6)])
    #expect(loop.dials.count == before)
    #expect(loop.reports.last?.peers.isEmpty == true)
  }

  @Test("If localhost refuses connections, it counts as this node in every check")
  func ownAddresses() {
    var loop = joined()
    let loopback = Seed(.loopbackV4, port: Self.port, name: "localhost")
    for _ in 1...2 {
      loop.beginRejoinCheck()
      loop.answer(0, [loopback])
      loop.finish([loopback], .refused)
      #expect(loop.status.entries.first?.seeds?.thisNode == 1)
    }
    #expect(loop.dials.count { $0 == [loopback] } == 1)
  }

  @Test("A seed that timed out is dialed again after the interval")
  func dialsAgain() {
    var loop = joined(interval: .seconds(60))
    loop.beginRejoinCheck()
    loop.answer(0, [.host(5)])
    loop.finish([.host(5, port: Self.port)], .timedOut)
    loop.advance(by: .seconds(61))
    let before = loop.dials.count
    loop.beginRejoinCheck()
    loop.answer(0, [.host(5)])
    #expect(loop.dials.count == before + 1)
  }

  @Test("A silent seed is dialed once during all early checks, and once in each later check", arguments: UInt64(1)...5)
  func silentSeed(seed: UInt64) {
    var loop = joined(seed: seed)
    let before = loop.dials.count
    for check in 1...20 {
      loop.fire(.rejoinCheck)
      loop.answer(0, [.host(5)])
      // A dial takes two seconds. If the check has not dialed the seed, this outcome is ignored.
      loop.advance(by: .seconds(2))
      loop.finish([.host(5, port: Self.port)], .timedOut)
      // The eighth check, 640 seconds after the join, is the last early one.
      #expect(loop.dials.count - before == max(1, check - 7))
    }
  }

  @Test("A joined node warns once of each other cluster that its entries find, and shows it in the status")
  func otherCluster() {
    var loop = joined(2...4)
    for reason in ["green", "green", "red"] {
      loop.advance(by: .seconds(1000))
      loop.beginRejoinCheck()
      loop.answer(0, [.host(8), .host(9)])
      loop.finish([.host(8, port: Self.port), .host(9, port: Self.port)], .otherCluster(reason: reason))
      #expect(
        loop.status.entries[0].result.hasSuffix("2 failed (10.0.0.8:8946, 10.0.0.9:8946): \(reason)"))
    }
    #expect(
      loop.warnings
        == ["green", "red"].map { .otherCluster(Seed.host(8, port: Self.port).endpoint, .otherCluster($0)) })
  }

  @Test(
    "Another cluster is a problem until its seed is gone, down or a member, or for two rejoin intervals",
    arguments: ["same", "lookup fails", "gone", "down", "member", "old"])
  func otherClusterProblem(next: String) {
    var loop = joined(2...4)
    let seed = Seed.host(8, port: Self.port)
    loop.beginRejoinCheck()
    loop.answer(0, [.host(8)])
    #expect(loop.status.faults.first == nil)
    loop.finish([seed], .otherCluster(reason: "green"))
    #expect(loop.status.faults.first?.detailLines == ["10.0.0.8:8946: green"])
    if next == "member" || next == "old" {
      if next == "member" { loop.send(.members(live: 1, at: [seed.endpoint])) }
      #expect(loop.machine.status(at: loop.now.advanced(by: .seconds(next == "old" ? 1800 : 0))).faults.first == nil)
      return
    }
    if next == "down" { loop.advance(by: .seconds(1000)) }
    loop.beginRejoinCheck()
    if next == "lookup fails" { loop.fail(0) } else { loop.answer(0, [.host(next == "gone" ? 2 : 8)]) }
    if next == "down" { loop.finish([seed], .refused) }
    #expect((loop.status.faults.first != nil) == ["same", "lookup fails"].contains(next))
  }

  @Test("A seed of another cluster is dialed again within seconds after a member has failed")
  func otherClusterAfterLoss() throws {
    var loop = joined(2...4)
    loop.beginRejoinCheck()
    loop.answer(0, [.host(9)])
    loop.finish([.host(9, port: Self.port)], .otherCluster(reason: "green"))
    loop.send(.members(live: 2, at: endpoints(2...3)))
    #expect(try #require(loop.remaining(.rejoinCheck)) < .seconds(7))
    loop.clearActions()
    loop.fire(.rejoinCheck)
    loop.answer(0, [.host(9)])
    #expect(loop.dials == [[.host(9, port: Self.port)]])
  }

  @Test("After a reload with new entries, all nodes of a cluster look them up, at different times")
  func newEntries() throws {
    var waits: Set<Duration> = []
    for seed in UInt64(1)...5 {
      var loop = joined(2...201, seed: seed)
      loop.send(.reloaded(["b"]))
      // After a second reload with the same entries, they still count as new.
      loop.send(.reloaded(["b"]))
      waits.insert(try #require(loop.remaining(.rejoinCheck)))
      #expect(loop.lookups(in: loop.fire(.rejoinCheck)) == [0])
    }
    let (first, last) = try (#require(waits.min()), #require(waits.max()))
    // The first check follows after 4.5 to 5.5 seconds, and a delay of up to 10 ms for each of the 200 members.
    #expect(last - first > .milliseconds(500) && last < .milliseconds(7500))
  }

  @Test("A node that joined long ago looks up new entries soon after a reload")
  func reload() throws {
    var loop = joined()
    loop.advance(by: .seconds(3600))
    loop.send(.reloaded(["b"]))
    #expect(try #require(loop.remaining(.rejoinCheck)) < .seconds(6))
    #expect(loop.lookups(in: loop.beginRejoinCheck()) == [0])
  }

  @Test("A node that loses all other members during a check begins an attempt")
  func isolation() {
    var loop = joined(2...4)
    loop.beginRejoinCheck()
    loop.send(.members(live: 0))
    loop.fire(.isolation)
    #expect(loop.phase == .attempting)
    loop.answer(0, [.host(2)])
    loop.finish([.host(2, port: Self.port)], .joined(name: "b"))
    #expect(loop.phase == .joined)
  }
}
