import Foundation
import JoinTestKit
import Testing

@testable import ProgramTestKit

extension ProgramTests {
  @Suite("Too few descriptors or threads", .needsNetworkNamespaces, .needs("curl", "python3"))
  struct Shortages {
    @Test("Below the minimum, an agent exits with 75 and the remedy", arguments: ProcessLimit.allCases)
    func belowMinimum(_ limit: ProcessLimit) async throws {
      // The loader of the program needs a descriptor too.
      for value in [limit == .descriptors ? 4 : 1, limit.minimum - 1] {
        try await Program.with { program in
          try await program.withAgent(under: limit.wrapper(value)) { agent in
            try await agent.expectExit(.code(75))
            #expect(agent.errors.contains(limit.cause) && agent.errors.contains(limit.remedy))
            #expect(agent.errors.contains("from \(value) to at least \(limit.minimum)"))
          }
        }
      }
    }

    @Test("A command that looks up entries needs as many threads as an agent", arguments: ["discover", "doctor"])
    func lookingCommand(_ command: String) async throws {
      let minimum = ProcessLimit.threads.minimum
      let isolated = Program.isolated("--net", script: "ip link set lo up") + ProcessLimit.threads.wrapper(minimum - 1)
      let result = try await Program.with { try await $0.run([command, "127.0.0.1"], under: isolated) }
      #expect(result.status == .code(75) && result.errors.contains("to at least \(minimum)"), "\(result)")
    }

    @Test("The minimum of descriptors is also enough with some that the shell has left open")
    func inheritedDescriptors() async throws {
      let wrapper = ["sh", "-c", #"exec "$@" 7</dev/null 8</dev/null"#, "sh"] + ProcessLimit.descriptors.wrapper(256)
      let result = try await Program.with { try await $0.run(["version"], under: wrapper) }
      #expect(result.status == .code(0), "\(result)")
    }

    @Test("At the minimum, an agent starts, joins, answers and stops", arguments: ProcessLimit.allCases)
    func atMinimum(_ limit: ProcessLimit) async throws {
      try await NetworkNamespaces.with("me", "seed") { network in
        try await GossipAgent.run(on: network["seed"]) { seed in
          let flags = ["--retry-join", "exec=echo \(seed.host.address)", "--retry-join", "localhost:1"]
          try await GossipAgent.run(on: network["me"], flags, under: limit.wrapper(limit.minimum)) { agent in
            try await agent.waitFor("seed", "alive")
            #expect(try await agent.get("/health").status == 200)
            try await agent.process.stop()
            try await seed.waitFor("me", "left")
          }
        }
      }
    }

    @Test("If other processes have taken the threads, an agent and a command exit with 75")
    func takenThreads() async throws {
      let wrapper = ProcessLimit.threads.wrapper(ProcessLimit.threads.minimum)
      let script = "for _ in $(seq 30); do sleep 600 & done; echo taken; wait"
      try await withProcess(wrapper[0], wrapper.dropFirst() + ["bash", "-c", script]) { others in
        try await others.waitForLine(containing: "taken")
        for command in ["agent", "members"] {
          let isolated = Program.isolated("--net", script: "ip link set lo up") + wrapper
          let result = try await Program.with { try await $0.run([command], under: isolated) }
          #expect(result.status == .code(75) && result.errors.contains("or end what else uses it"), "\(result)")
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
        import http.server
        class Hosts(http.server.BaseHTTPRequestHandler):
            protocol_version = "HTTP/1.1"
            def do_GET(self):
                self.wfile.write(b"HTTP/1.1 200 OK\\r\\nContent-Length: 8\\r\\n\\r\\n10.0.0.1")
        http.server.ThreadingHTTPServer.request_queue_size = 256
        server = http.server.ThreadingHTTPServer(("", 80), Hosts)
        print("serving", flush=True)
        server.serve_forever()
        """
      try await NetworkNamespaces.with("me") { network in
        try await withProcess("python3", ["-c", script], on: network["me"]) { server in
          try await server.waitForLine(containing: "serving")
          let count = ProcessLimit.descriptors.minimum + 40
          let entries = (0..<count).map { "provider=http url=http://127.0.\($0 / 200).\($0 % 200 + 1)/" }
          let limit = ProcessLimit.descriptors.wrapper(ProcessLimit.descriptors.minimum)
          let result = try await Program.with {
            try await $0.run(["discover"] + entries, under: limit, on: network["me"])
          }
          #expect(result.status == .code(0) && !result.errors.contains("failed"), "\(result)")
        }
      }
    }

    @Test("With few threads and a hundred files that hang, the agent logs its attempts, and stops")
    func hangingFiles() async throws {
      try await Program.with { program in
        for number in 1...100 { try #require(mkfifo("\(program.folder)/\(number)", 0o600) == 0) }
        let flags = (1...100).flatMap { ["--retry-join", "provider=file file=./\($0) timeout=1s"] }
        let wrapper = ProcessLimit.threads.wrapper(ProcessLimit.threads.minimum)
        try await program.withAgent(flags + ["--retry-interval", "1s"], under: wrapper) {
          try await $0.waitForLine(containing: "join failed attempt=2 ")
          try await $0.stop()
        }
      }
    }

    @Test("The threads and descriptors of an agent do not depend on the loops that SwiftNIO would choose")
    func manyCores() async throws {
      try await Program.withAgent(variables: ["NIO_SINGLETON_GROUP_LOOP_COUNT": "64"]) { _, agent in
        try await agent.waitForLine(containing: "HTTP server started")
        let usage = try ResourceUsage(of: agent.id)
        #expect(usage.threads < 64 && usage.openFiles < 32)
      }
    }
  }
}
