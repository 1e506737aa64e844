import Foundation
import JoinTestKit
import Testing

extension ProgramTests {
  /// `AgentChoiceTests` has the rule. These tests check that the commands collect its facts, and follow it.
  @Suite("Commands beside the service", .needsNetworkNamespaces, .needs("setpriv"))
  struct WrongAgent {
    private static let packagedFile = "/etc/dkron/dkron.yml"
    private static let serviceLine = "Using the agent 'prod' with --data-dir /var/lib/dkron\n"
    private static let changes = [
      ["leave"], ["reload"], ["join", "127.0.0.1:1"], ["force-leave", "old"], ["keys", "install", Release.firstKey],
      ["keys", "use", Release.firstKey], ["keys", "remove", Release.firstKey],
    ]

    private func expectRefusal(_ result: ProcessResult, sourceLocation: SourceLocation = #_sourceLocation) {
      #expect(result.status == .code(69), "\(result)", sourceLocation: sourceLocation)
      #expect(
        result.errors.contains("\n  --data-dir /var/lib/dkron    # the service\n"), sourceLocation: sourceLocation)
    }

    @Test("Each command that changes something names the node on standard error")
    func namesNode() async throws {
      try await IsolatedMachine.with { machine in
        try await machine.withService { service in
          for command in Self.changes.dropFirst() {
            let result = try await machine.program.run(command, under: machine.entrance)
            #expect(result.errors.hasPrefix(Self.serviceLine), "\(command): \(result)")
          }
          let result = try await machine.run("leave")
          #expect(result.errors == Self.serviceLine)
          #expect(result.output == "The agent has left the cluster and stopped.\n")
          try await service.expectExit(.code(0))
        }
      }
    }

    @Test("Beside the data of an agent that has ended, only commands that read take the service")
    func endedAgent() async throws {
      try await IsolatedMachine.with { machine in
        try await machine.withService { _ in
          try await machine.withAgent("trial") { try await $0.stop() }
          for command in Self.changes + [["leave", "--config", Self.packagedFile]] {
            expectRefusal(try await machine.program.run(command, under: machine.entrance + ["env", "-C", "trial"]))
          }
          #expect(try await machine.run("members", in: "trial").output.contains("\nprod "))
          #expect(try await machine.run("health", in: "trial").status == .code(0))
          let keys = try await machine.run("keys", "list", in: "trial")
          #expect(try await keys.errors == machine.run("keys", "list", "--data-dir", "/var/lib/dkron").errors)
        }
      }
    }

    @Test("The scheduler's dkron.data points to no other agent")
    func schedulerFolder() async throws {
      try await IsolatedMachine.with { machine in
        try machine.program.write("", to: "dkron.data/raft/raft.db")
        try await machine.withService { _ in
          let result = try await machine.run("reload")
          #expect(result.status == .code(0) && result.errors == Self.serviceLine, "\(result)")
        }
      }
    }

