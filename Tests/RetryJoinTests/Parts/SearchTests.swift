import JoinDiscovery
import JoinMembership
import JoinPrimitives
import JoinTestKit
import Testing

@testable import RetryJoin

@Suite("A search by itself")
struct SearchTests {
  private var search = Search<ManualClock.Instant>(["a", "b"], canProbe: false, checksSeeds: true, at: .at(0))
  private var random = SeededGenerator(seed: 1)

  init() {
    _ = search.beginAttempt(entryBackoff: nil, limit: .seconds(30), random: random, at: .at(0))
    search.update(.sample, for: .attempt, at: .at(0))
  }

  private mutating func finishLookup(of index: Int, failingWith error: DiscoveryError? = nil) -> [RetryJoinAction] {
    let report = EntryReport(entry: "", found: 0, error: error)
    return search.finishLookup(of: index, with: report, for: .attempt, at: .at(1), using: &random)
  }

  @Test("The next attempt does not repeat a lookup that still runs")
  mutating func slowLookup() {
    #expect(finishLookup(of: 0) == [])
    #expect(search.needsSavedPeers)
    #expect(
      search.beginAttempt(entryBackoff: nil, limit: .seconds(30), random: random, at: .at(30)) == [
        .askLocal, .startLookup(0),
      ])
  }

  @Test("Failed lookups ask for the saved peers once, and leave the node not alone")
  mutating func savedPeers() {
    #expect(finishLookup(of: 0, failingWith: .unreachable) == [.readSavedPeers])
    #expect(finishLookup(of: 1, failingWith: .unreachable) == [])
    #expect(!search.findsNoOtherNode(isOnlyAttempt: false))
  }

  @Test("An attempt repeats a lookup whose seeds were not wanted", arguments: [SearchGoal.nothing, .betweenAttempts])
  mutating func droppedSeeds(goal: SearchGoal) {
    search.receive([.host(2)], from: 0, for: goal, at: .at(0))
    #expect(finishLookup(of: 0) == (goal == .nothing ? [.startLookup(0)] : []))
  }

  @Test("The members are saved only if the node has a peers file", arguments: [false, true])
  mutating func memory(hasFile: Bool) {
    if hasFile { search.restore(ClusterMemory()) }
    search.observe(Census(local: .server(1), others: LiveMembers(among: [.worker(2)])), at: .at(3))
    #expect(search.timers(for: .attempt)[.save] == (hasFile ? .at(3) : nil))
  }
}
