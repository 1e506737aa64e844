import Glibc
import JoinDrivers
import JoinMembership
import JoinPrimitives
import JoinTestKit
import Logging
import Testing

@testable import GossipCore
@testable import PeerGossip

@Suite("A sidecar reads its program", .timeLimit(.minutes(60)))
struct WatchingTests {
  private static let me = NodeState("me", at: 1, incarnation: 2)

  private func statuses(_ network: FakeNetwork) async throws -> String {
    try await network.sidecar.members().map { "\($0.name)=\($0.status)" }.joined(separator: " ")
  }

  @Test(
    "If a program stops answering, the address that has worked is not blamed",
    arguments: [
      (.silent, "see its log, and restart it if it hangs"),
      (.closed, "see its log; if it has restarted with another label, set cluster-label to that"),
      (.unreachable(SocketFailure(errno: EMFILE)), "raise the limit of open files (ulimit -n, LimitNOFILE=)"),
    ] as [(StreamRequest.Failure, String)])
  func frozen(failure: StreamRequest.Failure, remedy: String) async throws {
    let network = FakeNetwork(clusters: members(1...1, Tags.dkron()))
    try await network.pass(seconds: 1)
    network.hosts.change { $0[1]?.failure = failure }
    let error = await #expect(throws: MembershipError.self) { try await network.sidecar.readProgram() }
    #expect(error?.message.hasPrefix("cannot read Dkron at") == true)
    #expect(error?.remedy == remedy)
  }

  @Test("While the program is down, the sidecar says so once, and tries again")
  func down() async throws {
    let network = FakeNetwork([2: FakeNode(.init("seed", at: 2))])
    let reason = "cannot read Dkron at 10.0.0.1:8946: connection refused; start it, or set sidecar-addr to its"
    try await network.watch { events in
      #expect(try await network.readAgain() == .milliseconds(50))
      #expect(await network.join(2).reasons.hasPrefix(reason))
      #expect(network[2]?.requests == 0)
      await #expect(throws: MembershipError.self) { try await network.sidecar.members() }
      try await network.readAgain { $0[1] = FakeNode(Self.me) }
      #expect(await events.next() == .unavailable(reason: "\(reason) gossip address"))
      #expect(await events.next() == .available)
      #expect(await network.sidecar.localMember?.name == "me")
      #expect(network.log.texts(.warning).count == 1)
    }
  }

  @Test("A program that is absent or starting is read more often, but only for ten seconds", arguments: [true, false])
  func hurry(isStarting: Bool) async throws {
    let starting = FakeNode(.init("me", at: 1, tags: Tags.dkron().filter { $0.key != "port" }))
    let network = FakeNetwork(isStarting ? [:] : [1: FakeNode(Self.me)])
    try await network.watch { _ in
      for _ in 0..<60 { try await network.readAgain() }
      #expect(try await network.readAgain { $0[1] = isStarting ? starting.withSerf() : nil } == .seconds(1))
      var pauses: [Duration] = []
      for _ in 0..<60 { pauses.append(try await network.readAgain()) }
      let short = pauses.prefix { $0 < .seconds(1) }
      #expect(short.first == .milliseconds(50))
      #expect(short.count == 42)
      #expect(short.reduce(.zero, +) < .seconds(11))
      #expect(pauses.dropFirst(short.count).allSatisfy { $0 == .seconds(1) })
    }
  }

  @Test(
    "A program that answers, or that refuses the sidecar, is not read more often",
    arguments: [nil, .otherKey] as [StreamRequest.Failure?])
  func noHurry(failure: StreamRequest.Failure?) async throws {
    let network = FakeNetwork([:])
    try await network.watch { _ in
      try await network.readAgain {
        $0[1] = FakeNode(Self.me)
        $0[1]?.failure = failure
      }
      #expect(try await network.readAgain() == .seconds(1))
    }
  }

  @Test("A read that breaks off during a wait is repeated after a second, and further ones after five")
  func brokenRead() async throws {
    let network = FakeNetwork([:])
    try await network.pass(seconds: 1)
    try await network.pass(seconds: 1) {
      $0[1] = FakeNode(Self.me)
      $0[1]?.failure = .closed
    }
    try await network.pass(seconds: 1)
    try await network.pass(seconds: 4) { $0[1]?.failure = nil }
    #expect(await network.sidecar.localMember == nil)
    try await network.pass(seconds: 1)
    #expect(await network.sidecar.localMember?.name == "me")
  }

  @Test(
    "A restart between two reads is noticed, and a member that fails is no restart",
    arguments: [
      (FakeNode(me).withSerf(time: 2), true), (FakeNode(.init("me", at: 1), .init("b", at: 2)).withSerf(time: 2), true),
      (FakeNode(.init("new", at: 1, incarnation: 2), me, .init("b", at: 2)).withSerf(time: 2), true),
      (FakeNode(me, .init("b", at: 2)).withSerf(time: 1), true),
      (FakeNode(me, .init("b", at: 2)).withSerf(time: 3), false),
      (FakeNode(me, .init("b", at: 2, .dead)).withSerf(time: 2), false),
    ])
  func restart(later: FakeNode, isRestart: Bool) async throws {
    let network = FakeNetwork([1: FakeNode(Self.me, .init("b", at: 2)).withSerf(time: 2)])
    try await network.watch { _ in
      try await network.readAgain { $0[1] = later }
      #expect(network.log.text.contains("program restarted") == isRestart)
      #expect(await network.sidecar.localMember?.name == later.name)
    }
  }

