import Foundation
import JoinPrimitives
import JoinTestKit
import Testing

/// The built `dkron` program. It runs in a temporary folder, and does not inherit environment variables.
///
/// To test another binary than the one built with the tests, set the environment variable `DKRON_BIN` to its path.
struct Program: Sendable {
  /// How long a test waits until all members know about a change. A member that gossip misses learns the change from a
  /// push/pull. Depending on the profile, each member starts one with a random other member every 15 to 60 seconds.
  static let convergence = Duration.seconds(180)

  /// A gossip key for tests.
  static let gossipKey = "MDEyMzQ1Njc4OWFiY2RlZg=="

  /// Where a stub listens by default: at an address of the current test that its other servers do not use.
  static var stubAddress: IPAddress { .own(254) }

  /// The working folder of the program, which is also its home folder.
  let folder: String
  /// The path of another program than the one under test, for example of a release.
  var otherBinary: String?

  /// Runs `body` with a new folder.
  static func with<Result: Sendable>(_ body: (Program) async throws -> Result) async throws -> Result {
    try await withTemporaryFolder { try await body(Program(folder: $0)) }
  }

  /// Runs an agent in a new folder for as long as `body` runs.
  static func withAgent<Result: Sendable>(
    _ flags: [String] = [], variables: [String: String] = [:],
    _ body: (Program, ChildProcess) async throws -> Result
  ) async throws -> Result {
    try await with { program in
      try await program.withAgent(flags, variables: variables) { try await body(program, $0) }
    }
  }

  /// Writes a file into the folder and returns its path.
  @discardableResult
  func write(_ text: String, to name: String) throws -> String {
    let file = URL(filePath: "\(folder)/\(name)")
    try FileManager.default.createDirectory(at: file.deletingLastPathComponent(), withIntermediateDirectories: true)
    try Data(text.utf8).write(to: file)
    return "\(folder)/\(name)"
  }

  /// Runs a command to its end.
  func run(_ arguments: String..., variables: [String: String] = [:]) async throws -> ProcessResult {
    try await run(arguments, variables: variables)
  }

  /// Runs a command to its end.
  ///
  /// - Parameters:
  ///   - wrapper: a command that replaces itself with the program, such as `prlimit` with a limit.
  ///   - host: the host that runs the command, if it is not this machine.
  func run(
    _ arguments: [String], under wrapper: [String] = [], on host: NetworkNamespaces.Host? = nil,
    variables: [String: String] = [:]
  ) async throws -> ProcessResult {
    try await start(arguments, under: wrapper, on: host, variables: variables) { try await $0.result() }
  }

  /// Runs a command that sends a request to the agent of this folder, such as `members`.
  func ask(_ command: String, _ arguments: String...) async throws -> ProcessResult {
    try await run([command, "--data-dir", "data"] + arguments)
  }

  /// Waits until an agent answers commands. Its log does not show when its socket has started.
  func waitForCommands(to agent: ChildProcess, in dataFolder: String = "data", under wrapper: [String] = [])
    async throws
  {
    try await agent.waitForLine(containing: "HTTP server started")
    try await eventually("the agent answers commands", seen: { agent.errors }) {
      try await run(["health", "--data-dir", dataFolder], under: wrapper).status == .code(0)
    }
  }

  /// Runs an agent for as long as `body` runs. Unless the flags say otherwise, it uses the stub membership at
  /// `stubAddress`, and serves HTTP on any free port.
  func withAgent<Result: Sendable>(
    _ flags: [String] = [], under wrapper: [String] = [], on host: NetworkNamespaces.Host? = nil,
    variables: [String: String] = [:], _ body: (ChildProcess) async throws -> Result
  ) async throws -> Result {
    let address: IPAddress = flags.contains("--membership") ? .loopbackV4 : Self.stubAddress
    let defaults = [
      ["--data-dir", "data"], ["--http-addr", "127.0.0.1:0"], ["--bind-addr", "\(address)"], ["--node-name", "me"],
      ["--membership", "stub"],
    ]
    let missing = defaults.filter { !flags.contains($0[0]) }.joined()
    return try await start(["agent"] + missing + flags, under: wrapper, on: host, variables: variables, body)
  }

  /// Runs the program with exactly these arguments for as long as `body` runs.
  func start<Result: Sendable>(
    _ arguments: [String], under wrapper: [String] = [], on host: NetworkNamespaces.Host? = nil,
    variables: [String: String] = [:], _ body: (ChildProcess) async throws -> Result
  ) async throws -> Result {
    try await withProcess(
      "env", ["-C", folder] + wrapper + [try otherBinary ?? Self.binary()] + arguments, on: host,
      environment: ["HOME": folder].merging(variables) { $1 }, body)
  }

  /// Returns a wrapper that creates namespaces, runs a shell script in them and then starts the program there.
  /// `namespaces` are options of `unshare`.
  static func isolated(_ namespaces: String..., script: String) -> [String] {
    ["unshare"] + namespaces + ["sh", "-ec", "\(script)\nexec \"$@\"", "sh"]
  }

  /// Returns the path of the program.
  static func binary() throws -> String {
    if let path = ProcessInfo.processInfo.environment["DKRON_BIN"] { return path }
    // The build puts the program into the same folder as the tests.
    let tests = try FileManager.default.destinationOfSymbolicLink(atPath: "/proc/self/exe")
    let path = URL(filePath: tests).deletingLastPathComponent().appending(path: "dkron").path
    guard FileManager.default.isExecutableFile(atPath: path) else {
      throw SetupError("cannot find \(path); build it or set DKRON_BIN")
    }
    return path
  }
}

extension ChildProcess {
  /// Waits for the end of the process and checks how it ended.
  func expectExit(_ expected: JoinTestKit.ExitStatus) async throws {
    let status = try await waitForExit()
    #expect(status == expected, "\(errors)")
  }

  /// Waits until the first attempt of a gossip member has joined the member with this name.
  func expectFirstAttempt(joins name: String) async throws {
    // This line names a peer only if its dial ends within 250 ms.
    try await waitForLine(containing: "attempt=1 elapsed=")
    try await waitForLine(containing: "member joined name=\(name) ")
  }

  /// Sends a signal to the agent, and checks that the agent stops without an error.
  func stop(by signal: Int32 = SIGTERM) async throws {
    send(signal)
    try await expectExit(.code(0))
    #expect(errors.contains("agent stopped"))
  }
}

extension Trait where Self == ConditionTrait {
  /// Skips the tests unless `DKRON_BIN` names the program, which must be one of `scripts/release`.
  static var needsReleaseProgram: Self {
    let isSet = ProcessInfo.processInfo.environment["DKRON_BIN"] != nil
    return .skipped(because: isSet ? nil : "cannot find the release program; run scripts/test --only release")
  }
}
