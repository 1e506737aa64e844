import Foundation
import GossipCore
import JoinMembership
import JoinPrimitives
import JoinTestKit
import PeerGossip
import Testing

@testable import ProgramTestKit

@Suite("Gossip with Serf agents", .realTime, .ownAddresses, .needsSerf)
struct GossipAgainstSerfTests {
  @Test("Serf: a node joins a Serf agent, and both see each other as alive with their tags")
  func joins() async throws {
    let serf = try SerfAgent("serf", options: ["-tag", "color=red"])
    let node = try GossipTestNode("node", tags: ["role": "agent", "dc": "x"])
    try await serf.run { _ in
      try await node.run {
        try await node.join(serf)
        #expect(node.member("serf")?.status == .alive)
        #expect(node.member("serf")?.tags == ["color": "red"])
        #expect(node.member("serf")?.endpoint == serf.seed.endpoint)
        // Longer than a probe and the shortest suspicion of the local profile.
        try await ContinuousClock().sleep(for: .seconds(6))
        #expect(try await serf.members()["node"]?.status == "alive")
        #expect(node.member("serf")?.status == .alive)
      }
    }
  }

  @Test("Serf: a Serf agent reads the coordinate of a node")
  func coordinate() async throws {
    let serf = try SerfAgent("serf")
    let node = try GossipTestNode("node")
    try await serf.run { _ in
      try await node.run {
        try await node.join(serf)
        try await eventually("an estimate") { try await serf.command("rtt", "node").output.contains("Estimated") }
      }
    }
  }

  @Test("A Serf agent joins a node")
  func serfJoins() async throws {
    let serf = try SerfAgent("serf")
    let node = try GossipTestNode("node", tags: ["a": "b"])
    try await serf.run { _ in
      try await node.run {
        try await node.waitFor("node", .alive)
        let result = try await serf.command("join", "\(node.seed.endpoint)")
        #expect(result.output.contains("Successfully joined cluster by contacting 1 nodes"))
        try await node.waitFor("serf", .alive)
        try await serf.waitFor("node", "alive", tags: ["a": "b"])
      }
    }
  }

  @Test("Serf: a node and a Serf agent see other agents join, fail and leave")
  func seesOthers() async throws {
    let (a, b, c) = (try SerfAgent("a"), try SerfAgent("b"), try SerfAgent("c"))
    let node = try GossipTestNode("node")
    try await a.run { _ in
      try await node.run {
        try await node.join(a)
        try await b.run { process in
          _ = try await b.command("join", "\(a.seed.endpoint)")
          try await node.waitFor("b", .alive)
          process.send(SIGKILL)
          try await node.waitFor("b", .failed)
          try await a.waitFor("b", "failed")
        }
        try await c.run { _ in
          _ = try await c.command("join", "\(node.seed.endpoint)")
          try await node.waitFor("c", .alive)
          try await a.waitFor("c", "alive")
          _ = try await c.command("leave")
          try await node.waitFor("c", .left)
          try await a.waitFor("c", "left")
        }
      }
    }
  }

  @Test("Serf: after a leave, a Serf agent sees the node as left, not as failed")
  func leaves() async throws {
    let serf = try SerfAgent("serf")
    let node = try GossipTestNode("node")
    try await serf.run { _ in
      try await node.run {
        try await node.join(serf)
        await node.driver.leave()
        try await serf.waitFor("node", "left")
        #expect(await node.join(serf.seed) == [serf.gossipPort: .failed(reason: "this node has left")])
      }
    }
  }

  @Test("Serf: a node that stops without a leave fails, and is alive with new tags after a restart")
  func comesBack() async throws {
    let serf = try SerfAgent("serf")
    let first = try GossipTestNode("node", tags: ["run": "1"])
    try await serf.run { _ in
      try await first.run { try await first.join(serf) }
      try await serf.waitFor("node", "failed")
      let second = try GossipTestNode("node", port: first.seed.port, tags: ["run": "2"])
      try await second.run { try await second.join(serf) }
    }
  }

  @Test("Serf: a node that has left can return at another address, and stays alive")
  func moves() async throws {
    let serf = try SerfAgent("serf")
    let first = try GossipTestNode("node")
    try await serf.run { _ in
      try await first.run {
        try await first.join(serf)
        await first.driver.leave()
        try await serf.waitFor("node", "left")
      }
      let second = try GossipTestNode("node", tags: ["place": "new"])
      try await second.run {
        try await second.join(serf)
        // The node must refute old messages about its leave.
        try await ContinuousClock().sleep(for: .seconds(2))
        try await serf.waitFor("node", "alive", tags: ["place": "new"])
      }
    }
  }

  @Test(
    "A failed node can return at another address at once, through any seed, even after a forced leave",
    arguments: [(true, nil), (false, nil), (false, false), (false, true)] as [(Bool, Bool?)])
  func movesAfterFailure(joinsSerf: Bool, prune: Bool?) async throws {
    // With this profile, Serf reserves the name of a failed member for its old address for a minute.
    let serf = try SerfAgent("serf", profile: "wan")
    // Only the seed's first reply has the old address. So it must not give up on that stream, or forget before Serf.
    var patient = GossipTiming.local
    (patient.streamTimeout, patient.gossipToTheDeadTime) = (.seconds(600), .seconds(600))
    let (first, member) = (try GossipTestNode("node"), try GossipTestNode("member", timing: patient))
    try await serf.run { _ in
      try await member.run {
        try await member.join(serf)
        try await first.run {
          try await first.join(serf)
          try await member.waitFor("node", .alive)
        }
        try await member.waitFor("node", .failed)
        try await serf.waitFor("node", "failed")
        if let prune { try await member.driver.forceLeave("node", prune: prune) }
        // The node asks only once who still lists its old address. With `local`, answers have less than 2 s.
        let second = try GossipTestNode("node", tags: ["place": "new"], timing: .wan)
        try await second.run {
          let results = await second.join(joinsSerf ? serf.seed : member.seed)
          try await eventually("the new address", within: .seconds(30), seen: { "\(results)\n\(second.logs.text)" }) {
            try await serf.members()["node"]?.tags == ["place": "new"]
          }
          try await member.waitFor("node", .alive)
        }
      }
    }
  }

