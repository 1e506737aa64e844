import Foundation
import JoinTestKit
import Testing

@testable import ProgramTestKit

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

    private static let readings = [["health"], ["members"], ["join-status"], ["monitor"], ["keys", "list"]]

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
          try await service.process.expectExit(.code(0))
        }
      }
    }

    @Test("Beside the data of an agent that has ended, no command takes the service unless it names it")
    func endedAgent() async throws {
      try await IsolatedMachine.with { machine in
        try await machine.withService { _ in
          try await machine.withAgent("trial") { try await $0.end() }
          for command in Self.changes + Self.readings {
            expectRefusal(try await machine.program.run(command, under: machine.entrance + ["env", "-C", "trial"]))
          }
          #expect(
            try await machine.run("reload", "--config", Self.packagedFile, in: "trial").errors == Self.serviceLine)
        }
      }
    }

    @Test("A service that is down counts", arguments: [SIGKILL, SIGTERM])
    func serviceDown(signal: Int32) async throws {
      try await IsolatedMachine.with { machine in
        try await machine.withService { try await $0.end(by: signal) }
        #expect(try await machine.run("health").errors.contains("sudo systemctl start dkron"))
        try await machine.withAgent("trial") { _ in
          for flags in [[], ["--config", Self.packagedFile]] {
            let result = try await machine.program.run(
              ["keys", "install", Release.firstKey] + flags, under: machine.entrance)
            #expect(result.status == .code(69) && result.errors.contains(", delete /var/lib/dkron\n"), "\(result)")
          }
        }
      }
    }

    @Test("An agent that is down counts even if a mistake in its file hides its data-dir")
    func brokenFile() async throws {
      try await IsolatedMachine.with { machine in
        try machine.program.write("data-dir: \(machine.program.folder)/state\n", to: "config/dkron.yml")
        try await machine.withAgent("prod", in: ".") { try await $0.end() }
        try await machine.withAgent("trial") { _ in
          try await machine.shell("echo 'tags: [' >>config/dkron.yml")
          let result = try await machine.run("leave")
          #expect(result.status == .code(69) && result.errors.contains("dkron.yml hides its data-dir"), "\(result)")
          #expect(try await machine.run("health", in: "trial").status == .code(0))
        }
      }
    }

    @Test("A command that doctor or the log suggests reaches the agent that it is about")
    func suggestion() async throws {
      try await IsolatedMachine.with { machine in
        let file = try machine.program.write("log-level: info\n", to: "second.yml")
        try await machine.withService { _ in
          try await machine.withAgent("second", flags: ["--config", file, "--data-dir", "data"]) { _ in
            try machine.program.write("tags: {role: new}\n", to: "second.yml")
            let report = try await machine.run("doctor", "--data-dir", "second/data").output
            let words = try #require(report.firstMatch(of: /'dkron (reload[^']*)'/)).1.split(separator: " ")
            let result = try await machine.program.run(words.map(String.init), under: machine.entrance)
            #expect(result.errors.hasPrefix("Using the agent 'second' "), "\(result)")
          }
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

    @Test("An empty flag or variable is an error", arguments: ["leave", "health", "doctor"], ["", #""""#])
    func emptyName(command: String, value: String) async throws {
      try await IsolatedMachine.with { machine in
        try await machine.withAgent("one", in: ".") { _ in
          let results = [
            try await machine.run(command, "--data-dir", value), try await machine.run(command, "--config", value),
            try await machine.run(command, variables: ["DKRON_DATA_DIR": value]),
          ]
          for result in results {
            #expect(result.status == .code(command == "doctor" ? 1 : 78), "\(result)")
            #expect((result.errors + result.output).contains(" is empty"))
          }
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

    @Test("Root's commands do not pick another user's agent, wherever they find it", arguments: [".", "other"])
    func foreignAgent(folder: String) async throws {
      try await IsolatedMachine.with { machine in
        let file = try machine.program.write("log-level: info\n", to: "other.yml")
        try await machine.withAgent("other", flags: ["--config", file], under: IsolatedMachine.otherUser) { _ in
          for command in Self.changes + Self.readings + [["health", "--config", file]] {
            let result = try await machine.program.run(command, under: machine.entrance + ["env", "-C", folder])
            #expect(result.status == .code(69) && result.errors.contains("belongs to another user"), "\(result)")
          }
          #expect(try await machine.run("doctor", in: folder).output.hasPrefix("problem: cannot choose an agent"))
          let refusal = try await machine.run("health", in: folder).errors
          let path = String(try #require(refusal.firstMatch(of: /--data-dir (\S+) .*, of another user\n/)).1)
          #expect(try await machine.run("health", "--data-dir", path, in: folder).status == .code(0))
          #expect(try await machine.run("health", in: folder, variables: ["DKRON_DATA_DIR": path]).status == .code(0))
        }
      }
    }

    @Test("Root's commands do not pick another user's agent at its abstract socket")
    func foreignAgentWithoutFolder() async throws {
      try await IsolatedMachine.with { machine in
        try await machine.shell("mkdir other; mount --bind other other; mount -o remount,bind,ro other")
        try await machine.withAgent("other", under: IsolatedMachine.otherUser) { _ in
          let result = try await machine.run("health", in: "other")
          #expect(result.status == .code(69) && result.errors.contains("belongs to another user"), "\(result)")
        }
      }
    }

    @Test("Another user's agent is a reason to refuse, since sudo may mean it")
    func foreignAgentBesideService() async throws {
      try await IsolatedMachine.with { machine in
        try await machine.withService { _ in
          try await machine.withAgent("trial", flags: ["--data-dir", "state"], under: IsolatedMachine.otherUser) { _ in
            expectRefusal(try await machine.run("leave", in: "trial"))
          }
        }
      }
    }

    @Test("Root reaches the service from its own folder, and in the data-dir of its file")
    func serviceOfAnotherUser() async throws {
      try await IsolatedMachine.with { machine in
        try await machine.withService(flags: ["--data-dir", "/var/lib/dkron/own"]) { _ in
          try await machine.shell("echo 'data-dir: /var/lib/dkron/own' >\(Self.packagedFile)")
          #expect(try await machine.run("health").status == .code(0))
        }
        try await machine.withService { _ in
          let result = try await machine.run("health", in: "/var/lib/dkron")
          #expect(result.status == .code(0), "\(result)")
        }
      }
    }

    @Test("An agent that cannot write to its data-dir is a reason to refuse, too")
    func agentWithoutFolder() async throws {
      try await IsolatedMachine.with { machine in
        try await machine.withService { _ in
          let folder = try machine.program.write("", to: "file") + "/data"
          try await machine.withAgent("trial", flags: ["--data-dir", folder]) { _ in
            expectRefusal(try await machine.run("reload"))
          }
        }
      }
    }

    @Test("The data-dir of a file in a default place names nobody")
    func defaultFile() async throws {
      try await IsolatedMachine.with { machine in
        let file = try machine.program.write("log-level: info\n", to: "trial.yml")
        try await machine.withService { _ in
          try await machine.shell("echo 'data-dir: /var/lib/dkron' >\(Self.packagedFile)")
          try await machine.withAgent("trial", flags: ["--config", file]) { _ in
            expectRefusal(try await machine.run("leave"))
            #expect(try await machine.run("leave", in: "trial").errors.hasPrefix("Using the agent 'trial' "))
          }
        }
      }
    }

    @Test("A user who may not ask the service is told so")
    func closedFolder() async throws {
      try await IsolatedMachine.with { machine in
        try await machine.withService { _ in
          for flag in ["--json", "--config=\(Self.packagedFile)"] {
            let result = try await machine.runAsStranger("members", flag)
            #expect(result.errors.contains("permission denied for /var/lib/dkron/dkron.sock; run the"), "\(result)")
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
            try await trial.process.expectExit(.code(0))
          }
          for command in ["leave", "health"] { expectRefusal(try await machine.run(command, "--config", file)) }
          let both = try await machine.run("leave", "--config", file, variables: ["DKRON_DATA_DIR": "/var/lib/dkron"])
          #expect(both.status == .code(69) && both.errors.contains("named data-dir does not run with"))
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
            try await trial.process.expectExit(.code(0))
          }
          #expect(try await machine.run("leave", "--config", "../trial/agent.yml", in: "prod").status == .code(69))
          #expect(try await machine.run("health", in: "prod").status == .code(0))
        }
      }
    }
  }
}
