import JoinDiscovery
import JoinMembership
import JoinPrimitives
import JoinTestKit
import Testing

@testable import RetryJoin

@Suite("The findings show what other options would have found")
struct AlternativeAdviceTests {
  @Test(
    "Only seeds that are out of reach point to a public address",
    arguments: [
      ([.timedOut], true), ([.timedOut, .noRoute], true), ([.refused], false), ([.timedOut, .refused], false),
      ([.timedOut, .otherCluster(reason: "another key")], false), ([.failed(reason: "the name is in use")], false),
    ] as [([DialResult], Bool)])
  func noAnswer(results: [DialResult], isShown: Bool) {
    var loop = TestLoop.started(["a"])
    let seeds = results.indices.map { Seed.host(UInt8($0 + 2), port: 8946) }
    loop.findSeeds(0, seeds)
    loop.send(.lookupFinished(0, .withDefaults(found: seeds.count)))
    for (seed, result) in zip(seeds, results) { loop.finish([seed], result) }
    let text = loop.status.findings().map(\.message).joined()
    #expect(text.ranges(of: "addr_type=").count == (isShown ? 1 : 0) && !text.contains("region="), "\(text)")
  }

  @Test("A node that finds only itself is told where the lookup has searched")
  func alone() {
    var loop = TestLoop.started(["a"])
    loop.findSeeds(0, [.host(1)])
    loop.send(.lookupFinished(0, .withDefaults(found: 1)))
    let advice = "region=R2 gives another endpoint"
    #expect(loop.status.hint?.hasSuffix(advice) == true)
    #expect(loop.status.findings().map { $0.remedy?.hasSuffix(advice) } == [true])
  }
}
