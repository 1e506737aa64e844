import JoinMembership
import JoinPrimitives
import JoinTestKit
import Logging
import Testing

@testable import GossipCore
@testable import PeerGossip

@Suite("A sidecar marks failed members as left", .timeLimit(.minutes(60)))
struct LeaveTests {
  private static let (live, dead) = (members(1...3, Tags.dkron()), members(4...4, Tags.dkron(), .dead))

  private func network(_ nodes: [NodeState], unknown: [String] = []) -> FakeNetwork {
    FakeNetwork([1: FakeNode(nodes[0], Array(nodes.dropFirst())).withSerf(also: unknown, time: 7)])
  }

  @Test(
    "force-leave gives the program an intent that is new to it",
    arguments: [("n4", false), ("n5", false), ("n5", true), ("old", false)])
  func forceLeave(name: String, prune: Bool) async throws {
    let network = network(Self.live + Self.dead + members(5...5, Tags.worker, .dead), unknown: ["old"])
    try await network.sidecar.forceLeave(name, prune: prune)
    #expect(network[1]?.leaves == [LeaveIntent(time: 8, node: name, prune: prune)])
  }

  @Test(
    "force-leave refuses what would do harm or nothing",
    arguments: [
      ("n1", false, "'n1' is alive"), ("n2", false, "'n2' is alive"), ("n5", false, "'n5' is alive"),
      ("n9", false, "unknown member 'n9'"), ("n4", true, "'n4' is a Dkron server"),
      ("n6", true, "'n6' is a Dkron server"), ("old", true, "'old' may be a Dkron server"),
    ])
  func refusal(name: String, prune: Bool, reason: String) async {
    let others = members(5...5, [:], .suspect) + members(6...6, Tags.dkron(), .left)
    let network = network(Self.live + Self.dead + others, unknown: ["old"])
    let error = await #expect(throws: MembershipError.self) { try await network.sidecar.forceLeave(name, prune: prune) }
    #expect(error?.message.hasPrefix(reason) == true && network[1]?.leaves == [])
  }

