import JoinMembership
import JoinTestKit
import Testing

@testable import GossipCore
@testable import PeerGossip

@Suite("The problems of a sidecar's program", .timeLimit(.minutes(60)))
struct ProblemTests {
  private static let client = ["role": "node", "vsn": "2", "dc": "east"]

  /// The program is the first member. The result is a part of the message, with the seconds before it is reported.
  private static let clusters: [([NodeState], (String, Int)?)] = [
    (members(1...1, Tags.worker) + members(2...3, Tags.dkron()) + members(4...4, Tags.dkron(), .dead), nil),
    (members(1...1, Tags.worker) + members(2...2, Tags.dkron(expect: nil)), nil),
    (members(1...3, [:]), nil),
    (members(1...2, Tags.nomad()) + members(3...3, Tags.nomad(region: "far")), nil),
    (members(1...1, Tags.dkron(expect: 1)) + members(2...5, Tags.dkron(expect: 5), .left), nil),
    (members(1...1, Tags.dkron()) + members(2...3, Tags.dkron(), .dead), ("only 1 of 3 expected servers of Dkron", 30)),
    (members(1...2, Tags.nomad(expect: 4)), ("only 2 of 4 expected servers of Nomad in 'global'", 180)),
    (members(1...2, Tags.worker), ("sees no live server of Dkron in 'global'", 180)),
    (members(1...1, client) + members(2...2, Tags.consul(), .left), ("n2@10.0.0.2:8946: left", 30)),
    (
      members(1...1, Tags.worker) + members(2...4, Tags.dkron(region: "far")),
      ("its region is 'far', not 'global'", 180)
    ),
    (members(1...1, [:]) + members(2...2, Tags.consul(), .dead), ("no live server of Consul in 'east'", 30)),
    (members(1...1, [:]) + members(2...2, Tags.consul(), .left), nil),
    (members(1...1, Tags.nomad()) + members(2...3, Tags.nomad(), .left), nil),
    (
      members(1...1, Tags.nomad()) + members(2...3, Tags.nomad(), .dead) + members(4...6, Tags.nomad(), .left),
      ("1 of 3", 30)
    ),
    (members(1...1, ["role": "dkron", "port": "1", "rpc_addr": "none"]) + members(2...4, Tags.dkron()), nil),
  ]

