import JoinPrimitives
import JoinTestKit

/// An agent with the gossip membership on a simulated host, where it has the default ports.
struct GossipAgent: Sendable {
  let program: Program
  let host: NetworkNamespaces.Host
  let process: ChildProcess

  /// Runs an agent with the name of its host for as long as `body` runs. `body` starts when the agent answers.
  static func run<Result: Sendable>(
    on host: NetworkNamespaces.Host, _ flags: [String] = [], under wrapper: [String] = [],
    _ body: (GossipAgent) async throws -> Result
  ) async throws -> Result {
    try await Program.with { try await run(of: $0, on: host, flags, under: wrapper, body) }
  }

  /// Runs an agent in the folder of `program`.
  static func run<Result: Sendable>(
    of program: Program, on host: NetworkNamespaces.Host, _ flags: [String] = [], under wrapper: [String] = [],
    variables: [String: String] = [:], _ body: (GossipAgent) async throws -> Result
  ) async throws -> Result {
    var defaults = [
      ["--membership", "gossip"], ["--bind-addr", "\(host.address)"], ["--http-addr", ":8080"],
      ["--node-name", host.name],
    ]
    defaults.removeAll { flags.contains($0[0]) }
    return try await program.withAgent(defaults.joined() + flags, under: wrapper, on: host, variables: variables) {
      let agent = GossipAgent(program: program, host: host, process: $0)
      try await agent.process.waitForLine(containing: "HTTP server started")
      try await eventually("the agent answers", seen: { agent.process.errors }) {
        try await agent.ask("members").output.contains("alive")
      }
      return try await body(agent)
    }
  }

  /// Runs a command that sends a request to the agent.
  func ask(_ arguments: String...) async throws -> ProcessResult {
    try await program.run(arguments + ["--data-dir", "data"], on: host)
  }

  /// Requests a path over HTTP from the agent's own host. `options` are those of `curl`.
  func get(_ path: String, _ options: String...) async throws -> (status: Int?, text: String) {
    let output = try await runTool(
      "curl", ["-sS", "-w", "%{http_code}"] + options + ["http://127.0.0.1:8080\(path)"], on: host)
    return (Int(output.suffix(3)), String(output.dropLast(3)))
  }

  /// Waits until the agent lists a member with this status.
  func waitFor(_ name: String, _ status: String) async throws {
    try await eventually(
      "\(name) is \(status)", within: Program.convergence, seen: { String(process.errors.suffix(4000)) }
    ) {
      try await ask("members").output.split(separator: "\n").contains {
        $0.hasPrefix("\(name) ") && $0.contains("  \(status)")
      }
    }
  }
}
