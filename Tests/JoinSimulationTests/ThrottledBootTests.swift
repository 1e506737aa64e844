import JoinSimulation
import JoinTestKit
import Testing

@Suite("Nodes that boot at once against a throttled API", .serialized)
struct ThrottledBootTests {
  @Test("The last of a thousand joins within one and a half times the least possible time", .long)
  func thousand() throws {
    let times = ThrottledBoot(nodes: 1000, quota: .busyEC2, seed: 1).joinTimes
    let least = ThrottledBoot.Quota.busyEC2.leastTime(for: 1000)
    #expect(times.count == 1000)
    #expect((least...(least * 1.5)).contains(try #require(times.last)))
  }

  @Test("Twenty nodes use a quota that has no reserve", arguments: 1...10 as ClosedRange<UInt64>)
  func twenty(seed: UInt64) {
    let times = ThrottledBoot(nodes: 20, quota: .init(capacity: 1, refillsPerSecond: 0.4), seed: seed).joinTimes
    #expect(times.count { $0 <= .seconds(105) } >= 17)
  }
}