  @Test("Members have Serf's status, and stay in the list for as long as they stay in Serf's")
  func serfMembers() async throws {
    let first = FakeNode(
      Self.me, .init("a", at: 2, .suspect), .init("b", at: 3, .dead), .init("c", at: 4, .left),
      .init("d", at: 5, .left, tags: ["role": "db"]))
    let network = FakeNetwork([1: first.withSerf(left: ["d"])])
    try await network.watch { _ in
      #expect(try await statuses(network) == "a=alive b=failed c=failed d=left me=alive")
      try await network.readAgain { $0[1] = FakeNode(Self.me).withSerf(also: ["a", "b", "d"], left: ["b", "d"]) }
      #expect(try await statuses(network) == "a=failed b=left d=left me=alive")
      #expect(try await network.sidecar.members().first { $0.name == "d" }?.tags == ["role": "db"])
      try await network.readAgain { $0[1] = FakeNode(Self.me).withSerf() }
      #expect(try await statuses(network) == "me=alive")
    }
  }

  @Test("Members of a program without Serf have memberlist's status, and no tags")
  func otherMembers() async throws {
    var program = FakeNode(Self.me, .init("b", at: 3, .dead), .init("c", at: 4, .left, tags: ["a": "b"]))
    program.userState = [10, 3, 1, 2, 3]
    let network = FakeNetwork([1: program])
    try await network.watch { _ in
      #expect(try await statuses(network) == "b=failed c=left me=alive")
      #expect(try await network.sidecar.members().allSatisfy(\.tags.isEmpty))
      try await network.readAgain { $0[1] = FakeNode(Self.me) }
      #expect(try await statuses(network) == "me=alive")
    }
  }

  @Test(
    "A larger state is read less often, but a restart is noticed in a second",
    arguments: [(0, 1), (500_000, 10), (2_000_000, 30)])
  func interval(bytes: Int, seconds: Int) async throws {
    var program = FakeNode(Self.me)
    program.userState = Array(repeating: 10, count: bytes)
    let network = FakeNetwork([1: program])
    try await network.pass(seconds: 2 * seconds + 1)
    #expect(network[1]?.reads == 3)
    try await network.pass(seconds: 1) { $0[1] = FakeNode(.init("new", at: 1)) }
    #expect(network.log.text.contains("program restarted"))
  }

  @Test("A program whose socket can be seen is pinged less often", arguments: [(nil, 20), (7, 4)])
  func pings(socket: Int?, count: Int) async throws {
    var program = FakeNode(Self.me)
    program.userState = Array(repeating: 10, count: 2_000_000)
    var machine = SidecarStateMachine(isPassive: false, seed: 1)
    _ = machine.handle(.read(try await FakeNetwork([1: program]).sidecar.readProgram()), now: .zero)
    _ = machine.handle(.checked(isSilent: false, socket: socket), now: .zero)
    let actions = (1...20).flatMap { machine.handle(.tick, now: .seconds($0)) }
    let pings = actions.count { if case .checkProgram(_, sendsPing: true) = $0 { true } else { false } }
    #expect(actions.count == 20 && pings == count)
  }

  @Test("A member of which only the name is known causes an event when it leaves", arguments: [true, false])
  func onlyName(leaves: Bool) async throws {
    var machine = SidecarStateMachine(isPassive: false, seed: 1)
    var actions: [SidecarStateMachine.Action] = []
    for left in [[], leaves ? ["old"] : []] {
      let network = FakeNetwork([1: FakeNode(Self.me).withSerf(also: ["old"], left: left)])
      actions = machine.handle(.read(try await network.sidecar.readProgram()), now: .zero)
    }
    #expect(actions.isEmpty != leaves)
  }

  @Test("A program that answers to its name on a new socket is read at once")
  func newSocket() {
    var machine = SidecarStateMachine(isPassive: false, seed: 1)
    #expect(
      [7, 7, 8, 8].map { machine.handle(.checked(isSilent: false, socket: $0), now: .zero).count } == [0, 0, 1, 0])
  }

  @Test(
    "The remedy for keys names only commands of the program",
    arguments: [
      (["role": "dkron", "port": "6868"], "from that file needs no restart"),
      (["role": "node", "vsn": "2"], "'consul keyring'"),
      (["role": "nomad", "vsn": "1"], "'nomad operator gossip keyring'"), (["role": "web"], "'serf keys'"),
      (nil, "configuration"),
    ] as [([String: String]?, String)])
  func commands(tags: [String: String]?, keys: String) async throws {
    let program = FakeNode(.init("me", at: 1, tags: tags ?? [:]))
    let network = FakeNetwork([1: tags == nil ? program : program.withSerf()])
    _ = try await network.sidecar.readProgram()
    #expect(network.sidecar.keysRemedy.contains(keys))
  }
}
