import JoinMembership
import JoinTestKit
import Testing

@testable import GossipCore
@testable import PeerGossip

@Suite("A sidecar introduces its program to a seed", .timeLimit(.minutes(60)))
struct IntroductionTests {
  private static let me = NodeState("me", at: 1, tags: consul("one", ["role": "node"]))
  private static let seed = NodeState("seed", at: 2, tags: consul("one"))
  private static let dkron = ["role": "dkron", "port": "6868"]

  private static func consul(_ dc: String, _ others: [String: String] = [:]) -> [String: String] {
    ["role": "consul", "vsn": "2", "dc": dc].merging(others) { $1 }
  }

  @Test("Each side gets the whole state that the other had before, unchanged and as a join")
  func wholeStates() async throws {
    var live = NodeState("live", at: 3, incarnation: 7)
    live.address = PeerAddress(bytes: [0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 255, 255, 10, 0, 0, 3], port: 1) ?? live.address
    var program = FakeNode(Self.me, .init("friend", at: 9), .init("lost", at: 10, .dead))
    var seed = FakeNode(
      Self.seed, live, .init("s", at: 4, .suspect), .init("d", at: 5, .dead), .init("l", at: 6, .left))
    (program.userState, seed.userState) = (Array("own silences".utf8), Array("other silences".utf8))
    let network = FakeNetwork([1: program, 2: seed])
    #expect(await network.join(2) == [.joined(name: "seed")])
    for (host, sender) in [(1, seed), (2, program)] as [(UInt8, FakeNode)] {
      let receiver = try #require(network[host])
      #expect(receiver.received.map { Set($0.nodes) } == [Set(sender.nodes.values)])
      #expect(receiver.received.allSatisfy { $0.isJoin && $0.userState == sender.userState })
      #expect(receiver.wrongPings == 0 && receiver.intents == [])
    }
  }

  @Test(
    "A program on Serf announces each join with its clock, also if the seed has its record", arguments: [true, false])
  func joinIntent(isKnown: Bool) async {
    let seed = isKnown ? FakeNode(Self.seed, Self.me) : FakeNode(Self.seed)
    let network = FakeNetwork([1: FakeNode(Self.me).withSerf(time: 7), 2: seed.withSerf()])
    #expect(await network.join(2) == [.joined(name: "seed")])
    #expect(network[1]?.intents == [JoinIntent(time: 7, node: "me")] && network[2]?.intents == [])
  }

  @Test("A side that does not list the other afterwards has refused", arguments: [(2, "the seed"), (1, "Consul")])
  func refusal(host: UInt8, side: String) async {
    let network = FakeNetwork([1: FakeNode(Self.me).withSerf(), 2: FakeNode(Self.seed).withSerf()])
    network.hosts.change { $0[host]?.refusesJoins = true }
    let reason = "\(side) has refused the join; see its log, and use seeds of the same program"
    #expect(await network.join(2) == [.otherCluster(reason: reason)])
    #expect(network[1]?.nodes.count == 1 && network[1]?.intents == [])
  }

  @Test(
    "A Dkron is not introduced to Consul or Nomad, which would accept it",
    arguments: [
      (["role": "node", "vsn": "2"], false), (["role": "nomad", "vsn": "1"], false), (["role": "nomad"], true),
    ])
  func otherProduct(tags: [String: String], isJoined: Bool) async {
    let network = FakeNetwork([
      1: FakeNode(.init("me", at: 1, tags: Self.dkron)).withSerf(),
      2: FakeNode(.init("seed", at: 2, tags: tags)).withSerf(),
    ])
    #expect(await network.join(2).reasons.contains(", not of Dkron; correct") != isJoined)
    #expect(network[2]?.received.isEmpty != isJoined)
  }

  @Test(
    "Consul's LAN and WAN pools get no state of each other",
    arguments: [
      (NodeState("a", at: 1, tags: consul("east", ["wan_join_port": "8302"])), "b.east", [:], "usually 8301"),
      (NodeState("a", at: 1, tags: consul("east", ["role": "node"])), "b.east", [:], "usually 8301"),
      (NodeState("a.east", at: 1, tags: consul("east")), "b", [:], "usually 8302"),
      (NodeState("a.east", at: 1, tags: consul("east")), "b.east", ["wan_join_port": "8302"], "usually 8302"),
      (NodeState("a.west", at: 1, tags: consul("west")), "b.east", [:], ""),
      (NodeState("a", at: 1, tags: consul("east")), "b.east", ["wan_join_port": "8302"], ""),
    ] as [(NodeState, String, [String: String], String)])
  func consulPools(program: NodeState, seed: String, tags: [String: String], remedy: String) async {
    let network = FakeNetwork([
      1: FakeNode(program).withSerf(), 2: FakeNode(.init(seed, at: 2, tags: Self.consul("east", tags))).withSerf(),
    ])
    let results = await network.join(2)
    #expect(remedy.isEmpty ? results == [.joined(name: seed)] : results.reasons.hasSuffix(remedy))
    #expect(network[2]?.received.isEmpty != remedy.isEmpty && network[1]?.received.isEmpty != remedy.isEmpty)
  }

  @Test("A Dkron without the tag port is neither introduced nor used as a seed", arguments: [1, 2] as [UInt8])
  func startingDkron(host: UInt8) async {
    func tags(_ number: UInt8) -> [String: String] { number == host ? ["role": "dkron"] : Self.dkron }
    let network = FakeNetwork([
      1: FakeNode(.init("me", at: 1, tags: tags(1))).withSerf(),
      2: FakeNode(.init("seed", at: 2, tags: tags(2))).withSerf(),
    ])
    let reason = await network.join(2).reasons
    #expect(reason.hasPrefix(host == 1 ? "the node at 10.0.0.1:8946 is a Dkron that" : "the seed is a Dkron that"))
    #expect(reason.contains("remove Dkron's own retry-join"))
    #expect(network[1]?.received == [] && network[2]?.received == [])
  }

