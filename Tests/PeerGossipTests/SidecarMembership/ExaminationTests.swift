import Glibc
import JoinDrivers
import JoinMembership
import JoinPrimitives
import JoinTestKit
import LocalSystem
import Testing

@testable import GossipCore
@testable import PeerGossip

@Suite("The examination of seeds", .timeLimit(.minutes(60)))
struct ExaminationTests {
  private static func configuration(key: GossipKey? = nil) -> SidecarConfiguration {
    SidecarConfiguration(
      address: ProgramAddress("10.0.0.1"), keys: key.map(KeyRing.init(primary:)), keyOrigin: .setting("--encrypt"),
      keyRingFile: nil, label: .none)
  }

  private func examine(
    _ hosts: some Sequence<UInt8>, in network: FakeNetwork, asSidecar: Bool = false, on terms: JoinTerms = JoinTerms()
  ) async throws
    -> Examination
  {
    let transport = FakeTransport(hosts: network.hosts)
    var examiner =
      asSidecar
      ? try await SeedExaminer(beside: Self.configuration(), transport: transport)
      : await SeedExaminer(for: Self.configuration(), file: nil, transport: transport)
    examiner.terms = terms
    examiner.terms.run = examiner.runOfNewAgent
    let seeds = hosts.map { Seed(PeerAddress.host($0).address, port: 8946) }
    let result = try await examiner.examine(seeds, limit: 7, clock: network.clock) { _ in }
    #expect(network.hosts.current.values.allSatisfy { $0.received.isEmpty && $0.intents.isEmpty })
    return result
  }

  struct Fault: Sendable, CustomTestStringConvertible {
    let kind: Finding.Kind?
    let testDescription: String
    let change: @Sendable (inout FakeNode?) -> Void

    init(_ kind: Finding.Kind?, _ text: String, _ change: @escaping @Sendable (inout FakeNode?) -> Void) {
      (self.kind, testDescription, self.change) = (kind, text, change)
    }
  }

  private static let faults = [
    Fault(nil, "") { $0?.largestPacket = 1405 },
    // The first ping, and then the first read.
    Fault(nil, "lost requests") { $0?.lostRequests = [1, 4] },
    Fault(.noState, "does not send its members") { $0?.lostRequests = [2, 3] },
    Fault(.refused, "start the node there") { $0 = nil },
    Fault(.timedOut, "open the port in firewalls") { $0?.failure = .timedOut },
    Fault(.unreachable, "firewall") { $0?.failure = .unreachable(SocketFailure(errno: EHOSTUNREACH)) },
    Fault(.noGossip, "the node there hangs") { $0?.failure = .silent },
    Fault(.noGossip, "its cluster-label differs") { $0?.failure = .closed },
    Fault(.noGossip, "it is HTTP") {
      $0?.failure = .silent; $0?.isWebServer = true
    },
    Fault(.otherKey, "this node has no key") { $0?.encryption = .strict },
    Fault(.udpBlocked, "not over UDP") { $0?.largestPacket = -1 },
    Fault(.wrongMTU, "none of 1405 bytes") { $0?.largestPacket = 1404 },
    Fault(.wrongAddress, "it advertises 10.0.0.9:8946") { $0?.nodes["n2"]?.address = .host(9) },
    Fault(.left, "has left its cluster") { $0?.nodes["n2"]?.state = .left },
    Fault(.starting, "lacks the tag port") { $0?.nodes["n2"] = NodeState("n2", at: 2, tags: ["role": "dkron"]) },
  ]

  @Test("Each fault of a seed has its own kind and remedy", arguments: faults)
  func fault(_ fault: Fault) async throws {
    let network = FakeNetwork(clusters: members(2...2, [:]))
    network.hosts.change { fault.change(&$0[2]) }
    let result = try #require(try await examine([2], in: network).seeds.first)
    #expect(result.isComplete && result.faults.map(\.kind) == [fault.kind].compactMap(\.self))
    #expect(result.faults.allSatisfy { $0.explanation.description.contains(fault.testDescription) }, "\(result.faults)")
  }

