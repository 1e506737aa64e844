import Glibc
import JoinDrivers
import JoinPrimitives
import JoinTestKit
import Logging
import NIOCore
import Testing

@testable import GossipCore
@testable import PeerGossip

/// The node logs a new member while it merges the state that has it. A log handler holds it there.
@Suite("A node that is busy with a state", .realTime)
struct BusyNodeTests {
  private struct Hold: LogHandler {
    var metadata: Logger.Metadata = [:]
    var logLevel = Logger.Level.info
    let body: @Sendable () -> Void

    subscript(metadataKey key: String) -> Logger.Metadata.Value? {
      get { metadata[key] }
      set { metadata[key] = newValue }
    }

    func log(event: LogEvent) {
      if event.metadata?["name"]?.description == "new" { body() }
    }
  }

  /// Sends messages, and blocks until the last one, a ping with the number 9, has its ack. Returns whether it has.
  private static func ping(_ port: UInt16, after messages: [PacketMessage] = []) -> Bool {
    let descriptor = socket(AF_INET, Int32(SOCK_DGRAM.rawValue | SOCK_CLOEXEC.rawValue), 0)
    defer { close(descriptor) }
    _ = PeerAddress(.loopbackV4, port: port).socketAddress(for: .v4)?.withSockAddr {
      connect(descriptor, $0, socklen_t($1))
    }
    for bytes in (messages + [.ping(Ping(to: "node", sequence: 9))]).map(\.encoded) {
      send(descriptor, bytes, bytes.count, 0)
    }
    var buffer = [UInt8](repeating: 0, count: 2000)
    var readable = pollfd(fd: descriptor, events: Int16(POLLIN), revents: 0)
    while poll(&readable, 1, 30_000) != 0 {
      let count = recv(descriptor, &buffer, buffer.count, Int32(MSG_DONTWAIT))
      if Packet(decoding: Array(buffer.prefix(max(count, 0)))).acknowledges(9) { return true }
    }
    return false
  }

  private func introduce(_ name: String, at address: PeerAddress, to port: UInt16) async throws {
    let record = NodeState(name: name, address: address, meta: [], incarnation: 1, state: .alive, versions: .serf)
    _ = try await exchange(StreamMessage.pushPull(PushPull(isJoin: false, nodes: [record])).encoded(), withPort: port)
  }

  @Test("It answers pings, and an ack that arrives in time counts although the node reads it late")
  func merging() async throws {
    let clock = ManualClock()
    let probe = AwaitableValue<(port: UInt16, sequence: UInt32)>((0, 0))
    let isAnswered = AwaitableValue(false)
    let hold = Hold {
      let (port, sequence) = probe.current
      let others: [PacketMessage] = [.ping(Ping(to: "node", sequence: 8)), .ack(Ack(sequence: sequence &+ 99))]
      let result = Self.ping(port, after: others + [.ack(Ack(sequence: sequence))])
      isAnswered.change { $0 = result }
      clock.advance(by: .seconds(1))
    }
    let node = try TestNode(clock: clock, logger: Logger(label: "test") { _ in hold })
    try await node.run { port in
      try await TestSocket.open { socket in
        try await introduce("other", at: socket.address, to: port)
        clock.advance(by: .seconds(1))
        let packet = try await socket.first("a probe") { Packet(decoding: $0).isProbe }
        for case .ping(let ping) in Packet(decoding: packet).messages { probe.change { $0 = (port, ping.sequence) } }
        try await introduce("new", at: socket.address, to: port)
        _ = try await socket.first("the next probe") { Packet(decoding: $0).isProbe }
        // The statistics follow each round of inputs.
        for _ in 1...2 { _ = await node.driver.findings() }
        #expect(isAnswered.current)
        #expect(node.driver.statistics?.probes == 2)
        #expect(node.driver.statistics?.probesFailed == 0)
      }
    }
  }

  @Test("The socket stops answering for a node that is stuck")
  func stuck() async throws {
    let clock = ManualClock()
    let inputs = AwaitableValue<GossipInputQueue?>(nil)
    let acks = AwaitableValue<[Int]>([])
    let hold = Hold {
      for _ in 1...2 {
        var packet = Packet(decoding: Packet.ping(sequence: 1, target: nil))
        inputs.current?.standIn?.answer(&packet, from: PeerAddress(.loopbackV4, port: 0))
        acks.change { $0.append(packet.sentAckSizes.count) }
        clock.advance(by: GossipTiming.local.streamTimeout + .milliseconds(1))
      }
    }
    let node = try TestNode(clock: clock, logger: Logger(label: "test") { _ in hold })
    inputs.change { $0 = node.driver.inputs }
    try await node.run { port in
      try await TestSocket.open { try await introduce("new", at: $0.address, to: port) }
    }
    #expect(acks.current == [1, 0])
  }

  @Test(
    "It answers pings while the event loop of its connections is occupied",
    .skipped(because: EventLoops.packets === EventLoops.connections ? "it needs two cores" : nil))
  func decoding() async throws {
    let isAnswered = try await TestNode().run { port in
      try await EventLoops.connections.submit { Self.ping(port) }.get()
    }
    #expect(isAnswered)
  }

  @Test(
    "A ping that was answered at the socket gets a second ack only for the broadcasts to a member",
    arguments: [("node", "other", 1, 1), ("node", "stranger", 1, 0), ("elsewhere", "other", 0, 0)])
  func secondAck(receiver: String, sender: String, first: Int, second: Int) {
    let (now, address) = (GossipInstant(offset: .zero), PeerAddress(.loopbackV4, port: 2))
    var node = GossipNode(
      configuration: GossipConfiguration(name: "node", address: PeerAddress(.loopbackV4, port: 1)), seed: 1, now: now)
    let alive = Alive(incarnation: 1, node: "other", address: address, meta: [], versions: .serf)
    _ = node.step(.packet(Packet(decoding: PacketMessage.alive(alive).encoded), from: address), now: now)
    // A node that no member has pinged yet would also ask for a ping.
    node.lastMemberPing = now
    let before = node.statistics.packetsSent
    var packet = Packet(
      decoding: PacketMessage.ping(Ping(sequence: 1, node: receiver, source: address, sourceName: sender)).encoded)
    #expect(node.pingResponder.answer(&packet, from: address).count == first)
    #expect(node.step(.packet(packet, from: address), now: now).count == second)
    #expect(node.statistics.packetsSent - before == first + second)
  }
}
