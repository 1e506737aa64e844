import Foundation
import JoinTestKit
import Testing

@testable import ProgramTestKit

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
          #expect(try await machine.run("health").status == .code(0))
          #expect(try await machine.run("leave").status == .code(0))
          try await agent.process.expectExit(.code(0))
        }
        #expect(try await machine.run("members").errors.contains("no agent answers"))
      }
    }

    @Test("In the folder of an agent that has ended, they only name another one", arguments: [SIGKILL, SIGTERM])
    func endedAgent(signal: Int32) async throws {
      try await IsolatedMachine.with { machine in
        try machine.program.write("log-level: info\n", to: "test/test.yml")
        try await machine.withAgent("test", flags: ["--config", "test.yml"]) { try await $0.end(by: signal) }
        try await machine.withAgent("prod") { agent in
          let option = """
             delete dkron.data
              --data-dir \(machine.program.folder)/prod/dkron.data    # process \(agent.id)

            """
          let results = [
            try await machine.run("leave", "--config", "test.yml", in: "test"),
            try await machine.run("leave", in: "test"), try await machine.run("reload", in: "test"),
          ]
          for result in results {
            #expect(result.status == .code(69))
            #expect(result.errors.hasSuffix(option))
          }
          #expect(try await machine.run("doctor", in: "test").output.hasPrefix("problem: cannot choose an agent"))
          let named = try await machine.run("doctor", "--config", "test.yml", in: "test")
          #expect(named.output.contains("problem: this node is not in the cluster"), "\(named)")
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

    @Test("A named folder is never replaced, and an absolute data-dir in the file leads to no other agent")
    func noSearch() async throws {
      try await IsolatedMachine.with { machine in
        let file = try machine.program.write("data-dir: \(machine.program.folder)/gone\n", to: "named.yml")
        try await machine.withAgent("one") { _ in
          let results = [
            try await machine.run("members", "--data-dir", "dkron.data"),
            try await machine.run("members", variables: ["DKRON_DATA_DIR": "dkron.data"]),
            try await machine.run("members", "--config", file),
          ]
          for result in results { #expect(result.status == .code(69) && result.errors.contains("no agent ")) }
        }
      }
    }

    @Test(
      "An agent that has ended counts until the user deletes what the error names, and that is never another's data",
      arguments: [
        ("true", "dkron.data"), ("rm dkron.data/*", "dkron.data"),
        ("touch dkron.data/raft.db", "dkron.data/dkron.lock"),
      ])
    func remains(change: String, path: String) async throws {
      try await IsolatedMachine.with { machine in
        try await machine.withAgent("old", in: ".") { try await $0.end() }
        try await machine.shell(change)
        try await machine.withAgent("one") { _ in
          #expect(try await machine.run("leave").errors.contains(", delete \(path)\n"))
          try await machine.shell("rm -r \(path)")
          #expect(try await machine.run("members").output.contains("\none "))
        }
      }
    }

    @Test("A command is no agent, even with the argument agent")
    func command() async throws {
      try await IsolatedMachine.with { machine in
        try await machine.withAgent("one", in: ".", flags: ["--data-dir", "agent"]) { _ in
          try await machine.program.start(["members", "--watch", "--data-dir", "agent"], under: machine.entrance) {
            try await $0.waitForLine(containing: "alive")
            #expect(try await machine.run("health").status == .code(0))
          }
        }
      }
    }

    @Test("They list several agents, also one that hangs, and act on none")
    func severalAgents() async throws {
      try await IsolatedMachine.with { machine in
        try await machine.withAgent("one") { one in
          try await machine.withAgent("two", in: "it's two") { two in
            two.freeze()
            let result = try await machine.run("leave")
            #expect(result.status == .code(69))
            #expect(
              result.errors == """
                dkron: cannot choose an agent: this machine has 2 agents; if you mean one of these, add its option:
                  --data-dir \(machine.program.folder)/it\\'s\\ two/dkron.data    # process \(two.id)
                  --data-dir \(machine.program.folder)/one/dkron.data    # process \(one.id)

                """)
            #expect(try await machine.run("members", in: "one").output.contains("alive"))
          }
        }
      }
    }

    @Test("The agent creates its socket and its lock again", arguments: ["", "/dkron.sock", "/dkron.lock"])
    func removedFile(name: String) async throws {
      try await IsolatedMachine.with { machine in
        try await machine.withAgent("one") { agent in
          try await machine.shell("rm -r one/dkron.data\(name)")
          try await eventually("the lock", seen: { agent.process.errors }) {
            FileManager.default.fileExists(atPath: "\(machine.program.folder)/one/dkron.data/dkron.lock")
          }
          try await eventually("the agent answers") { try await machine.run("reload").status == .code(0) }
          #expect(try await machine.run("agent", "--membership", "stub", in: "one").status == .code(75))
        }
      }
    }

    @Test("The agent creates its socket as soon as its folder is writable")
    func writableFolder() async throws {
      try await IsolatedMachine.with { machine in
        try await machine.shell("mkdir one; mount --bind one one; mount -o remount,bind,ro one")
        try await machine.withAgent("one") { _ in
          #expect(try await machine.run("reload").errors.contains("cannot create its socket"))
          try await machine.shell("mount -o remount,bind,rw one")
          try await eventually("the agent takes commands") { try await machine.run("reload").status == .code(0) }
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

    static let others: [[String]] = [
      Program.isolated("--net", script: "ip link set lo up"),
      Program.isolated("--mount", script: "mkdir dkron.data; mount -t tmpfs none dkron.data"),
    ]

    @Test("An agent in another namespace counts, and they reach it", arguments: others)
    func otherAgent(wrapper: [String]) async throws {
      try await IsolatedMachine.with { machine in
        try await machine.withAgent("other", under: wrapper) { other in
          #expect(try await machine.run("members").output.contains("\nother "))
          try await machine.withAgent("own") { _ in
            let result = try await machine.run("leave")
            #expect(result.status == .code(69))
            let line = try #require(result.errors.split(separator: "\n").first { $0.hasSuffix("process \(other.id)") })
            let folder = String(line.split(separator: " ")[1])
            #expect(try await machine.run("members", "--data-dir", folder).output.contains("\nother "))
          }
        }
      }
    }

    @Test("doctor tests its own entries from its own network")
    func doctorBesideContainer() async throws {
      try await IsolatedMachine.with { machine in
        try await machine.withAgent("other", under: Self.others[0]) { _ in
          let result = try await machine.run("doctor")
          #expect(result.output.hasPrefix("settings: those of the running agent 'other'"))
          #expect(try await machine.run("doctor", "127.0.0.1:1").output.hasPrefix("settings: this command's own"))
        }
      }
    }

    @Test("Neither an agent of dkron-sidecar nor the scheduler counts")
    func otherPrograms() async throws {
      try await IsolatedMachine.with { machine in
        let sidecar = ["bash", "-c", #"exec -a dkron-sidecar "$@" --data-dir dkron.data"#, "bash"]
        let scheduler = machine.entrance + ["bash", "-c", "exec -a dkron sh -c 'echo ready; sleep 600; :' agent"]
        try await withProcess("env", scheduler) { scheduler in
          try await scheduler.waitForLine(containing: "ready")
          try await machine.withAgent("sidecar", under: sidecar) { _ in
            try await machine.withAgent("own") { _ in
              let result = try await machine.run("members")
              #expect(result.output.contains("\nown "), "\(result)")
            }
          }
        }
      }
    }

    @Test("They do not deny an agent that this user may not ask", .needs("setpriv"))
    func deniedAgent() async throws {
      try await IsolatedMachine.with { machine in
        func lastLineOfDoctor() async throws -> Substring? {
          try await machine.runAsStranger("doctor", "127.0.0.1:1").output.split(separator: "\n").last
        }
        try await machine.withAgent("root", in: ".") { _ in
          let result = try await machine.runAsStranger("members")
          #expect(result.status == .code(69) && result.errors.contains("closed to this user; run the command"))
          let line = try await lastLineOfDoctor()
          #expect(line?.hasPrefix("This user may not ask the running agent") == true)
        }
        try await machine.shell("rm -r dkron.data")
        let line = try await lastLineOfDoctor()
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