    @Test("A named folder is never replaced, even if it is spelled like the default", arguments: ["leave", "health"])
    func namedFolder(command: String) async throws {
      try await IsolatedMachine.with { machine in
        try await machine.withService { _ in
          let results = [
            try await machine.run(command, "--data-dir", "dkron.data"),
            try await machine.run(command, variables: ["DKRON_DATA_DIR": "dkron.data"]),
          ]
          for result in results { #expect(result.errors.contains("no agent answers at dkron.data/"), "\(result)") }
          #expect(try await machine.isServiceRunning)
        }
      }
    }

    @Test(
      "An empty flag changes nothing, even if a default file names the folder", arguments: ["--data-dir", "--config"])
    func emptyFlag(flag: String) async throws {
      try await IsolatedMachine.with { machine in
        try await machine.withService { _ in
          for value in ["", #""""#] { expectRefusal(try await machine.run("leave", flag, value)) }
          #expect(try await machine.run("members", flag, "").output.contains("\nprod "))
          let script = "echo 'data-dir: /var/lib/dkron' >\(Self.packagedFile)"
          try await runTool("env", machine.entrance + ["sh", "-ec", script])
          expectRefusal(try await machine.run("leave", flag, ""))
          #expect(try await machine.run("reload").status == .code(0))
        }
      }
    }

    @Test("Another agent of this user is a reason to refuse, even if its folder was removed")
    func otherAgent() async throws {
      try await IsolatedMachine.with { machine in
        try await machine.withService { _ in
          try await machine.withAgent("trial") { trial in
            let result = try await machine.run("leave")
            expectRefusal(result)
            #expect(result.errors.hasSuffix("/trial/dkron.data    # process \(trial.id)\n"))
            // Both run with the packaged file.
            expectRefusal(try await machine.run("leave", "--config", Self.packagedFile))
            try FileManager.default.removeItem(atPath: "\(machine.program.folder)/trial")
            expectRefusal(try await machine.run("leave"))
          }
        }
      }
    }

    @Test("An agent that cannot write to its data-dir is a reason to refuse, too")
    func agentWithoutFolder() async throws {
      try await IsolatedMachine.with { machine in
        try await machine.withService { _ in
          let folder = try machine.program.write("", to: "file") + "/data"
          let arguments = ["agent", "--membership", "stub", "--bind-addr", "127.0.0.1", "--data-dir", folder]
          try await machine.program.start(arguments, under: machine.entrance) { agent in
            try await eventually("the agent answers", seen: { agent.errors }) {
              try await machine.run("health", "--data-dir", folder).status == .code(0)
            }
            expectRefusal(try await machine.run("reload"))
          }
        }
      }
    }

    @Test("A default file with a relative data-dir does not lead to the service, which has another file")
    func defaultFile() async throws {
      try await IsolatedMachine.with { machine in
        let file = try machine.program.write("log-level: info\n", to: "prod.yml")
        try await machine.withService(flags: ["--config", file]) { _ in
          try await runTool("env", machine.entrance + ["rm", Self.packagedFile])
          try machine.program.write("data-dir: data\n", to: "config/dkron.yml")
          for command in ["leave", "members"] { expectRefusal(try await machine.run(command)) }
        }
      }
    }

    @Test("The user of the service reaches it beside a dkron.data that this user may not open")
    func closedFolder() async throws {
      try await IsolatedMachine.with { machine in
        try await machine.withService { _ in
          try await machine.withAgent("trial") { _ in
            // The program may be in a folder that only root can enter.
            let script = "chmod 755 . trial; install -m 755 \"$1\" /var/lib/program"
            try await runTool("env", machine.entrance + ["sh", "-ec", script, "sh", Program.binary()])
            let program = Program(folder: machine.program.folder, otherBinary: "/var/lib/program")
            let user = machine.entrance + ["env", "-C", "trial", "setpriv", "--reuid=65534"]
            let result = try await program.run(["members"], under: user)
            #expect(result.output.contains("\nprod "), "\(result)")
            expectRefusal(try await program.run(["reload"], under: user))
          }
        }
      }
    }

    @Test("--config takes the agent that runs with that file")
    func configFile() async throws {
      try await IsolatedMachine.with { machine in
        let file = try machine.program.write("log-level: info\n", to: "trial.yml")
        try await machine.withService { _ in
          try await machine.withAgent("trial", flags: ["--config", file]) { trial in
            #expect(try await machine.run("reload", "--config", Self.packagedFile).errors == Self.serviceLine)
            #expect(try await machine.run("members", "--config", file).output.contains("\ntrial "))
            #expect(try await machine.run("leave", "--config", file).errors.hasPrefix("Using the agent 'trial' "))
            try await trial.expectExit(.code(0))
          }
          expectRefusal(try await machine.run("leave", "--config", file))
        }
      }
    }

    @Test("The packaged file counts as that of the service only if its process cannot be seen")
    func unknownFile() async throws {
      try await IsolatedMachine.with { machine in
        let file = try machine.program.write("log-level: info\n", to: "other.yml")
        try await machine.withService(flags: ["--config", file]) { _ in
          expectRefusal(try await machine.run("reload", "--config", Self.packagedFile))
          #expect(try await machine.run("reload", "--config", file).errors == Self.serviceLine)
          let blind = machine.entrance + ["unshare", "--pid", "--fork", "--mount-proc"]
          let result = try await machine.program.run(["reload", "--config", Self.packagedFile], under: blind)
          #expect(result.errors == Self.serviceLine)
          expectRefusal(try await machine.program.run(["reload", "--config", file], under: blind))
        }
      }
    }

    @Test("A relative data-dir in the file does not lead to the agent of the current folder, which has another file")
    func relativeFolder() async throws {
      try await IsolatedMachine.with { machine in
        for name in ["prod", "trial"] { try machine.program.write("data-dir: ./dkron.data\n", to: "\(name)/agent.yml") }
        try await machine.withAgent("prod", flags: ["--config", "agent.yml"]) { _ in
          try await machine.withAgent("trial", flags: ["--config", "agent.yml"]) { trial in
            let result = try await machine.run("leave", "--config", "../trial/agent.yml", in: "prod")
            #expect(result.errors.hasPrefix("Using the agent 'trial' "), "\(result)")
            try await trial.expectExit(.code(0))
          }
          #expect(try await machine.run("leave", "--config", "../trial/agent.yml", in: "prod").status == .code(69))
          #expect(try await machine.run("health", in: "prod").status == .code(0))
        }
      }
    }
  }
}
