import Foundation
import JoinTestKit
import Testing

/// A resource limit of a process, with the minimum value that docs/limits.md promises to be enough.
enum ProcessLimit: String, CaseIterable, CustomTestStringConvertible {
  case descriptors = "nofile"
  case threads = "nproc"

  var testDescription: String { rawValue }
  var minimum: Int { self == .descriptors ? 32 : 20 }
  var cause: String { self == .descriptors ? "Too many open files" : "the limit of threads and processes is reached" }
  var remedy: String { self == .descriptors ? "ulimit -n" : "ulimit -u" }

  /// Returns a wrapper that runs a program with this limit. The limit of threads counts all processes of a user except
  /// root, so the program gets a user of its own, who may use all files.
  func wrapper(_ value: Int, user: Int = Int.random(in: 100_000..<2_000_000_000)) -> [String] {
    ["prlimit", "--\(rawValue)=\(value)"] + Self.runAs(user)
  }

  /// Changes the limit of a process that runs under `wrapper`, up to its first value.
  func set(_ value: Int, of process: ChildProcess, user: Int) async throws {
    let command = Self.runAs(user) + ["prlimit", "--pid", "\(process.id)", "--\(rawValue)=\(value):"]
    try await runTool(command[0], Array(command.dropFirst()))
  }

  private static func runAs(_ user: Int) -> [String] {
    ["setpriv", "--reuid=\(user)", "--regid=\(user)", "--clear-groups"]
      + ["--inh-caps=+dac_override", "--ambient-caps=+dac_override"]
  }
}

extension ProgramTests {
  @Suite("Too few descriptors or threads", .needsNetworkNamespaces, .needs("curl", "python3"))
  struct Shortages {
    @Test("With each limit, an agent either works, or exits with 75 and the remedy", arguments: ProcessLimit.allCases)
    func start(_ limit: ProcessLimit) async throws {
      // The loader of the program needs a descriptor too.
      for value in (limit == .descriptors ? 4 : 1)...limit.minimum {
        try await Program.with { program in
          let flags = ["--membership", "gossip", "--bind-addr", "\(ownAddress):\(try FreePort.find())"]
          try await program.withAgent(flags, under: limit.wrapper(value)) { agent in
            try await eventually("a start or an end with \(value)", seen: { agent.errors }) {
              agent.status != nil ? true : try await program.ask("members").output.contains("alive")
            }
            guard agent.status != nil else { return try await agent.stop() }
            #expect(value < limit.minimum && agent.status == .code(75), "\(value): \(agent.errors)")
            #expect(agent.errors.contains(limit.remedy), "\(value)")
            #expect(agent.errors.contains("from \(value) to at least \(limit.minimum)"))
          }
        }
      }
    }

    @Test("With the least limit, programs take turns, and all of them run", arguments: ProcessLimit.allCases)
    func programs(_ limit: ProcessLimit) async throws {
      try await Program.with { program in
        let entries = (1...40).map { "provider=exec command=\"echo 10.0.0.\($0)\"" }
        let result = try await program.run(["discover"] + entries, under: limit.wrapper(limit.minimum))
        #expect(result.status == .code(0) && result.output.count { $0 == "\n" } == 40, "\(result)")
      }
    }

    @Test("Idle connections to many servers do not use up the descriptors")
    func idleConnections() async throws {
      let script = """
        import http.server, os
        class Hosts(http.server.BaseHTTPRequestHandler):
            protocol_version = "HTTP/1.1"
            def do_GET(self):
                os.write(1, f"{self.headers['Connection']}\\n".encode())
                self.wfile.write(b"HTTP/1.1 200 OK\\r\\nContent-Length: 8\\r\\n\\r\\n10.0.0.1")
        server = http.server.ThreadingHTTPServer(("", 80), Hosts)
        print("serving", flush=True)
        server.serve_forever()
        """
      try await NetworkNamespaces.with("me") { network in
        try await withProcess("python3", ["-c", script], on: network["me"]) { server in
          try await server.waitForLine(containing: "serving")
          let entries = (1...40).map { "provider=http url=http://127.0.0.\($0)/" }
          let limit = ProcessLimit.descriptors.wrapper(32)
          let result = try await Program.with {
            try await $0.run(["discover"] + entries, under: limit, on: network["me"])
          }
          #expect(result.status == .code(0) && !result.errors.contains("failed"), "\(result)")
          try await eventually("nearly all are closed", seen: { server.output }) {
            server.output.split(separator: "\n").count { $0 == "close" } >= 36
          }
        }
      }
    }

