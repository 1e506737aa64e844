import Foundation
import JoinPrimitives
import JoinTestKit
import Testing

@testable import ProgramTestKit

extension ProgramTests {
  @Suite(
    "Networks with silent hosts, changing names and other problems", .needsSerf,
    .needs("curl", "dnsmasq", "openssl", "python3", "sysctl"), .needsNetworkNamespaces)
  struct Networks {
    /// Makes the program use the name server of `withNameServer`.
    private static let withDNS = Program.isolated("--mount", script: "mount --bind resolv.conf /etc/resolv.conf")

    @Test(
      "An agent finds one live seed among a thousand dead ones within seconds, even if the dead ones never answer",
      .alone,
      arguments: DriverUnderTest.allCases, [false, true])
    func deadSeeds(_ driver: DriverUnderTest, areSilent: Bool) async throws {
      try await NetworkNamespaces.with("me", "seeds") { network in
        let (me, seeds) = (network["me"], network["seeds"])
        try await seeds.run("ip", "route", "add", "local", "10.88.0.0/16", "dev", "lo")
        try await me.run("ip", "route", "add", "10.88.0.0/16", "via", "\(seeds.address)")
        if areSilent { try await network.drop("ip daddr 10.88.0.0/16", at: seeds) }
        let live = try SerfAgent("live", on: seeds)
        let dead = (0..<1000).map { "10.88.\($0 / 250).\($0 % 250 + 1)" }
        try await live.run { _ in
          try await Program.with { program in
            try program.setAddresses(of: "db.example", dead + ["\(live.address)"])
            try await program.withNameServer(on: me) { _ in
              let flags = ["--retry-join", "db.example:7946"]
              try await driver.withAgent(of: program, on: me, flags, under: Self.withDNS) { agent in
                let line = try await agent.waitForLine(containing: "attempt=1 elapsed=")
                let elapsed = line.components(separatedBy: " elapsed=").last?.split(separator: " ").first
                let duration = try #require(elapsed.flatMap { GoDuration.parse(String($0)) }, "\(line)")
                // One after the other, the silent seeds would take 25 minutes.
                #expect(duration < .seconds(15))
                #expect(try await program.ask("join-status").output.contains("db.example:7946: 1001 found"))
                try await agent.stop()
              }
            }
          }
        }
      }
    }

    @Test(
      "Over HTTP, only this machine and the networks in http-allow can see the members",
      arguments: ["", "/v1/members", "/v1/join", "/v1/sd"])
    func access(_ path: String) async throws {
      try await NetworkNamespaces.with("me", "friend", "other") { network in
        let url = "http://\(network["me"].address)\(path)"
        let flags = ["--http-addr", "0.0.0.0:80", "--http-allow", "192.0.2.0/24,\(network["friend"].address)/32"]
        try await Program.with { program in
          try await program.withAgent(flags, on: network["me"]) { agent in
            try await agent.waitForLine(containing: "HTTP server started")
            for (host, status) in [("me", "200"), ("friend", "200"), ("other", "403")] {
              let answer = try await network[host].run("curl", "-s", "-o", "/dev/null", "-w", "%{http_code}", url)
              #expect(answer == status)
            }
            try await agent.stop()
          }
        }
      }
    }

    @Test(
      "When the address of a name changes between two attempts, the second attempt dials only the new address",
      arguments: DriverUnderTest.allCases)
    func changedAddress(_ driver: DriverUnderTest) async throws {
      try await NetworkNamespaces.with("me", "old", "new") { network in
        let (me, old, new) = (network["me"], network["old"], network["new"])
        try await Program.with { program in
          try program.setAddresses(of: "db.example", ["\(old.address)"])
          try await program.withNameServer(on: me) { nameServer in
            let flags = ["--retry-join", "db.example:7946", "--retry-interval", "1s"]
            try await driver.withAgent(of: program, on: me, flags, under: Self.withDNS) { agent in
              try await agent.waitForLine(containing: "join failed attempt=1 ")
              let serf = try SerfAgent("new", on: new)
              try await serf.run { _ in
                try program.setAddresses(of: "db.example", ["\(new.address)"])
                nameServer.send(SIGHUP)
                let line = try await agent.waitForJoin()
                #expect(!line.contains("\(old.address)"))
                try await serf.waitFor("me", "alive")
                try await agent.stop()
              }
            }
          }
        }
      }
    }

    @Test(
      "If the name server does not answer queries for one address family, a lookup finds the addresses of the other",
      .alone,
      arguments: [("AAAA", 28, "10.9.0.2"), ("A", 1, "fd09::2")])
    func unansweredQueries(_ type: String, _ code: Int, _ address: String) async throws {
      try await NetworkNamespaces.with("me") { network in
        try await Program.with { program in
          try program.setAddresses(of: "db.example", ["10.9.0.2", "fd09::2"])
          try await program.withNameServer(on: network["me"]) { _ in
            // The query type comes after the UDP and DNS headers (20 bytes) and the name (12 bytes), at bit 256.
            try await network.drop("udp dport 53 @th,256,16 \(code)", at: network["me"])
            let start = ContinuousClock.now
            let result = try await program.run(["discover", "db.example"], under: Self.withDNS, on: network["me"])
            #expect(result.output == "\(address)\n", "\(result.errors)")
            // A call of `getaddrinfo` for both families would take 15 seconds.
            #expect(ContinuousClock.now - start < .seconds(10))
          }
        }
      }
    }

