import JoinCryptography
import JoinMembership
import JoinPrimitives
import JoinTestKit
import Logging
import Testing

@testable import GossipCore
@testable import PeerGossip

@Suite("Gossip over real sockets", .realTime)
struct GossipWireTests {
  private static let key = [UInt8](repeating: 7, count: 32)

  private static func ring(_ key: [UInt8]) throws -> KeyRing { KeyRing(primary: try GossipKey(bytes: key)) }

  /// A ping has the same encoding in a packet and on a stream.
  private func ping(_ sequence: UInt32, _ node: String, answerTo source: PeerAddress? = nil) -> [UInt8] {
    StreamMessage.ping(Ping(sequence: sequence, node: node, source: source)).encoded()
  }

  private func isAck(_ packet: [UInt8], of sequence: UInt32) -> Bool {
    Packet(decoding: packet).messages.contains { message in
      if case .ack(let ack) = message { ack.sequence == sequence } else { false }
    }
  }

  @Test("A ping with the node's name or without a name is answered, one with another name is not")
  func pings() async throws {
    let node = try TestNode()
    try await node.run { port in
      try await TestSocket.open { socket in
        try await socket.send(ping(1, "other"), to: port)
        for (sequence, name) in [(UInt32(2), "node"), (3, "")] {
          try await socket.send(ping(sequence, name), to: port)
          let answer = try await socket.first("the answer") { _ in true }
          #expect(isAck(answer, of: sequence))
        }
      }
    }
  }

  @Test("The ack goes to the address in the ping, not to the sender")
  func sourceAddress() async throws {
    let node = try TestNode()
    try await node.run { port in
      try await TestSocket.open { sender in
        try await TestSocket.open { receiver in
          try await sender.send(ping(9, "node", answerTo: receiver.address), to: port)
          _ = try await receiver.first("the answer") { isAck($0, of: 9) }
          #expect(sender.pending.isEmpty)
        }
      }
    }
  }

  @Test("A node with a key answers pings in both versions of encryption, and logs those with another key or none")
  func encryption() async throws {
    let node = try TestNode(key: Self.key)
    let envelope = PacketEnvelope(label: .none, ring: try Self.ring(Self.key))
    let otherEnvelope = PacketEnvelope(label: .none, ring: try Self.ring([UInt8](repeating: 8, count: 16)))
    try await node.run { port in
      try await TestSocket.open { socket in
        try await socket.send(try otherEnvelope.wrap(ping(1, "node")), to: port)
        try await socket.send(ping(2, "node"), to: port)
        try await socket.send(try padded(ping(3, "node")), to: port)
        let first = try await socket.first("the answer") { _ in true }
        #expect(try isAck(envelope.unwrap(first), of: 3))
        try await socket.send(try envelope.wrap(ping(4, "node")), to: port)
        let second = try await socket.first("the answer") { _ in true }
        #expect(try isAck(envelope.unwrap(second), of: 4))
      }
    }
    #expect(node.logs.texts(.warning).contains { $0.contains("unknown encryption key") })
    #expect(node.logs.texts(.warning).contains { $0.contains("not encrypted, but this node has a key") })
  }

  /// Encrypts a packet with the older version, which pads it.
  private func padded(_ packet: [UInt8]) throws -> [UInt8] {
    let count = 16 - packet.count % 16
    let plaintext = packet + [UInt8](repeating: UInt8(count), count: count)
    let nonce = [UInt8](repeating: 3, count: 12)
    return [0] + nonce + (try GossipKey(bytes: Self.key)).cipher.seal(plaintext, nonce: nonce, authenticating: [])
  }

  /// Runs a node with another member, `other`. Passes the node, the socket of the other member, and the node's port.
  private func withMember(
    _ body: @escaping @Sendable (TestNode, TestSocket, UInt16) async throws -> Void
  ) async throws {
    // The clock does not advance, so the other member never fails.
    let node = try TestNode(clock: ManualClock())
    try await node.run { port in
      try await TestSocket.open { socket in
        let alive = Alive(incarnation: 1, node: "other", address: socket.address, meta: [], versions: .serf)
        try await socket.send(PacketMessage.alive(alive).encoded, to: port)
        while node.driver.members().count < 2 { try await ContinuousClock().sleep(for: .milliseconds(5)) }
        try await body(node, socket, port)
      }
    }
  }

  @Test("A seed that is a known member counts as joined only after a member has pinged this node")
  func acceptance() async throws {
    try await withMember { node, socket, port in
      #expect(!node.driver.isAccepted)
      let seed = Seed(socket.address.address, port: socket.address.port)
      #expect(await node.driver.join([seed]).first { _ in true }?.result == .refused)
      try await socket.send(ping(1, "node"), to: port)
      while !node.driver.isAccepted { try await ContinuousClock().sleep(for: .milliseconds(5)) }
      #expect(await node.driver.join([seed]).first { _ in true }?.result == .joined(name: "other"))
    }
  }