  @Test("All seeds are pinged, but only one of each cluster is read")
  func largeCluster() async throws {
    let network = FakeNetwork(clusters: members(2...200, Tags.worker), members(201...203, Tags.nomad()))
    let result = try await examine(2...203, in: network)
    #expect(result.seeds.map(result.cluster) == (2...203).map { $0 <= 200 ? 0 : 1 })
    #expect(result.seeds.map { $0.node?.name } == (2...203).map { "n\($0)" })
    #expect(result.seeds.map(\.product) == (2...203).map { $0 <= 200 ? .dkron : .nomad })
    #expect(network.hosts.current.values.allSatisfy { $0.pings == 2 })
    #expect(network.hosts.current.values.count { $0.requests > 1 } == 2)
  }

  @Test("Seeds are one cluster if they share a live member at one address", arguments: [true, false])
  func clusters(areLinked: Bool) async throws {
    let shared = [NodeState("n2", at: areLinked ? 2 : 12), NodeState("n3", at: 3, areLinked ? .alive : .dead)]
    let network = FakeNetwork([
      2: FakeNode(.init("n2", at: 2)), 3: FakeNode(.init("n3", at: 3)), 4: FakeNode(.init("n4", at: 4), shared),
    ])
    let result = try await examine(2...4, in: network)
    #expect(result.seeds.map(result.cluster) == (areLinked ? [0, 0, 0] : [0, 1, 2]))
  }

  @Test(
    "Beside a program, it names what the sidecar would refuse",
    arguments: [
      (members(2...2, Tags.worker), nil), (members(2...2, Tags.nomad()), "a node of Nomad, not of Dkron"),
      (members(2...2, Tags.dkron(expect: 1)), nil), (members(2...4, Tags.dkron()), "bootstrap-expect 1 elects itself"),
      (members(2...2, Tags.worker) + [NodeState("n1", at: 3)], "name conflict"),
    ] as [([NodeState], String?)])
  func sidecar(other: [NodeState], fault: String?) async throws {
    let network = FakeNetwork(clusters: members(1...1, Tags.dkron(expect: 1)), other)
    let results = try await examine([1, 2], in: network, asSidecar: true).seeds
    #expect(results[0].faults == [])
    #expect(results[1].faults.map { $0.explanation.description.contains(fault ?? "") } == (fault == nil ? [] : [true]))
  }

  @Test(
    "It says what the sidecar then does, with any memory",
    arguments: StrangerTests.twoClusters + StrangerTests.oneCluster,
    [[], ["n11", "n12", "n13"]] as [Set<String>])
  func prediction(sides: StrangerTests.Sides, names: Set<String>) async throws {
    let (network, terms) = (FakeNetwork(clusters: sides.own, sides.other), JoinTerms(savedNames: names))
    let faults = try await examine([11], in: network, asSidecar: true, on: terms).seeds[0].faults
    #expect(await network.join(11, on: terms).reasons == faults.map(\.explanation.description).joined())
  }

  @Test("A new worker would join neither of two clusters")
  func twoCandidates() async throws {
    let network = FakeNetwork(
      clusters: members(1...1, Tags.worker), members(2...4, Tags.dkron()), members(5...7, Tags.dkron()))
    let results = try await examine([2, 5], in: network, asSidecar: true).seeds
    #expect(results.flatMap(\.faults).map(\.kind) == [.otherCluster, .otherCluster])
  }

  @Test("A later state can show that two clusters are one")
  func link() {
    var result = Examination(seeds: [])
    for hosts: ClosedRange<UInt8> in [2...2, 9...9, 3...3, 2...4] {
      result.add(PushPull(isJoin: false, nodes: members(hosts, [:])).view(of: nil))
    }
    #expect(result.clusters.map { $0.live.keys.sorted() } == [["n2", "n3", "n4"], ["n9"]])
  }

  @Test("Beside Consul, a seed of another datacenter is another cluster")
  func datacenter() async throws {
    let network = FakeNetwork(clusters: members(1...1, Tags.consul()), members(2...2, Tags.consul(dc: "west")))
    let faults = try await examine([2], in: network, asSidecar: true).seeds[0].faults
    #expect(faults == [JoinObstacle.otherDatacenter(own: "east", seed: "west").fault(side: "Consul")])
  }

