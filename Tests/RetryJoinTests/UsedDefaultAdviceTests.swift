import JoinDiscovery
import JoinMembership
import JoinPrimitives
import JoinTestKit
import Testing

@testable import RetryJoin

@Suite("The log and the findings show the defaults that may explain a missing join")
struct UsedDefaultAdviceTests {
  @Test(
    "Only seeds without an answer point to the kind of address",
    arguments: [
      ([.refused], true), ([.timedOut, .refused], true), ([.failed(reason: "the network is unreachable")], true),
      ([.timedOut, .otherCluster(reason: "another key")], false), ([.failed(reason: "the name is in use")], false),
    ] as [([SeedOutcome.Result], Bool)])
  func noAnswer(results: [SeedOutcome.Result], isShown: Bool) {
    var loop = TestLoop.started(["a"])
    let seeds = results.indices.map { Seed.host(UInt8($0 + 2), port: 8946) }
    loop.findSeeds(0, seeds)
    loop.send(.lookupFinished(0, .withDefaults(found: seeds.count)))
    for (seed, result) in zip(seeds, results) { loop.finish([seed], result) }
    for text in [loop.status.hint ?? "", loop.status.findings().map(\.message).joined()] {
      #expect(text.ranges(of: "addr_type= changes that").count == (isShown ? 1 : 0), "\(text)")
      #expect(!text.contains("region="))
    }
  }

  @Test("A node that finds only itself is told where the lookup has searched")
  func alone() {
    var loop = TestLoop.started(["a"])
    loop.findSeeds(0, [.host(1)])
    loop.send(.lookupFinished(0, .withDefaults(found: 1)))
    let advice = "check the entries; by default, one region is searched: region= changes that"
    #expect(loop.status.hint?.hasSuffix(advice) == true)
    #expect(loop.status.findings().map { $0.remedy?.hasSuffix(advice) } == [true])
  }
}
