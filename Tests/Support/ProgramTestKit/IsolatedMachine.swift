import Foundation
import JoinTestKit
import Testing

/// Namespaces for the network, the mounts and the processes, so that a search finds only the agents of one test.
struct IsolatedMachine {
  /// An agent there. It is the child of the process that the test has started.
  struct Agent {
    let process: ChildProcess
    /// Its process ID on the isolated machine.
    let id: Int32
    /// Its process ID on the real machine.
    fileprivate let outerID: Int32

    fileprivate init(childOf process: ChildProcess) throws {
      self.process = process
      let children = try String(contentsOfFile: "/proc/\(process.id)/task/\(process.id)/children", encoding: .utf8)
      outerID = try #require(Int32(children.prefix(while: \.isNumber)))
      let status = try String(contentsOfFile: "/proc/\(outerID)/status", encoding: .utf8)
      id = try #require(status.firstMatch(of: /NSpid:.*\t(\d+)\n/).flatMap { Int32($0.1) })
    }

    func end(by signal: Int32 = SIGTERM) async throws {
      if process.status == nil { kill(outerID, signal) }
      // The parent stops whenever its child is stopped.
      try await eventually("the end of the agent") {
        process.send(SIGCONT)
        return process.status != nil
      }
    }

    func freeze() { kill(outerID, SIGSTOP) }
  }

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
      let namespaces = ["--net", "--mount", "--pid", "--kill-child", "--mount-proc"]
      try await withProcess("unshare", namespaces + ["sh", "-ec", script]) { holder in
        try await holder.waitForLine(containing: "ready")
        let entrance = [
          "nsenter", "--target", "\(holder.id)", "--net", "--mount", "--pid=/proc/\(holder.id)/ns/pid_for_children",
          "env", "-C", program.folder,
        ]
        try await body(IsolatedMachine(program: program, entrance: entrance))
      }
    }
  }

  /// Runs an agent in a folder, for as long as `body` runs.
  func withAgent(
    _ name: String, in folder: String? = nil, flags: [String] = [], under wrapper: [String] = [],
    _ body: (Agent) async throws -> Void
  ) async throws {
    try FileManager.default.createDirectory(
      atPath: "\(program.folder)/\(folder ?? name)", withIntermediateDirectories: true)
    // The agent tells this socket when it answers commands.
    let socket = try NotifySocket(path: "\(program.folder)/\(UUID().uuidString.prefix(8))")
    chmod(socket.path, 0o777)
    let wrapper = entrance + ["env", "-C", folder ?? name, "NOTIFY_SOCKET=\(socket.path)"] + wrapper
    let arguments = ["agent", "--membership", "stub", "--node-name", name, "--bind-addr", "127.0.0.1"]
    try await program.start(arguments + ["--http-addr", "127.0.0.1:0"] + flags, under: wrapper) { process in
      try await eventually("\(name) has started", seen: { process.errors }) {
        socket.unreadMessages.contains { $0.contains("READY=1") }
      }
      let agent = try Agent(childOf: process)
      try await body(agent)
      try await agent.end(by: SIGKILL)
    }
  }

  /// Runs a shell script, with the path of the program in `$1`.
  func shell(_ script: String) async throws {
    try await runTool("env", entrance + ["sh", "-ec", script, "sh", Program.binary()])
  }

  func run(_ arguments: String..., in folder: String = ".", variables: [String: String] = [:]) async throws
    -> ProcessResult
  {
    try await program.run(arguments, under: entrance + ["env", "-C", folder], variables: variables)
  }

  /// Runs the agent `prod` as systemd runs the service: as another user, with mounts of its own, in the root folder.
  /// The machine then also has the packaged file, `/etc/dkron/dkron.yml`.
  func withService(flags: [String] = [], _ body: (Agent) async throws -> Void) async throws {
    try await shell(
      """
      mount -t tmpfs none /var/lib; mount -t tmpfs none /etc
      mkdir -m 700 /var/lib/dkron; chown 65534 /var/lib/dkron
      mkdir /etc/dkron; echo 'log-level: info' >/etc/dkron/dkron.yml
      """)
    let wrapper = ["unshare", "--mount", "env", "-C", "/", "STATE_DIRECTORY=/var/lib/dkron"] + Self.otherUser
    try await withAgent("prod", in: ".", flags: flags, under: wrapper, body)
  }

  /// The wrapper for another user. The capability lets that user reach the program and the folder.
  static let otherUser = ["setpriv", "--reuid=65534", "--inh-caps=+dac_override", "--ambient-caps=+dac_override"]

  /// Runs a command as a user without any privilege.
  func runAsStranger(_ arguments: String...) async throws -> ProcessResult {
    // The program may be in a folder that only root can enter.
    try await shell("chmod 755 .; install -m 755 \"$1\" dkron")
    let copy = Program(folder: program.folder, otherBinary: "./dkron")
    return try await copy.run(arguments, under: entrance + ["setpriv", "--reuid=65533"])
  }

  var isServiceRunning: Bool {
    get async throws { try await run("health", "--data-dir", "/var/lib/dkron").status == .code(0) }
  }
}
