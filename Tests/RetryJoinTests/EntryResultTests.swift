import HashTreeCollections
import JoinMembership
import JoinPrimitives
import JoinTestKit
import Testing

@testable import RetryJoin

@Suite("The result of each entry")
struct EntryResultTests {
  private func results(_ loop: TestLoop) -> [String] {
    loop.status.entries.map(\.result)
  }

  @Test("Each entry has its own result, even if several entries find the same seed")
  func sharedSeeds() {
    let entries = ["10.0.0.2:8946", "10.0.0.3", "10.0.0.4", "10.0.0.1", "db.example", "x.example", "aws"]
    var loop = TestLoop.started(entries)
    #expect(results(loop) == Array(repeating: "no answer yet", count: 7))
    loop.answer(0, [.host(2, port: 8946)])
    loop.answer(1, [.host(3)])
    loop.answer(2, [.host(4)])
    loop.answer(3, [.host(1)])
    loop.answer(4, [.host(2), .host(3)])
    loop.fail(5)
    loop.answer(6)
    #expect(results(loop)[0] == "being dialed")
    loop.finish([.host(2, port: 8946)], .joined(name: "n2"))
    loop.finish([.host(3, port: 8946)], .refused)
    loop.finish([.host(4, port: 8946)], .timedOut)
    #expect(
      results(loop) == [
        "joined", "refused at port 8946", "timed out at port 8946", "this node",
        "2 found: 1 joined, 1 refused (10.0.0.3:8946)",
        "lookup failed: x is not resolvable yet; check the name", "nothing found: no address",
      ])
    #expect(loop.status.entries.map { $0.seeds?.counts["joined"] } == [1, nil, nil, nil, 1, nil, nil])
  }

  @Test("A seed that waits for the join port counts for each entry that finds it")
  func waitingSeed() {
    var loop = TestLoop.started(["db.example", "x.example"], local: LocalNode())
    for entry in 0..<2 { loop.answer(entry, [.host(2)]) }
    loop.send(.local(.sample))
    loop.fire(.gather)
    loop.finish([.host(2, port: 8946)], .refused)
    #expect(results(loop) == Array(repeating: "1 found: 1 refused (10.0.0.2:8946)", count: 2))
  }

  @Test("A result that comes after the report of the join is shown")
  func lateResult() {
    var loop = TestLoop.started(["10.0.0.2", "10.0.0.3"])
    loop.answer(0, [.host(2)])
    loop.answer(1, [.host(3)])
    loop.finish([.host(2, port: 8946)], .joined(name: "n2"))
    loop.fire(.joinReport)
    #expect(results(loop) == ["joined", "being dialed"])
    loop.finish([.host(3, port: 8946)], .timedOut)
    #expect(results(loop) == ["joined", "timed out at port 8946"])
  }

  @Test("The result of the last attempt is shown until the next one has a result")
  func nextAttempt() {
    var loop = TestLoop.started(["10.0.0.2"])
    loop.answer(0, [.host(2)])
    loop.finish([.host(2, port: 8946)], .refused)
    loop.fire(.wait)
    loop.answer(0, [.host(2)])
    #expect(results(loop) == ["refused at port 8946"])
    loop.finish([.host(2, port: 8946)], .timedOut)
    #expect(results(loop) == ["timed out at port 8946"])
  }

  @Test("An address that refused a connection counts as joined once a member has it")
  func laterMember() {
    var loop = TestLoop.started(["10.0.0.2", "10.0.0.3"])
    loop.answer(0, [.host(2)])
    loop.answer(1, [.host(3)])
    loop.finish([.host(2, port: 8946)], .joined(name: "n2"))
    loop.finish([.host(3, port: 8946)], .refused)
    #expect(results(loop) == ["joined", "refused at port 8946"])
    loop.send(.members(live: 2, at: [Seed.host(2, port: 8946).endpoint, Seed.host(3, port: 8946).endpoint]))
    #expect(results(loop) == ["joined", "joined"])
  }

  @Test("A rejoin check counts live members as joined, and keeps the results of other seeds")
  func rejoinCheck() {
    var loop = TestLoop.started(["db.example"])
    loop.answer(0, [.host(2), .host(3)])
    loop.finish([.host(2, port: 8946)], .joined(name: "n2"))
    loop.finish([.host(3, port: 8946)], .refused)
    loop.send(.members(live: 1, at: [Seed.host(2, port: 8946).endpoint]))
    for _ in 0..<3 {
      loop.beginRejoinCheck()
      loop.answer(0, [.host(2), .host(3)])
      // Only the first check dials this seed. The other checks have already ended, and ignore the outcome.
      loop.finish([.host(3, port: 8946)], .refused)
      #expect(results(loop) == ["2 found: 1 joined, 1 refused (10.0.0.3:8946)"])
    }
  }
}

