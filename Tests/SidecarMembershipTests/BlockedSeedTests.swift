import JoinMembership
import JoinTestKit
import Logging
import Testing

@testable import GossipCore
@testable import SidecarMembership

@Suite("A sidecar waits for blocked seeds", .timeLimit(.minutes(30)))
struct BlockedSeedTests {
  private static let me = NodeState("me", at: 1)

  @Test(
    "When one side removes the former owner of a name, the sidecar asks for an attempt",
    arguments: [1, 2] as [UInt8], [true, false])
  func releasedName(host: UInt8, hasMembers: Bool) async throws {
    let name = host == 1 ? "seed" : "me"
    let program = hasMembers ? FakeNode(Self.me, .init("friend", at: 9)) : FakeNode(Self.me)
    let network = FakeNetwork([1: program, 2: FakeNode(.init("seed", at: 2))])
    network.hosts.change { $0[host]?.nodes[name] = .init(name, at: 7, .dead) }
    try await network.watch { _ in
      for _ in 1...2 {
        #expect(await network.join(2).reasons.hasPrefix("name conflict: '\(name)' at "))
        try await network.readAgain()
      }
      try await network.readAgain { $0[host]?.nodes[name] = nil }
      try await network.readAgain()
    }
    #expect(await network.countRecoveries() == 1)
    #expect(await network.join(2) == [.joined(name: "seed")])
    #expect(network.log.texts(.warning).count == 1)
    #expect(network.log.text.contains("waiting for a seed | 10.0.0.2:8946: name conflict: '\(name)' at "))
  }

  @Test("Each of several blocked seeds is noticed when its name is free", arguments: [2, 3, 4] as [UInt8])
  func several(host: UInt8) async throws {
    var nodes: [UInt8: FakeNode] = [1: FakeNode(Self.me)]
    for number in 2...4 as ClosedRange<UInt8> {
      nodes[number] = FakeNode(.init("s\(number)", at: number))
      nodes[1]?.nodes["s\(number)"] = .init("s\(number)", at: number + 10)
    }
    let network = FakeNetwork(nodes)
    try await network.watch { _ in
      _ = await network.join(2, 3, 4)
      try await network.readAgain()
      try await network.readAgain { $0[1]?.nodes["s\(host)"] = nil }
    }
    #expect(await network.countRecoveries() == 1)
    #expect(await Set(network.sidecar.blockedSeeds.keys) == Set([2, 3, 4].filter { $0 != host }.map(PeerAddress.host)))
  }

  @Test("A Dkron is noticed when it has finished its start, also after a restart")
  func startingDkron() async throws {
    func dkron(_ tags: [String: String]) -> FakeNode { FakeNode(.init("seed", at: 2, tags: tags)).withSerf() }
    let network = FakeNetwork([1: FakeNode(Self.me).withSerf(), 2: dkron(["role": "dkron"])])
    try await network.watch { _ in
      _ = await network.join(2)
      try await network.readAgain { $0[2] = nil }
      try await network.readAgain { $0[2] = dkron(["role": "dkron", "port": "6868"]) }
    }
    #expect(await network.countRecoveries() == 1)
  }

  @Test("The number of watched seeds, and of their reads, is limited")
  func limits() async throws {
    let hosts = Array(2...40 as ClosedRange<UInt8>)
    var nodes = Dictionary(uniqueKeysWithValues: hosts.map { ($0, FakeNode(.init("me", at: $0))) })
    nodes[1] = FakeNode(Self.me)
    let network = FakeNetwork(nodes)
    for host in hosts { _ = await network.join(host) }
    #expect(await network.sidecar.blockedSeeds.count == BlockedSeed.limit)
    let program = try await network.sidecar.readProgram()
    for _ in 1..<BlockedSeed.readLimit { _ = await network.sidecar.checkBlockedSeeds(program) }
    #expect(await network.sidecar.blockedSeeds.count == BlockedSeed.limit)
    _ = await network.sidecar.checkBlockedSeeds(program)
    #expect(await network.sidecar.blockedSeeds.isEmpty)
  }
}
