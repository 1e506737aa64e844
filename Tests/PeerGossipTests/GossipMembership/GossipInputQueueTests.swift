import JoinPrimitives
import JoinTestKit
import Testing

@testable import GossipCore
@testable import PeerGossip

@Suite("Gossip input queue")
struct GossipInputQueueTests {
  private let peer = PeerAddress(.loopbackV4, port: 1)
  private let inputs = GossipInputQueue()

  private func ping(_ sequence: UInt32) -> PacketMessage { .ping(Ping(sequence: sequence, node: "node")) }

  private func suspicion(_ incarnation: UInt32) -> PacketMessage {
    .suspect(Accusation(incarnation: incarnation, node: "other", from: "third"))
  }

  /// Posts the messages of one packet.
  private func post(_ messages: PacketMessage...) {
    let bytes = Packet.encode(messages.map(\.encoded), isCompressed: false, isChecksummed: false)
    for part in Packet(decoding: bytes).split() { inputs.post(.node(.packet(part, from: peer))) }
  }

  private func messages(_ inputs: [GossipLoopInput]) -> [PacketMessage] {
    inputs.flatMap {
      if case .node(.packet(let packet, from: _)) = $0 { packet.messages } else { [] as [PacketMessage] }
    }
  }

  @Test("Probes are read before requests and gossip, even if they arrive later")
  func order() {
    post(suspicion(1))
    inputs.post(.node(.leave))
    post(ping(1))
    let next = inputs.take()
    #expect(messages(next) == [ping(1), suspicion(1)])
    guard case .node(.leave) = next[1] else {
      Issue.record("the request is not second")
      return
    }
    #expect(inputs.take().isEmpty)
  }

  @Test("A ping behind a flood of gossip is read first, and only gossip is dropped")
  func flood() {
    post(ping(1))
    for incarnation in UInt32(0)..<3000 { post(suspicion(incarnation)) }
    post(ping(2))
    #expect(inputs.dropped == (0, 3000 - PacketQueue.limit))
    #expect(inputs.waiting == (2, PacketQueue.limit))
    var read = messages(inputs.take())
    #expect(read.prefix(3) == [ping(1), ping(2), suspicion(UInt32(3000 - PacketQueue.limit))])
    while case let next = inputs.take(), !next.isEmpty { read += messages(next) }
    #expect(read.count == 2 + PacketQueue.limit)
  }

  @Test("Gossip in the same packet as a ping does not overtake earlier gossip")
  func mixedPackets() {
    post(suspicion(1))
    post(ping(1), suspicion(2))
    post(suspicion(3))
    #expect(messages(inputs.take()) == [ping(1), suspicion(1), suspicion(2), suspicion(3)])
  }

  @Test("Packets that are large after decompression are dropped at a memory limit")
  func memory() {
    let large = PacketMessage.user([UInt8](repeating: 0, count: 60_000)).encoded
    let bytes = Packet.encode([large], isCompressed: true, isChecksummed: false)
    #expect(bytes.count < 1400)
    let packet = Packet(decoding: bytes)
    for _ in 0..<PacketQueue.limit { inputs.post(.node(.packet(packet, from: peer))) }
    let waiting = inputs.waiting.gossip
    #expect(waiting == PacketQueue.byteLimit / packet.memorySize)
    #expect(inputs.dropped.gossip == PacketQueue.limit - waiting)
    while !inputs.take().isEmpty {}
    inputs.post(.node(.packet(packet, from: peer)))
    #expect(inputs.waiting.gossip == 1, "reading makes room")
  }

  @Test("Events of streams are read a few at a time, in order, so that a probe does not wait for all of them")
  func manyStreams() {
    let ids = (1...100).map { StreamID(.incoming, number: $0) }
    for id in ids { inputs.post(.ended(id)) }
    var ended = inputs.take()
    #expect(ended.count == 4)
    post(ping(1))
    let next = inputs.take()
    #expect(messages(next) == [ping(1)])
    ended += next.dropFirst()
    while case let next = inputs.take(), !next.isEmpty { ended += next }
    #expect(ended.compactMap { if case .ended(let id) = $0 { id } else { nil } } == ids)
  }

  @Test("Waiting ends when an input arrives, the task is cancelled, or the queue is closed")
  func waiting() async throws {
    try await withDeadline(for: "the queue") { [inputs] in
      async let read: Void = inputs.wait()
      post(ping(1))
      await read
      _ = inputs.take()
      let task = Task { await inputs.wait() }
      task.cancel()
      await task.value
      async let last: Void = inputs.wait()
      #expect(inputs.close().isEmpty)
      await last
      #expect(!inputs.post(.node(.leave)))
    }
  }
}
