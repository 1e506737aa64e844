import JoinMembership
import JoinTestKit
import Logging
import Testing

@testable import GossipCore
@testable import PeerGossip

@Suite("A sidecar waits until a join is harmless", .timeLimit(.minutes(60)))
struct WaitingTests {
  private static let me = NodeState("me", at: 1)
  private static let member = NodeState("b", at: 2)

  private func dkron(named name: String = "seed", isReady: Bool) -> FakeNode {
    FakeNode(.init(name, at: 2, tags: isReady ? ["role": "dkron", "port": "6868"] : ["role": "dkron"])).withSerf()
  }

  @Test("While a former owner has a name, the join is not tried again", arguments: [1, 2] as [UInt8])
  func releasedName(host: UInt8) async throws {
    let name = host == 1 ? "seed" : "me"
    let network = FakeNetwork([1: FakeNode(Self.me), 2: FakeNode(.init("seed", at: 2))])
    network.hosts.change { $0[host]?.nodes[name] = .init(name, at: 7, .dead) }
    var terms = JoinTerms()
    terms.lastObstacle = try await network.introduce(2).verdict?.obstacle
    network.hosts.change { $0[2]?.received = [] }
    #expect(await network.join(2, on: terms).reasons.hasPrefix("name conflict: '\(name)' at "))
    #expect(network[2]?.received == [])
    network.hosts.change { $0[host]?.nodes[name] = nil }
    #expect(await network.join(2, on: terms) == [.joined(name: "seed")] && network.isJoined(to: 2))
  }

  @Test(
    "A Dkron is joined when it has finished its start, but a stranger at its address is not",
    arguments: ["seed", "stranger"])
  func startingDkron(name: String) async throws {
    let program = FakeNode(.init("me", at: 1, tags: Tags.worker)).withSerf()
    let network = FakeNetwork([1: program, 2: dkron(isReady: false)])
    let verdict = try await network.introduce(2).verdict
    #expect(verdict?.answer == .wait(.startingDkron))
    network.hosts.change { $0[2] = dkron(named: name, isReady: true) }
    _ = await network.join(2, on: JoinTerms(name: verdict?.name))
    #expect(network.isJoined(to: 2) == (name == "seed"))
  }

  @Test(
    "An Alertmanager gets no silences before it has loaded its own", arguments: [[], ["nfl"], ["sil", "nfl"]],
    [1, 2] as [UInt8])
  func alertmanager(keys: [String], host: UInt8) async {
    // Each part has a key and 200 bytes of data.
    func state(_ keys: [String]) -> [UInt8] {
      keys.flatMap {
        [[10, 208, 1, 10, 3], Array($0.utf8), [18, 200, 1], [UInt8](repeating: 7, count: 200)].joined()
      }
    }
    let network = FakeNetwork([1: FakeNode(Self.me), 2: FakeNode(Self.member)])
    network.hosts.change {
      $0[host]?.userState = state(keys)
      $0[3 - host]?.userState = state(["nfl", "sil"])
    }
    #expect(await network.join(2).reasons.contains(" its silences") == (keys.count < 2))
    #expect(network.receivers == (keys.count < 2 ? [] : [1, 2]))
  }

  private static let servers: [[String: String]] = [
    ["role": "dkron", "port": "6868", "server": "true", "region": "a"], ["role": "consul", "vsn": "2", "dc": "a"],
    ["role": "nomad", "vsn": "1", "region": "a"],
  ]

  /// Returns the program and a seed. The one at `host` lists a dead server as alive, and the other is a new server.
  private func replacement(_ tags: [String: String], listedAt host: UInt8, new: [String: String]? = nil) -> FakeNetwork
  {
    let names: [UInt8: String] = [1: "me", 2: "seed"]
    return FakeNetwork(
      Dictionary(
        uniqueKeysWithValues: names.map { number, name in
          let node =
            number == host
            ? FakeNode(.init(name, at: number), .init("old", at: 9, tags: tags))
            : FakeNode(.init(name, at: number, tags: new ?? tags))
          return (number, node.withSerf())
        }))
  }

