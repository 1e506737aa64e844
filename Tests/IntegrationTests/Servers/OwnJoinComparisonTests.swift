import Foundation
import JoinPrimitives
import JoinTestKit
import Testing

@testable import ProgramTestKit

@Suite(
  "A join through the sidecar, beside the program's own", .realTime, .needsNetworkNamespaces,
  .needs("serf", MemberlistProgram.consulPath, MemberlistProgram.nomadPath, "prometheus-alertmanager", "curl", "jq"))
struct OwnJoinComparisonTests {
  private typealias Host = NetworkNamespaces.Host

  /// What the program and its seed know.
  private struct Knowledge: Equatable, Sendable {
    /// The live members at each side.
    var members: [[String]] = []
    /// The comments of the silences at each side.
    var silences: [[String]] = []
    /// Those of Serf's clocks in which the program has reached the seed's earlier time.
    var reachedClocks: [String] = []
    /// Whether the program has sent an intent that is newer than the seed's earlier ones.
    var hasAnnounced = false
  }

  @Test("Both sides know the same afterwards", arguments: MemberlistProgram.allCases)
  func knowledge(_ kind: MemberlistProgram) async throws {
    let members = (1...3).map { "10.77.0.\($0)" }
    let expected =
      kind == .alertmanager
      ? Knowledge(members: [members, members], silences: [["me", "seed"], ["me", "seed"]])
      : Knowledge(
        members: [members, members], silences: [[], []], reachedClocks: ["event_time", "member_time", "query_time"],
        hasAnnounced: true)
    try await story(kind, isOwnJoin: true) { me, seed, knowledge in
      try await kind.join(seed, from: me)
      // The command returns before the seed has merged the state.
      try await eventually("the result of the program's own join") { try await knowledge() == expected }
    }
    try await story(kind, isOwnJoin: false) { me, seed, knowledge in
      try await withSidecar(kind.sidecarFlags, on: me, joining: "\(seed.address)") { sidecar in
        try await sidecar.waitForLine(containing: " peers=")
        // The seed may still be merging. Meanwhile, no regular exchange of the programs may complete half a join.
        for host in [me, seed] {
          try await host.run(
            "nft", "add rule inet test input iifname eth0 tcp dport \(kind.port) tcp flags == syn drop")
        }
        try await eventually("the result of the sidecar's join") { try await knowledge() == expected }
      }
    }
  }

  /// Starts a cluster of two nodes and a new program, and gives both sides a state of their own.
  private func story(
    _ kind: MemberlistProgram, isOwnJoin: Bool,
    join: (_ me: Host, _ seed: Host, _ knowledge: @escaping @Sendable () async throws -> Knowledge) async throws -> Void
  ) async throws {
    try await NetworkNamespaces.with("me", "seed", "old") { network in
      let (me, seed, old) = (network["me"], network["seed"], network["old"])
      // Until the state is there, Alertmanager's own attempts to join must fail.
      try await seed.run("nft", "add rule inet test input ip saddr \(me.address) tcp dport 9094 reject with tcp reset")
      try await kind.run("seed", on: seed) { _ in
        try await kind.run("old", on: old, options: kind.ownJoinOptions(seed: seed)) { _ in
          try await kind.join(seed, from: old)
          try await kind.run("me", on: me, options: isOwnJoin ? kind.ownJoinOptions(seed: seed) : []) { _ in
            try await eventually("the cluster of the seed") { try await kind.liveMembers(on: seed).count == 2 }
            for host in kind == .alertmanager ? [me, seed] : [seed] { try await addState(kind, on: host) }
            let before = try await clocks(kind, on: seed)
            try await network.heal()
            try await join(me, seed) {
              let after = try await clocks(kind, on: me)
              var knowledge = Knowledge(
                reachedClocks: before.filter { after[$0.key, default: 0] >= $0.value }.keys.sorted(),
                hasAnnounced: after["member_time", default: 0] > before["member_time", default: 0])
              for host in [me, seed] {
                knowledge.members.append(try await kind.liveMembers(on: host))
                knowledge.silences.append(
                  try await host.lines(of: "curl -s 127.0.0.1:9093/api/v2/silences | jq -r '.[].comment' | sort"))
              }
              return knowledge
            }
          }
        }
      }
    }
  }

  /// Advances Serf's clocks with an event or a query, or adds a silence.
  private func addState(_ kind: MemberlistProgram, on host: Host) async throws {
    let silence = """
      {"matchers":[{"name":"a","value":"b","isRegex":false}],"startsAt":"2020-01-01T00:00:00Z",
      "endsAt":"2200-01-01T00:00:00Z","createdBy":"test","comment":"\(host.name)"}
      """
    let command =
      switch kind {
      case .serf: "serf event deploy && serf query -timeout=1s load"
      case .consul: "\(MemberlistProgram.consulPath) event -name=deploy"
      case .nomad: "curl -sf \(host.address):4646/v1/agent/keyring/list"
      case .alertmanager: "curl -sf -H Content-Type:application/json -d '\(silence)' 127.0.0.1:9093/api/v2/silences"
      }
    // Consul needs a leader first.
    try await eventually("the state of \(kind)") {
      try await host.lines(of: "\(command) && echo && echo done").last == "done"
    }
  }

