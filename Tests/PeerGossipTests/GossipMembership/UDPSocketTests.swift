import JoinPrimitives
import JoinTestKit
import Logging
import Testing

@testable import GossipCore
@testable import PeerGossip

@Suite("UDP socket", .realTime)
struct UDPSocketTests {
  /// A socket that is bound to loopback cannot send to this address.
  private let unreachable = "10.255.255.1"

  private func ping(_ sequence: UInt32, answerTo source: PeerAddress) -> [UInt8] {
    StreamMessage.ping(Ping(sequence: sequence, node: "node", source: source)).encoded()
  }

  @Test("The node still sends and receives packets after the system has refused to send one")
  func survives() async throws {
    let node = try TestNode()
    let target = PeerAddress(try #require(IPAddress(unreachable)), port: 7946)
    try await node.run { port in
      try await TestSocket.open { socket in
        for round in 1...3 {
          try await socket.send(ping(1, answerTo: target), to: port)
          while node.driver.statistics?.unsent ?? 0 < round { try await ContinuousClock().sleep(for: .milliseconds(5)) }
          // A packet can be lost, so the ping is repeated.
          let pings = Task {
            while !Task.isCancelled {
              try await socket.send(ping(2, answerTo: socket.address), to: port)
              try await ContinuousClock().sleep(for: .milliseconds(20))
            }
          }
          defer { pings.cancel() }
          _ = try await socket.first("the answer") { _ in true }
        }
      }
    }
    let warnings = node.logs.texts(.warning).filter { $0.contains(unreachable) }
    #expect(warnings.count == 1, "this is logged once a minute: \(node.logs.text)")
    #expect(warnings.first?.hasPrefix("packet not sent ") == true)
  }

  @Test(
    "No packet is sent to an address that no node can have",
    arguments: [
      ("10.0.0.1", 7946, true), ("2001:db8::1", 7946, true), ("10.0.0.1", 0, false), ("0.0.0.0", 7946, false),
      ("::", 7946, false), ("255.255.255.255", 7946, false), ("224.0.0.251", 7946, false), ("ff02::1", 7946, false),
    ])
  func targets(address: String, port: UInt16, isTarget: Bool) throws {
    let peer = PeerAddress(try #require(IPAddress(address)), port: port)
    #expect((peer.socketAddress(for: .v6) != nil) == isTarget)
  }
}
