import JoinPrimitives
import JoinTestKit
import Testing

@testable import ProgramTestKit

extension ProgramTests {
  @Suite("The advertised address", .needsNetworkNamespaces)
  struct Addresses {
    /// A machine with its interfaces, the flags of its agent, and the address that the agent must advertise.
    struct Machine: Sendable, CustomTestStringConvertible {
      let testDescription: String
      /// A shell script that creates the interfaces.
      let script: String
      let flags: [String]
      let advertised: String

      init(
        _ description: String, _ interfaces: [String], via gateway: String?, _ flags: [String], _ advertised: String
      ) {
        testDescription = description
        script = Addresses.script(interfaces, via: gateway)
        // An empty value means that the agent chooses the address itself.
        self.flags = ["--membership", "gossip"] + flags + (flags.contains("--bind-addr") ? [] : ["--bind-addr", ""])
        self.advertised = advertised
      }
    }

    /// Returns a shell script that creates interfaces. Each one has the form `name address…`. After the name of a
    /// bridge comes `=`. IPv6 addresses are tentative at first.
    private static func script(_ interfaces: [String], via gateway: String?) -> String {
      let lines = interfaces.map { interface in
        let words = interface.split(separator: " ")
        let isBridge = words[0].hasSuffix("=")
        let name = isBridge ? words[0].dropLast() : words[0]
        let type = isBridge ? "bridge" : "veth peer name peer-\(name)"
        let peer = isBridge ? "" : "ip link set peer-\(name) up\n"
        let addresses = words.dropFirst().map { "ip address add \($0) dev \(name)\n" }.joined()
        return "ip link add \(name) type \(type)\n\(peer)ip link set \(name) up\n\(addresses)"
      }
      let route = gateway.map { "ip route add default via \($0)\n" } ?? ""
      return "ip link set lo up\n\(lines.joined())\(route)"
    }

    static let machines = [
      Machine(
        "Docker", ["docker0= 172.17.0.1/16", "eth0 172.19.167.234/20"], via: "172.19.160.1",
        ["--retry-join", "172.19.167.235"], "172.19.167.234:8946"),
      Machine(
        "Docker Compose", ["br-3f2a= 172.18.0.1/16", "docker0= 172.17.0.1/16", "eth0 192.168.1.10/24"],
        via: "192.168.1.1", [], "192.168.1.10:8946"),
      Machine(
        "EC2 with Docker and a cloud query", ["docker0= 172.17.0.1/16", "eth0 172.31.5.6/20"], via: "172.31.0.1",
        ["--retry-join", "provider=aws tag_key=a tag_value=b endpoint=http://127.0.0.1:9"], "172.31.5.6:8946"),
      Machine(
        "Vagrant", ["eth0 10.0.2.15/24", "eth1 192.168.56.2/24"], via: "10.0.2.2",
        ["--retry-join", "192.168.56.3", "--retry-join", "192.168.56.4"], "192.168.56.2:8946"),
      Machine(
        "Docker Swarm", ["eth0 10.0.0.12/24", "eth1 10.0.3.5/24", "eth2 172.18.0.4/16"], via: "172.18.0.1",
        ["--retry-join", "10.0.3.4:8946"], "10.0.3.5:8946"),
      Machine(
        "Kubernetes node", ["cni0= 10.244.0.1/24", "flannel.1 10.244.0.0/32", "eth0 10.1.2.3/24"], via: "10.1.2.1",
        ["--retry-join", "10.1.2.4"], "10.1.2.3:8946"),
      Machine(
        "seeds in a VPN", ["tailscale0 100.101.1.2/10", "eth0 203.0.113.5/24"], via: "203.0.113.1",
        ["--retry-join", "100.101.1.3"], "100.101.1.2:8946"),
      Machine(
        "only IPv6, with a tentative address", ["eth0 fd00:1::2/64"], via: "fd00:1::1", ["--retry-join", "fd00:1::3"],
        "[fd00:1::2]:8946"),
      Machine(
        "only a public address", ["eth0 203.0.113.9/24"], via: "203.0.113.1", ["--encrypt", Release.firstKey],
        "203.0.113.9:8946"),
      Machine("no default route", ["docker0= 172.17.0.1/16", "eth0 10.5.0.2/24"], via: nil, [], "10.5.0.2:8946"),
      Machine(
        "0.0.0.0", ["eth0 198.51.100.7/24 fd00::7/64"], via: "198.51.100.1",
        ["--bind-addr", "0.0.0.0:8947", "--encrypt", Release.firstKey],
        "198.51.100.7:8947"),
      Machine("[::]", ["eth0 fd00::7/64"], via: nil, ["--bind-addr", "[::]"], "[fd00::7]:8946"),
      Machine("no network", [], via: nil, ["--retry-join", "127.0.0.1:8947"], "127.0.0.1:8946"),
    ]