@Suite("Entries without a port")
struct AssumedPortTests {
  /// A node at 10.0.0.1:9000. `usualPort` is set because no setting names the join port.
  private static let local = LocalNode(
    joinPort: 9000, usualPort: 8946, addresses: LocalAddresses(bound: HostPort(Seed.host(1).address, port: 9000)))

  private static let ownPort = "set join-port: an entry without a port gets this node's own, 9000"

  static let hints: [(entry: String, seed: Seed, hint: String)] = [
    ("10.0.0.2", .host(2), "add the port, as in 10.0.0.2:8946, or \(ownPort)"),
    ("10.0.0.1", .host(1), "add the port, as in 10.0.0.1:8946, or \(ownPort)"),
    ("provider=aws tag_key=dkron", .host(2), ownPort),
    ("10.0.0.2:9000", .host(2, port: 9000), SeedFault.refused.explanation.remedy),
  ]

  @Test("If the seeds were dialed at this node's own port, the hint names the port and a remedy", arguments: hints)
  func hint(entry: String, seed: Seed, hint: String) {
    var loop = TestLoop.started([entry], local: Self.local)
    loop.answer(0, [seed])
    loop.finish([seed.withPort(ifMissing: 9000)], .refused)
    #expect(loop.status.hint == hint)
  }

  @Test("After a join, or if join-port is set, no hint names this node's own port")
  func noHint() {
    var joined = TestLoop.started(["10.0.0.2"], local: Self.local)
    joined.answer(0, [.host(2)])
    joined.finish([.host(2, port: 9000)], .joined(name: "n2"))
    #expect(joined.status.hint == nil)
    var configured = TestLoop.started(["10.0.0.2"], local: LocalNode(joinPort: 9000))
    configured.answer(0, [.host(2)])
    configured.finish([.host(2, port: 9000)], .refused)
    #expect(configured.status.hint == SeedFault.refused.explanation.remedy)
  }

  @Test(
    "The hint names firewalls for each way in which they block, unless a seed has another key",
    arguments: [DialResult.refused, .timedOut, .noRoute], [true, false])
  func firewalls(result: DialResult, hasOtherKey: Bool) {
    var loop = TestLoop.started()
    loop.answer(0, [.host(2), .host(3)])
    loop.finish([.host(2, port: 8946)], result)
    loop.finish([.host(3, port: 8946)], hasOtherKey ? .otherCluster(reason: "another key") : result)
    #expect(loop.status.hint?.contains("firewall") ?? false == !hasOtherKey)
  }

  @Test("A result is as old as its lookup, but that of a live member's address is current")
  func ages() {
    var loop = TestLoop.started(["10.0.0.2", "failed", "answered", "running"])
    loop.answer(0, [.host(2)])
    loop.list([.worker(2)])
    loop.fail(1)
    loop.advance(by: .seconds(5))
    loop.answer(2)
    loop.advance(by: .seconds(60))
    #expect(loop.status.entries.map(\.age) == [.zero, .seconds(65), .seconds(60), nil])
  }
}