    @Test("With few threads and a hundred files that hang, the agent logs its attempts, and stops")
    func hangingFiles() async throws {
      try await Program.with { program in
        for number in 1...100 { try #require(mkfifo("\(program.folder)/\(number)", 0o600) == 0) }
        let flags = (1...100).flatMap { ["--retry-join", "provider=file file=./\($0) timeout=1s"] }
        try await program.withAgent(flags + ["--retry-interval", "1s"], under: ProcessLimit.threads.wrapper(24)) {
          try await $0.waitForLine(containing: "join failed attempt=2 ")
          try await $0.stop()
        }
      }
    }

    @Test(
      "Without a free descriptor, the agent logs connections that wait, and does not spin",
      arguments: ["gossip", "stub"])
    func accepting(_ membership: String) async throws {
      try await NetworkNamespaces.with("me") { network in
        let flags = ["--membership", membership, "--http-addr", "127.0.0.1:8080"]
        try await GossipAgent.run(on: network["me"], flags) { agent in
          try await runTool("prlimit", ["--pid", "\(agent.process.id)", "--nofile=3:"])
          let connect = "exec 3<>/dev/tcp/\(agent.host.address)/8946 4<>/dev/tcp/127.0.0.1/8080; sleep 600"
          try await withProcess("bash", ["-c", connect], on: agent.host) { _ in
            #expect(
              try await agent.process.waitForLine(containing: "not accepted address=127.0.0.1:8080").contains(
                "ulimit -n"))
            try await agent.process.waitForLine(containing: "not accepted address=\(agent.host.address):8946")
            // A loop that spins uses 200 ticks meanwhile. On a busy machine, the agent gets fewer, not more.
            let before = try ResourceUsage(of: agent.process.id).ticks
            try await ContinuousClock().sleep(for: .seconds(2))
            #expect(try ResourceUsage(of: agent.process.id).ticks - before < 60)
          }
          try await runTool("prlimit", ["--pid", "\(agent.process.id)", "--nofile=1024:"])
          #expect(try await agent.get("/health").status == 200)
          try await agent.host.run("bash", "-c", "exec 3<>/dev/tcp/\(agent.host.address)/8946")
        }
      }
    }

    @Test("Without a free descriptor, the agent still talks to systemd")
    func systemd() async throws {
      try await Program.with { program in
        let systemd = try NotifySocket(path: "\(program.folder)/notify")
        try await program.withAgent(variables: ["NOTIFY_SOCKET": systemd.path]) { agent in
          _ = try await systemd.messages(until: "READY=1")
          try await runTool("prlimit", ["--pid", "\(agent.id)", "--nofile=3:"])
          try await agent.stop()
          #expect(try await systemd.messages(until: "STOPPING=1").contains("STOPPING=1"))
        }
      }
    }

    @Test("The threads and descriptors of an agent do not depend on the loops that SwiftNIO would choose")
    func manyCores() async throws {
      try await Program.withAgent(variables: ["NIO_SINGLETON_GROUP_LOOP_COUNT": "64"]) { _, agent in
        try await agent.waitForLine(containing: "HTTP server started")
        let usage = try ResourceUsage(of: agent.id)
        #expect(usage.threads < 32 && usage.openFiles < 32)
      }
    }
  }
}