  /// Returns the faults of the tested members by name, beside the program at host 1. No RPC port is open.
  private func memberFaults(in network: FakeNetwork, seed: UInt8 = 1) async throws -> [String: Finding.Kind?] {
    let examiner = try await SeedExaminer(beside: Self.configuration(), transport: FakeTransport(hosts: network.hosts))
    let seeds = try await examine([seed], in: network, asSidecar: true)
    #expect(seeds.seeds[0].faults == [])
    let results = try await examiner.examineMembers(
      of: #require(examiner.homeCluster(in: seeds)), after: seeds, clock: ImmediateClock()
    ) { _ in "refused" }
    return Dictionary(
      uniqueKeysWithValues: results.filter { !$0.isSuspected }.map { ($0.member.name, $0.fault?.kind) })
  }

  @Test("A load balancer needs no UDP, but the members behind it do, and they must answer where they say")
  func behindLoadBalancer() async throws {
    let network = FakeNetwork(clusters: members(1...6, [:]) + members(7...7, [:], .suspect))
    network.hosts.change { hosts in
      (hosts[99], hosts[5], hosts[6], hosts[7]) = (hosts[2], nil, hosts[2], nil)
      for (host, size): (UInt8, Int) in [(99, -1), (3, -1), (4, 1000)] { hosts[host]?.largestPacket = size }
    }
    #expect(
      try await memberFaults(in: network, seed: 99)
        == ["n2": nil, "n3": .udpBlocked, "n4": .wrongMTU, "n5": .memberUnreachable, "n6": .memberUnreachable])
  }

  @Test(
    "It tests all servers and 16 others, and the RPC ports that the program needs",
    arguments: [(Tags.dkron(), 20 + 16), (Tags.worker, 20), (Tags.dkron(region: "far"), 0), ([:], 0)])
  func sample(tags: [String: String], ports: Int) async throws {
    let network = FakeNetwork(
      clusters: members(1...1, tags) + members(2...60, Tags.worker) + members(61...80, Tags.dkron()))
    let faults = try await memberFaults(in: network)
    #expect(faults.count == 20 + 16 && faults.values.count { $0 == .rpcBlocked } == ports)
  }

  @Test("A Dkron that hangs in its start is found among many members")
  func startingMember() async throws {
    let network = FakeNetwork(
      clusters: members(1...60, Tags.worker) + members(61...61, ["role": "dkron", "version": "4"]))
    #expect(try await memberFaults(in: network).compactMapValues(\.self) == ["n61": .starting])
  }

  @Test("No test begins after the time limit")
  func timeLimit() async throws {
    let network = FakeNetwork([:])
    let examiner = await SeedExaminer(
      for: Self.configuration(), file: nil, transport: FakeTransport(hosts: network.hosts))
    let seeds = (1...5).map { Seed(PeerAddress.host($0).address, port: 8946) }
    let result = try await examiner.examine(seeds, limit: 1, clock: network.clock) { _ in
      network.clock.advance(by: .seconds(30))
    }
    #expect(result.seeds.map(\.isComplete) == [true, true, false, false, false])
  }

  @Test(
    "The remedy for a failed ping has only what its cause supports",
    arguments: [
      (.silent, "connected, but no answer in time; use the seed's gossip port, usually 8946"),
      (
        .unreachable(SocketFailure(errno: EMFILE)),
        "no file descriptor is free; raise the limit of open files (ulimit -n, LimitNOFILE=)"
      ),
      (.unreachable(SocketFailure(errno: ENOBUFS)), "the system says: No buffer space available"),
    ] as [(StreamRequest.Failure, String)])
  func failedPing(failure: StreamRequest.Failure, message: String) {
    let keys = ProgramKeys(ring: nil, origin: .setting(""))
    #expect(failure.fault(at: GossipPort(80, own: nil), keys: keys, beside: nil).explanation.description == message)
  }
}
