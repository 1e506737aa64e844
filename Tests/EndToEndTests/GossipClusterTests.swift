import JoinMembership
import JoinPrimitives
import JoinTestKit
import PeerGossip
import Testing

@testable import ProgramTestKit

@Suite("A cluster of gossip nodes", .realTime, .ownAddresses)
struct GossipClusterTests {
  @Test("Three nodes with different addresses and the same port become one cluster")
  func three() async throws {
    let port = try FreePort.find()
    let nodes = try (0...2).map { try GossipTestNode("n\($0)", at: .own($0 + 1), port: port) }
    try await nodes[0].run {
      try await nodes[1].run {
        try await nodes[2].run {
          for node in nodes { try await node.waitFor(node.name, .alive) }
          for node in nodes.dropFirst() { #expect(await node.join(nodes[0].seed) == [port: .joined(name: "n0")]) }
          for node in nodes {
            for other in nodes { try await node.waitFor(other.name, .alive) }
          }
        }
      }
    }
  }

  @Test("Two nodes join over IPv6", .needsIPv6)
  func v6() async throws {
    let loopback = try #require(IPAddress("::1"))
    let (a, b) = (try GossipTestNode("a", at: loopback), try GossipTestNode("b", at: loopback))
    try await a.run {
      try await b.run {
        try await a.waitFor("a", .alive)
        #expect(await b.join(a.seed) == [a.seed.port ?? 0: .joined(name: "a")])
        try await a.waitFor("b", .alive)
        #expect(a.member("b")?.endpoint == b.seed.endpoint)
      }
    }
  }
}
