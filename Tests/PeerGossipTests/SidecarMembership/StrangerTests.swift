import JoinMembership
import JoinPrimitives
import JoinTestKit
import Logging
import Testing

@testable import GossipCore
@testable import PeerGossip

/// The tags of members.
enum Tags {
  static let worker = ["role": "dkron", "port": "6868", "region": "global"]

  static func dkron(expect: Int? = 3, region: String = "global") -> [String: String] {
    server(["role": "dkron", "server": "true", "port": "6868", "region": region], expect)
  }

  static func consul(expect: Int? = 3, dc: String = "east") -> [String: String] {
    server(["role": "consul", "vsn": "2", "dc": dc], expect)
  }

  static func nomad(expect: Int? = 3, region: String = "global") -> [String: String] {
    server(["role": "nomad", "vsn": "1", "region": region], expect)
  }

  private static func server(_ tags: [String: String], _ expect: Int?) -> [String: String] {
    tags.merging(expect.map { ["expect": "\($0)"] } ?? [:]) { $1 }
  }
}

/// Returns members with the same tags, named `n` and their host.
func members(_ hosts: ClosedRange<UInt8>, _ tags: [String: String], _ state: PeerState = .alive, suffix: String = "")
  -> [NodeState]
{
  hosts.map { NodeState("n\($0)\(suffix)", at: $0, state, tags: tags) }
}

extension FakeNetwork {
  /// Creates clusters of programs on Serf. Each live member runs, and lists all of its cluster.
  init(clusters: [NodeState]..., configure: (inout SidecarConfiguration) -> Void = { _ in }) {
    var nodes: [UInt8: FakeNode] = [:]
    for cluster in clusters {
      for node in cluster where node.state == .alive {
        nodes[node.address.bytes[3]] = FakeNode(node, cluster.filter { $0 != node }).withSerf()
      }
    }
    self.init(nodes, configure: configure)
  }

  /// The hosts that have received a state.
  var receivers: [UInt8] { hosts.current.filter { !$0.value.received.isEmpty }.keys.sorted() }
}

@Suite("A sidecar joins no strangers, and lets a cluster heal", .timeLimit(.minutes(60)))
struct StrangerTests {
  struct Sides: Sendable, CustomTestStringConvertible {
    let testDescription: String
    let own: [NodeState]
    let other: [NodeState]

    init(_ description: String, _ own: [NodeState], _ other: [NodeState]) {
      (testDescription, self.own, self.other) = (description, own, other)
    }
  }

  private static let (blue, green) = (members(1...3, Tags.dkron()), members(11...13, Tags.dkron()))
  private static let bootstraps = Tags.consul(expect: nil).merging(["bootstrap": "1"]) { $1 }

  static let twoClusters = [
    Sides("Dkron", blue, green),
    Sides("Consul", members(1...3, Tags.consul()), members(11...13, Tags.consul())),
    Sides("Nomad", members(1...3, Tags.nomad()), members(11...13, Tags.nomad())),
    Sides(
      "two workers", members(1...1, Tags.worker) + members(2...4, Tags.dkron()),
      members(11...11, Tags.worker) + members(12...14, Tags.dkron())),
    Sides(
      "single servers", members(1...1, Tags.dkron(expect: 1)) + members(2...2, Tags.worker),
      members(11...11, Tags.dkron(expect: 1))),
    Sides("a server that bootstraps", members(1...3, Tags.consul()), members(11...11, bootstraps)),
    Sides(
      "a later server without expect", members(1...2, Tags.dkron()) + members(3...3, Tags.dkron(expect: nil)), green),
    Sides("servers without expect", members(1...3, Tags.dkron(expect: nil)), green),
    Sides("a failed server", members(1...2, Tags.dkron()) + members(3...3, Tags.dkron(), .dead), green),
    Sides("a failed server at the seed", blue, members(11...12, Tags.dkron()) + members(13...13, Tags.dkron(), .dead)),
    Sides("a member that has left both", blue + members(7...7, Tags.worker, .left), green + members(7...7, [:], .left)),
    Sides("a suspect server", members(1...2, Tags.dkron()) + members(3...3, Tags.dkron(), .suspect), green),
  ]

  @Test("Clusters that each have their servers get nothing, until an operator confirms a merge", arguments: twoClusters)
  func apart(sides: Sides) async throws {
    let network = FakeNetwork(clusters: sides.own, sides.other)
    let reason = await network.join(11).reasons
    #expect(reason.hasPrefix("two clusters: "))
    #expect(network.receivers == [] && network.log.texts(.warning) == [])
    network.hosts.change { $0[3] = FakeNode(.init("n3", at: 3)) }
    var terms = JoinTerms(source: .command)
    #expect(await network.join(11, on: terms).reasons.contains("'dkron join --merge ") && network.receivers == [])
    terms.allowsMerge = true
    let merge = try await network.introduce(11, on: terms)
    #expect(merge.result == .joined(name: "n11") && merge.verdict?.strangers.isEmpty == false)
  }

