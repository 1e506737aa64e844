import JoinDiscovery
import JoinMembership
import JoinPrimitives
import JoinTestKit
import Testing

@testable import RetryJoin

@Suite("Further pages of a lookup")
struct FurtherPagesTests {
  private static let seed = Seed.host(2, port: 8946)
  private static let worker = ["role": "dkron", "region": "a"]
  private static let server = worker.merging(["server": "true"]) { $1 }
  private static let oneOfTwo = server.merging(["expect": "2"]) { $1 }

  @Test("They wait for the dials, are skipped after the join, and are read in a rejoin check")
  func phases() {
    var loop = TestLoop.started()
    loop.findSeeds(0, [.host(3)])
    #expect(loop.machine.pageDemand == .undecided)
    loop.finish([.host(3, port: 8946)], .refused)
    #expect(loop.machine.pageDemand == .read)
    loop.findSeeds(0, [Self.seed])
    loop.finish([Self.seed], .joined(name: "b"))
    #expect(loop.machine.pageDemand == .undecided)
    loop.send(.members(live: 1))
    #expect(loop.machine.pageDemand == .skip)
    loop.send(.lookupFinished(0, EntryReport(entry: "", found: 2, hasSkippedPages: true)))
    #expect(loop.status.entries[0].hasSkippedPages)
    #expect(loop.status.entries[0].result.contains("list not read to its end"))
    loop.beginRejoinCheck()
    #expect(loop.machine.pageDemand == .read)
    loop.answer(0)
    #expect(!loop.status.entries[0].hasSkippedPages)
  }

  @Test("The seeds of a page that was requested are dialed even after the join", arguments: [true, false])
  func latePage(isRequested: Bool) {
    var loop = TestLoop.started(["a"], RetryJoinConfiguration(rejoinInterval: .zero))
    loop.findSeeds(0, [Self.seed])
    if isRequested { loop.send(.pageRequested(0)) }
    loop.finish([Self.seed], .joined(name: "b"))
    loop.findSeeds(0, [.host(3)])
    #expect(loop.dials.count == (isRequested ? 2 : 1))
  }

  @Test("If a list has brought no peer before its end was skipped, the next check reads it", arguments: [true, false])
  func unreadList(hasPeer: Bool) {
    var loop = TestLoop.started()
    loop.findSeeds(0, [Self.seed])
    loop.finish([Self.seed], hasPeer ? .joined(name: "b") : .refused)
    loop.send(.members(live: 60_000))
    loop.send(.lookupFinished(0, EntryReport(entry: "", found: 1, hasSkippedPages: true)))
    #expect(loop.fire(.rejoinCheck).contains(.startLookup(0)) == !hasPeer)
    loop.fail(0)
    #expect(!loop.fire(.rejoinCheck).contains(.startLookup(0)))
  }

  @Test(
    "A node without rejoin checks reads all, without a wait",
    arguments: [RetryJoinConfiguration(rejoinInterval: .zero), .oneShot()])
  func noChecks(configuration: RetryJoinConfiguration) {
    var loop = TestLoop.started(["a"], configuration)
    loop.findSeeds(0, [Self.seed])
    #expect(loop.machine.pageDemand == .read)
    loop.send(.members(live: 1))
    #expect(loop.machine.pageDemand == .read)
  }

  /// The tags of this node, those of the others, and the result.
  private static let clusters: [([String: String], [[String: String]], PageDemand)] = [
    ([:], [[:]], .skip),
    (worker, [oneOfTwo, oneOfTwo], .skip),
    (worker, [server], .skip),
    ([:], [worker, oneOfTwo, oneOfTwo], .skip),
    (worker, [worker], .read),
    (worker, [oneOfTwo], .read),
    (worker, [server.merging(["region": "b"]) { $1 }], .read),
    ([:], [worker], .read),
    (oneOfTwo, [oneOfTwo, oneOfTwo], .read),
    (["role": "node", "vsn": "2", "dc": "a"], [["role": "consul", "vsn": "2", "dc": "a", "bootstrap": "1"]], .skip),
    (["role": "nomad", "vsn": "1"], [["role": "nomad", "vsn": "1", "bootstrap": "1"]], .read),
  ]

  @Test("A server reads all, and so does a node whose cluster lacks its servers", arguments: clusters)
  func servers(tags: [String: String], others: [[String: String]], expected: PageDemand) async throws {
    let fixture = ServiceFixture()
    let driver = ScriptedMembership(
      localMember: Member(name: "local", address: Seed.host(1).address, port: 8946, tags: tags))
    driver.setMembers(
      zip(UInt8(2)..., others).map { Member(name: "n\($0)", address: Seed.host($0).address, port: 8946, tags: $1) })
    let source = ScriptedSource("aws", .hangs)
    let service = fixture.service([source], driver)
    try await fixture.run(service) {
      try await source.waitForRunningLookups(count: 1)
      while service.status.liveMembers == 0 {
        try Task.checkCancellation()
        await Task.yield()
      }
      #expect(await source.demand == expected)
    }
  }
}
