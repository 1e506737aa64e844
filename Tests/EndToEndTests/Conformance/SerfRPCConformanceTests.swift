import JoinPrimitives
import JoinTestKit
import Testing

@testable import JoinDrivers
@testable import ProgramTestKit

@Suite("Conformance: Serf's RPC protocol", .realTime, .ownAddresses, .needsSerf)
struct SerfRPCConformanceTests {
  private static let key = "canary-key"

  /// Opens a connection for as long as `body` runs. Unless `handshake` is false, begins it with a handshake.
  private func withConnection<Result: Sendable>(
    to serf: SerfAgent, deadlines: SerfRPCCommand.Deadlines = .init(), handshake: Bool = true,
    _ body: (SerfRPCConnection) async throws -> Result
  ) async throws -> Result {
    let connection = try await SerfRPCConnection.open(
      to: serf.rpcAddress, deadline: .seconds(5), deadlines: deadlines, clock: ContinuousClock())
    defer { connection.close() }
    if handshake { try await connection.request(.handshake) }
    return try await body(connection)
  }

  /// Sends a command, and returns its error; nil if it succeeds.
  private func error(of command: SerfRPCCommand, on connection: SerfRPCConnection) async throws -> SerfRPCError? {
    do {
      try await connection.request(command)
      return nil
    } catch let error as SerfRPCError {
      return error
    }
  }

  /// Checks that the next answer belongs to the next command, `stats`.
  private func expectStats(_ connection: SerfRPCConnection, after command: String) async throws {
    let stats = try await connection.request(.stats)
    #expect(stats["agent"]?["name"]?.string == "serf", "after \(command)")
  }

  @Test("Serf: a command before the handshake ends the connection, and a new connection works")
  func noHandshake() async throws {
    let serf = try SerfAgent("serf")
    try await serf.run { _ in
      try await withConnection(to: serf, handshake: false) { connection in
        let error = try await self.error(of: .members, on: connection)
        #expect(error == .violation(reason: "it says 'Handshake required'"))
        #expect(try await self.error(of: .handshake, on: connection) != nil, "the connection is closed")
      }
      try await withConnection(to: serf) { connection in
        let members = try await connection.request(.members)["Members"]?.array
        #expect(members?.map { $0["Name"]?.string } == ["serf"])
      }
    }
  }

  @Test("Serf: a command without the key ends the connection; a wrong key is rejected, and the right one accepted")
  func key() async throws {
    let serf = try SerfAgent("serf", key: Self.key)
    try await serf.run { _ in
      try await withConnection(to: serf) { connection in
        // The agent takes the body of `tags` for the next header. So the connection ends, and `stats` fails, too.
        let tagsError = try await error(of: .tags(set: ["a": "b"], delete: []), on: connection)
        let statsError = try await error(of: .stats, on: connection)
        #expect([tagsError, statsError] == [.authenticationRequired, .authenticationRequired])
      }
      try await withConnection(to: serf) { connection in
        #expect(try await error(of: .auth(Secret("wrong")), on: connection) == .wrongKey)
        try await connection.request(.auth(Secret(Self.key)))
        try await expectStats(connection, after: "auth")
      }
    }
  }

  /// The commands of the driver that may follow the handshake. The agent rejects the join and the long tag.
  private static let commands: [SerfRPCCommand] = [
    .join(HostPort(.loopbackV4, port: 1)), .members, .tags(set: ["color": "red"], delete: ["none"]),
    .tags(set: ["color": String(repeating: "x", count: 600)], delete: []), .memberEvents, .stats,
  ]

  @Test("Serf: the connection can be used after each command, whether it succeeds or not")
  func everyCommand() async throws {
    let serf = try SerfAgent("serf")
    try await serf.run { _ in
      try await withConnection(to: serf) { connection in
        var rejected: [String] = []
        for command in Self.commands {
          switch try await error(of: command, on: connection) {
          case .rejected?: rejected.append(command.name)
          case nil: break
          case let other?: Issue.record("\(command.name): \(other)")
          }
          try await expectStats(connection, after: command.name)
        }
        #expect(rejected == ["join", "tags"])
      }
    }
  }

  @Test("Serf: a join without an answer ends at the deadline, and never receives the answer of another command")
  func hangingJoin() async throws {
    // With the profile `local`, the agent would wait only a second for the seed.
    let serf = try SerfAgent("serf", profile: "lan")
    let silent = try LoopbackListener()
    try await serf.run { _ in
      var deadlines = SerfRPCCommand.Deadlines()
      deadlines.join = .seconds(1)
      try await withConnection(to: serf, deadlines: deadlines) { connection in
        async let stats = error(of: .stats, on: connection)
        #expect(
          try await error(of: .join(silent.seed.endpoint), on: connection)
            == .deadline(command: "join", after: .seconds(1)))
        // If `stats` is sent before the join, it is answered. Otherwise, it fails when the connection closes.
        if case .rejected? = try await stats { Issue.record("the command has received the answer of the other one") }
      }
      try await withConnection(to: serf) { connection in
        try await expectStats(connection, after: "join")
      }
    }
  }
}
