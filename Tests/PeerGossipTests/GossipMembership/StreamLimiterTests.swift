import GossipCore
import JoinMembership
import JoinPrimitives
import JoinTestKit
import Testing

@testable import PeerGossip

@Suite("Stream limits", .realTime)
struct StreamLimiterTests {
  private let limiter = StreamLimiter()

  private func host(_ number: UInt8) -> IPAddress { IPAddress(bytes: [10, 0, 0, number]) ?? .loopbackV4 }

  private func host(_ text: String) throws -> IPAddress { try #require(IPAddress(text)) }

  @Test("Streams are admitted up to the limit, and another one after one has ended")
  func streams() throws {
    let ids = (0..<StreamLimiter.limit).compactMap { limiter.admit(from: host(UInt8($0))) }
    #expect(Set(ids).count == StreamLimiter.limit)
    #expect(limiter.admit(from: host(200)) == nil)
    let first = try #require(ids.first)
    limiter.release(first)
    limiter.release(first)
    #expect(limiter.admit(from: host(200)) == StreamID(.incoming, number: UInt64(StreamLimiter.limit + 1)))
    #expect(limiter.admit(from: host(201)) == nil, "a second release makes no room")
  }

  @Test("All streams share a limit for their bytes, which are released when a stream ends")
  func bytes() {
    let (one, other) = (StreamID(.outgoing, number: 1), StreamID(.incoming, number: 1))
    let half = StreamLimiter.byteLimit / 2
    #expect(limiter.reserve(half, for: one, of: host(1)))
    #expect(limiter.reserve(half - 1, for: other, of: host(2)))
    #expect(!limiter.reserve(2, for: StreamID(.incoming, number: 2), of: host(3)))
    #expect(limiter.availableBytes(for: host(3)) == 1)
    limiter.release(one)
    #expect(limiter.availableBytes(for: host(3)) == half)
    limiter.release(other)
    #expect(limiter.availableBytes(for: host(2)) == half)
  }

  /// Opens streams from each address until no more are admitted, and reserves all bytes that each stream can get.
  private func exhaust(from addresses: [IPAddress]) -> (streams: Int, bytes: Int) {
    var used = (streams: 0, bytes: 0)
    for address in addresses {
      while let id = limiter.admit(from: address) {
        used.streams += 1
        let room = limiter.availableBytes(for: address)
        #expect(limiter.reserve(room, for: id, of: address))
        used.bytes += room
      }
    }
    return used
  }

  @Test("One address gets half of the streams and bytes")
  func addressShare() {
    #expect(exhaust(from: [host(1)]) == (StreamLimiter.limit / 2, StreamLimiter.byteLimit / 2))
    #expect(limiter.admit(from: host(2)) != nil)
  }

  @Test("All addresses of an IPv6 /64 network together get three quarters of the streams and bytes")
  func networkShare() throws {
    let network = try (1...9).map { try host("2001:db8::\($0)") }
    #expect(exhaust(from: [network[0]]) == (StreamLimiter.limit / 2, StreamLimiter.byteLimit / 2))
    #expect(exhaust(from: network) == (StreamLimiter.limit / 4, StreamLimiter.byteLimit / 4))
    for address in [host(1), try host("2001:db8:0:1::1")] {
      #expect(limiter.admit(from: address) != nil)
      #expect(limiter.availableBytes(for: address) == StreamLimiter.byteLimit / 4)
    }
  }

  @Test("Ten machines behind one address can each send the state of ten thousand members at once")
  func addressTranslation() {
    for _ in 0..<10 {
      let id = limiter.admit(from: host(1))
      #expect(id.map { limiter.reserve(2_000_000, for: $0, of: host(1)) } == true)
    }
  }

  @Test("A machine that uses its full share of streams and bytes does not prevent another one from joining")
  func joining() async throws {
    let (seed, node) = (try TestNode("seed"), try TestNode())
    try await seed.run { port in
      let other = try host("127.0.0.2")
      let limiter = seed.driver.limiter
      while let id = limiter.admit(from: other) {
        _ = limiter.reserve(limiter.availableBytes(for: other), for: id, of: other)
      }
      #expect(limiter.availableBytes(for: other) == 0)
      try await node.run { _ in
        let outcome = await node.driver.join([Seed(.loopbackV4, port: port)]).first { _ in true }
        #expect(outcome?.result == .joined(name: "seed"))
      }
    }
  }
}
