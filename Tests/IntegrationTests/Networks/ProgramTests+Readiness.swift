import JoinPrimitives
import JoinTestKit
import Testing

@testable import ProgramTestKit

extension ProgramTests {
  @Suite("Readiness", .needsNetworkNamespaces, .needsSerf, .needs("curl"))
  struct Readiness {
    private static let gossip = ["--membership", "gossip", "--http-addr", ":80"]

    /// Runs the agent `me`, whose seed is a real Serf agent. The firewall of `me` drops the packets in `dropped`.
    private func withJoinedAgent(
      _ flags: [String] = [], dropped: String? = nil,
      _ body: (NetworkNamespaces, Program, SerfAgent) async throws -> Void
    ) async throws {
      try await NetworkNamespaces.with("me", "serf") { network in
        if let dropped { try await network.drop(dropped, at: network["me"]) }
        let serf = try SerfAgent("serf", on: network["serf"], profile: "lan")
        let flags = Self.gossip + ["--bind-addr", "10.77.0.1", "--retry-join", "\(serf.seed.endpoint)"] + flags
        try await serf.run { _ in
          try await Program.with { program in
            try await program.withAgent(flags, on: network["me"]) { agent in
              try await agent.waitForJoin()
              try await body(network, program, serf)
            }
          }
        }
      }
    }

    private func readiness(of host: NetworkNamespaces.Host) async throws -> String {
      try await host.run("curl", "-sS", "-w", " %{http_code}", "http://127.0.0.1/ready")
    }

    @Test("A node that the seed lists at a wrong address is not ready, and names advertise-addr before the firewall")
    func wrongAddress() async throws {
      try await withJoinedAgent(["--advertise-addr", "10.77.0.99"]) { network, program, serf in
        #expect(try await readiness(of: network["me"]).hasSuffix(" 503"))
        try await serf.waitFor("me", "failed")
        try await eventually("the finding", within: Program.convergence) {
          let status = try await program.ask("join-status")
          #expect(status.status == .code(1))
          return status.output.contains(/10\.77\.0\.99:8946[\s\S]*advertise-addr.*firewall/)
        }
      }
    }

    @Test("A ping over TCP is enough")
    func onlyTCP() async throws {
      try await withJoinedAgent(dropped: "udp dport 8946") { _, program, _ in
        let status = try await program.ask("join-status", "--wait", "3m")
        #expect(status.status == .code(0), "\(status.output)")
      }
    }

    @Test("A node is not ready while the cluster regards it as failed, although it still reaches the members")
    func laterFirewall() async throws {
      try await withJoinedAgent { network, program, serf in
        #expect(try await program.ask("join-status", "--wait", "3m").status == .code(0))
        try await network.drop("th dport 8946", at: network["me"])
        try await serf.waitFor("me", "failed")
        try await eventually("not ready") { try await readiness(of: network["me"]).hasSuffix(" 503") }
        try await network.heal()
        #expect(try await program.ask("join-status", "--wait", "3m").status == .code(0))
        try await serf.waitFor("me", "alive")
      }
    }

    @Test(
      "A local seed that refuses is this node only by its name",
      arguments: [("localhost", "alone"), ("web", "alone"), ("127.0.0.1", "join failed"), ("other", "join failed")])
    func localSeed(entry: String, event: String) async throws {
      let script = "ip link set lo up; mount --bind hosts /etc/hosts; echo web >/proc/sys/kernel/hostname"
      try await Program.with { program in
        try program.write("127.0.0.1 localhost\n127.0.1.1 web\n127.0.0.3 other\n", to: "hosts")
        let flags = Self.gossip + ["--bind-addr", "127.0.0.2", "--retry-join", entry]
        try await program.withAgent(flags, under: Program.isolated("--net", "--mount", "--uts", script: script)) {
          let line = try await $0.waitForLine(containing: "attempt=1 ")
          #expect(line.contains(" \(event) attempt=1 "))
        }
      }
    }

    @Test("A node on all addresses advertises the one that reaches its seeds, although a member has accepted another")
    func contactedFirst() async throws {
      try await NetworkNamespaces.with("me", "serf") { network in
        let me = network["me"]
        try await me.run(
          "sh", "-ec",
          """
          ip link add outer up type veth peer name peer; ip link set peer up
          ip address add 172.18.0.4/16 dev outer; ip route add default via 172.18.0.1
          """)
        try await network["serf"].run("ip", "route", "add", "172.18.0.4", "via", "10.77.0.1")
        let serf = try SerfAgent("serf", on: network["serf"], profile: "lan", options: ["-retry-join=10.77.0.1:8946"])
        let flags = Self.gossip + ["--bind-addr", "0.0.0.0", "--config", "dkron.yml"]
        try await Program.with { program in
          try program.write("retry-join: provider=file file=hosts", to: "dkron.yml")
          try program.write("", to: "hosts")
          try await program.withAgent(flags, on: me) { agent in
            try await agent.waitForLine(containing: "advertised=172.18.0.4:8946")
            try await serf.run { _ in
              try await eventually("joined") { try await readiness(of: me).contains(#""joined""#) }
              try program.write("\(serf.seed.endpoint)", to: "hosts")
              try await eventually("the new address", within: Program.convergence, seen: { agent.errors }) {
                try await serf.members()["me"].map { "\($0.addr) \($0.status)" } == "10.77.0.1:8946 alive"
              }
            }
          }
        }
      }
    }

    @Test("Without a host in http-addr, the server answers at an IPv6 address that appears after the start")
    func lateAddress() async throws {
      try await NetworkNamespaces.with("me") { network in
        let me = network["me"]
        try await me.run("sh", "-ec", "ip link set eth0 down; ip address flush dev eth0")
        try await Program.with { program in
          try await program.withAgent(["--http-addr", ":80"], on: me) { agent in
            try await agent.waitForLine(containing: "HTTP server started address=0.0.0.0:80")
            try await me.run("sh", "-ec", "ip link set eth0 up; ip address add fd77::1/64 dev eth0 nodad")
            try await agent.waitForLine(containing: "HTTP server started address=[::]:80")
            for host in ["[fd77::1]", "127.0.0.1"] { try await me.run("curl", "-gfsS", "http://\(host)/health") }
          }
        }
      }
    }
  }
}
