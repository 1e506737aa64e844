import JoinPrimitives
import JoinTestKit
import Testing

/// A membership driver. Tests that run with each driver expect the same behavior from all of them.
enum DriverUnderTest: String, CaseIterable, CustomTestStringConvertible {
  case gossip
  case serf
  case sidecar

  var testDescription: String { rawValue }

  /// Runs an agent for as long as `body` runs. Except with `gossip`, a Serf agent has the address and port.
  func withAgent<Result: Sendable>(
    of program: Program, named name: String = "me", on host: NetworkNamespaces.Host? = nil,
    at address: IPAddress? = nil, port: UInt16? = nil, _ flags: [String], under wrapper: [String] = [],
    variables: [String: String] = [:], _ body: @Sendable (ChildProcess) async throws -> Result
  ) async throws -> Result {
    let common = ["--membership", rawValue, "--node-name", name] + flags
    let serf = try SerfAgent(name, on: host, at: address, port: port)
    switch self {
    case .gossip:
      // The Serf agent is not started. Only its address is used.
      let bind = ["--bind-addr", "\(serf.seed.endpoint)"]
      return try await program.withAgent(bind + common, under: wrapper, on: host, variables: variables, body)
    case .serf, .sidecar:
      let address =
        self == .serf ? ["--serf-rpc-addr", "\(serf.rpcAddress)"] : ["--sidecar-addr", "\(serf.seed.endpoint)"]
      return try await serf.run { _ in
        try await program.withAgent(
          address + common, under: wrapper, on: host, variables: variables, body)
      }
    }
  }
}
