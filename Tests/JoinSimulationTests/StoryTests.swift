import JoinSimulation
import Testing

@Suite("Random stories of one or two clusters", .serialized)
struct StoryTests {
  /// Each seed has failed without the rules beside it.
  private static let seeds: [UInt64] = [
    9,  // A restart with other entries moves a node.
    25,  // Other products are refused. A server without a past asks for itself.
    29,  // The newcomer asks. A reload forgets the members that have gone.
    46,  // A merge on request has a warning. A member must list the program.
    214,  // Servers are recognized by their names.
    282,  // Servers without a vote count as workers.
    409,  // Strangers are remembered, also their workers. A name that answers elsewhere proves nothing.
    804,  // A namesake does not hide its cluster.
    1014,  // A node waits until its listed servers have failed.
    1374,  // New servers read all seeds before they meet.
    1394,  // New servers without `expect` that have just met are no cluster.
    1414,  // A seed that lists all own servers is no stranger.
    1614,  // A restarted node prefers its own cluster, and waits for probes.
    2174,  // Replaced servers are forgotten.
    2234,  // A better seed is joined first.
    2284,  // A reload drops the waiting seeds of a removed entry. No name is live at two addresses.
    2304,  // One familiar server does not make a cluster familiar.
    2354,  // A new node chooses neither of two clusters.
    2404,  // No silent server is handed on. New servers wait while the old cluster is read.
    2504,  // Servers without `expect` are a cluster. A name that both clusters have proves nothing.
    3674,  // A worker carries no server into a running cluster.
    3684,  // A former worker leads nobody into its new cluster.
    3894,  // A worker leads no strangers to its former servers.
    4764,  // Remembered members are dialed. A Dkron must have finished its start.
    4824,  // A server that was split off stays away.
    4892,  // The other part of a partition is no stranger to a node that has joined during it.
    6881,  // Workers without servers are no cluster, and so cause no warning.
    7001,  // A name check does not hide the second of two clusters.
    7450,  // A node moves to strangers only if its entries find nothing else.
    7596,  // Servers that have dropped `expect` do not replace those beside which they have arrived.
  ]

  /// All other stories must heal. An ending that the rules merely allow would cut their checks short.
  private static let endings: [UInt64: Story.Ending] = [9: .movedByEntries, 46: .mergedOnRequest]

  @Test("Each story reaches its ending, and violates nothing that must always hold", arguments: seeds)
  func story(seed: UInt64) {
    let (ending, lines) = Story.run(seed: seed)
    #expect(ending == Self.endings[seed] ?? .healed, "\(lines.joined(separator: "\n"))")
  }

  @Test("A seed gives the same story each time")
  func repeatable() {
    let lines = Story.run(seed: 25).lines
    #expect(lines == Story.run(seed: 25).lines && lines != Story.run(seed: 4764).lines)
  }
}
