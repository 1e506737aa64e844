import Foundation
import JoinMembership
import JoinPrimitives
import JoinTestKit
import Testing

@testable import GossipCore
@testable import PeerGossip
@testable import ProgramTestKit

@Suite("Conformance: a node with Serf agents", .realTime, .ownAddresses, .needsSerf)
struct GossipNodeConformanceTests {
  private static func isAck(_ packet: [UInt8], of sequence: UInt32) -> Bool {
    Packet(decoding: packet).messages.contains { message in
      if case .ack(let ack) = message { ack.sequence == sequence } else { false }
    }
  }

  @Test("Serf: a node and a Serf agent see each other as alive for ten minutes", .long)
  func staysAlive() async throws {
    let log = FileManager.default.temporaryDirectory.appending(path: "failures-\(UUID().uuidString)").path
    defer { try? FileManager.default.removeItem(atPath: log) }
    let serf = try SerfAgent("serf", options: ["-event-handler=member-failed,member-leave=cat >> \(log)"])
    let node = try GossipTestNode("node")
    try await serf.run { _ in
      try await node.run(within: .seconds(700)) {
        try await node.join(serf)
        for _ in 0..<60 {
          try await ContinuousClock().sleep(for: .seconds(10))
          #expect(try await serf.members()["node"]?.status == "alive")
          #expect(node.member("serf")?.status == .alive)
        }
        #expect(!FileManager.default.fileExists(atPath: log), "the agent has reported a failure or a leave")
        #expect(node.driver.statistics?.probesFailed == 0)
      }
    }
  }

  @Test("Serf: a node joins a cluster of Serf agents with the versions 3, 4 and 5 of Serf's protocol")
  func mixed() async throws {
    let agents = try ["five", "four", "three"].enumerated().map { index, name in
      try SerfAgent(name, options: ["-protocol=\(5 - index)"])
    }
    let node = try GossipTestNode("node", tags: ["a": "b"])
    try await SerfAgent.run(agents) { _ in
      try await node.run {
        for agent in agents.dropFirst() { _ = try await agent.command("join", "\(agents[0].seed.endpoint)") }
        try await node.join(agents[1])
        for agent in agents {
          try await node.waitFor(agent.name, .alive)
          try await agent.waitFor("node", "alive", tags: ["a": "b"])
        }
      }
    }
  }

  @Test("Serf: a node refutes that it is suspect or dead, and a Serf agent never sees it as failed")
  func refutes() async throws {
    let log = FileManager.default.temporaryDirectory.appending(path: "failures-\(UUID().uuidString)").path
    defer { try? FileManager.default.removeItem(atPath: log) }
    let serf = try SerfAgent("serf", options: ["-event-handler=member-failed,member-leave=cat >> \(log)"])
    let node = try GossipTestNode("node")
    try await serf.run { _ in
      try await node.run {
        try await node.join(serf)
        try await TestSocket.open { socket in
          // The agent receives the first accusation, and the node the second one.
          let nodePort = try #require(node.seed.port)
          for (incarnation, port) in [(UInt32(1), serf.gossipPort), (40, nodePort)] {
            let accusation = Accusation(incarnation: incarnation, node: "node", from: "other")
            try await socket.send(PacketMessage.suspect(accusation).encoded, to: port)
          }
          let dead = Accusation(incarnation: 60, node: "node", from: "other")
          try await socket.send(PacketMessage.dead(dead).encoded, to: nodePort)
          try await eventually("the agent has the refutation") {
            let request = StreamMessage.pushPull(PushPull(isJoin: false)).encoded()
            let answer = try await exchange(request, withPort: serf.gossipPort)
            guard case .pushPull(let state)? = try StreamMessage.decode(answer) else { return false }
            return state.nodes.contains { $0.name == "node" && $0.state == .alive && $0.incarnation > 60 }
          }
        }
        #expect(node.driver.statistics?.refutations ?? 0 >= 2)
        // Serf collects events of one kind for a second before it reports them.
        try await ContinuousClock().sleep(for: .seconds(2))
        #expect(try await serf.members()["node"]?.status == "alive")
        #expect(!FileManager.default.fileExists(atPath: log), "the agent has reported a failure or a leave")
      }
    }
  }

