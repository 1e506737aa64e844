import Foundation
import JoinPrimitives
import JoinTestKit
import Testing

@testable import ProgramTestKit

@Suite(
  "A sidecar beside real programs", .realTime, .ownAddresses, .needsNetworkNamespaces,
  .needs("serf", MemberlistProgram.consulPath, MemberlistProgram.nomadPath, "prometheus-alertmanager", "curl", "jq"))
struct RealSidecarTests {
  private static let replacements: [(MemberlistProgram, String)] =
    MemberlistProgram.allCases.map { ($0, "new") } + [MemberlistProgram.serf, .consul, .nomad].map { ($0, "peer") }

  @Test(
    "It joins a peer past twenty dead seeds, and then its replacement, unless that is an unknown server",
    arguments: replacements)
  func replacement(_ kind: MemberlistProgram, name: String) async throws {
    try await NetworkNamespaces.with("me", "peer", "new") { network in
      let (me, peer, new) = (network["me"], network["peer"], network["new"])
      func waitForCluster(with other: NetworkNamespaces.Host, _ sidecar: ChildProcess) async throws {
        // Nomad needs up to 80 s to notice a failure, and another minute to free the name.
        try await eventually("both list each other", within: .seconds(400), seen: { sidecar.errors }) {
          let lists = [try await kind.liveMembers(on: me), try await kind.liveMembers(on: other)]
          return lists.allSatisfy { $0 == ["\(me.address)", "\(other.address)"] }
        }
      }
      try await me.run("ip", "route", "add", "10.88.0.0/24", "via", "\(peer.address)")
      let seeds = (1...20).map { "10.88.0.\($0)" } + ["\(peer.address)", "\(new.address)"]
      // Without rejoin checks, only the failure of the peer leads to another attempt.
      let flags = kind.sidecarFlags + ["--retry-join", seeds.joined(separator: ","), "--rejoin-interval", "0s"]
      try await kind.run("me", on: me) { program in
        try await kind.run("peer", on: peer) { first in
          try await Program.with { folder in
            try await folder.withAgent(flags, on: me) { sidecar in
              try await sidecar.waitForLine(containing: "attempt=1 elapsed=")
              try await waitForCluster(with: peer, sidecar)
              first.send(SIGKILL)
              try await kind.run(name, on: new) { _ in
                if name == "new", [.consul, .nomad].contains(kind) {
                  // An unknown server must ask by itself.
                  try await eventually("the refusal", within: .seconds(400), seen: { sidecar.errors }) {
                    sidecar.errors.contains("is unknown, and this cluster has its own")
                  }
                  #expect(try await kind.liveMembers(on: new) == ["\(new.address)"])
                  try await Program.with { other in
                    try await other.withAgent(kind.sidecarFlags + ["--retry-join", "\(me.address)"], on: new) {
                      try await waitForCluster(with: new, $0)
                    }
                  }
                }
                try await waitForCluster(with: new, sidecar)
                try await sidecar.stop()
                #expect(try await kind.liveMembers(on: new) == ["\(me.address)", "\(new.address)"])
                #expect(program.status == nil)
              }
            }
          }
        }
      }
    }
  }

  @Test("A new Consul is held back until the sidecar has its recovery token, and then gets only the later events")
  func earlierEvents() async throws {
    let consul = MemberlistProgram.consul
    let token = "0f3a9c41-b7e2-4d88-86c1-f47a9be3d520"
    let acl = #"-hcl=acl { enabled = true, default_policy = "deny", tokens { agent_master = "\#(token)" } }"#
    try await NetworkNamespaces.with("me", "s1", "s2") { network in
      let (me, seed) = (network["me"], network["s1"])
      func fire(_ event: String) async throws {
        try await eventually("the event \(event)", within: Program.convergence) {
          try await seed.lines(of: "\(MemberlistProgram.consulPath) event -name=\(event) && echo done").last == "done"
        }
      }
      try await consul.run("s1", on: seed) { _ in
        try await consul.run("s2", on: network["s2"]) { _ in
          try await consul.join(seed, from: network["s2"])
          try await fire("earlier")
          try await Program.with { folder in
            let arguments = [
              "agent", "-node=me", "-bind=\(me.address)", "-encrypt=\(MemberlistProgram.key)", "-log-level=debug",
              "-data-dir=\(folder.folder)/consul", "-hcl=disable_update_check = true", acl,
              MemberlistProgram.withoutConsulDNS,
            ]
            try await withProcess(MemberlistProgram.consulPath, arguments, on: me) { agent in
              try await agent.waitForLine(containing: "Consul agent running")
              let flags = consul.sidecarFlags + ["--retry-join", "\(seed.address)"]
              let denial = "acl.tokens.agent_recovery, or agent_master"
              let mistakes = [
                ([:], denial), (["CONSUL_HTTP_TOKEN": "5d1c7be0-93aa-4f06-b2c4-0e8f6a7d3b19"], denial),
                (["CONSUL_HTTP_ADDR": "127.0.0.1:1"], "this agent's CONSUL_HTTP_ADDR"),
              ]
              for (variables, sign) in mistakes {
                try await folder.withAgent(flags, on: me, variables: variables) { sidecar in
                  try await sidecar.waitForLine(containing: sign, within: Program.convergence)
                  #expect(sidecar.errors.contains(denial) == (sign == denial))
                  try await sidecar.stop()
                }
              }
              #expect(try await consul.liveMembers(on: seed).count == 2)
              try await folder.withAgent(flags, on: me, variables: ["CONSUL_HTTP_TOKEN": token]) { sidecar in
                try await sidecar.waitForLine(containing: " peers=", within: Program.convergence)
                try await fire("later")
                try await agent.waitForLine(containing: "event_name=later", within: Program.convergence)
                #expect(!agent.output.contains("event_name=earlier"))
                #expect(!sidecar.errors.contains(token) && !sidecar.errors.contains("has no effect"))
              }
            }
          }
        }
      }
    }
  }