  @Test("Servers are missing if none is alive, or at most half of the expected ones", arguments: clusters)
  func servers(cluster: [NodeState], expected: (text: String, seconds: Int)?) async throws {
    let left = cluster.filter { $0.state == .left }.map(\.name)
    let network = FakeNetwork([1: FakeNode(cluster[0], Array(cluster[1...])).withSerf(left: left)])
    try await network.pass(seconds: 1)
    let problem = ServerGroup.all(in: try #require(await network.sidecar.view))
      .flatMap { Leadership($0).findings(LocalFacts()) }.first { $0.severity == .problem }
    #expect(problem?.delay == expected.map { .seconds($0.seconds) })
    #expect(problem?.message.contains(expected?.text ?? "") != false, "\(String(describing: problem))")
  }

  /// Changes the programs, lets the sidecar read and check once for each second, and returns the kinds of problems.
  private func problems(
    _ network: FakeNetwork, after seconds: Int, _ change: (inout [UInt8: FakeNode]) -> Void = { _ in }
  ) async throws -> [Finding.Kind] {
    try await network.pass(seconds: seconds, after: change)
    return await network.sidecar.findings().map(\.kind)
  }

  @Test("In a healthy cluster, the program pings one member every 30 s, and members are read only at the start")
  func healthy() async throws {
    let network = FakeNetwork(clusters: members(1...9, [:]))
    try await network.pass(seconds: 2)
    #expect(try await problems(network, after: 298) { for host in $0.keys { $0[host]?.requests = 0 } } == [])
    let others = network.hosts.current.filter { $0.key != 1 }.values
    #expect(others.map(\.pings).reduce(0, +) == 10 && others.allSatisfy { $0.requests == 0 })
  }

  @Test(
    "UDP is blocked if the only member or several answer only over TCP",
    arguments: [(2, [2], true), (5, [1], true), (5, [2, 3], true), (5, [2], false)] as [(UInt8, [UInt8], Bool)])
  func udp(size: UInt8, blocked: [UInt8], isProblem: Bool) async throws {
    let network = FakeNetwork(clusters: members(1...size, [:]))
    let found = try await problems(network, after: 600) { for host in blocked { $0[host]?.largestPacket = -1 } }
    #expect(found == (isProblem ? [.udpBlocked] : []))
    #expect(try await problems(network, after: 10) { for host in blocked { $0[host]?.largestPacket = 1500 } } == [])
  }

  @Test("One member with blocked UDP is neither watched nor read")
  func singleMember() async throws {
    let network = FakeNetwork(clusters: members(1...9, [:]))
    try await network.pass(seconds: 2)
    network.hosts.change { $0[2]?.reads = 0 }
    #expect(try await problems(network, after: 3000) { $0[2]?.largestPacket = -1 } == [])
    #expect((2...60).contains(network[2]?.pings ?? 0) && network[2]?.reads == 0)
  }

  @Test("A member that is down is no sign of blocked UDP")
  func deadMember() async throws {
    let network = FakeNetwork(clusters: members(1...2, [:]))
    #expect(try await problems(network, after: 100) { $0[2] = nil } == [])
  }

  @Test("Members that list the program as suspect, or have dropped it, cannot reach it", arguments: [true, false])
  func suspected(isDropped: Bool) async throws {
    let network = FakeNetwork(clusters: members(1...3, [:]))
    try await network.pass(seconds: 2)
    let found = try await problems(network, after: 15) { hosts in
      hosts[1]?.largestPacket = -1
      for host: UInt8 in [2, 3] { hosts[host]?.nodes["n1"] = isDropped ? nil : NodeState("n1", at: 1, .suspect) }
    }
    #expect(found == [.unreachable])
    #expect(await network.sidecar.findings().first?.message.contains("10.0.0.1:8946: no member has reached") == true)
    #expect(try await problems(network, after: 150) { $0[1]?.largestPacket = 1500 } == [])
  }

  @Test(
    "Six refutations are a problem, but not fewer, new tags, or those of several runs",
    arguments: ["same", "reloads", "tags", "restart"])
  func refutations(change: String) async throws {
    let network = FakeNetwork(clusters: members(1...2, [:]))
    var found: [Finding.Kind] = []
    for step: UInt32 in change == "restart" ? [1, 2, 3, 4, 5, 1, 2, 3] : Array(1...(change == "reloads" ? 6 : 7)) {
      found = try await problems(network, after: 1) {
        $0[1]?.nodes["n1"] = NodeState("n1", at: 1, incarnation: step, tags: change == "tags" ? ["a": "\(step)"] : [:])
      }
    }
    #expect(found == (change == "same" ? [.unreachable] : []))
  }

  @Test("Refutations do not count while another member is suspected again and again")
  func memberWithoutNetwork() async throws {
    let network = FakeNetwork(clusters: members(1...3, [:]))
    for step in UInt32(1)...9 {
      let found = try await problems(network, after: 1) { hosts in
        hosts[1]?.nodes["n1"] = NodeState("n1", at: 1, incarnation: step)
        hosts[1]?.nodes["n3"] = NodeState("n3", at: 3, step.isMultiple(of: 2) ? .suspect : .alive)
      }
      #expect(found == [])
    }
  }

  @Test("A name is in conflict only while both nodes answer to it")
  func nameConflict() async throws {
    let network = FakeNetwork(
      clusters: [NodeState("twin", at: 1)], [NodeState("seed", at: 2), NodeState("twin", at: 3)])
    let twins = [1, 3].map { KnownNode(name: "twin", address: PeerAddress.host($0).address, port: 8946, group: nil) }
    for bothAnswer in [true, false] {
      let obstacle = try await network.introduce(2).verdict?.obstacle
      #expect(obstacle == .duplicateName(own: twins[0], seed: twins[1], bothAnswer: bothAnswer))
      network.hosts.change { $0[3] = nil }
    }
  }

  @Test(
    "Five starts within ten minutes are a note, whether or not the program runs, but five stalls are none",
    arguments: [("crash", 60, true), ("crash", 200, false), ("crash in the start", 60, true), ("stall", 60, false)])
  func restarts(event: String, seconds: Int, hasNote: Bool) async throws {
    let network = FakeNetwork(clusters: members(1...1, Tags.dkron(expect: 1)))
    let ready = try #require(network[1])
    let starting = FakeNode(NodeState("n1", at: 1, tags: ["role": "dkron"])).withSerf()
    try await network.pass(seconds: 1)
    for round in 1...5 {
      try await network.pass(seconds: 2) { if event == "stall" { $0[1]?.failure = .silent } else { $0[1] = nil } }
      try await network.pass(seconds: 2) { if event != "stall" { $0[1] = starting } }
      let found = try await problems(network, after: seconds) { $0[1] = event == "crash in the start" ? nil : ready }
      #expect(found == (hasNote && round == 5 ? [.programRestarts] : []))
    }
    #expect(try await problems(network, after: 600) { $0[1] = ready } == [])
  }

  @Test("The runs of the servers change when one joins again")
  func runs() async throws {
    let network = FakeNetwork(clusters: members(1...3, Tags.dkron()))
    var runs: [ServerRuns] = []
    for time: UInt64 in [1, 1, 2] {
      try await network.pass(seconds: 1) { $0[1] = $0[1]?.withSerf(time: time) }
      runs.append(await network.sidecar.runs(of: ServerGroup.all(in: try #require(await network.sidecar.view))[0]))
    }
    #expect(runs[0] == runs[1])
    #expect(runs[1] != runs[2])
  }

  @Test("A Dkron without the tag port has not finished its start, unlike one that does not run")
  func starting() async throws {
    let network = FakeNetwork(clusters: members(1...1, ["role": "dkron"]))
    for expected in [[Finding.Kind.programStarting], []] {
      await #expect(throws: MembershipError.self) { try await network.sidecar.readProgram() }
      #expect(await network.sidecar.findings().map(\.kind) == expected)
      network.hosts.change { $0[1] = nil }
    }
  }
}
