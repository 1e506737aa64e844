import Foundation
import Glibc
import JoinMembership
import JoinPrimitives
import JoinTestKit
import Testing

@testable import ProgramTestKit

extension ProgramTests {
  @Suite("dkron doctor, and the problems of an agent", .needsSerf, .needsNetworkNamespaces)
  struct Doctor {
    private static let key = Program.gossipKey

    @Test("It names the fault of each seed", .needs("python3"))
    func faults() async throws {
      try await NetworkNamespaces.with("good", "udp", "mtu", "nat", "plain", "web", "closed", "dead", "me") { network in
        let agents = try network.hosts.prefix(5).map { host in
          let advertise = host.name == "nat" ? ["-advertise=10.77.0.200"] : []
          return try SerfAgent(
            host.name, on: host, options: host.name == "plain" ? [] : ["-encrypt=\(Self.key)"] + advertise)
        }
        try await network.drop("udp dport 7946", at: network["udp"])
        // Only the largest packet is too long: 1,405 bytes, and 28 for the headers.
        try await network.drop("udp dport 7946 meta length > 1433", at: network["good"])
        try await network.drop("udp dport 7946 meta length > 1432", at: network["mtu"])
        try await network.drop("tcp dport 7946", at: network["dead"])
        // Every other ping is lost.
        try await network.drop("udp dport 7946 numgen inc mod 2 == 0", at: network["good"])
        try await SerfAgent.run(agents) { _ in
          try await withProcess("python3", ["-um", "http.server", "7946"], on: network["web"]) { web in
            try await web.waitForLine(containing: "Serving HTTP")
            try await Program.with { program in
              let seeds = network.hosts.dropLast().map { "\"\($0.address)\"" }.joined(separator: ",")
              try program.write(
                #"{"encrypt": "\#(Self.key)", "join-port": 7946, "retry-join": [\#(seeds)]}"#, to: "a.json")
              let result = try await DoctorResult.of(["--config", "a.json"], in: program, on: network["me"])
              let faults = [
                "udp_blocked", "wrong_mtu", "wrong_address", "other_key", "no_gossip", "refused", "timed_out",
              ]
              #expect(result.seeds.map(\.result) == ["ok"] + faults)
              #expect(result.problems.map(\.kind) == ["several_clusters"] + faults)
              #expect(result.problems.contains { $0.message.contains("it is HTTP") })
              #expect(try FileManager.default.contentsOfDirectory(atPath: program.folder) == ["a.json"])
            }
          }
        }
      }
    }

    @Test("Two clusters with servers are several clusters, and another one for this node")
    func twoClusters() async throws {
      try await NetworkNamespaces.with("blue", "green", "me") { network in
        let tags = ["-tag=role=dkron", "-tag=port=6868", "-tag=server=true", "-tag=expect=1"]
        let servers = try network.hosts.prefix(2).map { try SerfAgent($0.name, on: $0, options: tags) }
        try await SerfAgent.run(servers) { _ in
          let seeds = servers.map { "\($0.seed.endpoint)" }
          let result = try await Program.with { try await DoctorResult.of(seeds, in: $0, on: network["me"]) }
          #expect(result.problems.map(\.kind) == ["several_clusters", "other_cluster"])
        }
      }
    }

    @Test("Beside a Dkron server, it names the closed RPC port of a worker that is no seed", .needs("python3"))
    func rpcPort() async throws {
      try await NetworkNamespaces.with("s", "w") { network in
        let (host, tags) = (network["s"], ["-tag=role=dkron", "-tag=port=6868"])
        let server = try SerfAgent(
          "s", on: host, profile: "wan", options: tags + ["-tag=server=true", "-tag=expect=1"])
        let worker = try SerfAgent(
          "w", on: network["w"], profile: "wan", options: tags + ["-retry-join=\(host.address)"])
        try await SerfAgent.run([server, worker]) { _ in
          try await server.waitFor("w", "alive")
          try await Program.with { program in
            let flags = ["--membership", "sidecar", "--sidecar-addr", ":7946", "\(host.address)"]
            // While the server's own port is closed too, the tags may be wrong.
            let doubt = try await DoctorResult.of(flags, in: program, on: host)
            #expect(doubt.problems.isEmpty && doubt.warnings.contains { $0.contains("cannot connect to the RPC port") })
            try await withProcess("python3", ["-um", "http.server", "6868"], on: host) { web in
              try await web.waitForLine(containing: "Serving HTTP")
              let problems = try await DoctorResult.of(flags, in: program, on: host).problems
              #expect(problems.map { [$0.kind] + $0.affected } == [["rpc_blocked", "w@\(worker.address):6868"]])
            }
          }
        }
      }
    }

    @Test("It uses the label and the stored keys of the agent, and knows this node and its name")
    func ownCluster() async throws {
      try await NetworkNamespaces.with("seed", "me") { network in
        let label = ["--cluster-label", "blue"]
        try await GossipAgent.run(on: network["seed"], label + ["--encrypt", Self.key]) { seed in
          try await Program.with { program in
            try program.write("[\"\(Self.key)\"]", to: "data/keyring.json")
            func run(_ flags: [String]) async throws -> DoctorResult {
              let seeds = network.hosts.map { "\($0.address)" }
              return try await DoctorResult.of(flags + seeds, in: program, on: network["me"])
            }
            let stored = ["--data-dir", "data"]
            #expect(try await run(label + stored).seeds.map(\.result) == ["ok", "this_node"])
            #expect(try await run(label).problems.map(\.kind) == ["other_key"])
            #expect(try await run(stored).problems.map { $0.message.contains("label") } == [true])
            #expect(try await run(label + stored + ["--node-name", "seed"]).problems.map(\.kind) == ["name_conflict"])
            #expect(try await run(label + stored + ["--bind-addr", "127.0.0.1"]).problems.map(\.kind) == ["address"])
            // The seed has the default port, and the name of its host.
            let beside = try await DoctorResult.of(
              label + stored + ["--node-name", "seed", "\(seed.host.address)"], in: program, on: seed.host)
            #expect(beside.problems.isEmpty && beside.warnings.contains { $0.hasPrefix("a program already listens") })
            try await GossipAgent.run(on: network["me"], label + ["--encrypt", Self.key, "--node-name", "seed"]) { _ in
              let twins = try await run(label + stored)
              #expect(twins.problems.map(\.kind) == ["several_clusters", "name_conflict"])
            }
            #expect(try await seed.ask("members").output.split(separator: "\n").count == 2)
          }
        }
      }
    }

    @Test(
      "A mistake in the configuration or an entry is a problem, and shows no secret",
      arguments: [
        ([], "there are no entries"), ([], "--config"), (["--encrypt", "made-up"], "the key is not base64"),
        (["provider=aws secret_access_key=made-up"], "tag_key is missing"),
        (["provider=file file=./empty"], "nothing found"), (["provider=file file=./missing"], "does not exist"),
        (["--membership", "sidecar", "provider=file file=./empty"], "cannot read Dkron"),
      ] as [([String], String)])
    func mistakes(arguments: [String], cause: String) async throws {
      try await NetworkNamespaces.with("me") { network in
        try await Program.with { program in
          try program.write("# none\n", to: "empty")
          let result = try await program.run(["doctor", "--data-dir", "data"] + arguments, on: network["me"])
          #expect(result.status == .code(1) && !(result.output + result.errors).contains("made-up"))
          #expect(
            result.output.replacing(/\n +/, with: " ").split(separator: "\n").contains {
              $0.hasPrefix("problem: ") && $0.contains(cause)
            }, "\(result)")
        }
      }
    }