  @Test("A member that is leaving cannot be forced to leave")
  func leavingMember() async throws {
    try await withMember { node, socket, port in
      let leave = SerfMessage.leave(LeaveIntent(time: 5, node: "other"))
      try await socket.send(PacketMessage.user(leave.encoded).encoded, to: port)
      while !node.driver.members().contains(where: { $0.status == .leaving }) {
        try await ContinuousClock().sleep(for: .milliseconds(5))
      }
      let error = await #expect(throws: MembershipError.self) {
        try await node.driver.forceLeave("other", prune: false)
      }
      #expect(error?.message == "'other' is leaving")
    }
  }

  @Test(
    "A ping over a stream is answered if it has the node's name, with or without a label and a key",
    arguments: [false, true])
  func streamPing(isEncrypted: Bool) async throws {
    let label = try #require(ClusterLabel(isEncrypted ? "blue" : ""))
    let envelope = StreamEnvelope(label: label, ring: isEncrypted ? try Self.ring(Self.key) : nil)
    let node = try TestNode(key: isEncrypted ? Self.key : nil, label: label)
    try await node.run { port in
      let answer = try await exchange(try envelope.wrap(ping(5, "node"), from: .initiator), withPort: port)
      var decoder = StreamDecoder(envelope, from: .acceptor)
      guard case .ack(let ack)? = try decoder.append(answer) else {
        Issue.record("unexpected answer: \(answer)")
        return
      }
      #expect(ack.sequence == 5)
      #expect(try await exchange(try envelope.wrap(ping(6, "other"), from: .initiator), withPort: port) == [])
    }
  }

  @Test(
    "A stream with the wrong encryption gets the same error message as from a Serf agent", arguments: [true, false])
  func streamErrors(isEncrypted: Bool) async throws {
    let node = try TestNode(key: isEncrypted ? Self.key : nil)
    let envelope = StreamEnvelope(label: .none, ring: isEncrypted ? try Self.ring(Self.key) : nil)
    let otherEnvelope = StreamEnvelope(label: .none, ring: isEncrypted ? nil : try Self.ring(Self.key))
    try await node.run { port in
      let answer = try await exchange(try otherEnvelope.wrap(ping(5, "node"), from: .initiator), withPort: port)
      var decoder = StreamDecoder(envelope, from: .acceptor)
      let text =
        isEncrypted
        ? "encryption is configured but remote state is not encrypted"
        : "remote state is encrypted and encryption is not configured"
      #expect(try decoder.append(answer) == .error(text))
    }
  }

  @Test(
    "A node with another key or label recognizes that an encrypted seed belongs to another cluster",
    arguments: [
      ([UInt8](repeating: 8, count: 32) as [UInt8]?, "", "unknown encryption key"),
      ([UInt8](repeating: 8, count: 16), "blue", "unknown encryption key"),
      (Self.key, "blue", "unknown encryption key"),
      (nil, "", "encrypted, but this node has no key"),
    ])
  func otherCluster(key: [UInt8]?, label: String, cause: String) async throws {
    let host = try TestNode("host", key: Self.key)
    let node = try TestNode(key: key, label: try #require(ClusterLabel(label)))
    try await expectOtherCluster(node, joining: host, cause: cause)
  }

  @Test(
    "A node with another label recognizes that an unencrypted seed belongs to another cluster",
    arguments: [("", "blue"), ("red", ""), ("red", "blue")])
  func otherLabel(label: String, hostLabel: String) async throws {
    let host = try TestNode("host", label: try #require(ClusterLabel(hostLabel)))
    let node = try TestNode(label: try #require(ClusterLabel(label)))
    try await expectOtherCluster(node, joining: host, cause: "label")
  }

  private func expectOtherCluster(_ node: TestNode, joining host: TestNode, cause: String) async throws {
    try await host.run { port in
      try await node.run { _ in
        let outcome = await node.driver.join([Seed(.loopbackV4, port: port)]).first { _ in true }
        guard case .otherCluster(let reason)? = outcome?.result else {
          Issue.record("unexpected outcome: \(String(describing: outcome))")
          return
        }
        #expect(reason.contains(cause))
      }
    }
  }

  @Test("A stream without a message is closed after the timeout")
  func silentStream() async throws {
    let clock = ManualClock()
    let node = try TestNode(clock: clock)
    try await node.run { port in
      async let answer = exchange([], withPort: port)
      let ticking = Task {
        while !Task.isCancelled {
          clock.advance(by: .milliseconds(100))
          try? await ContinuousClock().sleep(for: .milliseconds(5))
        }
      }
      defer { ticking.cancel() }
      let received = try await answer
      #expect(received == [])
    }
  }

  @Test("Serf: a node still answers after random packets and streams")
  func fuzz() async throws {
    let node = try TestNode()
    let messages = [ping(1, "node"), CapturedPackets.gossip, CapturedPackets.pushPullReply]
    try await node.run { port in
      var generator = SeededGenerator(seed: 20_261_125)
      try await TestSocket.open { socket in
        for round in 0..<2000 {
          var bytes = messages[round % messages.count]
          if Bool.random(using: &generator) {
            let count = Int.random(in: 0..<200, using: &generator)
            bytes = (0..<count).map { _ in .random(in: 0...255, using: &generator) }
          }
          for _ in 0..<Int.random(in: 0..<4, using: &generator) where !bytes.isEmpty {
            bytes[Int.random(in: bytes.indices, using: &generator)] = .random(in: 0...255, using: &generator)
          }
          try await socket.send(bytes, to: port)
          // The byte 0xC1 is invalid in MessagePack, so the node rarely waits for more bytes.
          if round % 40 == 0 { _ = try? await exchange(bytes + [0xC1], withPort: port) }
        }
        // Packets can be lost under this load, so the ping is repeated.
        for _ in 0..<3 { try await socket.send(ping(77, "node"), to: port) }
        _ = try await socket.first("the answer") { isAck($0, of: 77) }
      }
      #expect(node.driver.localMember?.status == .alive)
    }
  }
}
