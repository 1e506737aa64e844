import JoinMembership
import JoinPrimitives
import JoinTestKit

@testable import ProgramTestKit

/// Calls the routes and the commands that print JSON, and records what they answer.
struct APISurvey: Sendable {
  let recording: APIRecording = .init()
  let program: Program
  /// The flags that keep the program from reading a configuration file of this machine.
  let config: [String]

  init(_ program: Program) throws {
    self.program = program
    config = ["--config", try program.write(#"{"profile": "local"}"#, to: "base.json")]
  }

  /// Records everything.
  func run() async throws {
    try await recordCommandsWithoutAgent()
    try await recordCluster()
    try await recordMissingSerfAgent()
    try await recordDkron()
  }

  /// Runs a command such as `version --json`, and records the fields of its output. Returns the output.
  @discardableResult
  func record(_ command: String, _ arguments: [String]) async throws -> String {
    let output = try await program.run(command.split(separator: " ").map(String.init) + arguments).output
    recording.add(json: output, to: "output: \(command)")
    return output
  }

  private func recordCommandsWithoutAgent() async throws {
    let closed = "\(ownAddress):1"
    try await record("version --json", [])
    try await record("discover --json", [closed, "127.0.0.2", Release.entry])
    try await recordDoctor(["--retry-max", "x"])
    try await recordDoctor([closed, Release.entry])
  }

  /// Records what an agent and `doctor` say about a Serf agent with the tags of a Dkron server that has a dead voter.
  private func recordDkron() async throws {
    try await FakeDkronServer.run { rpc in
      let voters = ["blue", "dead"].map { Voter(name: $0, address: "10.0.0.1:6868", isLeader: $0 == "blue") }
      rpc.state.change { $0.body = FakeDkronServer.body(of: voters) }
      let tags = ["role=dkron", "server=true", "region=global", "expect=1", "rpc_addr=127.0.0.1:\(rpc.port)"]
      // With the profile `wan`, a busy machine causes no problem.
      let blue = try SerfAgent("blue", at: .own(7), profile: "wan", options: tags.map { "-tag=\($0)" })
      try await SerfAgent.run([blue]) { _ in
        try await recordObserver(of: blue) { try await recordDoctor(["\(blue.seed.endpoint)"]) }
      }
    }
  }

  /// Records the report about a node that does not run.
  private func recordDoctor(_ arguments: [String]) async throws {
    let flags = ["--profile", "wan", "--data-dir", "d", "--node-name", "d", "--bind-addr", "\(IPAddress.own(9)):2"]
    try await record("doctor --json", config + flags + arguments)
  }
}