  /// Returns Serf's clocks by name; none for Alertmanager.
  private func clocks(_ kind: MemberlistProgram, on host: Host) async throws -> [String: Int] {
    let request =
      switch kind {
      case .serf: "serf info -format=json | jq .serf"
      case .consul: "curl -s 127.0.0.1:8500/v1/agent/self | jq .Stats.serf_lan"
      case .nomad: "curl -s \(host.address):4646/v1/agent/self | jq .stats.serf"
      case .alertmanager: "echo {}"
      }
    let text = try await host.lines(of: request).joined()
    return try JSONDecoder().decode([String: String].self, from: Data(text.utf8))
      .filter { $0.key.hasSuffix("_time") }.compactMapValues(Int.init)
  }

  private func withSidecar(
    _ flags: [String], on host: Host, joining entry: String, _ body: (ChildProcess) async throws -> Void
  ) async throws {
    try await Program.with { try await $0.withAgent(flags + ["--retry-join", entry], on: host, body) }
  }

  // MARK: - Consul

  /// Runs a Consul client in one of the three steps that turn encryption on, or before them.
  private func withConsul(inStep step: Int, on host: Host, _ body: () async throws -> Void) async throws {
    let encryption = """
      encrypt = "\(MemberlistProgram.key)"
      encrypt_verify_outgoing = \(step > 1)
      encrypt_verify_incoming = \(step > 2)
      """
    try await withTemporaryFolder { folder in
      let arguments = [
        "agent", "-node=\(host.name)", "-bind=\(host.address)", "-data-dir=\(folder)",
        MemberlistProgram.withoutConsulDNS,
        "-hcl=disable_update_check = true\n\(step > 0 ? encryption : "")",
      ]
      try await withProcess(MemberlistProgram.consulPath, arguments, on: host) { _ in
        try await eventually("the start of Consul") {
          try await !MemberlistProgram.consul.liveMembers(on: host).isEmpty
        }
        try await body()
      }
    }
  }

  @Test("While Consul turns encryption on, the sidecar joins the same seeds as Consul", arguments: 0...3, 0...3)
  func encryption(step: Int, stepOfSeed: Int) async throws {
    try await NetworkNamespaces.with("me", "seed") { network in
      let (me, seed) = (network["me"], network["seed"])
      let flags =
        ["--membership", "sidecar", "--sidecar-addr", ":8301"] + (step > 0 ? ["--encrypt", MemberlistProgram.key] : [])
      try await withConsul(inStep: step, on: me) {
        try await withConsul(inStep: stepOfSeed, on: seed) {
          var isJoined = false
          try await withSidecar(flags, on: me, joining: "\(seed.address)") { sidecar in
            isJoined = try await sidecar.waitForLine(containing: " attempt=1 ").contains(" peers=")
          }
          for host in network.hosts {
            #expect(try await MemberlistProgram.consul.liveMembers(on: host).count == (isJoined ? 2 : 1))
          }
          #expect(isJoined == (abs(step - stepOfSeed) <= 1))
          #expect(isJoined == ((try? await MemberlistProgram.consul.join(seed, from: me)) != nil))
        }
      }
    }
  }

  @Test(
    "Consul's WAN pool joins only another WAN pool",
    arguments: [(8302, 8302, " peers="), (8301, 8302, "usually 8301"), (8302, 8301, "usually 8302")])
  func pools(port: Int, portOfSeed: Int, expected: String) async throws {
    let consul = MemberlistProgram.consul
    try await NetworkNamespaces.with("me", "far") { network in
      try await consul.run("me", on: network["me"]) { _ in
        try await consul.run("far", on: network["far"], options: ["-datacenter=far"]) { _ in
          let flags = ["--membership", "sidecar", "--sidecar-addr", ":\(port)", "--encrypt", MemberlistProgram.key]
          try await withSidecar(flags, on: network["me"], joining: "\(network["far"].address):\(portOfSeed)") {
            try await $0.waitForLine(containing: " attempt=1 ")
            #expect($0.errors.contains(expected))
          }
          for host in network.hosts {
            let pool = try await host.lines(of: "curl -s '127.0.0.1:8500/v1/agent/members?wan=1' | jq '.[].Port'")
            #expect(pool == (port == portOfSeed ? ["8302", "8302"] : ["8302"]))
            #expect(try await consul.liveMembers(on: host) == ["\(host.address)"])
          }
        }
      }
    }
  }
}