  @Test(
    "A server that never knew the dead one learns that it has left, but not before a first election", arguments: [3, 4])
  func laterServer(expect: Int) async throws {
    let live = members(1...3, Tags.dkron(expect: expect))
    let network = FakeNetwork(clusters: live + Self.dead)
    network.hosts.change { $0[3] = FakeNode(live[2], live[0], live[1]).withSerf() }
    try await network.sidecar.forceLeave("n4", prune: false)
    #expect(network.receivers == (expect == 3 ? [3] : []))
    #expect(
      network[3]?.received.flatMap(\.nodes).map { "\($0.name) \($0.state)" }
        == (expect == 3 ? ["n4 alive", "n4 left"] : []))
  }

  @Test("force-leave needs Serf")
  func withoutSerf() async {
    let network = FakeNetwork([1: FakeNode(Self.live[0], Self.dead)])
    let error = await #expect(throws: MembershipError.self) { try await network.sidecar.forceLeave("n4", prune: false) }
    #expect(error?.message == "the program is not built on Serf")
  }

  // MARK: - Dead servers

  private let lookups = AwaitableValue(0)
  /// What the servers answer just before a removal.
  private let latest = AwaitableValue(VoteAnswers())

  /// Removes dead servers after 10 s, while `body` lets time pass. `found` are the hosts of the entries; nil fails.
  private func removing(
    _ network: FakeNetwork, found: [UInt8]? = [1, 2, 3], replacements: [String] = ["n3"],
    _ body: (_ pass: (Int) async throws -> Void) async throws -> Void
  ) async throws {
    var state = SidecarMembership.RemovalState(removal: DeadServerRemoval(delay: .seconds(10)))
    if let name = replacements.first { _ = state.removal.step(.joinedAsNewServer(name: name, voters: []), now: .zero) }
    if replacements.count > 1 {
      // The sidecar has seen the cluster before the further replacements joined.
      _ = try await network.sidecar.readProgram()
      let view = try await ClusterView(network.sidecar.members().filter { !replacements[1...].contains($0.name) })
      let before = DeadServers.Evidence(Leadership(ServerGroup.all(in: view)[0]), view: view, memory: .init())
      _ = state.removal.step(.tick(before), now: .zero)
    }
    try await body { seconds in
      for _ in 0..<seconds {
        _ = try? await network.sidecar.readProgram()
        network.clock.advance(by: .seconds(1))
        await network.sidecar.advance(&state, using: sources(found: found))
      }
    }
  }

  private func sources(found: [UInt8]?) -> SidecarMembership.RemovalSources {
    SidecarMembership.RemovalSources { [latest] _ in
      latest.current
    } findAll: { [lookups] in
      lookups.change { $0 += 1 }
      guard let found else { throw MembershipError(.unavailable, "no answer", remedy: "wait") }
      return Set(found.map { PeerAddress.host($0).endpoint })
    }
  }

  @Test("A dead server keeps the removal awake, and an unchanged state gives it no new work")
  func wakeUp() async throws {
    let network = network(Self.live + Self.dead)
    let sources = sources(found: [1, 2, 3])
    try await tell(network, [:])
    await network.sidecar.pretendToBeNew()
    async let _: Void = network.sidecar.removeDeadServers(after: .seconds(3), isDefault: true, using: sources)
    try await network.clock.waitForSleepers(count: 1)
    try await network.readAgain()
    try await tell(network, [:])
    #expect(await !network.sidecar.hasNewEvidence)
    for _ in 1...2 { try await network.readAgain() }
    #expect(network[1]?.leaves.map(\.node) == ["n4"])
  }

  @Test("Beside another program, only a delay that the user has set causes a warning", arguments: [false, true])
  func otherProduct(isDefault: Bool) async throws {
    let network = network(members(1...3, Tags.consul()))
    _ = try await network.sidecar.readProgram()
    let sources = sources(found: [1, 2, 3])
    async let _: Void = network.sidecar.removeDeadServers(after: .seconds(30), isDefault: isDefault, using: sources)
    try await network.clock.waitForSleepers(count: 1)
    #expect(network.log.texts(.warning).count == (isDefault ? 0 : 1))
  }

  @Test("The removal wakes each second only while a server is dead", arguments: [false, true])
  func rest(hasDeadServer: Bool) async throws {
    let network = network(Self.live + (hasDeadServer ? Self.dead : []))
    try await tell(network, [:])
    // Without further news, a removal that waits for them returns.
    network.sidecar.evidenceNews.continuation.finish()
    let wakesAgain = try await withThrowingTaskGroup { group in
      defer { group.cancelAll() }
      group.addTask {
        await network.sidecar.removeDeadServers(after: .seconds(10), isDefault: true, using: sources(found: [1, 2, 3]))
        return false
      }
      group.addTask {
        try await network.clock.advanceToNextDeadline()
        try await network.clock.waitForSleepers(count: 1)
        return true
      }
      return try await group.next()
    }
    #expect(wakesAgain == hasDeadServer)
  }

  @Test("Dead servers are removed one at a time, each after its own lookup, and with a log line")
  func oneAtATime() async throws {
    let network = network(Self.live + members(4...5, Tags.dkron(), .dead) + members(6...6, Tags.dkron()))
    try await removing(network, found: [1, 2, 3, 6], replacements: ["n3", "n6"]) { pass in
      for (seconds, names) in [(9, []), (1, ["n4"]), (4, ["n4"]), (1, ["n4", "n5"]), (100, ["n4", "n5"])] {
        try await pass(seconds)
        #expect(network[1]?.leaves.map(\.node) == names && lookups.current == names.count)
        #expect(network.log.texts(.warning).count { $0.hasPrefix("dead server removed") } == names.count)
      }
    }
  }

  @Test(
    "The time begins anew when the server has returned, or the program could not be read", arguments: [true, false])
  func interruption(hasReturned: Bool) async throws {
    let network = network(Self.live + Self.dead)
    let before = network[1]
    try await removing(network) { pass in
      try await pass(9)
      network.hosts.change { if hasReturned { $0[1]?.nodes["n4"]?.state = .alive } else { $0[1] = nil } }
      try await pass(1)
      network.hosts.change { $0[1] = before }
      try await pass(10)
      #expect(network[1]?.leaves == [])
      try await pass(1)
      #expect(network[1]?.leaves.map(\.node) == ["n4"])
    }
  }

  @Test("A dead server is removed if its replacement has its address")
  func reusedAddress() async throws {
    let network = network(Self.live + [NodeState("old", at: 3, .dead, tags: Tags.dkron())])
    try await removing(network) { pass in try await pass(11) }
    #expect(network[1]?.leaves.map(\.node) == ["old"])
  }

  /// Gives the sidecar what its agent would find out.
  private func tell(_ network: FakeNetwork, _ answers: VoteAnswers, saved: ClusterMemory = .init()) async throws {
    _ = try await network.sidecar.readProgram()
    let servers = ServerGroup.all(in: try #require(await network.sidecar.view))[0]
    await network.sidecar.note(Leadership(servers, answers: answers), saved: saved)
    latest.change { $0 = answers }
  }

  @Test(
    "A restarted sidecar tells a dead server from dead workers, by the votes or the saved roles",
    arguments: [true, false])
  func afterRestart(hasVotes: Bool) async throws {
    let network = network(Self.live, unknown: ["n4", "n5", "n6", "n7"])
    network.hosts.change { $0[3] = FakeNode(Self.live[2], Self.live[0]).withSerf() }
    var saved = ClusterMemory()
    let group = RaftGroup(of: Member(name: "", address: .loopbackV4, port: 0, tags: Tags.dkron()))
    // `n5` was a server, and later a worker.
    saved.servers.add(
      [4, 5].map { (KnownNode(name: "n\($0)", address: PeerAddress.host($0).address, port: 8946, group: group), -9) })
    saved.names.add([("n4", -9), ("n5", -1), ("n6", -1), ("n7", -1)])
    let votes = answers(of: [1, 2, 3], voters: [1, 2, 3, 4], leader: 3)
    try await tell(network, hasVotes ? votes : [:], saved: hasVotes ? ClusterMemory() : saved)
    try await removing(network) { pass in try await pass(60) }
    #expect(network[1]?.leaves.map(\.node) == ["n4"])
    // The leader has never known it.
    let record = try #require(network[3]?.received.last?.nodes.last)
    #expect(record.name == "n4" && record.state == .left && record.address == .host(4))
    #expect(MemberTags.decode(record.meta)["server"] == "true")
    #expect(network.log.texts(.warning).contains { $0.contains("the votes, which could not be read") } != hasVotes)
  }

  @Test("A restarted sidecar counts a replacement that joins before it has read the saved roles")
  func earlyReplacement() async throws {
    let network = network(Array(Self.live[..<2]), unknown: ["n4"])
    var saved = ClusterMemory()
    let server = Member(name: "n4", address: PeerAddress.host(4).address, port: 8946, tags: Tags.dkron())
    saved.servers.add([(KnownNode(server), Int64(-9))])
    try await removing(network, replacements: []) { pass in
      try await pass(1)
      network.hosts.change { $0[1] = FakeNode(Self.live[0], Array(Self.live[1...])).withSerf(also: ["n4"], time: 7) }
      try await pass(1)
      try await tell(network, [:], saved: saved)
      try await pass(15)
    }
    #expect(network[1]?.leaves.map(\.node) == ["n4"])
  }

  @Test(
    "Without the voters, a server that was down when this node joined is no replacement when it returns",
    arguments: [true, false])
  func returnAfterJoin(wasDown: Bool) async throws {
    let servers = members(11...15, Tags.dkron())
    let worker = members(1...1, Tags.worker)
    let network = FakeNetwork(clusters: worker, Array(servers[..<4]))
    network.hosts.change { $0[11] = $0[11]?.withSerf(also: wasDown ? ["n15"] : []) }
    _ = await network.join(11)
    try #require(network.isJoined(to: 11))
    // The program gets no names of lost members from a join.
    network.hosts.change { $0[1] = FakeNode(worker[0], Array(servers[..<4])).withSerf() }
    try await removing(network, found: [11, 13, 14, 15], replacements: []) { pass in
      try await pass(1)
      network.hosts.change { $0[1] = FakeNode(worker[0], servers).withSerf() }
      try await pass(1)
      network.hosts.change { $0[1]?.nodes["n12"]?.state = .dead }
      try await pass(300)
    }
    #expect(network[1]?.leaves.map(\.node) == (wasDown ? [] : ["n12"]))
  }

  @Test("Nothing is removed until the servers name a leader again, whatever gossip shows")
  func withoutLeader() async throws {
    let network = network(Self.live + Self.dead)
    let led = answers(of: [1, 2, 3], voters: [1, 2, 4], leader: 1)
    try await tell(network, led)
    try await removing(network) { pass in
      latest.change { $0 = answers(of: [1, 2, 3], voters: [1, 2, 4]) }
      try await pass(30)
      for later in [latest.current, ["n1": .failure(VoteFailure(""))], answers(of: [2], voters: [1, 2, 4], leader: 1)] {
        try await tell(network, later)
        try await pass(70)
      }
      #expect(network[1]?.leaves == [])
      try await tell(network, led)
      try await pass(2)
      #expect(network[1]?.leaves.map(\.node) == ["n4"])
    }
  }

  @Test("Servers keep their votes if only gossip has lost them, since the leader needs them")
  func brokenGossip() async throws {
    let network = network(members(1...1, Tags.dkron(expect: 1)) + members(2...3, Tags.dkron(expect: nil), .dead))
    try await tell(network, answers(of: [1], voters: [1, 2, 3], leader: 1))
    try await removing(network, found: [1]) { pass in try await pass(30) }
    #expect(network[1]?.leaves == [] && network.log.texts(.warning).contains { $0.contains("still reaches") })
  }

  /// Returns the network of a program that has this many servers or workers before it in the order of names.
  private func network(isServer: Bool, rank: UInt8) -> FakeNetwork {
    let me = NodeState(isServer ? "n1\(rank)a" : "n2\(rank)a", at: 1, tags: isServer ? Tags.dkron() : Tags.worker)
    return network([me] + members(11...13, Tags.dkron()) + members(21...29, Tags.worker) + Self.dead)
  }

  @Test(
    "The servers and the first worker ask, each in another second",
    arguments: [(true, 0, 0), (false, 0, 1), (true, 1, 2), (true, 3, 6)] as [(Bool, UInt8, Int)])
  func slots(isServer: Bool, rank: UInt8, delay: Int) async throws {
    let network = network(isServer: isServer, rank: rank)
    try await removing(network, found: [1, 11, 12, 13], replacements: ["n13"]) { pass in
      try await pass(10 + delay)
      #expect(lookups.current == 0)
      try await pass(1)
      #expect(network[1]?.leaves.map(\.node) == ["n4"])
    }
  }

  @Test("Any other worker makes no lookup, and logs nothing")
  func withoutSlot() async throws {
    let network = network(isServer: false, rank: 1)
    try await removing(network, found: [11, 12, 13], replacements: ["n13"]) { pass in try await pass(30) }
    #expect(network[1]?.leaves == [] && lookups.current == 0 && network.log.texts(.warning).isEmpty)
  }

  @Test("A server that stays listed does not delay the removal of the next")
  func secondServer() async throws {
    let network = network(Self.live + Self.dead + members(5...5, Tags.dkron()))
    try await removing(network, found: [1, 2, 3, 4], replacements: ["n2", "n3"]) { pass in
      try await pass(90)
      network.hosts.change { $0[1]?.nodes["n5"]?.state = .dead }
      try await pass(11)
      #expect(network[1]?.leaves.map(\.node) == ["n5"])
    }
  }

  struct Objection: Sendable, CustomTestStringConvertible {
    let testDescription: String
    var nodes = LeaveTests.live + LeaveTests.dead
    var unknown: [String] = []
    var found: [UInt8]? = [1, 2, 3]
    var replacements = ["n3"]
    /// The lookups in five minutes: after 0, 5, 15, 35 and 75 s, and then once a minute.
    var lookups = 0
  }

  private static let objections = [
    Objection(testDescription: "only 2 of 3 expected servers", nodes: live[..<2] + dead),
    Objection(
      testDescription: "only 2 of 3 expected", nodes: live[..<2] + dead + members(5...5, Tags.dkron(region: "west"))),
    Objection(
      testDescription: "only 3 of 6 servers are alive hint=", nodes: live + members(4...6, Tags.dkron(), .dead)),
    Objection(testDescription: "only 3 of 6 servers are alive, if", unknown: ["a", "b"]),
    Objection(
      testDescription: "no live server has the tag expect", nodes: members(1...3, Tags.dkron(expect: nil)) + dead),
    Objection(
      testDescription: "this node has not seen a server with a new name replace it hint=if it is gone for good",
      replacements: []),
    Objection(testDescription: "the entries still find it", found: [1, 2, 3, 4], lookups: 8),
    Objection(testDescription: "the entries do not find the live server 'n2'", found: [1, 3], lookups: 8),
    Objection(testDescription: "no answer", found: nil, lookups: 8),
  ]

  @Test("A dead server is kept, with one warning and few lookups", arguments: objections)
  func kept(objection: Objection) async throws {
    let network = network(objection.nodes, unknown: objection.unknown)
    try await removing(network, found: objection.found, replacements: objection.replacements) { try await $0(300) }
    #expect(network[1]?.leaves == [] && lookups.current == objection.lookups)
    #expect(
      network.log.texts(.warning).map { $0.hasPrefix("dead server kept cause=\(objection.testDescription)") } == [true])
  }

  @Test(
    "Workers, servers of other regions, and other programs stay",
    arguments: [
      live + members(4...4, Tags.worker, .dead), live + members(4...4, Tags.dkron(region: "west"), .dead),
      members(1...3, Tags.nomad()) + members(4...4, Tags.nomad(), .dead),
    ])
  func others(nodes: [NodeState]) async throws {
    let network = network(nodes)
    try await removing(network) { pass in try await pass(30) }
    #expect(network[1]?.leaves == [] && lookups.current == 0 && network.log.texts(.warning).isEmpty)
  }

  @Test("A worker that has lost all its servers does not blame their settings")
  func noLiveServer() async throws {
    let network = network(members(1...1, Tags.worker) + Self.dead)
    try await removing(network) { pass in try await pass(30) }
    #expect(await network.sidecar.removalObjection?.cause == "this node sees no live server")
  }
}

extension SidecarMembership {
  fileprivate func pretendToBeNew() { arrival = .joinedAsNewServer(name: "n1", voters: []) }
}