  @Test("Consul's refusal of another datacenter is reported, and changes nothing")
  func otherDatacenter() async throws {
    let consul = MemberlistProgram.consul
    try await NetworkNamespaces.with("me", "far") { network in
      try await consul.run("me", on: network["me"]) { _ in
        try await consul.run("far", on: network["far"], options: ["-datacenter=far"]) { _ in
          try await Program.with { folder in
            let flags = consul.sidecarFlags + ["--retry-join", "\(network["far"].address)"]
            try await folder.withAgent(flags, on: network["me"]) { sidecar in
              try await sidecar.waitForLine(containing: "refused the join: the seed is in the datacenter 'far'")
              for host in network.hosts { #expect(try await consul.liveMembers(on: host) == ["\(host.address)"]) }
            }
          }
        }
      }
    }
  }

  @Test(
    "Two clusters stay apart until an operator merges them, and force-leave marks a killed server as left",
    arguments: [MemberlistProgram.consul, .nomad])
  func twoClusters(_ kind: MemberlistProgram) async throws {
    try await NetworkNamespaces.with("b1", "b2", "g1") { network in
      let (b1, b2, g1) = (network["b1"], network["b2"], network["g1"])
      try await kind.run("b1", on: b1) { _ in
        try await kind.run("b2", on: b2) { _ in
          try await kind.join(b2, from: b1)
          try await Program.with { folder in
            try await folder.withAgent(
              kind.sidecarFlags + ["--retry-join", "\(g1.address)", "--rejoin-interval", "1s"], on: b1
            ) { sidecar in
              try await kind.run("g1", on: g1, options: ["-bootstrap-expect=1"]) { green in
                try await sidecar.waitForLine(containing: "two clusters: this one has the ")
                #expect(try await kind.liveMembers(on: g1) == ["\(g1.address)"])
                #expect(try await folder.ask("join", "\(g1.address)").status == .code(1))
                #expect(try await folder.ask("join", "--merge", "\(g1.address)").status == .code(0))
                green.send(SIGKILL)
              }
              let name = kind == .nomad ? "g1.global" : "g1"
              try await eventually("the leave", within: .seconds(400)) {
                try await folder.ask("force-leave", name).status == .code(0)
              }
              #expect(try await kind.memberList(on: b1).contains { $0.hasPrefix("\(name) ") && $0.contains(" left ") })
            }
          }
        }
      }
    }
  }

  @Test("Twenty Serf agents with a sidecar each, started at once, form one cluster", .alone)
  func twenty() async throws {
    let port = try FreePort.find()
    let agents = try (1...20).map { try SerfAgent("n\($0)", at: .own($0), port: port, profile: "lan") }
    let seeds = agents.map { "\($0.address)" }.joined(separator: ",")
    try await withThrowingTaskGroup(of: Void.self) { group in
      for agent in agents {
        group.addTask { try await agent.run { _ in await suspendUntilCancelled() } }
        let flags = ["--membership", "sidecar", "--sidecar-addr", "\(agent.seed.endpoint)", "--retry-join", seeds]
        group.addTask { try await Program.withAgent(flags) { _, _ in await suspendUntilCancelled() } }
      }
      defer { group.cancelAll() }
      for agent in agents {
        try await eventually("\(agent.name) lists all", within: Program.convergence) {
          try await agent.members().values.map(\.status) == agents.map { _ in "alive" }
        }
      }
    }
  }
}
