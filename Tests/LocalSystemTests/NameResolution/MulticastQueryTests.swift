import JoinDiscovery
import JoinPrimitives
import JoinTestKit
import NIOCore
import NIOPosix
import Testing

@testable import LocalSystem

@Suite("Multicast DNS queries", .realTime)
struct MulticastQueryTests {
  /// Returns a response that contains the address fe80::1 of a host. The name of the host has one letter.
  private static func response(host: String) -> [UInt8] {
    hex("0000 8400 0000 0001 0000 0000 01") + Array(host.utf8)
      + hex("00 001c 8001 00000078 0010 fe800000000000000000000000000001")
  }

  /// Sends a packet from a port of 127.0.0.1 to the multicast group.
  private static func send(_ packet: [UInt8], fromPort port: Int) async throws {
    let socket = try await DatagramBootstrap(group: .singletonMultiThreadedEventLoopGroup)
      .channelOption(.socketOption(.so_reuseaddr), value: 1)
      .bind(host: "127.0.0.1", port: port).get()
    let group = try SocketAddress(ipAddress: "224.0.0.251", port: 5353)
    try await socket.writeAndFlush(AddressedEnvelope(remoteAddress: group, data: ByteBuffer(bytes: packet)))
    try await socket.close()
  }

  @Test("Responses to the multicast group are received, and link-local addresses get the interface as their zone")
  func response() async throws {
    var loopback = try #require(try System.enumerateDevices().first { $0.address?.ipAddress == "127.0.0.1" })
    loopback.multicastSupported = true
    let received = AwaitableValue<[DNSRecord]>([])
    let sockets = try await MulticastSockets.open(on: [loopback]) { records in received.change { $0 += records } }
    // Responses come from port 5353. Other packets are ignored.
    try await Self.send(Self.response(host: "a"), fromPort: 0)
    try await Self.send(Self.response(host: "b"), fromPort: 5353)
    try await withDeadline(for: "a response") { try await received.waitUntil { !$0.isEmpty } }
    await sockets.close()
    let address = try #require(IPAddress("fe80::1%\(loopback.name)"))
    #expect(received.current == [DNSRecord(DNSName(labels: ["b"]), .address(address))])
  }

  @Test("A question that two service instances leave open is sent once, and repeated after 1 s and 3 s")
  func openQuestions() async throws {
    let service = DNSQuestion(DNSName(labels: ["_dkron", "_tcp", "local"]), .ptr)
    let host = DNSQuestion(DNSName(labels: ["a", "local"]), .a)
    let (events, continuation) = AsyncStream.makeStream(of: DNSStubResolver.MulticastEvent.self)
    for _ in 0..<10 {
      continuation.yield(.response([]))
      continuation.yield(.tick)
    }
    continuation.finish()
    // There are two ticks in a second.
    var tick = 0
    var ticks: [Int] = []
    try await DNSStubResolver.ask([service], events: events) { question, _ in
      if question == host { ticks.append(tick) }
    } receive: { _ in
      tick += 1
      return [host, host]
    }
    #expect(ticks == [1, 3, 7])
  }

  @Test("A cancelled query ends without waiting for responses")
  func cancellation() async throws {
    try await withDeadline(for: "the end of the query") {
      let query = Task {
        let question = DNSQuestion(DNSName(labels: ["_dkron-test", "_tcp", "local"]), .ptr)
        try await DNSStubResolver(files: InMemoryFiles()).multicast([question], for: .seconds(3600)) { _ in [] }
      }
      query.cancel()
      await #expect(throws: NameResolutionError.self) { try await query.value }
    }
  }
}
