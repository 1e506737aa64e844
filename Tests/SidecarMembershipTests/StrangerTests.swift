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

  static let twoClusters = [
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
    Sides("servers without expect", members(1...3, Tags.dkron(expect: nil)), green),
    Sides("a failed server", members(1...2, Tags.dkron()) + members(3...3, Tags.dkron(), .dead), green),
    Sides("a failed server at the seed", blue, members(11...12, Tags.dkron()) + members(13...13, Tags.dkron(), .dead)),
    Sides("a member that has left both", blue + members(7...7, Tags.worker, .left), green + members(7...7, [:], .left)),
    Sides("a suspect server", members(1...2, Tags.dkron()) + members(3...3, Tags.dkron(), .suspect), green),
  ]

  @Test("Clusters that each have their servers get nothing, until an operator asks", arguments: twoClusters)
  func apart(sides: Sides) async {
    let network = FakeNetwork(clusters: sides.own, sides.other)
    let reason = await network.join(11).reasons
    #expect(reason.hasPrefix("two clusters: "))
    #expect(reason.contains("on purpose with 'dkron join 10.0.0.1") != reason.contains("bootstrap-expect 1"))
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
      + "on purpose with 'dkron join 10.0.0.11:8946', at the risk of their data; to move only a node, let it "
      + "leave, and restart it with entries that find only the other cluster"
    #expect(await network.join(12, 15) == [.otherCluster(reason: reason), .otherCluster(reason: reason)])
  }

  static let oneCluster = [
    Sides("a new server and old ones", members(1...1, Tags.dkron()), green),
    Sides("workers and new servers", members(1...3, Tags.worker) + members(4...6, Tags.dkron(), .dead), green),
    Sides("the halves of a partition", blue + members(11...13, Tags.dkron(), .dead), green),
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
    #expect(await network.join(11) == [.joined(name: sides.other[0].name)])
  }

  @Test(
    "The names of most servers count, if only Serf still lists them, or if an earlier release has saved them",
    arguments: [true, false], [["n12"], ["n11", "n12"]])
  func formerNames(isSaved: Bool, names: [String]) async {
    let network = FakeNetwork(clusters: Self.blue, Self.green)
    if !isSaved { network.hosts.change { $0[1] = $0[1]?.withSerf(also: names) } }
    _ = await network.join(11, on: JoinTerms(savedNames: isSaved ? Set(names) : []))
    #expect(network.isJoined(to: 11) == (names.count > 1))
  }

  @Test("A running cluster leaves a new server alone, and does not remember it")
  func newcomer() async throws {
    let exchange = try await FakeNetwork(clusters: Self.blue, [Self.green[0]]).introduce(11)
    #expect(exchange.result.explanation.hasPrefix("the server 'n11' at 10.0.0.11:8946 is unknown"))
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

  // MARK: - The memory

  /// Returns the terms of the worker at host 1, after it has refused green beside its server at host 2.
  private func warnedWorker() async throws -> JoinTerms {
    let network = FakeNetwork(clusters: members(1...1, Tags.worker), members(2...2, Tags.dkron(expect: 1)), Self.green)
    var terms = JoinTerms()
    for host: UInt8 in [2, 11] { terms.memory.learn(from: try await network.introduce(host), at: 0) }
    return terms
  }

  @Test(
    "A stranger stays one, until the program restarts with entries that find only that cluster",
    arguments: [true, false], [[11], [2, 11], [7, 11], nil] as [[UInt8]?])
  func remembered(hasRestarted: Bool, found: [UInt8]?) async throws {
    var terms = try await warnedWorker()
    terms.found = found.map { Set($0.map { PeerAddress.host($0).endpoint }) }
    let lost = hasRestarted ? [] : members(2...2, Tags.dkron(expect: 1), .dead)
    let network = FakeNetwork(clusters: members(1...1, Tags.worker) + lost, Self.green)
    terms.memory.learn(from: try await network.introduce(11, on: terms), at: 0)
    #expect(network.isJoined(to: 11) == (hasRestarted && found == [11]))
    #expect(terms.memory.servers.all.map(\.name) == (network.isJoined(to: 11) ? ["n11", "n12", "n13"] : ["n2"]))
  }

  @Test("A name that both clusters have counts while the stranger answers elsewhere", arguments: [true, false])
  func sharedName(answers: Bool) async throws {
    func servers(from host: UInt8) -> [NodeState] {
      (0..<3).map { NodeState("s\($0)", at: host + $0, tags: Tags.dkron()) }
    }
    var terms = JoinTerms(savedNames: ["s0", "s1", "s2"])
    let before = FakeNetwork(clusters: members(1...1, Tags.worker), servers(from: 2), servers(from: 11))
    for host: UInt8 in [2, 11] { terms.memory.learn(from: try await before.introduce(host), at: 0) }
    let network = FakeNetwork(
      clusters: members(1...1, Tags.worker) + servers(from: 21)[..<1], Array(servers(from: 21)[1...]),
      answers ? servers(from: 11) : [])
    _ = await network.join(22, on: terms)
    #expect(network.isJoined(to: 22) == answers)
  }

  @Test("Own servers that are only listed make no stranger, however long", arguments: [true, false])
  func onlyListed(isLong: Bool) async throws {
    let network = FakeNetwork(clusters: members(1...1, Tags.worker) + members(2...2, Tags.dkron(expect: 1)), Self.green)
    network.hosts.change { $0[2] = nil }
    var terms = JoinTerms()
    terms.trustsLists = isLong
    let exchange = try await network.introduce(11, on: terms)
    #expect(exchange.result.explanation.contains("is listed as alive") && exchange.verdict?.strangers == [])
  }

  @Test(
    "A new node reads the other seeds before it joins servers that are not complete",
    arguments: [Tags.dkron(), Tags.worker])
  func order(tags: [String: String]) async throws {
    let network = FakeNetwork(
      clusters: members(1...1, tags), members(2...2, Tags.dkron()), members(3...4, Tags.dkron()),
      members(5...5, Tags.dkron()) + members(6...7, Tags.dkron(), .dead), Self.green)
    var terms = JoinTerms()
    terms.mayPostpone = true
    for (host, servers) in [(2, 1), (3, 2), (5, nil)] as [(UInt8, Int?)] {
      let verdict = try await network.introduce(host, on: terms).verdict
      #expect(verdict?.answer == .wait(.unreadSeeds) && verdict?.rank == SeedRank(.unknown, servers: servers))
    }
    (terms.mayPostpone, terms.awaited) = (false, (PeerAddress.host(5).endpoint, SeedRank(.unknown)))
    #expect(await network.join(2, on: terms).reasons.hasSuffix("already has its servers, and is joined first; wait"))
    terms.mayPostpone = true
    #expect(await network.join(11, on: terms) == [.joined(name: "n11")] && network.receivers == [1, 11])
  }

  @Test("A new node that finds two clusters joins neither, unless one knows it", arguments: [true, false])
  func twoCandidates(isKnown: Bool) async throws {
    let green = Self.green + (isKnown ? members(1...1, Tags.worker, .dead) : [])
    let network = FakeNetwork(clusters: members(1...1, Tags.worker), members(2...4, Tags.dkron()), green)
    var terms = JoinTerms()
    (terms.mayPostpone, terms.openSeeds) = (true, [2, 11].map { PeerAddress.host($0).endpoint })
    let verdict = try #require(try await network.introduce(2, on: terms).verdict)
    #expect(verdict.answer == .wait(.unreadSeeds) && verdict.pause == .milliseconds(300))
    (terms.mayPostpone, terms.candidates) = (false, [verdict.nodes])
    #expect(await network.join(11, on: terms).reasons.hasPrefix("two clusters: the entries find") != isKnown)
    #expect(network.receivers == (isKnown ? [1, 11] : []))
  }

  @Test(
    "New servers without expect that have met each other ask the old ones for three minutes", arguments: [180, 181])
  func firstMeeting(age: Int64) async throws {
    let new = members(1...2, Tags.dkron(expect: nil))
    let network = FakeNetwork(clusters: [new[0]], [new[1]], Self.green)
    var terms = JoinTerms()
    terms.memory.learn(from: try await network.introduce(2), at: 0)
    let listed = try await network.sidecar.members()
    _ = terms.memory.observe(Census(local: listed[0], others: LiveMembers(among: [listed[1]])), at: age)
    _ = await network.join(11, on: terms)
    #expect(network.isJoined(to: 11) == (age == 180))
  }

  @Test("A saved address leads neither into another cluster, nor back after a split", arguments: [true, false])
  func formerMember(isSplit: Bool) async throws {
    var terms = JoinTerms(source: .memory, savedNames: ["n14"])
    let former = FakeNetwork(clusters: members(1...1, Tags.worker), isSplit ? Self.green : members(2...4, Tags.dkron()))
    terms.memory.learn(from: try await former.introduce(isSplit ? 11 : 2), at: 0)
    let network = FakeNetwork(
      clusters: members(1...1, isSplit ? Tags.dkron(expect: 1) : Tags.worker),
      Self.green + members(14...14, Tags.worker))
    #expect(try await network.introduce(14, on: terms).verdict?.answer == .refuse(.unknownNode))
  }

  // MARK: - The warning

  @Test(
    "A join warns if both sides were clusters",
    arguments: [
      (Sides("three and three", members(1...3, [:]), members(11...13, [:])), true),
      (Sides("three and a server", members(1...3, [:]), members(11...11, Tags.dkron(expect: 1))), true),
      (Sides("a first server", members(1...3, Tags.worker), members(11...11, Tags.dkron(expect: 1))), false),
      (Sides("two and three", members(1...2, [:]), members(11...13, [:])), false),
      (Sides("three and two", members(1...3, [:]), members(11...12, [:]) + members(13...13, [:], .dead)), false),
      (Sides("a partition", members(1...3, [:]) + members(11...13, [:], .dead), members(11...13, [:])), false),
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
