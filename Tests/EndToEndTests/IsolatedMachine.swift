import Foundation
import JoinTestKit

/// A network and mount namespace, so that a search finds only the agents of one test.
struct IsolatedMachine {
  let program: Program
  /// The wrapper that starts a program there, in the folder of `program`.
  let entrance: [String]

  static func with(_ body: (IsolatedMachine) async throws -> Void) async throws {
    try await Program.with { program in
      let script = """
        ip link set lo up
        for folder in /etc/dkron /var/lib/dkron; do [ ! -d $folder ] || mount -t tmpfs none $folder; done
        echo ready
        exec sleep 600
        """
      try await withProcess("unshare", ["--net", "--mount", "sh", "-ec", script]) { holder in
        try await holder.waitForLine(containing: "ready")
        let entrance = ["nsenter", "--target", "\(holder.id)", "--net", "--mount", "env", "-C", program.folder]
        try await body(IsolatedMachine(program: program, entrance: entrance))
      }
    }
  }

  /// Runs an agent with the default data-dir in a folder, for as long as `body` runs.
  func withAgent(
    _ name: String, in folder: String? = nil, flags: [String] = [], under wrapper: [String] = [],
    _ body: (ChildProcess) async throws -> Void
  ) async throws {
    try FileManager.default.createDirectory(
      atPath: "\(program.folder)/\(folder ?? name)", withIntermediateDirectories: true)
    let wrapper = entrance + ["env", "-C", folder ?? name] + wrapper
    try await program.start(Self.arguments(ofAgent: name) + flags, under: wrapper) { agent in
      try await eventually("\(name) answers", seen: { agent.errors }) {
        let inside = ["nsenter", "--target", "\(agent.id)", "--net", "--mount", "--wd"]
        let health = try await program.run(["health", "--data-dir", "./dkron.data"], under: inside)
        return health.output.contains("\"node\":\"\(name)\"")
      }
      try await body(agent)
    }
  }

  func run(_ arguments: String..., in folder: String = ".", variables: [String: String] = [:]) async throws
    -> ProcessResult
  {
    try await program.run(arguments, under: entrance + ["env", "-C", folder], variables: variables)
  }

  /// Runs the agent `prod` as systemd runs the service: as another user, with mounts of its own, in the root folder.
  /// The machine then also has the packaged file, `/etc/dkron/dkron.yml`.
  func withService(flags: [String] = [], _ body: (ChildProcess) async throws -> Void) async throws {
    let script = """
      mount -t tmpfs none /var/lib; mount -t tmpfs none /etc
      mkdir -m 700 /var/lib/dkron; chown 65534 /var/lib/dkron
      mkdir /etc/dkron; echo 'log-level: info' >/etc/dkron/dkron.yml
      """
    try await runTool("env", entrance + ["sh", "-ec", script])
    // The capability lets that user reach the program.
    let user = ["setpriv", "--reuid=65534", "--inh-caps=+dac_override", "--ambient-caps=+dac_override"]
    let wrapper = entrance + ["unshare", "--mount", "env", "-C", "/", "STATE_DIRECTORY=/var/lib/dkron"] + user
    try await program.start(Self.arguments(ofAgent: "prod") + flags, under: wrapper) { service in
      try await eventually("the service answers", seen: { service.errors }) { try await isServiceRunning }
      try await body(service)
    }
  }

  var isServiceRunning: Bool {
    get async throws { try await run("health", "--data-dir", "/var/lib/dkron").status == .code(0) }
  }

  private static func arguments(ofAgent name: String) -> [String] {
    ["agent", "--membership", "stub", "--node-name", name, "--bind-addr", "127.0.0.1", "--http-addr", "127.0.0.1:0"]
  }
}
