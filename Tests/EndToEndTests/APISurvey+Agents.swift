import Foundation
import JoinPrimitives
import JoinTestKit
import Testing

@testable import ProgramTestKit

extension APISurvey {
  private struct Agent {
    let process: ChildProcess
    let httpAddress: String
    /// The `data-dir`.
    let folder: String
  }

  private static let paths = [
    "/", "/health", "/metrics", "/ready", "/v1", "/v1/join", "/v1/leader", "/v1/members", "/v1/sd?port=9100",
  ]

  /// Returns the flags of an agent at one of the test's own addresses. Its name is also its `data-dir`.
  private func flags(of name: String, host: Int, port: UInt16? = nil) throws -> [String] {
    config + [
      "--node-name", name, "--data-dir", name, "--bind-addr", "\(IPAddress.own(host)):\(try port ?? FreePort.find())",
      "--http-addr", "127.0.0.1:0", "--log-format", "json",
    ]
  }

  /// Records two agents: `a` cannot join, and then `b` joins it, reloads and leaves.
  func recordCluster() async throws {
    let port = try FreePort.find()
    let (seed, closed) = ("\(ownAddress):\(port)", "\(ownAddress):1")
    let common = ["--encrypt", Release.firstKey, "--enable-prometheus", "--tag", "role=web", "--retry-join", seed]
    let failing = ["--retry-join", closed, "--retry-join", Release.entry]
    try await withAgent("a", try flags(of: "a", host: 1, port: port) + common + failing) { a in
      try await a.process.waitForLine(containing: #""result":"failed""#)
      try await recordNotJoined(a)
      try await withAgent("b", try flags(of: "b", host: 2) + common + ["--log-level", "debug"]) { b in
        try await b.process.waitForLine(containing: #""result":"joined""#)
        try await eventually("b has measured the distance to a", within: Program.convergence) {
          try await record("members --json", ["--data-dir", "b"] + config).contains("roundTripMs")
        }
        try await recordRoutes(of: b, seed: seed)
        try await recordCommands(for: b, seed: seed)
        try await recordReloads(of: b)
        b.process.send(SIGTERM)
        try await b.process.expectExit(.code(0))
        recording.add(log: b.process.errors)
      }
      try await eventually("b is gone", within: Program.convergence) {
        try await request(a, "GET /v1/members").text.contains(/"statusText":"(left|failed)"/)
      }
      try await route(a, "POST /v1/force-leave/b?prune=true", overSocket: true)
      recording.add(log: a.process.errors)
    }
  }

  func recordMissingSerfAgent() async throws {
    let serf = ["--membership", "serf", "--serf-rpc-addr", "\(ownAddress):1"]
    try await withAgent("c", try flags(of: "c", host: 3) + serf) { c in
      try await eventually("the error of the driver") {
        try await request(c, "GET /v1/join").text.contains("\(ownAddress):1")
      }
      try await route(c, "GET /v1/join")
      try await record("join-status --json", ["--data-dir", "c"] + config)
      try await route(c, "POST /v1/leave", overSocket: true)
    }
  }

  /// Records the votes as an agent shows them that has joined a Dkron server. The agent runs until `body` ends.
  func recordObserver(of server: SerfAgent, _ body: () async throws -> Void) async throws {
    let settings = ["--profile", "wan", "--retry-join", "\(server.seed.endpoint)"]
    try await withAgent("e", try flags(of: "e", host: 10) + settings) { e in
      try await server.waitFor("e", "alive")
      try await eventually("the votes", within: Program.convergence, seen: { e.process.errors }) {
        try await request(e, "GET /v1/join").text.contains(#""checked":true"#)
      }
      // The other fields of this status depend on timing.
      let status = try JSONSerialization.jsonObject(with: Data(try await request(e, "GET /v1/join").text.utf8))
      let votes = try JSONSerialization.data(withJSONObject: ["votes": (status as? [String: Any])?["votes"] ?? []])
      recording.add(json: String(decoding: votes, as: UTF8.self), to: "route: GET /v1/join")
      try await body()
    }
  }

  private func recordNotJoined(_ agent: Agent) async throws {
    // The agent goes on trying, and a response during an attempt may lack results.
    @Sendable func isComplete(_ status: String) -> Bool {
      [#""refused":"#, #""this_node":"#, #""error":"#, #""hint":"#].allSatisfy(status.contains)
    }
    try await eventually("the results of an attempt", seen: { agent.process.errors }) {
      let response = try await route(agent, "GET /v1/join")
      let output = try await record("join-status --json", ["--data-dir", agent.folder] + config)
      return isComplete(response) && isComplete(output)
    }
    try await route(agent, "GET /ready")
  }

  private func recordRoutes(of agent: Agent, seed: String) async throws {
    for line in Self.paths.map({ "GET \($0)" }) + ["HEAD /health"] { try await route(agent, line) }
    let posts: [(path: String, body: String?)] = [
      ("/v1/join", #"{"entries": ["\#(seed)"], "timeout_ms": 20000}"#), ("/v1/join", "{}"), ("/v1/force-leave/a", nil),
      ("/v1/keys", #"{"action": "list"}"#), ("/v1/doctor", "{}"),
    ]
    for (path, body) in posts { try await route(agent, "POST \(path)", body: body, overSocket: true) }
    // This response has no end, so only its head counts.
    try await withProcess("curl", ["--verbose"] + target(agent, "/v1/monitor", overSocket: true)) { curl in
      let status = try await curl.waitForLine(containing: "< HTTP/1.1 ").split(separator: " ")[2]
      recording.add(status: status, of: "GET /v1/monitor")
    }
  }

  private func recordCommands(for agent: Agent, seed: String) async throws {
    let local = ["--data-dir", agent.folder] + config
    for command in ["health", "join-status --json", "keys list --json"] { try await record(command, local) }
    try await record("join --json", local + [seed])
    try await record("discover --probe --json", config + [seed])
  }

  private func recordReloads(of agent: Agent) async throws {
    let original = try String(contentsOfFile: "\(program.folder)/base.json", encoding: .utf8)
    for text in [#"{"retry-max": "x"}"#, original] {
      try program.write(text, to: "base.json")
      try await record("reload --json", ["--data-dir", agent.folder] + config)
      try await route(agent, "POST /v1/reload", overSocket: true)
    }
  }

  private func withAgent(_ name: String, _ flags: [String], _ body: (Agent) async throws -> Void) async throws {
    try await program.start(["agent"] + flags) { process in
      let line = try await process.waitForLine(containing: "HTTP server started")
      let address = try #require(line.firstMatch(of: /127\.0\.0\.1:\d+/))
      let agent = Agent(process: process, httpAddress: String(address.output), folder: name)
      try await eventually("the socket of \(name)", seen: { process.errors }) {
        (try? await request(agent, "GET /health", overSocket: true)) != nil
      }
      try await body(agent)
    }
  }

  /// Records the status and the fields of the response to a request such as `GET /health`. Returns its body.
  @discardableResult
  private func route(
    _ agent: Agent, _ line: String, body: String? = nil, overSocket: Bool = false
  ) async throws -> String {
    let (status, text) = try await request(agent, line, body: body, overSocket: overSocket)
    recording.add(status: status, of: line)
    recording.add(json: text, to: "route: \(line)")
    return text
  }

  private func request(
    _ agent: Agent, _ line: String, body: String? = nil, overSocket: Bool = false
  ) async throws -> (status: String, text: String) {
    let words = line.split(separator: " ").map(String.init)
    let options = (words[0] == "HEAD" ? ["--head"] : ["--request", words[0]]) + (body.map { ["--data", $0] } ?? [])
    let output = try await runTool(
      "curl", ["-sS", "--write-out", "%{http_code}"] + options + target(agent, words[1], overSocket: overSocket))
    return (String(output.suffix(3)), String(output.dropLast(3)))
  }

  private func target(_ agent: Agent, _ path: String, overSocket: Bool) -> [String] {
    (overSocket ? ["--unix-socket", "\(program.folder)/\(agent.folder)/dkron.sock"] : [])
      + ["http://\(agent.httpAddress)\(path)"]
  }
}
