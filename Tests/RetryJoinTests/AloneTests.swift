import JoinMembership
import JoinPrimitives
import Testing

@testable import RetryJoin

@Suite("Alone: a node that finds no other node")
struct AloneTests {
  private let thisNode = Seed.host(1)

  @Test("This node's own address is not dialed")
  func ownAddress() throws {
    var loop = TestLoop.started(["a"])
    loop.answer(0, [thisNode])
    #expect(loop.dials.isEmpty)
    let report = try #require(loop.reports.first)
    #expect(report.conclusion == .alone)
    #expect(report.seeds.thisNode == 1)
    #expect(loop.phase == .alone)
  }

  @Test("If the lookups find no seed, the node is alone")
  func noSeeds() {
    var loop = TestLoop.started(["a", "b"])
    loop.answer(0)
    loop.answer(1)
    #expect(loop.reports.first?.conclusion == .alone)
  }

  @Test("If the only seed leads to this node, for example through a load balancer, the node is alone")
  func loadBalancer() {
    var loop = TestLoop.started(["balancer"])
    loop.answer(0, [.host(9)])
    loop.finish([.host(9, port: 8946)], .thisNode)
    #expect(loop.reports.first?.conclusion == .alone)
  }

  @Test("Another address of this machine that refuses is this node only by its name", arguments: ["localhost", nil])
  func ownPortAtOtherAddress(name: String?) {
    var loop = TestLoop.started(["a"])
    let loopback = Seed(.loopbackV4, port: 8946, name: name)
    loop.answer(0, [loopback])
    loop.finish([loopback], .refused)
    #expect(loop.reports.first?.conclusion == (name == nil ? .failed : .alone))
  }

  @Test("A seed that refuses connections at another port of this machine is another node")
  func otherPort() {
    var loop = TestLoop.started(["a"])
    let neighbor = Seed(.loopbackV4, port: 8947)
    loop.answer(0, [neighbor])
    loop.finish([neighbor], .refused)
    #expect(loop.reports.first?.conclusion == .failed)
  }

  @Test("A node that also finds a silent seed is not alone")
  func silentSeed() {
    var loop = TestLoop.started(["a"])
    loop.answer(0, [thisNode, .host(2)])
    loop.finish([.host(2, port: 8946)], .timedOut)
    #expect(loop.reports.first?.conclusion == .failed)
  }

  @Test("A node with a failed lookup is not alone")
  func failedLookup() {
    var loop = TestLoop.started(["a", "b"])
    loop.answer(0, [thisNode])
    loop.fail(1)
    #expect(loop.reports.first?.conclusion == .failed)
  }

  @Test("retry-max does not count the attempts of a node that is alone")
  func attempts() {
    var loop = TestLoop.started(["a"], RetryJoinConfiguration(maxAttempts: 2))
    for _ in 0..<20 {
      loop.answer(0, [thisNode])
      #expect(loop.phase == .alone)
      loop.fire(.wait)
      #expect(loop.phase == .alone, "the next attempt does not change the status")
    }
    #expect(loop.exhaustion == nil)
    loop.answer(0, [thisNode, .host(2)])
    loop.finish([.host(2, port: 8946)], .joined(name: "b"))
    #expect(loop.phase == .joined)
  }

  @Test("retry-deadline starts again for a node that is alone")
  func deadline() {
    var loop = TestLoop.started(["a"], RetryJoinConfiguration(deadline: .seconds(1)))
    loop.answer(0, [thisNode])
    loop.fire(.deadline)
    #expect(loop.exhaustion == nil)
    #expect(loop.remaining(.deadline) == .seconds(1))
  }
}
