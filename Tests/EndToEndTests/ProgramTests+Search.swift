import Foundation
import JoinTestKit
import Testing

extension ProgramTests {
  @Suite("Commands without a data-dir", .needsNetworkNamespaces)
  struct Search {
    @Test("They find the only agent from another folder, and name it on standard error")
    func onlyAgent() async throws {
      try await IsolatedMachine.with { machine in
        try await machine.withAgent("one") { agent in
          let result = try await machine.run("members", "--json")
          #expect(result.output.hasPrefix("[{"))
          #expect(result.output.contains(#""Name":"one""#))
          #expect(result.errors == "Using the agent with --data-dir \(machine.program.folder)/one/dkron.data\n")
          #expect(try await machine.run("members", in: "one").errors == "")
          #expect(try await machine.run("leave").status == .code(0))
          try await agent.expectExit(.code(0))
        }
        #expect(try await machine.run("members").errors.contains("no agent answers"))
      }
    }

    @Test("In the folder of an agent that has ended, they only name another one", arguments: [SIGKILL, SIGTERM])
    func endedAgent(signal: Int32) async throws {
      try await IsolatedMachine.with { machine in
        try machine.program.write("log-level: info\n", to: "test/test.yml")
        try await machine.withAgent("test", flags: ["--config", "test.yml"]) { agent in
          agent.send(signal)
          try await agent.waitForExit()
        }
        try await machine.withAgent("prod") { agent in
          let option = "\n  --data-dir \(machine.program.folder)/prod/dkron.data    # process \(agent.id)\n"
          let results = [
            try await machine.run("leave", "--config", "test.yml", in: "test"),
            try await machine.run("leave", in: "test"), try await machine.run("reload", in: "test"),
          ]
          for result in results {
            #expect(result.status == .code(69))
            #expect(result.errors.hasSuffix(option))
          }
          #expect(try await machine.run("doctor", in: "test").output.hasPrefix("problem: cannot choose an agent"))
          #expect(try await machine.run("health", in: "prod").status == .code(0))
        }
      }
    }

    @Test(
      "With --config, they take only the agent that runs with that file",
      arguments: [
        (["--config", "a b.yml"], "one/a b.yml"), (["-config=a.yml"], "one/a.yml"),
        (["--log-level=info --config ../a.yml"], "a.yml"), ([], "one/config/dkron.yml"), ([], ".dkron/dkron.yaml"),
      ])
    func configFile(flags: [String], file: String) async throws {
      try await IsolatedMachine.with { machine in
        for name in [file, "two/two.yml", "unused.yml"] { try machine.program.write("log-level: info\n", to: name) }
        try await machine.withAgent("one", flags: flags) { _ in
          let refused = try await machine.run("members", "--config", "unused.yml")
          #expect(refused.status == .code(69))
          #expect(refused.errors.contains("\n  --data-dir \(machine.program.folder)/one/dkron.data "))
          try await machine.withAgent("two", flags: ["--config", "two.yml"]) { _ in
            let result = try await machine.run("members", "--config", file)
            #expect(result.output.contains("\none "), "\(result)")
          }
        }
      }
    }

    @Test("They fall back to the service, but not beside the socket of a crashed agent", arguments: [SIGKILL, SIGTERM])
    func service(signal: Int32) async throws {
      try await IsolatedMachine.with { machine in
        let script = "mount -t tmpfs none /var/lib; mkdir /var/lib/dkron; ln -s /var/lib/dkron service/dkron.data"
        try machine.program.write("log-level: info\n", to: "service/unused.yml")
        try await runTool("env", machine.entrance + ["sh", "-ec", script])
        try await machine.withAgent("test") { agent in
          agent.send(signal)
          try await agent.waitForExit()
        }
        try await machine.withAgent("service") { _ in
          let result = try await machine.run("members", "--config", "../service/unused.yml", in: "test")
          #expect(result.output.contains("\nservice ") == (signal == SIGTERM), "\(result)")
        }
      }
    }

    @Test("health never searches, and no command does if a flag, a variable or the file names a folder")
    func noSearch() async throws {
      try await IsolatedMachine.with { machine in
        let file = try machine.program.write("data-dir: \(machine.program.folder)/gone\n", to: "named.yml")
        try await machine.withAgent("one") { _ in
          let results = [
            try await machine.run("health"), try await machine.run("members", "--data-dir", "dkron.data"),
            try await machine.run("members", variables: ["DKRON_DATA_DIR": "dkron.data"]),
            try await machine.run("members", "--config", file),
          ]
          for result in results { #expect(result.status == .code(69) && result.errors.contains("no agent answers")) }
        }
      }
    }

    @Test("They list several agents, also one that hangs, and act on none")
    func severalAgents() async throws {
      try await IsolatedMachine.with { machine in
        try await machine.withAgent("one") { one in
          try await machine.withAgent("two", in: "it's two") { two in
            two.send(SIGSTOP)
            defer { two.send(SIGCONT) }
            let result = try await machine.run("leave")
            #expect(result.status == .code(69))
            #expect(
              result.errors == """
                dkron: cannot choose an agent: 2 are running; if you mean one of these, add its option:
                  --data-dir \(machine.program.folder)/it\\'s\\ two/dkron.data    # process \(two.id)
                  --data-dir \(machine.program.folder)/one/dkron.data    # process \(one.id)

                """)
            #expect(try await machine.run("members", in: "one").output.contains("alive"))
          }
        }
      }
    }

