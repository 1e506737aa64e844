import Foundation
import JoinPrimitives
import JoinTestKit
import Testing

@testable import ProgramTestKit

@Suite("Conformance: nodes on separate hosts", .realTime, .needsSerf, .needsNetworkNamespaces)
struct HostConformanceTests {
  @Test("Serf: the address of an agent that listens on all addresses is shown as IPv4")
  func mappedAddress() async throws {
    try await NetworkNamespaces.with("host") { network in
      let host = network["host"]
      let serf = try SerfAgent("serf", on: host, options: ["-bind=0.0.0.0:7946"])
      try await serf.run { _ in
        try await Program.with { program in
          try await program.withAgent(
            ["--membership", "serf", "--serf-rpc-addr", "\(serf.rpcAddress)"], on: host
          ) { agent in
            try await eventually("the Serf agent is listed", seen: { agent.errors }) {
              try await program.ask("members").output.contains("\(host.address):7946")
            }
          }
        }
      }
    }
  }

  @Test("Serf: a node that receives no UDP packets stays alive by pings over TCP, and the Serf agent logs it")
  func onlyStreams() async throws {
    try await NetworkNamespaces.with("serf", "node") { network in
      let node = network["node"]
      let serf = try SerfAgent("serf", on: network["serf"])
      try await serf.run { process in
        try await Program.with { program in
          try await program.withAgent(
            [
              "--membership", "gossip", "--node-name", "node", "--bind-addr", "\(node.address):8946",
              "--profile", "local", "--retry-join", "\(serf.seed.endpoint)",
            ], on: node
          ) { agent in
            try await serf.waitFor("node", "alive")
            try await agent.waitForLine(containing: "joined")
            try await network.drop("udp dport 8946", at: node)
            try await process.waitForLine(containing: "network may be misconfigured")
            // Longer than a probe and the shortest suspicion of the local profile.
            try await ContinuousClock().sleep(for: .seconds(6))
            #expect(try await serf.members()["node"]?.status == "alive")
            let members = try await program.ask("members")
            #expect(!members.output.contains("failed"), "\(members.output)")
          }
        }
      }
    }
  }

  @Test("Serf: a node passes on an event between two agents that cannot reach each other, and only once")
  func relayedEvent() async throws {
    let log = FileManager.default.temporaryDirectory.appending(path: "events-\(UUID().uuidString)").path
    defer { try? FileManager.default.removeItem(atPath: log) }
    try await NetworkNamespaces.with("a", "node", "b") { network in
      let node = network["node"]
      let a = try SerfAgent("a", on: network["a"], profile: "lan")
      let b = try SerfAgent(
        "b", on: network["b"], profile: "lan", options: ["-event-handler=user:deploy=echo $SERF_USER_LTIME >> \(log)"])
      try await network.partition([network["a"]], from: [network["b"]])
      try await SerfAgent.run([a, b]) { _ in
        try await Program.with { program in
          try await program.withAgent(
            [
              "--membership", "gossip", "--node-name", "node", "--bind-addr", "\(node.address):8946",
              "--retry-join", "\(a.seed.endpoint)", "--retry-join", "\(b.seed.endpoint)",
            ], on: node
          ) { agent in
            try await a.waitFor("b", "alive")
            try await b.waitFor("a", "alive")
            // Gossip goes to random members, so b can miss an event until the next push/pull. At least one of ten
            // arrives sooner.
            for _ in 1...10 { _ = try await a.command("event", "-coalesce=false", "deploy", "now") }
            try await eventually("b has an event", within: .seconds(5), seen: { agent.errors }) {
              FileManager.default.fileExists(atPath: log)
            }
            try await ContinuousClock().sleep(for: .seconds(1))
            let times = try String(contentsOfFile: log, encoding: .utf8).split(separator: "\n")
            #expect(Set(times).count == times.count, "\(times)")
          }
        }
      }
    }
  }

  @Test(
    "Serf: a cluster with both kinds of agents survives packet loss, and is complete again after a partition",
    .long)
  func partition() async throws {
    try await NetworkNamespaces.with("s1", "n1", "s2", "n2", "s3", "n3") { network in
      try await MixedCluster.run(on: network, profile: "lan") { cluster in
        let all = network.hosts
        let names = all.map(\.name)
        // A Serf agent that misses the gossip of a join needs a push/pull, and makes its first one after up to 60 s.
        try await cluster.wait(until: all, see: names, as: "alive", within: .seconds(120))

        try await network.lose(percent: 20, at: all)
        try await ContinuousClock().sleep(for: .seconds(60))
        // A member that lost too many packets can fail for a moment, and must return by itself.
        try await cluster.wait(until: all, see: names, as: "alive", within: .seconds(60))
        try await network.heal()

        // Each half has both kinds of agents.
        let (left, right) = (Array(all.prefix(3)), Array(all.suffix(3)))
        try await network.partition(left, from: right)
        let start = ContinuousClock().now
        for (near, far) in [(left, right), (right, left)] {
          try await cluster.wait(until: near, see: far.map(\.name), as: "failed", within: .seconds(60))
          try await cluster.wait(until: near, see: near.map(\.name), as: "alive", within: .seconds(10))
        }
        // By then, the failure detectors have forgotten the other half.
        try await ContinuousClock().sleep(until: start.advanced(by: .seconds(60)))
        try await network.heal()
        try await cluster.wait(until: all, see: names, as: "alive", within: .seconds(60))
      }
    }
  }
}
