import JoinPrimitives
import JoinTestKit
import Testing

@testable import ProgramTestKit

extension ProgramTests {
  @Suite("The first node, on a server with a public and a private network card", .needsNetworkNamespaces)
  struct FirstNode {
    private static let withHosts = Program.isolated("--mount", script: "mount --bind hosts /etc/hosts")

    /// Runs `body` with two hosts whose default route is on a public card, which reaches no other host.
    private func withServers(
      _ body: (Program, _ first: NetworkNamespaces.Host, _ second: NetworkNamespaces.Host) async throws -> Void
    ) async throws {
      try await NetworkNamespaces.with("first", "second") { network in
        for (index, host) in network.hosts.enumerated() {
          try await host.run(
            "sh", "-ec",
            """
            ip link add eth1 up type veth peer name router; ip link set router up
            ip address add 203.0.113.1\(index + 1)/24 dev eth1; ip route add default via 203.0.113.1
            """)
        }
        try await Program.with { program in
          try program.write("10.77.0.1 first.example\n", to: "hosts")
          try program.write("10.77.0.1\n", to: "list")
          try await body(program, network["first"], network["second"])
        }
      }
    }

    private func doctor(_ program: Program, on host: NetworkNamespaces.Host, _ flags: [String]) async throws
      -> ProcessResult
    {
      try await program.run(
        ["doctor", "--json", "--data-dir", "data", "--node-name", host.name] + flags, under: Self.withHosts, on: host)
    }

    @Test(
      "It uses the address at which its entry finds it, as doctor predicts, and a cluster forms",
      arguments: [
        ("10.77.0.1", ""), ("first.example", ""), ("provider=file file=list", ""), ("first.example", "0.0.0.0"),
      ])
    func cluster(entry: String, bind: String) async throws {
      try await withServers { program, host, other in
        let flags = ["--bind-addr", bind, "--retry-join", entry]
        let before = try await doctor(program, on: host, flags)
        try await GossipAgent.run(of: program, on: host, flags, under: Self.withHosts) { first in
          try await first.process.waitForLine(containing: "alone attempt=")
          try await GossipAgent.run(on: other, ["--bind-addr", "", "--retry-join", "10.77.0.1"]) { second in
            try await second.process.waitForLine(containing: "member joined name=first address=10.77.0.1:8946")
            for result in [before, try await doctor(program, on: host, flags)] {
              #expect(result.status == .code(0) && !result.output.contains("203.0.113"), "\(result)")
            }
          }
        }
      }
    }

    @Test("It moves when its entry finds it later, although that has found a machine in another network before")
    func lateEntry() async throws {
      try await withServers { program, host, _ in
        try program.write("203.0.113.99\n", to: "list")
        let flags = ["--bind-addr", "", "--retry-join", "provider=file file=list", "--retry-interval", "1s"]
        try await GossipAgent.run(of: program, on: host, flags + ["--encrypt", Release.firstKey]) { first in
          try await first.process.waitForLine(containing: "join failed")
          try program.write("10.77.0.1\n", to: "list")
          let line = try await first.process.waitForLine(containing: "address changed")
          #expect(line.contains("to=10.77.0.1:8946"))
        }
      }
    }

    @Test("It leaves the address to another node on its machine, and joins that")
    func takenAddress() async throws {
      try await withServers { _, host, _ in
        let key = ["--encrypt", Release.firstKey]
        try await GossipAgent.run(on: host, key) { first in
          let flags = ["--bind-addr", "", "--retry-join", "10.77.0.1", "--node-name", "guest", "--http-addr", ":81"]
          try await GossipAgent.run(on: host, key + flags) { _ in try await first.waitFor("guest", "alive") }
        }
      }
    }

    @Test("If a setting keeps it elsewhere, the agent and doctor report a problem, until the entry is corrected")
    func problem() async throws {
      try await withServers { program, host, _ in
        let entry = ["--retry-join", "provider=file file=list", "--retry-interval", "1s"]
        let flags = ["--bind-addr", "203.0.113.11"] + entry
        let cause = "the entries find this machine at 10.77.0.1:8946, but this node listens at 203.0.113.11:8946"
        let before = try await doctor(program, on: host, flags)
        try await GossipAgent.run(of: program, on: host, flags) { first in
          try await first.process.waitForLine(containing: "kind=not_listening")
          #expect(try await first.ask("join-status").output.contains("problem: \(cause)"))
          // Without the setting, doctor still sees where the running agent listens.
          for result in [before, try await doctor(program, on: host, entry)] {
            #expect(result.status == .code(1) && result.output.contains(cause), "\(result)")
          }
          try program.write("203.0.113.11\n", to: "list")
          try await first.process.waitForLine(containing: "problem ended")
          #expect(!first.process.errors.contains("has chosen the public address"))
        }
      }
    }

    @Test("A sidecar reports that problem for its program", .needsSerf)
    func sidecar() async throws {
      try await withServers { program, host, _ in
        try await SerfAgent("serf", on: host, at: IPAddress("203.0.113.11")).run { _ in
          let flags = ["--membership", "sidecar", "--sidecar-addr", ":7946", "--retry-join", "10.77.0.1"]
          try await program.withAgent(flags, on: host) { agent in
            let line = try await agent.waitForLine(containing: "kind=not_listening")
            #expect(line.contains("the program listens at 203.0.113.11:7946"))
            #expect(try await doctor(program, on: host, flags).output.contains("not_listening"))
          }
        }
      }
    }

    @Test("Without entries, it takes its public address only with a key, and warns of it", arguments: [false, true])
    func publicAddress(hasKey: Bool) async throws {
      try await withServers { program, host, _ in
        if hasKey { try program.write("\([Release.firstKey])", to: "data/keyring.json") }
        try await GossipAgent.run(of: program, on: host, ["--bind-addr", ""]) { first in
          let line = try await first.process.waitForLine(containing: "gossip started")
          #expect(line.contains(hasKey ? "address=203.0.113.11:" : "address=10.77.0.1:"))
          if hasKey { try await first.process.waitForLine(containing: "has chosen the public address 203.0.113.11") }
        }
      }
    }

    @Test("Without a key, it keeps running at its private address if a lookup points to the public one")
    func publicSeed() async throws {
      try await withServers { program, host, _ in
        try program.write("203.0.113.99\n", to: "list")
        let flags = ["--bind-addr", "", "--retry-join", "provider=file file=list"]
        let cause = "the seeds point to the public address 203.0.113.11"
        #expect(try await doctor(program, on: host, flags).output.contains(cause))
        try await GossipAgent.run(of: program, on: host, flags) { first in
          try await first.process.waitForLine(containing: cause)
          #expect(try await first.ask("join-status").output.contains(cause))
          #expect(try await first.ask("members").output.contains("10.77.0.1:8946"))
        }
      }
    }
  }
}
