import Foundation
import JoinPrimitives
import JoinTestKit
import PeerGossip
import Testing

@testable import ProgramTestKit

extension ProgramTests {
  @Suite("dkron keys", .needsSerf)
  struct Keys {
    private static func newKey(of program: Program) async throws -> String {
      let key = try await program.run("keygen").output.trimmingCharacters(in: .whitespacesAndNewlines)
      try program.write(key, to: "\(try GossipKey(Secret(key)).id).key")
      return key
    }

    /// Runs an agent and a Serf agent with one key in one cluster, for as long as `body` runs.
    private static func withMixedCluster(
      _ body: @Sendable (Program, SerfAgent, ChildProcess, _ oldKey: String) async throws -> Void
    ) async throws {
      try await Program.with { program in
        let key = try await newKey(of: program)
        let serf = try SerfAgent("serf", options: ["-encrypt=\(key)"])
        try await serf.run { process in
          let port = try FreePort.find()
          let flags = [
            "--membership", "gossip", "--profile", "local", "--bind-addr", "\(ownAddress):\(port)", "--encrypt", key,
            "--retry-join", "\(serf.seed.endpoint)",
          ]
          try await program.withAgent(flags) { agent in
            try await agent.expectFirstAttempt(joins: "serf")
            try await serf.waitFor("me", "alive")
            try await body(program, serf, process, key)
            try await agent.stop()
            #expect(!agent.errors.contains(key))
          }
        }
      }
    }

    @Test("The commands change the key of a mixed cluster, and show the answer of each member but no key")
    func rotation() async throws {
      try await Self.withMixedCluster { program, serf, _, oldKey in
        let newKey = try await Self.newKey(of: program)
        let (old, new) = (try GossipKey(Secret(oldKey)).id, try GossipKey(Secret(newKey)).id)
        let flag = "--data-dir \(program.folder)/data"
        let steps: [(arguments: [String], output: String, errors: String)] = [
          (["list"], "NAME  KEYS\nme    \(old)\nserf  \(old)\n", ""),
          (
            ["install", "@file:\(program.folder)/\(new).key"], "NAME  RESULT\nme    installed\nserf  installed\n",
            "hint: to encrypt with the new key, run 'dkron keys use \(new) \(flag)'\n"
          ),
          (
            ["list"], "NAME  KEYS\nme    \(old), \(new)\nserf  \(old), \(new)\n",
            "hint: if \(new) is the new key, run 'dkron keys use \(new) \(flag)'; if it is an old one, run "
              + "'dkron keys remove \(new) \(flag)'\n"
          ),
          (
            ["use", new], "NAME  RESULT\nme    in use\nserf  in use\n",
            "hint: to remove the old key, run 'dkron keys remove \(old) \(flag)'\n"
          ),
          (
            ["remove", old], "NAME  RESULT\nme    removed\nserf  removed\n",
            "hint: to finish, set encrypt to the new key on all nodes; running agents need no restart\n"
          ),
          (["list"], "NAME  KEYS\nme    \(new)\nserf  \(new)\n", ""),
        ]
        for (arguments, output, errors) in steps {
          let result = try await program.run(["keys"] + arguments + ["--data-dir", "data"])
          let node = arguments == ["list"] ? "" : "Using the agent 'me' with --data-dir data\n"
          #expect(result == (.code(0), output, node + errors), "\(arguments)")
        }
        #expect(try await serf.command("keys", "-list").output.contains("\(newKey)  [2/2]"))
      }
    }

    @Test("If the agent runs under sudo, the command for the next step has sudo too", .needsNetworkNamespaces)
    func underSudo() async throws {
      try await NetworkNamespaces.with("me") { network in
        try await Program.with { program in
          let (old, new) = (try await Self.newKey(of: program), try await Self.newKey(of: program))
          try await GossipAgent.run(
            of: program, on: network["me"], ["--encrypt", old], variables: ["SUDO_USER": "kim"]
          ) { _ in
            let result = try await program.run(["keys", "install", new, "--data-dir", "data"])
            #expect(result.errors.contains("run 'sudo dkron keys use ") == (geteuid() == 0), "\(result)")
          }
        }
      }
    }

    @Test("A change that would cut off members changes nothing, and with --force, each member decides")
    func protection() async throws {
      try await Self.withMixedCluster { program, _, _, oldKey in
        let newKey = try await Self.newKey(of: program)
        func keys(_ arguments: String...) async throws -> ProcessResult {
          try await program.run(["keys"] + arguments + ["--data-dir", "data"])
        }
        let early = try await keys("use", newKey)
        #expect(early.status == .code(69) && early.errors.contains("the key is not installed on me, serf; run"))
        #expect(try await keys("remove", oldKey).errors.contains("the key still encrypts on me, serf; if it is"))
        let unknown = try await keys("remove", "0123abcd")
        #expect(unknown.status == .code(78) && unknown.errors.contains("no member has a key with this ID"))
        let forced = try await keys("use", "--force", newKey)
        #expect(forced.status == .code(69))
        #expect(forced.output.contains("me    failed: the key is unknown; install it first\n"))
      }
    }

    @Test("If a member has failed, the new key comes with a warning that names it")
    func failedMember() async throws {
      try await Self.withMixedCluster { program, _, process, _ in
        process.send(SIGKILL)
        try await eventually("serf has failed", within: Program.convergence) {
          try await program.ask("members").output.contains("failed")
        }
        let newKey = try await Self.newKey(of: program)
        for action in ["install", "use"] {
          let result = try await program.run("keys", action, newKey, "--data-dir", "data")
          #expect(result.status == .code(0))
          #expect(result.errors.contains("failed members do not use the key yet: serf;") == (action == "use"))
        }
      }
    }

    @Test("doctor asks for a restart only while the agent does not use the key in its file", .needsNetworkNamespaces)
    func keyInFile() async throws {
      try await NetworkNamespaces.with("me") { network in
        try await Program.with { program in
          let (old, new) = (try await Self.newKey(of: program), try await Self.newKey(of: program))
          let path = try program.write("encrypt: \(old)", to: "a.yml")
          try await GossipAgent.run(of: program, on: network["me"], ["--config", path]) { agent in
            _ = try program.write("encrypt: \(new)", to: "a.yml")
            #expect(try await agent.ask("doctor").output.contains("the new value of encrypt"))
            for action in ["install", "use"] { #expect(try await agent.ask("keys", action, new).status == .code(0)) }
            #expect(try await !agent.ask("doctor").output.contains("the new value of encrypt"))
          }
        }
      }
    }

    @Test("Without encryption or gossip, the commands fail with a remedy, and send no key")
    func errors() async throws {
      let port = try FreePort.find()
      try await Program.withAgent(["--membership", "gossip", "--bind-addr", "\(ownAddress):\(port)"]) {
        program, agent in
        try await agent.waitForLine(containing: "gossip started")
        // Without encryption, the request would reveal the new key.
        for arguments in [["list"], ["install", "Dw4NDAsKCQgHBgUEAwIBAA=="]] {
          let result = try await program.run(["keys"] + arguments + ["--data-dir", "data"])
          #expect(result.status == .code(69) && result.errors.contains("encryption is off on this node; set encrypt"))
        }
        try await agent.stop()
      }
      try await Program.withAgent { program, agent in
        try await program.waitForCommands(to: agent)
        let stub = try await program.run("keys", "list", "--data-dir", "data")
        #expect(stub.status == .code(78) && stub.errors.contains("--membership stub"))
        #expect(stub.errors.contains("use --membership gossip"))
        try await agent.stop()
      }
    }
  }
}
