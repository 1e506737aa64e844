import JoinSimulation
import Testing

@Suite("Random stories of one or two clusters", .serialized)
struct StoryTests {
  /// Each seed has failed without the rules beside it.
  private static let seeds: [UInt64] = [
    0,  // The newcomer asks. A Dkron must have finished its start.
    1,  // A member must list the program. No name is live at two addresses.
    9,  // A restart with other entries moves a node. A name that answers elsewhere proves nothing.
    18,  // Other products are refused.
    25,  // A server without a past asks for itself.
    29,  // A reload forgets the members that have gone.
    31,  // Strangers are remembered.
    46,  // A merge on request has a warning.
    58,  // No silent server is handed on.
    77,  // Servers without `expect` are a cluster.
    130,  // A reload drops the waiting seeds of a removed entry.
    232,  // A node waits until its listed servers have failed.
    281,  // A new node chooses neither of two clusters.
    282, 1923, 6997,  // Servers without a vote count as workers.
    409,  // The workers of strangers are remembered.
    618,  // New servers wait while the old cluster is read.
    5393,  // A worker leads no strangers to its former servers.
    7450,  // A node moves to strangers only if its entries find nothing else.
  ]

  @Test("Nothing that must always hold is violated", arguments: seeds)
  func story(seed: UInt64) {
    let (ending, lines) = Story.run(seed: seed)
    if case .violation(let rule) = ending { Issue.record("seed \(seed): \(rule)\n\(lines.joined(separator: "\n"))") }
  }

  @Test("A seed gives the same story each time")
  func repeatable() {
    let lines = Story.run(seed: 1).lines
    #expect(lines == Story.run(seed: 1).lines && lines != Story.run(seed: 2).lines)
  }
}
