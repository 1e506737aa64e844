import GossipMembership
import JoinMembership
import JoinTestKit
import Logging
import Testing

@testable import GossipCore
@testable import SidecarMembership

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
  init(clusters: [NodeState]...) {
    var nodes: [UInt8: FakeNode] = [:]
    for cluster in clusters {
      for node in cluster where node.state == .alive {
        nodes[node.address.bytes[3]] = FakeNode(node, cluster.filter { $0 != node }).withSerf()
      }
    }
    self.init(nodes)
  }

  /// The hosts that have received a state.
  var receivers: [UInt8] { hosts.current.filter { !$0.value.received.isEmpty }.keys.sorted() }
}

@Suite("A sidecar joins no strangers, and lets a cluster heal", .timeLimit(.minutes(30)))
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

  private static let twoClusters = [
    Sides("Dkron", blue, green),
    Sides("Consul", members(1...3, Tags.consul()), members(11...13, Tags.consul())),
    Sides("Nomad", members(1...3, Tags.nomad()), members(11...13, Tags.nomad())),
    Sides(
      "two workers", members(1...1, Tags.worker) + members(2...4, Tags.dkron()),
      members(11...11, Tags.worker) + members(12...14, Tags.dkron())),
    Sides("single servers", members(1...1, Tags.dkron(expect: 1)), members(11...11, Tags.dkron(expect: 1))),
    Sides("a server that bootstraps", members(1...3, Tags.consul()), members(11...11, bootstraps)),
    Sides(
      "a later server without expect", members(1...2, Tags.dkron()) + members(3...3, Tags.dkron(expect: nil)), green),
    Sides("a suspect server", members(1...2, Tags.dkron()) + members(3...3, Tags.dkron(), .suspect), green),
  ]

  @Test("Clusters that each have their servers get nothing, until an operator asks", arguments: twoClusters)
  func apart(sides: Sides) async {
    let network = FakeNetwork(clusters: sides.own, sides.other)
    let reason = await network.join(11).reasons
    #expect(reason.hasPrefix("two clusters: ") && reason.contains("on purpose with 'dkron join 10.0.0.1"))
    #expect(network.receivers == [] && network.log.texts(.warning) == [])
    network.hosts.change { $0[3] = FakeNode(.init("n3", at: 3)) }
    #expect(await network.join(11, on: JoinTerms(source: .command)) == [.joined(name: "n11")])
    #expect(network.log.texts(.warning).map { $0.prefix(15) } == ["clusters merged"])
  }

  @Test("The reason names the servers of both clusters, in the same words for each seed")
  func reason() async {
    let network = FakeNetwork(clusters: Self.blue, members(11...15, Tags.dkron()))
    let reason =
      "two clusters: this one has the Dkron servers n1@10.0.0.1:8946, n2@10.0.0.2:8946, n3@10.0.0.3:8946, and the other "
      + "one n11@10.0.0.11:8946, n12@10.0.0.12:8946, n13@10.0.0.13:8946 and 2 more; correct the entries, or merge them "
      + "on purpose with 'dkron join 10.0.0.11:8946', at the risk of their data"
    #expect(await network.join(12, 15) == [.otherCluster(reason: reason), .otherCluster(reason: reason)])
  }

  private static let oneCluster = [
    Sides("a new server and old ones", members(1...1, Tags.dkron()), green),
    Sides("workers and new servers", members(1...3, Tags.worker) + members(4...6, Tags.dkron(), .dead), green),
    Sides("servers without expect", members(1...3, Tags.dkron(expect: nil)), green),
    Sides("a failed server", members(1...2, Tags.dkron()) + members(3...3, Tags.dkron(), .dead), green),
    Sides("a failed server at the seed", blue, members(11...12, Tags.dkron()) + members(13...13, Tags.dkron(), .dead)),
    Sides("the halves of a partition", blue + members(11...13, Tags.dkron(), .dead), green),
    Sides("a member that has left both", blue + members(7...7, Tags.worker, .left), green + members(7...7, [:], .left)),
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
    #expect(await network.join(11) == [.joined(name: sides.other[0].name)])
  }

  @Test(
    "A name counts if only Serf still lists it, or if it was saved before a restart",
    arguments: [1, 11, nil] as [UInt8?])
  func formerName(host: UInt8?) async {
    let network = FakeNetwork(clusters: Self.blue, Self.green)
    if let host { network.hosts.change { $0[host] = $0[host]?.withSerf(also: ["n2", "n12"]) } }
    let terms = JoinTerms(savedNames: host == nil ? ["n2", "n12"] : [])
    #expect(await network.join(11, on: terms) == [.joined(name: "n11")])
  }

  @Test("A worker whose entries find two clusters joins one of them")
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
    let results = await network.join(11, on: JoinTerms(source: .memory, savedNames: names))
    #expect(results.reasons.contains("knows none of the members") != isJoined)
    #expect(network.receivers == (isJoined ? [1, 11] : []))
    #expect(await network.join(11, on: JoinTerms(savedNames: names)) == [.joined(name: "n11")])
  }

  @Test("A stranger at the address of a member that is still listed as alive gets no join")
  func pendingJoin() async throws {
    let network = FakeNetwork([1: FakeNode(.init("me", at: 1), .init("b", at: 2)), 2: FakeNode(.init("other", at: 2))])
    try await network.pass(seconds: 5)
    #expect(network[2]?.requests != 0 && network.receivers == [])
  }

  // MARK: - Restarts

  @Test(
    "A restarted node returns to its own cluster, also if all of that have restarted", arguments: [true, false],
    [Tags.dkron(), Tags.worker])
  func restart(isAlone: Bool, tags: [String: String]) async {
    let own = members(21...23, Tags.dkron())
    let network =
      isAlone
      ? FakeNetwork(clusters: members(1...1, tags), Self.green, own)
      : FakeNetwork(clusters: members(1...1, tags), Self.green, [own[0]], [own[1]], [own[2]])
    let results = await network.join(11, 21, 22, 23, on: JoinTerms(savedNames: ["n21", "n22", "n23"]))
    #expect(network.isJoined(to: 21) && !network.receivers.contains(11), "\(results)")
  }

  @Test("It waits while its own cluster blocks it, but not for an equal seed", arguments: ["n21", "gone"])
  func blockedAfterRestart(savedName: String) async {
    let own = members(21...23, Tags.dkron()) + [NodeState("n1", at: 9)]
    let network = FakeNetwork(clusters: members(1...1, Tags.worker), Self.green, own)
    _ = await network.join(21, on: JoinTerms(savedNames: [savedName]))
    _ = await network.join(11, on: JoinTerms(savedNames: [savedName]))
    #expect(network.isJoined(to: 11) == (savedName == "gone"))
  }

  // MARK: - New servers

  @Test(
    "A new member first joins the old servers, also if one of them has failed",
    arguments: [Tags.dkron(), Tags.worker], [PeerState.alive, .dead])
  func oldServersFirst(tags: [String: String], state: PeerState) async throws {
    let new = members(2...7, Tags.dkron())
    let network = FakeNetwork(
      clusters: members(1...1, tags), [new[0]], [new[1]], [new[2]], [new[3]], [new[4]], [new[5]],
      members(11...12, Tags.dkron()) + members(13...13, Tags.dkron(), state))
    #expect(await network.join(2, 3, 4, 5, 6, 7, 11).first == .joined(name: "n11"))
  }

  @Test("New servers that find no others all begin with the same one")
  func firstStart() async {
    let new = members(1...4, Tags.dkron())
    let network = FakeNetwork(clusters: [new[0]], [new[1]], [new[2]], [new[3]])
    #expect(await network.join(4, 9, 3, 2) == [.refused] + ["n2", "n3", "n4"].map { .joined(name: $0) })
  }

  @Test("New servers do not meet while the old ones block the join, unless these are gone", arguments: [true, false])
  func blockedOldServers(areGone: Bool) async throws {
    let network = FakeNetwork(clusters: members(1...1, Tags.dkron()), members(2...2, Tags.dkron()), Self.green)
    network.hosts.change { $0[13] = nil }
    #expect(
      await network.join(2, 11).reasons.hasSuffix("10.0.0.11:8946 already has its servers, and is joined first; wait"))
    #expect(network.receivers == [])
    try await network.pass(seconds: 1) { if areGone { $0[11] = nil } else { $0[11]?.nodes["n13"]?.state = .dead } }
    #expect(network.isJoined(to: 11) != areGone)
    #expect(await network.join(2) == [.joined(name: "n2")])
  }

  // MARK: - The warning

  @Test(
    "A join warns if both sides were clusters",
    arguments: [
      (Sides("three and three", members(1...3, [:]), members(11...13, [:])), true),
      (Sides("three and a server", members(1...3, Tags.worker), members(11...11, Tags.dkron(expect: 1))), true),
      (Sides("two and three", members(1...2, [:]), members(11...13, [:])), false),
      (Sides("three and two", members(1...3, [:]), members(11...12, [:]) + members(13...13, [:], .dead)), false),
      (Sides("a common member", members(1...3, [:]), members(11...13, [:]) + members(3...3, [:])), false),
      (
        Sides(
          "a server returns", members(1...1, Tags.dkron(expect: 1)),
          members(11...13, Tags.worker) + members(1...1, [:], .dead)), false
      ),
    ])
  func warning(sides: Sides, isExpected: Bool) async {
    let network = FakeNetwork(clusters: sides.own, sides.other)
    #expect(await network.join(11, 11) == [.joined(name: "n11")])
    let warnings = network.log.texts(.warning)
    #expect(warnings.count == (isExpected ? 1 : 0))
    #expect(
      warnings.allSatisfy { $0.hasPrefix("clusters merged | this cluster had 3 nodes: n1@") && $0.contains(": n11@") })
  }
}