  @Test(
    "A new server learns of no dead server that the other side still lists as alive", arguments: servers,
    [1, 2] as [UInt8])
  func deadServer(tags: [String: String], host: UInt8) async throws {
    let network = replacement(tags, listedAt: host)
    #expect(await network.join(2).reasons.hasPrefix("the server 'old' at 10.0.0.9:8946 is listed as alive, but"))
    #expect(network[1]?.received == [] && network[2]?.received == [])
    network.hosts.change { $0[host]?.nodes["old"]?.state = .dead }
    network.hosts.change { $0[9] = FakeNode(.init("other", at: 9)) }
    _ = await network.join(2)
    #expect(network.isJoined(to: 2) && network[3 - host]?.nodes["old"] == nil)
  }

  @Test("A server that only this machine cannot reach delays the join only for some time")
  func unreachableServer() async throws {
    var terms = JoinTerms()
    terms.wait = (.silentServer, .seconds(120))
    #expect(await replacement(Self.servers[0], listedAt: 2).join(2, on: terms) == [.joined(name: "seed")])
  }

  @Test(
    "A server does not delay the join if it answers, or if the other side has no server in its region",
    arguments: [([:], true), (["server": "false"], false), (["region": "b"], false)] as [([String: String], Bool)])
  func harmlessServer(change: [String: String], answers: Bool) async {
    let network = replacement(Self.servers[0], listedAt: 2, new: Self.servers[0].merging(change) { $1 })
    if answers { network.hosts.change { $0[9] = FakeNode(.init("old", at: 9)) } }
    #expect(await network.join(2) == [.joined(name: "seed")])
  }

  // MARK: - Programs with members

  private func cluster(isPassive: Bool = false) -> FakeNetwork {
    FakeNetwork(
      [1: FakeNode(Self.me, Self.member).withSerf(time: 5), 2: FakeNode(Self.member, Self.me).withSerf()],
      isPassive: isPassive)
  }

  @Test(
    "A program that has members joins one of them once, unless the sidecar has no entries", arguments: [true, false])
  func found(isPassive: Bool) async throws {
    let network = cluster(isPassive: isPassive)
    try await network.pass(seconds: 100)
    #expect(network[1]?.intents.count == (isPassive ? 0 : 1))
  }

  @Test(
    "After a restart, it joins again: soon if it has forgotten its intent, and else when a leave would have ended",
    arguments: [(4, 2), (6, 10)] as [(UInt64, Int)])
  func restarted(time: UInt64, seconds: Int) async throws {
    let network = cluster()
    #expect(await network.join(2) == [.joined(name: "b")])
    try await network.pass(seconds: 20)
    #expect(network[1]?.intents.count == 1)
    try await network.pass(seconds: seconds - 1) { $0[1] = FakeNode(Self.me, Self.member).withSerf(time: time) }
    #expect(network[1]?.intents == [])
    try await network.pass(seconds: 1)
    #expect(network[1]?.intents == [JoinIntent(time: time, node: "me")])
  }

  @Test("It is accepted only once a member lists its present address", arguments: [true, false])
  func accepted(isPassive: Bool) async throws {
    let network = cluster(isPassive: isPassive)
    try await network.pass(seconds: 5) { $0[2]?.nodes["me"] = .init("me", at: 7, .dead) }
    #expect(await !network.sidecar.isAccepted)
    try await network.pass(seconds: 1) { $0[2]?.nodes["me"] = Self.me }
    #expect(await network.sidecar.isAccepted)
    try await network.pass(seconds: 1) { $0[1]?.nodes["me"]?.address = .host(8) }
    #expect(await !network.sidecar.isAccepted)
  }

  @Test("Its join is tried less and less often until it succeeds, with one warning")
  func unreachableMember() async throws {
    let network = cluster()
    try await network.pass(seconds: 1)
    try await network.pass(seconds: 600) { $0[2]?.failure = .refused }
    // One read before the failure, 15 joins, and 20 tests whether it answers over TCP.
    #expect(network[2]?.requests == 36)
    #expect(network.log.texts(.warning).map { $0.hasPrefix("join incomplete ") } == [true])
    try await network.pass(seconds: 64) { $0[2]?.failure = nil }
    #expect(network[1]?.intents.count == 1)
  }
}