  @Test("Serf: a node still answers pings for a moment after a Serf agent has seen its leave", .alone)
  func answersAfterLeave() async throws {
    let serf = try SerfAgent("serf")
    let node = try GossipTestNode("node")
    try await serf.run { _ in
      try await node.run {
        try await node.join(serf)
        try await TestSocket.open { socket in
          async let leaving: Void = node.driver.leave()
          try await serf.waitFor("node", "left")
          // The node has sent everything, and only waits while members pass on its leave.
          try await ContinuousClock().sleep(for: .milliseconds(300))
          let ping = PacketMessage.ping(Ping(sequence: 3, node: "node")).encoded
          try await socket.send(ping, to: try #require(node.seed.port))
          _ = try await socket.first("the ack") { Self.isAck($0, of: 3) }
          await leaving
        }
        #expect(try await serf.members()["node"]?.status == "left")
      }
    }
  }

  @Test("Serf: an indirect ping is answered with the ack of the target, or with a nack if there is none")
  func indirectPing() async throws {
    let serf = try SerfAgent("serf")
    let node = try GossipTestNode("node")
    let unused = PeerAddress(ownAddress, port: try FreePort.find())
    try await serf.run { _ in
      try await node.run {
        try await node.join(serf)
        try await TestSocket.open { socket in
          let targets = [("serf", PeerAddress(serf.address, port: serf.gossipPort)), ("unknown", unused)]
          let start = ContinuousClock().now
          for (index, target) in targets.enumerated() {
            // The node's own pings have low numbers, which the answers must not contain.
            let request = IndirectPing(
              sequence: UInt32(900_000 + index), target: target.1, node: target.0, requestsNack: true,
              source: socket.address, sourceName: "asker")
            try await socket.send(PacketMessage.indirectPing(request).encoded, to: try #require(node.seed.port))
          }
          _ = try await socket.first("the ack of the live member") { Self.isAck($0, of: 900_000) }
          _ = try await socket.first("the nack for the other address") { packet in
            Packet(decoding: packet).messages.contains(.nack(Nack(sequence: 900_001)))
          }
          let time = start.duration(to: ContinuousClock().now)
          #expect(time >= GossipTiming.local.probeTimeout, "the nack came before the timeout of the ping")
          #expect(!socket.pending.contains { Self.isAck($0, of: 900_001) })
        }
      }
    }
  }

  @Test("Serf: a Serf agent sees tags of 512 bytes, and the node rejects longer ones")
  func tags() async throws {
    let serf = try SerfAgent("serf")
    let node = try GossipTestNode("node")
    // The marker, the headers of the map and its strings, and the key take seven bytes.
    let longest = String(repeating: "x", count: 505)
    try await serf.run { _ in
      try await node.run {
        try await node.join(serf)
        try await node.driver.setTags(["k": longest])
        try await serf.waitFor("node", "alive", tags: ["k": longest])
        await #expect(throws: MembershipError.self) { try await node.driver.setTags(["k": longest + "x"]) }
        #expect(node.driver.localMember?.tags == ["k": longest])
      }
    }
  }

  @Test(
    "Serf: a node survives 100,000 random packets and 1000 random streams",
    .long)
  func hostile() async throws {
    let serf = try SerfAgent("serf")
    try await serf.run { _ in
      try await Program.with { program in
        let port = try FreePort.find()
        try await program.withAgent([
          "--membership", "gossip", "--bind-addr", "\(ownAddress):\(port)", "--profile", "local", "--retry-join",
          "\(serf.seed.endpoint)",
        ]) { agent in
          try await serf.waitFor("me", "alive")
          let before = try ResourceUsage(of: agent.id)
          var random = SeededGenerator(seed: 39)
          let valid = [
            PacketMessage.ping(Ping(sequence: 1, node: "me")).encoded,
            PacketMessage.user(SerfMessage.join(JoinIntent(time: 5, node: "x")).encoded).encoded,
            StreamMessage.pushPull(PushPull(isJoin: true)).encoded(),
          ]
          try await TestSocket.open { socket in
            for round in 0..<100_000 {
              var bytes = valid[round % valid.count]
              if round % 2 == 0 {
                bytes = (0..<Int.random(in: 0..<300, using: &random)).map { _ in .random(in: 0...255, using: &random) }
              }
              for _ in 0..<Int.random(in: 0..<4, using: &random) where !bytes.isEmpty {
                bytes[Int.random(in: bytes.indices, using: &random)] = .random(in: 0...255, using: &random)
              }
              try await socket.send(bytes, to: port)
              // The last byte is invalid in MessagePack, so the agent usually does not wait for more.
              if round % 100 == 0 { _ = try? await exchange(bytes + [0xC1], withPort: port) }
            }
            // No packet above can be a ping with this number. The kernel may drop some of these pings.
            for _ in 0..<5 {
              try await socket.send(PacketMessage.ping(Ping(sequence: 70_000, node: "me")).encoded, to: port)
            }
            _ = try await socket.first("the ack") { Self.isAck($0, of: 70_000) }
          }
          let after = try ResourceUsage(of: agent.id)
          #expect(after.anonymousMemory < before.anonymousMemory + 64 << 20)
          #expect(after.openFiles <= before.openFiles + 16)
          #expect(try await serf.members()["me"]?.status == "alive")
          try await agent.stop()
        }
      }
    }
  }
}