  @Test("A restarted seed outranks the record of its last run", arguments: [PeerState.alive, .suspect, .dead, .left])
  func restartedSeed(state: PeerState) async {
    let old = NodeState("seed", at: 2, state, incarnation: 5)
    let network = FakeNetwork([1: FakeNode(Self.me, old), 2: FakeNode(Self.seed)])
    #expect(await network.join(2) == [.joined(name: "seed")])
    #expect(network[1]?.nodes["seed"]?.state.isDeadOrLeft == false && network[2]?.nodes["seed"]?.incarnation == 6)
  }

  private static let duplicates: [(FakeNode, FakeNode)] = [
    (FakeNode(me), FakeNode(.init("me", at: 2))),
    (FakeNode(me), FakeNode(seed, .init("me", at: 7))),
    (FakeNode(me), FakeNode(seed, .init("me", at: 7, .suspect))),
    (FakeNode(me, .init("seed", at: 7)), FakeNode(seed)),
    (FakeNode(me, .init("third", at: 7)), FakeNode(seed, .init("third", at: 8))),
  ]

  @Test("If any name is live at two addresses, neither side gets a record", arguments: duplicates)
  func duplicate(program: FakeNode, seed: FakeNode) async {
    let network = FakeNetwork([1: program, 2: seed])
    #expect(await network.join(2).reasons.hasPrefix("name conflict: the program lists '"))
    #expect(network[1]?.received == [] && network[2]?.received == [])
    #expect(network.sidecar.nameConflicts == 1)
  }

  @Test("Of two seeds that have one name at different addresses, only one is joined")
  func conflictBetweenSeeds() async {
    let network = FakeNetwork([1: FakeNode(Self.me), 2: FakeNode(Self.seed), 3: FakeNode(.init("seed", at: 3))])
    let results = await network.join(2, 3)
    #expect(results.contains(.joined(name: "seed")) && results.reasons.hasPrefix("name conflict"))
    #expect([2, 3].count { network[$0]?.nodes["me"] != nil } == 1)
  }

  @Test(
    "A program whose name had another address joins if that member has left, and otherwise learns of no member",
    arguments: [PeerState.dead, .left])
  func formerAddress(state: PeerState) async {
    let network = FakeNetwork([1: FakeNode(Self.me), 2: FakeNode(Self.seed, .init("me", at: 7, state, incarnation: 5))])
    let results = await network.join(2)
    #expect(state == .left ? results == [.joined(name: "seed")] : results.reasons.contains("is not accepted yet"))
    #expect(network[1]?.received.isEmpty == (state == .dead))
  }

  @Test(
    "A restarted program outranks the record of its last run", arguments: [PeerState.alive, .suspect, .dead, .left],
    [1, 5] as [UInt32])
  func restart(state: PeerState, incarnation: UInt32) async {
    let old = NodeState("me", at: 1, state, incarnation: incarnation)
    let network = FakeNetwork([1: FakeNode(Self.me), 2: FakeNode(Self.seed, old)])
    #expect(await network.join(2) == [.joined(name: "seed")])
    #expect(network[2]?.nodes["me"] == network[1]?.nodes["me"])
  }

  /// The states of a node that has left: now, with an old version of memberlist, and after it has removed its record.
  private static func leaves(of name: String, at host: UInt8) -> [FakeNode] {
    var removed = FakeNode(.init(name, at: host), .init("other", at: 8))
    removed.nodes[name] = nil
    return [PeerState.left, .dead].map { FakeNode(.init(name, at: host, $0), .init("other", at: 8)) }
      + [removed.withSerf(also: [name], left: [name])]
  }

  @Test("A program or a seed that has left is not joined", arguments: [true, false], 0..<3)
  func left(isProgram: Bool, index: Int) async {
    let network = FakeNetwork([
      1: isProgram ? Self.leaves(of: "me", at: 1)[index] : FakeNode(Self.me),
      2: isProgram ? FakeNode(Self.seed) : Self.leaves(of: "seed", at: 2)[index],
    ])
    #expect(await network.join(2).reasons.contains(" has left its cluster; "))
    #expect(network[1]?.received == [] && network[2]?.received == [])
  }

  @Test("The program is not its own seed, also at another address", arguments: [1, 2] as [UInt8])
  func ownSeed(host: UInt8) async {
    var program = FakeNode(Self.me)
    for number in 10..<30 as Range<UInt8> { program.nodes["a\(number)"] = .init("a\(number)", at: number) }
    let network = FakeNetwork([1: program, 2: program])
    #expect(await network.join(host) == [.thisNode])
  }

  @Test("Behind a NAT, pings find the program among all members, and at most eight are spent on a seed")
  func translatedAddresses() async {
    var (program, seed) = (FakeNode(.init("me", at: 101)), FakeNode(.init("seed", at: 102)))
    for number in 10..<30 as Range<UInt8> {
      program.nodes["a\(number)"] = .init("a\(number)", at: number)
      seed.nodes["b\(number)"] = .init("b\(number)", at: number + 20)
    }
    let network = FakeNetwork([1: program, 2: seed])
    #expect(await network.join(2) == [.joined(name: nil)])
    #expect(network[2]?.nodes["me"] == .init("me", at: 101))
    #expect(network[1]?.wrongPings == 20 && network[2]?.wrongPings == 8)
  }
}
