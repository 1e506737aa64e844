import GossipMembership
import JoinMembership
import JoinTestKit
import Logging
import Testing

@testable import GossipCore
@testable import SidecarMembership

@Suite("A sidecar makes the joins that the retry loop would not", .timeLimit(.minutes(30)))
struct FollowUpTests {
  private static let me = NodeState("me", at: 1)
  private static let member = NodeState("b", at: 2)

  private func dkron(named name: String = "seed", isReady: Bool) -> FakeNode {
    FakeNode(.init(name, at: 2, tags: isReady ? ["role": "dkron", "port": "6868"] : ["role": "dkron"])).withSerf()
  }

  // MARK: - Blocked seeds

  @Test(
    "A seed is joined as soon as the former owner of a name is removed", arguments: [1, 2] as [UInt8], [true, false])
  func releasedName(host: UInt8, hasMembers: Bool) async throws {
    let name = host == 1 ? "seed" : "me"
    let program = hasMembers ? FakeNode(Self.me, .init("friend", at: 9)) : FakeNode(Self.me)
    let network = FakeNetwork([1: program, 2: FakeNode(.init("seed", at: 2))])
    network.hosts.change { $0[host]?.nodes[name] = .init(name, at: 7, .dead) }
    for _ in 1...2 {
      #expect(await network.join(2).reasons.hasPrefix("name conflict: '\(name)' at "))
      try await network.pass(seconds: 1)
    }
    #expect(!network.isJoined(to: 2) && network.log.texts(.warning).count == 1)
    #expect(network.log.text.contains("waiting for a seed | 10.0.0.2:8946: name conflict: '\(name)' at "))
    try await network.pass(seconds: 1) { $0[host]?.nodes[name] = nil }
    #expect(network.isJoined(to: 2) && network.log.text.contains("awaited seed joined"))
    #expect(await network.sidecar.blockedSeeds.isEmpty)
  }

  @Test("Each of several blocked seeds is joined when its name is free", arguments: [2, 3, 4] as [UInt8])
  func several(host: UInt8) async throws {
    let hosts: [UInt8] = [2, 3, 4]
    var nodes: [UInt8: FakeNode] = [1: FakeNode(Self.me)]
    for number in hosts {
      nodes[number] = FakeNode(.init("s\(number)", at: number))
      nodes[1]?.nodes["s\(number)"] = .init("s\(number)", at: number + 10)
    }
    let network = FakeNetwork(nodes)
    _ = await network.join(2, 3, 4)
    try await network.pass(seconds: 3)
    try await network.pass(seconds: 1) { $0[1]?.nodes["s\(host)"] = nil }
    #expect(hosts.filter(network.isJoined) == [host])
    #expect(await network.sidecar.blockedSeeds.count == 2)
  }

  @Test(
    "A Dkron is joined when it has finished its start, also after a reboot, but a stranger at its address is not",
    arguments: [StreamRequest.Failure.refused, .timedOut], ["seed", "stranger"])
  func startingDkron(failure: StreamRequest.Failure, name: String) async throws {
    let network = FakeNetwork([1: FakeNode(Self.me).withSerf(), 2: dkron(isReady: false)])
    _ = await network.join(2)
    try await network.pass(seconds: 20) { $0[2]?.failure = failure }
    try await network.pass(seconds: 5) { $0[2] = dkron(named: name, isReady: true) }
    #expect(network.isJoined(to: 2) == (name == "seed"))
    #expect(await network.sidecar.blockedSeeds.isEmpty)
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
    try await network.pass(seconds: 5)
    #expect(network[1]?.received == [] && network[2]?.received == [])
    try await network.pass(seconds: 1) { $0[host]?.nodes["old"]?.state = .suspect }
    #expect(network.isJoined(to: 2) && network[3 - host]?.nodes["old"] == nil)
  }

  @Test("A server that only this machine cannot reach delays the join by 30 tries")
  func unreachableServer() async throws {
    let network = replacement(Self.servers[0], listedAt: 1)
    _ = await network.join(2)
    try await network.pass(seconds: 29)
    #expect(!network.isJoined(to: 2))
    try await network.pass(seconds: 1)
    #expect(network.isJoined(to: 2) && network.log.texts(.warning).count { $0.hasPrefix("waiting for a seed") } == 1)
  }

  @Test(
    "A server does not delay the join if it answers, or if the other side has no server in its region",
    arguments: [([:], true), (["server": "false"], false), (["region": "b"], false)] as [([String: String], Bool)])
  func harmlessServer(change: [String: String], answers: Bool) async {
    let network = replacement(Self.servers[0], listedAt: 2, new: Self.servers[0].merging(change) { $1 })
    if answers { network.hosts.change { $0[9] = FakeNode(.init("old", at: 9)) } }
    #expect(await network.join(2) == [.joined(name: "seed")])
  }

  @Test("At most 16 seeds are watched, for 15 minutes")
  func limits() async throws {
    let hosts = Array(2...40 as ClosedRange<UInt8>)
    var nodes = Dictionary(uniqueKeysWithValues: hosts.map { ($0, FakeNode(.init("me", at: $0))) })
    nodes[1] = FakeNode(Self.me)
    let network = FakeNetwork(nodes)
    for host in hosts { _ = await network.join(host) }
    try await network.pass(seconds: 899)
    #expect(await network.sidecar.blockedSeeds.count == 16)
    try await network.pass(seconds: 1)
    #expect(await network.sidecar.blockedSeeds.isEmpty)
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

  @Test("That join is tried less and less often until it succeeds, with one warning")
  func unreachableMember() async throws {
    let network = cluster()
    try await network.pass(seconds: 600) { $0[2]?.failure = .refused }
    #expect(network[2]?.requests == 15)
    #expect(network.log.texts(.warning).map { $0.hasPrefix("join incomplete | ") } == [true])
    try await network.pass(seconds: 64) { $0[2]?.failure = nil }
    #expect(network[1]?.intents.count == 1)
  }
}
