import JoinTestKit
import Testing

@testable import JoinSimulation

@Suite("Random stories of one or two clusters", .serialized)
struct StoryTests {
  /// One seed for each plot.
  private static let plots: [UInt64] = Array(stride(from: 4, to: 180, by: 10))

  /// The own join ends right in each of these.
  private static let operations: [UInt64] = [
    70,  // A worker has first run with the file of Dkron's package.
    241,  // The same for a server, whose sidecar keeps running.
    236,  // The server that bootstraps starts last.
    525,  // A merge is undone, and the saved peers are in the other cluster.
    169,  // After that, an entry finds the other cluster.
    80799,  // The same while a server is down.
  ]

  /// A cluster returns at new addresses, beside a stranger with the same names. In the second, those have died.
  private static let namesakes: [UInt64] = [9937, 9470]

  /// One seed for each plot with a large cluster.
  private static let fleets: [UInt64] = [10_000, 10_001, 10_002, 10_003]

  @Test(
    "Each story ends right, and violates nothing that must always hold",
    arguments: LongTests.sample(plots + operations + namesakes, step: 7) + LongTests.size([], long: fleets))
  func story(seed: UInt64) {
    let comparison = Comparison(seed: seed)
    #expect(comparison.result == .right, "\(comparison.lines.joined(separator: "\n"))")
  }

  @Test(
    "The referee notices a story in which only the own join is right", .slow,
    arguments: [(446, .equalClusters), (612, .selfElectedReplacement)] as [(UInt64, Comparison.Exception)])
  func worse(seed: UInt64, exception: Comparison.Exception) {
    #expect(Comparison(seed: seed).result == .exception(exception))
  }

  @Test("A join of another cluster is excused only if its entry was given up, and only for what it can cause")
  func abandonedChoice() {
    let story = Story(seed: 1345, joiner: .agents)
    #expect(story.play(limit: 10) == nil)
    #expect(story.world.referee.exception == .abandonedChoice)

    story.world.entries[0].homes = [1]
    #expect(story.world.referee.exception == nil)

    story.world.entries[0].homes = [0]
    story.destroy(story.hosts(of: 1) + story.hosts(of: 0).filter { $0.name == "bs9" })
    #expect(story.world.referee.exception == nil)
  }

  @Test("The clusters also count as mixed if the servers that chose wrongly have moved since", .slow)
  func movedAfterChoice() {
    let story = Story(seed: 9723, joiner: .agents)
    #expect(story.play(limit: 10) == nil)
    #expect(story.world.referee.exception == .abandonedChoice)
  }

  @Test("A seed gives the same story each time", .slow)
  func repeatable() {
    let lines = Comparison(seed: 612).lines
    #expect(lines == Comparison(seed: 612).lines && lines != Comparison(seed: 4).lines)
  }
}