    @Test("A killed server is a problem in the status, the metrics and the log, until it is back; the node stays ready")
    func deadServer() async throws {
      try await NetworkNamespaces.with("server", "worker", "me") { network in
        let tags = ["-tag=role=dkron", "-tag=port=6868"]
        let worker = try SerfAgent("worker", on: network["worker"], options: tags)
        let server = try SerfAgent(
          "server", on: network["server"], options: tags + ["-tag=server=true", "-retry-join=\(worker.address)"])
        try await worker.run { _ in
          let flags = ["--retry-join", "\(worker.seed.endpoint)", "--enable-prometheus"]
          try await GossipAgent.run(on: network["me"], flags) { agent in
            try await server.run { process in
              try await agent.waitFor("server", "alive")
              process.send(SIGKILL)
            }
            try await eventually("the problem", within: Program.convergence, seen: { agent.process.errors }) {
              try await agent.ask("join-status").output.contains("\nproblem: this node sees no live server of Dkron")
            }
            #expect(try await agent.ask("join-status").status == .code(0))
            #expect(try await agent.get("/ready").status == 200)
            #expect(try await agent.get("/v1/join").text.contains(#""kind":"no_servers""#))
            #expect(try await agent.get("/metrics").text.contains("dkron_problems{kind=\"no_servers\"} 1\n"))
            try await server.run { _ in
              _ = try await agent.process.waitForLine(containing: "problem ended kind=no_servers")
            }
            #expect(try await agent.get("/metrics").text.contains("dkron_problems{kind=\"no_servers\"} 0\n"))
            #expect(agent.process.errors.ranges(of: "WARN  problem began kind=no_servers").count == 1)
          }
        }
      }
    }
  }
}