  @Test("The reason names the servers of both clusters, in the same words for each seed")
  func reason() async {
    let network = FakeNetwork(clusters: Self.blue, members(11...15, Tags.dkron()))
    let cause =
      "two clusters: this one has the Dkron servers n1@10.0.0.1:8946, n2@10.0.0.2:8946, n3@10.0.0.3:8946, and the other "
      + "one n11@10.0.0.11:8946, n12@10.0.0.12:8946, n13@10.0.0.13:8946 and 2 more"
    let remedy =
      "correct the entries, or merge them on purpose with 'dkron join --merge 10.0.0.11:8946', at the risk of their data"
    let result = SeedOutcome.Result.otherCluster(reason: "\(cause); \(remedy)")
    #expect(await network.join(12, 15) == [result, result])
  }

  static let oneCluster = [
    Sides("a new server and old ones", members(1...1, Tags.dkron()), green),
    Sides("workers and new servers", members(1...3, Tags.worker) + members(4...6, Tags.dkron(), .dead), green),
    Sides("the halves of a partition", blue + members(11...13, Tags.dkron(), .dead), green),
    Sides("new single servers", members(1...1, Tags.dkron(expect: 1)), members(11...11, Tags.dkron(expect: 1))),
    Sides("a new worker", blue, members(11...11, Tags.worker)),
    Sides(
      "servers without a vote", members(1...3, Tags.consul()),
      members(11...13, Tags.consul().merging(["nonvoter": "1"]) { $1 })),
    Sides("Dkron's regions", blue, members(11...13, Tags.dkron(region: "west"))),
    Sides("Nomad's regions", members(1...3, Tags.nomad()), members(11...13, Tags.nomad(region: "west"))),
    Sides(
      "Consul's WAN pool", members(1...3, Tags.consul(), suffix: ".east"),
      members(11...13, Tags.consul(), suffix: ".east")),
    Sides("no servers", members(1...3, ["expect": "3"]), members(11...13, ["expect": "3"])),
  ]

  @Test("All other groups are joined", arguments: oneCluster)
  func joined(sides: Sides) async {
    let network = FakeNetwork(clusters: sides.own, sides.other)
    var terms = JoinTerms()
    terms.followsWithoutEvidence = true
    #expect(await network.join(11, on: terms) == [.joined(name: sides.other[0].name)])
  }

  @Test("The names of most servers count, if only Serf still lists them", arguments: [["n12"], ["n11", "n12"]])
  func formerNames(names: [String]) async {
    let network = FakeNetwork(clusters: Self.blue, Self.green)
    network.hosts.change {
      $0[1] = $0[1]?.withSerf(also: names)
      $0[11] = $0[11]?.withSerf(also: ["n1"])
    }
    _ = await network.join(11)
    #expect(network.isJoined(to: 11) == (names.count > 1))
  }

  @Test("A running cluster leaves a new server alone, and does not remember it")
  func newcomer() async throws {
    let exchange = try await FakeNetwork(clusters: Self.blue, [Self.green[0]]).introduce(11)
    #expect(exchange.result.explanation.cause.hasPrefix("the server 'n11' at 10.0.0.11:8946 is unknown"))
    #expect(exchange.verdict?.strangers == [])
  }

  @Test("Equal names do not make one cluster")
  func equalNames() async {
    let twins = (1...3).map { NodeState("n\($0)", at: 10 + $0, tags: Tags.dkron()) }
    #expect(await FakeNetwork(clusters: Self.blue, twins).join(11).reasons.hasPrefix("two clusters"))
  }

  @Test("A worker that dials two clusters at once does not unite them")
  func bridge() async {
    let network = FakeNetwork(clusters: members(1...1, Tags.worker), members(2...4, Tags.dkron()), Self.green)
    #expect(await network.join(2, 11).reasons.hasPrefix("two clusters"))
    #expect([[1, 2], [1, 11]].contains(network.receivers))
  }

  @Test(
    "A saved address is joined only if its node knows a saved name, or if the file has none",
    arguments: [(["gone"], false), (["gone", "n11"], true), (["n12"], true), ([], true)] as [(Set<String>, Bool)])
  func savedAddress(names: Set<String>, isJoined: Bool) async {
    let network = FakeNetwork(clusters: members(1...1, [:]), members(11...11, [:]) + members(12...12, [:], .dead))
    var terms = JoinTerms(source: .memory, savedNames: names)
    terms.lacksLookup = true
    let results = await network.join(11, on: terms)
    #expect(results.reasons.contains("no longer in this cluster") != isJoined)
    #expect(network.receivers == (isJoined ? [1, 11] : []))
    #expect(await network.join(11, on: JoinTerms(savedNames: names)) == [.joined(name: "n11")])
  }

  @Test("A stranger at the address of a member that is still listed as alive gets no join")
  func pendingJoin() async throws {
    let network = FakeNetwork([1: FakeNode(.init("me", at: 1), .init("b", at: 2)), 2: FakeNode(.init("other", at: 2))])
    try await network.pass(seconds: 5)
    #expect(network[2]?.requests != 0 && network.receivers == [])
  }

  @Test("Only a start of the program is a start, and not one of the sidecar or a failed read")
  func programStarts() async throws {
    let network = FakeNetwork(clusters: Self.blue)
    let program = network[1]
    let states =
      [program, nil, program] + [1, 3].map { FakeNode(members(1...1, Tags.dkron(expect: $0))[0]).withSerf() }
    var starts: [Int] = []
    for state in states {
      try await network.pass(seconds: 1) { $0[1] = state }
      starts.append(await network.sidecar.programStarts)
    }
    #expect(starts == [0, 0, 0, 1, 2])
  }
}