    @Test("An agent that may choose its address advertises one that members can reach", arguments: machines)
    func advertisedAddress(_ machine: Machine) async throws {
      try await Program.with { program in
        let isolated = Program.isolated("--net", script: machine.script)
        try await program.withAgent(machine.flags, under: isolated) { agent in
          let line = try await agent.waitForLine(containing: "gossip started")
          #expect(line.contains(" advertised=\(machine.advertised) "))
        }
      }
    }

    @Test("Without a key and a private address, the agent waits, and then exits with 75")
    func onlyPublic() async throws {
      let script = Self.script(["docker0= 172.17.0.1/16", "eth0 203.0.113.9/24"], via: "203.0.113.1")
      let flags = ["--membership", "gossip", "--bind-addr", "", "--retry-join", "203.0.113.9"]
      try await Program.with { program in
        try await program.withAgent(flags, under: Program.isolated("--net", script: script)) { agent in
          let line = try await agent.waitForLine(containing: "waiting up to 1m")
          #expect(line.contains("encrypt") && line.contains("bind-addr"))
          try await eventually("the wait ends", within: Program.convergence) {
            agent.errors.ranges(of: "only the public address").count == 2
          }
          try await agent.expectExit(.code(75))
          #expect(!agent.errors.contains("gossip started"))
        }
      }
    }

    @Test("When DNS returns a seed in another network, the agent changes its address to one in that network")
    func seedFromDNS() async throws {
      let interfaces = Self.script(["eth0 10.0.2.15/24", "eth1 192.168.56.2/24"], via: "10.0.2.2")
      let isolated = Program.isolated("--net", "--mount", script: "mount --bind hosts /etc/hosts\n\(interfaces)")
      try await Program.with { program in
        try program.write("192.168.56.3 jobs.example\n", to: "hosts")
        let flags = ["--membership", "gossip", "--bind-addr", "", "--retry-join", "jobs.example"]
        try await program.withAgent(flags, under: isolated) { agent in
          let first = try await agent.waitForLine(containing: "gossip started")
          let second = try await agent.waitForLine(containing: "address changed")
          #expect(first.contains(" advertised=10.0.2.15:8946 "))
          #expect(second.contains("to=192.168.56.2:8946"))
        }
      }
    }

    @Test("On a machine with only IPv6, the error for the address 0.0.0.0 says to write [::]")
    func onlyV6() async throws {
      let isolated = Program.isolated("--net", script: Self.script(["eth0 fd00::7/64"], via: nil))
      try await Program.with { program in
        let flags = ["--membership", "gossip", "--bind-addr", "0.0.0.0"]
        try await program.withAgent(flags, under: isolated) { agent in
          try await agent.expectExit(.code(78))
          #expect(agent.errors.contains("write '[::]'"))
        }
      }
    }

    @Test(
      "An agent whose machine gets another address returns to the cluster without a restart", .needsSerf, .needs("curl")
    )
    func changedAddress() async throws {
      try await NetworkNamespaces.with("me", "serf", "other") { network in
        let me = network["me"]
        let serf = try SerfAgent("serf", on: network["serf"], profile: "lan")
        let other = try SerfAgent(
          "other", on: network["other"], profile: "lan", options: ["-join=\(serf.seed.endpoint)"])
        try await SerfAgent.run([serf, other]) { _ in
          try await Program.with { program in
            let flags = [
              "--membership", "gossip", "--retry-join", "\(serf.seed.endpoint)", "--http-addr", "127.0.0.1:80",
              "--bind-addr", "",
            ]
            try await program.withAgent(flags, on: me) { agent in
              // Until a member knows the agent, the agent may replace its address with any other.
              try await agent.waitForJoin()
              try await serf.waitFor("me", "alive")
              try await other.waitFor("me", "alive")
              // The agent must not choose the address of this bridge, which no member can reach.
              try await me.run("ip", "link", "add", "docker0", "type", "bridge")
              try await me.run("ip", "address", "add", "172.17.0.1/16", "dev", "docker0")
              try await me.run("ip", "link", "set", "docker0", "up")
              try await me.run("ip", "address", "flush", "dev", "eth0", "scope", "global")
              try await agent.waitForLine(containing: "this machine has lost the address 10.77.0.1")
              let readiness = try await me.run("curl", "-sS", "http://127.0.0.1:80/ready")
              #expect(readiness.contains("this machine has lost the address 10.77.0.1"))

              try await serf.waitFor("me", "failed")
              try await me.run("ip", "address", "add", "10.77.0.99/24", "dev", "eth0")
              for member in [serf, other] {
                try await eventually("\(member.name) lists me at the new address") {
                  let listed = try await member.members()["me"]
                  return listed?.status == "alive" && listed?.addr == "10.77.0.99:8946"
                }
              }
            }
          }
        }
      }
    }
  }
}
