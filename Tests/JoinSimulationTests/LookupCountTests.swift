import JoinSimulation
import JoinTestKit
import Testing

@Suite("The lookups of joined nodes", .serialized)
struct LookupCountTests {
  @Test(
    "Many nodes make about as many in an hour as ten",
    arguments: LongTests.sample(LookupCount.Situation.allCases, step: 3))
  func hour(situation: LookupCount.Situation) {
    let small = LookupCount(situation, nodes: 10, seed: 1)
    let large = LookupCount(situation, nodes: LongTests.size(40, long: 1000), seed: 1)
    // Chance decides which nodes ask.
    #expect(large.lookups.count <= small.lookups.count * 13 / 10)
    for count in [small, large] {
      #expect((300...1000).contains(count.lookups.count))
      let seconds = Dictionary(grouping: count.lookups) { $0.time.components.seconds }
      #expect(seconds.values.allSatisfy { $0.count <= 8 })

      let askers = Set(count.lookups.filter(\.isForRemoval).map(\.node))
      #expect(askers.count { $0.hasPrefix("worker") } <= 1)
      let first = count.lookups.filter { $0.isForRemoval && $0.time < .seconds(35) }.map(\.time)
      #expect(Set(first).count == first.count)
      #expect(count.removalTime == (situation == .replacement ? .seconds(30) : nil))

      let reporters = situation == .failing ? 1...16 : 0...0
      #expect([5, 60].allSatisfy { reporters.contains(count.problemCounts[$0] ?? -1) })
      #expect(count.problemCounts[63] == 0)
    }
  }
}
