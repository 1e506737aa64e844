import JoinMembership
import JoinTestKit
import Testing

@testable import GossipCore
@testable import SidecarMembership

@Suite("A sidecar introduces its program to a seed", .timeLimit(.minutes(30)))
struct IntroductionTests {
  private static let me = NodeState("me", at: 1, tags: ["dc": "one"])
  private static let seed = NodeState("seed", at: 2, tags: ["dc": "two"])

  @Test("The seed gets only the program's record, and the program only live members, unchanged and without user state")
  func records() async {
    var live = NodeState("live", at: 3, incarnation: 7)
    live.address = PeerAddress(bytes: [0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 255, 255, 10, 0, 0, 3], port: 1) ?? live.address
    let network = FakeNetwork([
      1: FakeNode(Self.me, .init("friend", at: 9)).withSerf(),
      2: FakeNode(Self.seed, live, .init("s", at: 4, .suspect), .init("d", at: 5, .dead), .init("l", at: 6, .left))
        .withSerf(),
    ])
    #expect(await network.join(2) == [.joined(name: "seed")])
    #expect(network[2]?.received == [PushPull(isJoin: true, nodes: [Self.me])])
    #expect(network[1]?.received.map { Set($0.nodes) } == [[Self.seed, live]])
    #expect(network[1]?.received.allSatisfy { $0.isJoin && $0.userState.isEmpty } == true)
    #expect(network[1]?.wrongPings == 0 && network[2]?.wrongPings == 0)
    // Members that know each other need no message.
    #expect(await network.join(2) == [.joined(name: "seed")])
    #expect(network[1]?.received.count == 1 && network[2]?.received.count == 1)
  }

  @Test("A side that does not list the other afterwards has refused", arguments: [(2, "the seed"), (1, "the program")])
  func refusal(host: UInt8, side: String) async {
    let network = FakeNetwork([1: FakeNode(Self.me).withSerf(), 2: FakeNode(Self.seed).withSerf()])
    network.hosts.change { $0[host]?.refusesJoins = true }
    let reason = "\(side) has refused the join: the seed is in the datacenter 'two'; use seeds in 'one'"
    #expect(await network.join(2) == [.otherCluster(reason: reason)])
    #expect(network[1]?.nodes.count == 1)
  }

  @Test(
    "A Dkron is not introduced to Consul or Nomad, which would accept it",
    arguments: [
      (["role": "node", "vsn": "2"], false), (["role": "nomad", "vsn": "1"], false), (["role": "nomad"], true),
    ])
  func otherProduct(tags: [String: String], isJoined: Bool) async {
    let network = FakeNetwork([
      1: FakeNode(.init("me", at: 1, tags: ["role": "dkron"])).withSerf(),
      2: FakeNode(.init("seed", at: 2, tags: tags)).withSerf(),
    ])
    #expect(await network.join(2).reasons.contains(", not of Dkron; correct") != isJoined)
    #expect(network[2]?.received.isEmpty != isJoined)
  }

  @Test("A seed that has restarted is not joined while the program lists its last run as failed")
  func restartedSeed() async {
    let network = FakeNetwork([1: FakeNode(Self.me, .init("seed", at: 2, .dead)), 2: FakeNode(Self.seed)])
    #expect(await network.join(2).reasons.hasPrefix("'seed' at 10.0.0.2:8946 is not accepted yet, because it is still"))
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

  @Test("The program never gets its name at a former address", arguments: [PeerState.dead, .left])
  func formerAddress(state: PeerState) async {
    let network = FakeNetwork([1: FakeNode(Self.me), 2: FakeNode(Self.seed, .init("me", at: 7, state, incarnation: 5))])
    let results = await network.join(2)
    #expect(state == .left ? results == [.joined(name: "seed")] : results.reasons.contains("is not accepted yet"))
    #expect(network[1]?.received.flatMap(\.nodes) == (state == .left ? [Self.seed] : []))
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
    #expect(network[2]?.received.flatMap(\.nodes) == [.init("me", at: 101)])
    #expect(network[1]?.wrongPings == 20 && network[2]?.wrongPings == 8)
  }

  @Test("A Dkron server that expects more servers waits before each of its two messages")
  func dkronServers() async throws {
    let tags = ["role": "dkron", "server": "true", "expect": "2"]
    let network = FakeNetwork([
      1: FakeNode(.init("me", at: 1, tags: tags)).withSerf(), 2: FakeNode(.init("b", at: 2, tags: tags)).withSerf(),
      3: FakeNode(.init("c", at: 3, tags: tags)).withSerf(),
    ])
    async let results = network.join(2)
    for received in [0, 1] {
      try await network.clock.waitForSleepers(count: 1)
      #expect(network[2]?.received.count == received && network[1]?.received == [])
      #expect(.milliseconds(100) ... .milliseconds(600) ~= (try await network.clock.advanceToNextDeadline()))
    }
    #expect(await results == [.joined(name: "b")])
    #expect(await network.join(3) == [.joined(name: "c")])
  }
}
