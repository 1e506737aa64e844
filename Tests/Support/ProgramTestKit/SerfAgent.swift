import FoundationEssentials
import JoinPrimitives
import JoinTestKit
import Testing

/// A real `serf agent`, at `ownAddress` or on another host. The variable `SERF_BIN` can name another binary.
struct SerfAgent: Sendable {
  /// A member as `serf members` shows it.
  struct Member: Decodable, Sendable {
    let name: String
    let addr: String
    let tags: [String: String]
    let status: String
  }

  fileprivate static let binary = ProcessInfo.processInfo.environment["SERF_BIN"] ?? "serf"

  let name: String
  let address: IPAddress
  let gossipPort: UInt16
  /// Where the agent accepts RPC connections. On another host, only programs on that host can use it.
  let rpcAddress: HostPort
  private let host: NetworkNamespaces.Host?
  private let key: String?
  private let profile: String
  private let options: [String]

  /// Describes an agent, which `run` starts.
  ///
  /// - Parameters:
  ///   - key: the password of the RPC port.
  ///   - options: more options for the command line.
  init(
    _ name: String, on host: NetworkNamespaces.Host? = nil, at address: IPAddress? = nil, port: UInt16? = nil,
    key: String? = nil, profile: String = "local", options: [String] = []
  ) throws {
    self.name = name
    self.host = host
    self.key = key
    self.profile = profile
    self.options = options
    self.address = address ?? host?.address ?? ownAddress
    gossipPort = try port ?? (host == nil ? FreePort.find() : 7946)
    rpcAddress = host == nil ? HostPort(ownAddress, port: try FreePort.find()) : HostPort(.loopbackV4, port: 7373)
  }

  /// The gossip address, as other members dial it.
  var seed: Seed { Seed(address, port: gossipPort, name: name) }

  /// Runs the agent for as long as `body` runs.
  func run<Result: Sendable>(_ body: (ChildProcess) async throws -> Result) async throws -> Result {
    try await withTemporaryFolder { folder in
      // The agent reads its RPC password only from a file.
      let file = "\(folder)/serf.json"
      try JSONEncoder().encode(key.map { ["rpc_auth": $0] } ?? [:]).write(to: URL(filePath: file))
      let arguments = [
        "agent", "-node=\(name)", "-bind=\(seed.endpoint)", "-rpc-addr=\(rpcAddress)", "-profile=\(profile)",
        "-config-file=\(file)",
      ]
      return try await withProcess(Self.binary, arguments + options, on: host) { process in
        try await process.waitForLine(containing: "Serf agent running")
        return try await body(process)
      }
    }
  }

  /// Runs several agents at the same time, for as long as `body` runs.
  static func run<Result: Sendable>(
    _ agents: some Collection<SerfAgent>, _ body: ([ChildProcess]) async throws -> Result
  ) async throws -> Result {
    guard let first = agents.first else { return try await body([]) }
    return try await first.run { process in
      try await run(Array(agents.dropFirst())) { try await body([process] + $0) }
    }
  }

  /// Runs a command of Serf, such as `members`, that sends a request to the agent.
  func command(_ name: String, _ arguments: String...) async throws -> ProcessResult {
    let connection = ["-rpc-addr=\(rpcAddress)"] + (key.map { ["-rpc-auth=\($0)"] } ?? [])
    return try await withProcess(Self.binary, [name] + connection + arguments, on: host) {
      try await $0.result()
    }
  }

  /// Returns the members that the agent lists, by name. The result is empty if the agent does not answer.
  func members() async throws -> [String: Member] {
    let output = try await command("members", "-format=json").output
    let list = try? JSONDecoder().decode([String: [Member]].self, from: Data(output.utf8))
    return Dictionary((list?["members"] ?? []).map { ($0.name, $0) }) { first, _ in first }
  }

  /// Waits until the agent has passed on all intents and events, so that gossip brings them to no later member.
  func waitForEmptyQueues() async throws {
    try await eventually("the queues of \(name) are empty") {
      let info = try await command("info").output
      return info.contains("intent_queue = 0\n") && info.contains("event_queue = 0\n")
    }
  }

  /// Waits until the agent lists a member with this status and, if given, exactly these tags.
  func waitFor(_ name: String, _ status: String, tags: [String: String]? = nil) async throws {
    try await eventually("\(self.name) lists \(name) as \(status)", within: Program.convergence) {
      guard let member = try await members()[name] else { return false }
      return member.status == status && (tags == nil || member.tags == tags)
    }
  }
}

extension Trait where Self == ConditionTrait {
  /// Skips the tests on a machine that cannot run a `SerfAgent`.
  static var needsSerf: Self { .needs(SerfAgent.binary) }
}