    @Test("They say that an agent has lost its folder")
    func removedFolder() async throws {
      try await IsolatedMachine.with { machine in
        try await machine.withAgent("one") { agent in
          try FileManager.default.removeItem(atPath: "\(machine.program.folder)/one/dkron.data")
          let result = try await machine.run("members", in: "one")
          #expect(result.status == .code(69) && result.errors.contains("removed; stop it with 'kill \(agent.id)'"))
        }
      }
    }

    @Test("doctor finds the only agent unless it is given the name of a node, and lists several")
    func doctor() async throws {
      try await IsolatedMachine.with { machine in
        try await machine.withAgent("one") { _ in
          #expect(try await machine.run("doctor").output.hasPrefix("settings: those of the running agent 'one'"))
          let named = try await machine.run("doctor", "--node-name", "new")
          #expect(named.output.hasPrefix("settings: this command's own"), "\(named)")
          try await machine.withAgent("two") { _ in
            // It can still test its own entries.
            let own = try await machine.run("doctor", "--membership", "stub", "--bind-addr", "127.0.0.1", "127.0.0.1")
            #expect(own.status == .code(0) && own.output.contains("note: no running agent was examined"), "\(own)")
            let result = try await machine.run("doctor")
            #expect(
              result.status == .code(1) && result.output.hasPrefix("problem: cannot choose an agent"), "\(result)")
            #expect(!result.output.contains("entries") && !result.output.contains("Not checked"), "\(result)")
          }
        }
      }
    }

    static let strangers: [[String]] = [
      Program.isolated("--net", script: "ip link set lo up"), Program.isolated("--mount", script: ""),
      ["bash", "-c", #"exec -a dkron-sidecar "$@" --data-dir dkron.data"#, "bash"],
    ]

    @Test("They do not find an agent in another namespace, or one of dkron-sidecar", arguments: strangers)
    func stranger(wrapper: [String]) async throws {
      try await IsolatedMachine.with { machine in
        try await machine.withAgent("stranger", under: wrapper) { _ in
          try await machine.withAgent("own") { _ in
            let result = try await machine.run("members")
            #expect(result.output.contains("\nown "), "\(result)")
          }
        }
      }
    }

    @Test("They do not find the agent of another user", .needs("setpriv"))
    func otherUser() async throws {
      try await IsolatedMachine.with { machine in
        // The capability lets that user reach the program and its folder.
        let wrapper = ["setpriv", "--reuid=65534", "--inh-caps=+dac_override", "--ambient-caps=+dac_override"]
        try await machine.withAgent("other", under: wrapper) { _ in
          let result = try await machine.run("members")
          #expect(result.errors.contains("no agent answers"), "\(result)")
          #expect(result.errors.contains("another user runs one"))
          let named = try await machine.run("members", "--data-dir", "stopped")
          #expect(named.errors.contains("no agent answers at stopped/dkron.sock; start one"), "\(named)")
        }
      }
    }

    @Test("doctor says in its last line that it may not ask the agent of another user", .needs("setpriv"))
    func deniedDoctor() async throws {
      try await IsolatedMachine.with { machine in
        let user = ["setpriv", "--reuid=65534", "--inh-caps=+dac_override", "--ambient-caps=+dac_override"]
        func lastLine() async throws -> Substring? {
          try await machine.program.run(["doctor", "127.0.0.1:1"], under: machine.entrance + user).output
            .split(separator: "\n").last
        }
        try await machine.withAgent("root") { _ in
          let line = try await lastLine()
          #expect(line?.hasPrefix("This user may not ask the running agent") == true)
        }
        let line = try await lastLine()
        #expect(line?.contains("may not ask") == false)
      }
    }

    @Test(
      "They find an agent whose folder is read-only, or has a path that is too long for a socket",
      arguments: ["read-only", String(repeating: "long", count: 30)])
    func unusualFolder(_ folder: String) async throws {
      try await IsolatedMachine.with { machine in
        let script = "mount --bind read-only read-only; mount -o remount,bind,ro read-only"
        try machine.program.write("", to: "read-only/file")
        try await runTool("env", machine.entrance + ["sh", "-ec", script])
        try await machine.withAgent("one", in: folder) { _ in
          let result = try await machine.run("members")
          #expect(result.output.contains("\none "), "\(result)")
        }
      }
    }

    @Test("They find the agent of this folder if its dkron.data is read-only, and the service is stopped")
    func readOnlyBesideService() async throws {
      try await IsolatedMachine.with { machine in
        let script = """
          mount -t tmpfs none /var/lib; mkdir -p /var/lib/dkron one/dkron.data
          mount --bind one one; mount -o remount,bind,ro one
          """
        try await runTool("env", machine.entrance + ["sh", "-ec", script])
        try await machine.withAgent("one") { _ in
          let result = try await machine.run("members", in: "one")
          #expect(result.output.contains("\none "), "\(result)")
        }
      }
    }
  }
}