    @Test("A cloud API is found if the name server answers only IPv4 queries, and again after its address has changed")
    func cloudWithUnansweredQueries() async throws {
      try await NetworkNamespaces.with("me") { network in
        let me = network["me"]
        try await Program.with { program in
          // Makes the cloud API return one server with this address.
          let publish = { (address: String) in
            let server = #"{"name":"a","state":"running","tags":["jobs"],"private_ip":"\#(address)","private_nics":[]}"#
            try program.write(#"{"servers":[\#(server)]}"#, to: "instance/v1/zones/fr-par-1/servers")
          }
          try publish("10.1.0.4")
          try await me.run("ip", "address", "add", "10.98.0.1", "dev", "lo")
          try program.setAddresses(of: "cloud.example", ["10.98.0.1"])
          try await runTool(
            "openssl",
            [
              "req", "-x509", "-newkey", "rsa:2048", "-nodes", "-subj", "/CN=cloud.example", "-addext",
              "subjectAltName=DNS:cloud.example", "-keyout", "\(program.folder)/key", "-out", "\(program.folder)/cert",
            ])
          let script = """
            import http.server as http, ssl
            server = http.HTTPServer(("", 443), http.SimpleHTTPRequestHandler)
            tls = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
            tls.load_cert_chain("cert", "key")
            server.socket = tls.wrap_socket(server.socket, server_side=True)
            server.serve_forever()
            """
          try await withProcess("env", ["-C", program.folder, "python3", "-c", script], on: me) { cloud in
            try await eventually("the web server listens", seen: { cloud.errors }) {
              (try? await me.run("curl", "-ksS", "https://\(me.address)/")) != nil
            }
            try await program.withNameServer(on: me) { nameServer in
              // Drops AAAA queries, as in `unansweredQueries`, but for a name of 15 bytes.
              try await network.drop("udp dport 53 @th,280,16 28", at: me)
              let entry = "provider=scaleway region=fr-par-1 organization=o tag_name=jobs token=x"
              try await program.withAgent(
                ["--retry-join", "\(entry) url=https://cloud.example", "--retry-interval", "1s"],
                under: Self.withDNS, on: me, variables: ["SSL_CERT_FILE": "\(program.folder)/cert"]
              ) { agent in
                try await agent.waitForLine(containing: "10.1.0.4")
                try publish("10.1.0.5")
                try program.setAddresses(of: "cloud.example", ["10.98.0.2"])
                nameServer.send(SIGHUP)
                try await me.run("ip", "address", "add", "10.98.0.2", "dev", "lo")
                try await me.run("ip", "address", "delete", "10.98.0.1", "dev", "lo")
                try await agent.waitForLine(containing: "10.1.0.5")
                try await agent.stop()
              }
            }
          }
        }
      }
    }

    @Test(
      "A load balancer that forwards to this node does not count as joined, and the agent tries again",
      arguments: [
        (DriverUnderTest.gossip, "alone attempt=1 "), (.sidecar, "alone attempt=1 "),
        // Serf does not report which member answered, so the agent can only log this possible cause.
        (.serf, "or the address leads to this node"),
      ])
    func loadBalancer(_ driver: DriverUnderTest, message: String) async throws {
      try await NetworkNamespaces.with("me", "balancer") { network in
        let (me, balancer) = (network["me"], network["balancer"])
        try await balancer.run("sysctl", "-qw", "net.ipv4.ip_forward=1")
        try await balancer.run(
          "nft",
          """
          table ip balance {
            chain in {
              type nat hook prerouting priority -100;
              meta l4proto { tcp, udp } th dport 7946 dnat to \(me.address);
            }
            chain out { type nat hook postrouting priority 100; masquerade; }
          }
          """)
        try await Program.with { program in
          let flags = [
            "--retry-join", "\(balancer.address):7946", "--retry-interval", "1s", "--profile", "local",
          ]
          try await driver.withAgent(of: program, on: me, flags) { agent in
            try await agent.waitForLine(containing: message)
            try await agent.waitForLine(containing: " attempt=2 repeats=1 ")
            try await agent.stop()
          }
        }
      }
    }
  }
}

extension Program {
  /// Sets the addresses of a name for `withNameServer`. A running name server reads them again after SIGHUP.
  fileprivate func setAddresses(of name: String, _ addresses: [String]) throws {
    try write(addresses.map { "\($0) \(name)\n" }.joined(), to: "names")
  }

  /// Runs a name server on a host for as long as `body` runs. Only programs on the same host can use it.
  fileprivate func withNameServer<Result: Sendable>(
    on host: NetworkNamespaces.Host, _ body: (ChildProcess) async throws -> Result
  ) async throws -> Result {
    try write("nameserver 127.0.0.1\n", to: "resolv.conf")
    let arguments = [
      "--keep-in-foreground", "--conf-file=/dev/null", "--no-resolv", "--no-hosts", "--user=root", "--pid-file",
      "--addn-hosts=\(folder)/names", "--listen-address=127.0.0.1", "--bind-interfaces", "--log-facility=-",
    ]
    return try await withProcess("dnsmasq", arguments, on: host) { process in
      try await process.waitForLine(containing: "started")
      return try await body(process)
    }
  }
}