  @Test("Serf: a Serf agent sees changed tags, and reports an update")
  func changesTags() async throws {
    let log = FileManager.default.temporaryDirectory.appending(path: "updates-\(UUID().uuidString)").path
    defer { try? FileManager.default.removeItem(atPath: log) }
    let serf = try SerfAgent("serf", options: ["-event-handler=member-update=cat >> \(log)"])
    let node = try GossipTestNode("node", tags: ["v": "1"])
    try await serf.run { _ in
      try await node.run {
        try await node.join(serf)
        try await node.driver.setTags(["v": "2", "w": ""])
        try await serf.waitFor("node", "alive", tags: ["v": "2", "w": ""])
        #expect(node.driver.localMember?.tags == ["v": "2", "w": ""])
        try await eventually("the agent reports the update") {
          (try? String(contentsOfFile: log, encoding: .utf8))?.hasPrefix("node\t") == true
        }
      }
    }
  }

  @Test("Serf: a paused Serf agent fails, and is alive again after it continues")
  func pauses() async throws {
    let (a, b) = (try SerfAgent("a"), try SerfAgent("b"))
    let node = try GossipTestNode("node")
    try await a.run { process in
      try await b.run { _ in
        try await node.run {
          _ = await node.join(a.seed, b.seed)
          try await node.waitFor("a", .alive)
          try await node.waitFor("b", .alive)
          process.send(SIGSTOP)
          try await node.waitFor("a", .failed)
          process.send(SIGCONT)
          try await node.waitFor("a", .alive)
          try await b.waitFor("a", "alive")
          try await a.waitFor("node", "alive")
        }
      }
    }
  }

  @Test(
    "Serf: twenty seeds that never answer do not delay a live one, and the node recognizes itself", .alone)
  func silentSeeds() async throws {
    let serf = try SerfAgent("serf")
    let node = try GossipTestNode("node")
    let silent = try LoopbackListener(isFull: true)
    let silentSeeds = (0..<20).map { Seed(.loopbackV4, port: silent.port, name: "\($0)") }
    try await serf.run { _ in
      try await node.run {
        try await node.waitFor("node", .alive)
        let start = ContinuousClock().now
        var results: [SeedOutcome] = []
        for await outcome in node.driver.join(silentSeeds + [node.seed, serf.seed]) {
          results.append(outcome)
          if outcome.seed == serf.seed { break }
        }
        // One after another, twenty connects would time out after 30 seconds.
        #expect(start.duration(to: ContinuousClock().now) < .seconds(10))
        #expect(results.contains(SeedOutcome(seed: node.seed, result: .thisNode)))
        #expect(results.last == SeedOutcome(seed: serf.seed, result: .joined(name: "serf")))
      }
    }
  }

  @Test("Serf: a second node with the same name is rejected with the reason, and the first one stays")
  func nameConflict() async throws {
    let serf = try SerfAgent("serf")
    let (first, second) = (try GossipTestNode("node"), try GossipTestNode("node"))
    try await serf.run { _ in
      try await first.run {
        try await first.join(serf)
        try await second.run {
          guard case .failed(let reason)? = await second.join(serf.seed)[serf.gossipPort] else {
            Issue.record("the second node has joined")
            return
          }
          #expect(reason.contains("'node'"))
          #expect(reason.contains("node-name"))
          #expect(reason.contains("\(first.seed.endpoint)"))
          let member = try await serf.members()["node"]
          #expect(member?.status == "alive")
          #expect(member?.addr == "\(first.seed.endpoint)")
        }
      }
    }
  }

  @Test("Serf: in a cluster with Dkron's tags, a node has Dkron's version, and leaves")
  func dkron() async throws {
    let tags = ["-tag", "role=dkron", "-tag", "server=true", "-tag", "region=global", "-tag", "port=6868"]
    let serf = try SerfAgent("server", options: tags + ["-protocol=4"])
    let node = try GossipTestNode("node", tags: ["team": "ops"])
    try await serf.run { _ in
      try await node.run {
        try await node.join(serf)
        let detailed = try await serf.command("members", "-detailed", "-name=node")
        #expect(detailed.output.contains("Protocol Version: 4"))
        await node.driver.leave()
        try await serf.waitFor("node", "left")
      }
    }
  }

  @Test("Serf: only the node that matches the filter confirms a query of a Serf agent")
  func query() async throws {
    let serf = try SerfAgent("serf")
    let (node, other) = (try GossipTestNode("node"), try GossipTestNode("other"))
    try await serf.run { _ in
      try await node.run {
        try await other.run {
          try await node.join(serf)
          try await other.join(serf)
          // A member can miss a query, since it is sent only by gossip.
          try await eventually("the node confirms a query", within: Program.convergence) {
            let result = try await serf.command(
              "query", "-timeout=1500ms", "-relay-factor=1", "-node=node", "deploy", "now")
            #expect(!result.output.contains("Ack from 'other'"))
            #expect(!result.output.contains("Ack from 'serf'"))
            return result.output.contains("Ack from 'node'")
          }
        }
      }
    }
  }
}
