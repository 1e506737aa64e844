import JoinMembership
import JoinPrimitives
import JoinTestKit
import Testing

@testable import DkronAgent

@Suite("The call for Dkron's votes", .timeLimit(.minutes(60)))
struct VoteClientTests {
  /// An answer of Dkron 4.1.2.
  private static let captured = hex(
    "0000000029 0a27 0a036f6e65 12036f6e65 1a0e31302e37372e302e363a36383638 2001 2801 3207756e6b6e6f776e")
  private static let voter = Voter(name: "one", address: "10.77.0.6:6868", isLeader: true)

  private let clock = ManualClock()

  private func ask(_ address: String) async -> Result<[Voter], VoteFailure>? {
    let tags = ["role": "dkron", "server": "true", "rpc_addr": address]
    let view = ClusterView([Member(name: "one", address: .loopbackV4, port: 1, tags: tags)])
    return await VoteClient(connectTimeout: .seconds(1), clock: clock).ask(ServerGroup.all(in: view)[0])["one"]
  }

  @Test("It knows both names of the service, and leaves no connection", arguments: ["types.v1.Dkron", "types.Dkron"])
  func voters(service: String) async throws {
    try await FakeDkronServer.run { server in
      server.state.change { ($0.service, $0.body) = (service, Self.captured) }
      for _ in 1...100 { #expect(await ask("127.0.0.1:\(server.port)") == .success([Self.voter])) }
      try await server.state.waitUntil { $0.openConnections == 0 }
    }
  }

  @Test(
    "A failure has its reason",
    arguments: [
      ("other", 0, 0, "no Dkron server"), ("types.Dkron", 16, 0, "gRPC status 16"),
      ("types.Dkron", 0, 1 << 16, "no valid gRPC answer without TLS"),
    ])
  func failure(service: String, status: Int, size: Int, reason: String) async throws {
    // A valid message of this size, with only unknown fields.
    let body = [0, 0, UInt8(size >> 16), 0, 0] + [UInt8](repeating: 0x10, count: size)
    try await FakeDkronServer.run { server in
      server.state.change { ($0.service, $0.status, $0.body) = (service, status, body) }
      let address = "127.0.0.1:\(server.port)"
      #expect(await ask(address) == .failure(VoteFailure("\(reason) at \(address)")))
    }
  }

  @Test("A server that does not answer is left after the time limit")
  func silence() async throws {
    try await FakeDkronServer.run { server in
      server.state.change { $0.body = nil }
      async let answer = ask("127.0.0.1:\(server.port)")
      try await server.state.waitUntil { $0.calls == 1 }
      #expect(try await clock.advanceToNextDeadline() == .seconds(3))
      #expect(await answer == .failure(VoteFailure("no answer in time at 127.0.0.1:\(server.port)")))
      try await server.state.waitUntil { $0.openConnections == 0 }
    }
  }

  @Test("A tag causes no lookup", arguments: ["localhost:6868", "", "127.0.0.1"])
  func noAddress(tag: String) async {
    #expect(await ask(tag) == .failure(VoteFailure("its tag rpc_addr is no IP address")))
  }

  @Test(
    "Unknown fields and servers without a vote are skipped, and damage is an error",
    arguments: [
      ("0000000000", 0), ("0000000005 0a03 0a0161", 0), ("000000000f 0a05 0a0161 2801 10ff01 1d00000000", 1),
      ("", nil), ("0100000000", nil), ("0000000001", nil), ("0000000002 0a00", nil), ("0000000002 0a05", nil),
      ("000000000b 0affffffffffffffffff7f", nil), ("0000000001 80", nil), ("0000000001 0b", nil),
    ] as [(String, Int?)])
  func decoding(body: String, count: Int?) {
    #expect((try? [Voter](grpcBody: hex(body)))?.count == count)
  }
}
