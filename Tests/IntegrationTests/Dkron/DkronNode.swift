import Foundation
import JoinPrimitives
import JoinTestKit
import Testing

@testable import ProgramTestKit

/// A real Dkron on a simulated host, and its sidecar. A host whose name begins with `s` is a server.
struct DkronNode: Sendable {
  /// The path of Dkron's program.
  static let binary = ProcessInfo.processInfo.environment["REAL_DKRON"]

  let host: NetworkNamespaces.Host
  /// The folder of Dkron and of the sidecar.
  let files: Program
  /// The list of hosts that is the only entry of all sidecars.
  var serverList: String
  private var moreFlags: [String] = []

  /// Writes Dkron's file, which has no join setting unless `settings` add one.
  init(on host: NetworkNamespaces.Host, in folder: String, expect: Int = 3, name: String? = nil, settings: String = "")
    throws
  {
    self.host = host
    files = Program(folder: "\(folder)/\(host.name)")
    serverList = "\(folder)/servers"
    let role = host.name.hasPrefix("s") ? "server: true\nbootstrap-expect: \(expect)" : "tags: {kind: worker}"
    try files.write(
      """
      node-name: \(name ?? host.name)
      bind-addr: \(host.address):8946
      data-dir: \(files.folder)/dkron
      encrypt: \(MemberlistProgram.key)
      disable-usage-stats: true
      \(role)
      \(settings)
      """, to: "dkron.yml")
  }

  /// Writes Dkron's file again, with another `bootstrap-expect` or `node-name`.
  func with(expect: Int, name: String? = nil) throws -> DkronNode {
    try DkronNode(on: host, in: "\(files.folder)/..", expect: expect, name: name)
  }

  /// Returns the node with further flags for its sidecar.
  func with(flags: String...) -> DkronNode {
    var node = self
    node.moreFlags += flags
    return node
  }

  static var isVersion3: Bool {
    get async throws { try await runTool(try #require(binary), ["version"]).contains("Version: 3.") }
  }

  func deleteDkronData() throws { try FileManager.default.removeItem(atPath: "\(files.folder)/dkron") }

  /// Makes the entry find exactly these servers.
  static func publish(_ servers: [DkronNode]) throws {
    let list = servers.map { "\($0.host.address)\n" }.joined()
    try Data(list.utf8).write(to: URL(filePath: try #require(servers.first).serverList), options: .atomic)
  }

  /// Runs Dkron on each node for as long as `body` runs. All start at once, and are killed in the end.
  static func runDkron(on nodes: [DkronNode], _ body: ([ChildProcess]) async throws -> Void) async throws {
    guard let node = nodes.first else { return try await body([]) }
    let arguments = ["-C", node.files.folder, try #require(binary), "agent", "--config", "dkron.yml"]
    try await withProcess("env", arguments, on: node.host, environment: ["HOME": node.files.folder]) { process in
      try await runDkron(on: Array(nodes.dropFirst())) { try await body([process] + $0) }
    }
  }

  /// Runs a sidecar with the recipe for Dkron on each node, for as long as `body` runs.
  static func runSidecars(on nodes: [DkronNode], _ body: () async throws -> Void) async throws {
    guard let node = nodes.first else { return try await body() }
    try await node.files.start(["agent"] + node.sidecarFlags, on: node.host) { _ in
      try await runSidecars(on: Array(nodes.dropFirst()), body)
    }
  }

  private var sidecarFlags: [String] {
    [
      "--membership", "sidecar", "--sidecar-dkron-config", "dkron.yml", "--data-dir", "data", "--retry-join",
      "provider=file file=\(serverList)", "--rejoin-interval", "1m",
    ] + moreFlags
  }

  /// Waits until `join-status` has a text.
  func waitForStatus(_ text: String) async throws {
    try await eventually("'\(text)' on \(host.name)", within: .seconds(400)) {
      try await files.ask("join-status").output.contains(text)
    }
  }

  /// Waits until `join-status` has a text, and then returns the problems that `doctor` finds.
  func problems(onceStatusSays text: String) async throws -> [DoctorResult.Problem] {
    try await waitForStatus(text)
    return try await DoctorResult.of(sidecarFlags, in: files, on: host).problems
  }

  /// Runs both on each node.
  static func run(_ nodes: [DkronNode], _ body: () async throws -> Void) async throws {
    try await runDkron(on: nodes) { _ in try await runSidecars(on: nodes, body) }
  }

  /// Returns the members of a server as `name status`, sorted.
  func members() async throws -> [String] {
    try await host.lines(of: #"curl -s 127.0.0.1:8080/v1/members | jq -r '.[] | "\(.Name) \(.statusText)"' | sort"#)
  }

  /// Returns the voters that a server knows, sorted.
  func voters() async throws -> [String] {
    let command = "\(try #require(Self.binary)) raft list-peers --rpc-addr \(host.address):6868"
    return try await host.lines(of: command + " | awk '/:6868/ {print $2}' | sort")
  }

  /// Waits for the leader of some servers, and gives it a job that runs each second on one worker. Each run adds a line
  /// to the file `runs` in the folder of that worker.
  static func addJob(to servers: [DkronNode]) async throws {
    let job = """
      {"name":"count","schedule":"@every 1s","tags":{"kind":"worker:1"},"executor":"shell",
      "executor_config":{"shell":"true","command":"echo run >>runs"}}
      """
    let request = """
      curl -sf -m 5 -o /dev/null 127.0.0.1:8080/v1/isleader &&
        curl -s -m 5 -o /dev/null -w '%{http_code}' -H Content-Type:application/json -d '\(job)' 127.0.0.1:8080/v1/jobs
      """
    try await eventually("a leader that takes the job", within: Program.convergence) {
      for server in servers where try await server.host.lines(of: request) == ["201"] { return true }
      return false
    }
  }

  /// Waits until the job has run a number of further times on this worker.
  func waitForRuns(_ count: Int) async throws {
    @Sendable func runs() -> Int {
      (try? String(contentsOfFile: "\(files.folder)/runs", encoding: .utf8))?.count(where: \.isNewline) ?? 0
    }
    let goal = runs() + count
    try await eventually("\(count) runs on \(host.name)", within: Program.convergence) { runs() >= goal }
  }
}
