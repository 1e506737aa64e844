import Foundation
import JoinPrimitives
import JoinTestKit
import Testing

@testable import ProgramTestKit

extension ProgramTests {
  @Suite("Keys and secrets under the defaults", .needsNetworkNamespaces)
  struct Secrets {
    private static let keys = (1...3).map { Data(repeating: $0, count: 32).base64EncodedString() }
    private static let withoutNetwork = Program.isolated("--net", script: "ip link set lo up")

    /// Returns whether the member on a host answers a node with this key.
    private func accepts(_ key: String, at host: NetworkNamespaces.Host, from other: NetworkNamespaces.Host)
      async throws -> Bool
    {
      try await Program.with { program in
        let flags = ["--profile", "wan", "--encrypt", key, "\(host.address)"]
        return try await DoctorResult.of(flags, in: program, on: other).seeds.map(\.result) == ["ok"]
      }
    }

    @Test("An argument that is not UTF-8 is an ordinary mistake, and a key beside it stays hidden")
    func invalidArgument() async throws {
      let wrapper = Self.withoutNetwork + ["sh", "-c", #"exec "$@" "$(printf 'a\377b')""#, "sh"]
      let result = try await Program.with {
        try await $0.run(["agent", "--encrypt", Self.keys[0], "--node-name"], under: wrapper)
      }
      #expect(result.status == .code(78) && result.errors.contains("node-name"), "\(result)")
      #expect(!result.errors.contains(Self.keys[0]))
    }

    @Test(
      "If a key was meant, the agent exits with 78, even if it has stored keys",
      arguments: [
        (["--config", "nested.yml"], [:]), (["--config", "nested.yml", "--config", "plain.yml"], [:]),
        (["--config", ""], [:]), (["--config", "missing.yml", "--retry-join", "127.0.0.1"], [:]),
        ([], ["DKRON_ENCRYPT": ""]), ([], ["DKRON_ENCRYPT_FILE": "key"]),
      ] as [([String], [String: String])])
    func meantKey(flags: [String], variables: [String: String]) async throws {
      try await Program.with { program in
        try program.write("gossip:\n  encrypt: \(Self.keys[0])", to: "nested.yml")
        try program.write("profile: local", to: "plain.yml")
        try program.write(Self.keys[0], to: "key")
        let flags = ["--membership", "gossip"] + flags
        for hasStoredKeys in [false, true] {
          if hasStoredKeys { try program.write("\([Self.keys[0]])", to: "data/keyring.json") }
          try await program.withAgent(flags, under: Self.withoutNetwork, variables: variables) { agent in
            try await agent.expectExit(.code(78))
            #expect(agent.errors.contains("gossip might not be encrypted") && !agent.errors.contains(Self.keys[0]))
          }
        }
      }
    }

    @Test("validate and doctor refuse such a file too, but discover needs no key")
    func meantKeyInCommands() async throws {
      try await Program.with { program in
        try program.write("retry-join: [127.0.0.1]\nsecret-key: \(Self.keys[0])", to: "a.yml")
        for (command, code) in [("validate", 78), ("doctor", 1), ("discover", 0)] as [(String, Int32)] {
          let result = try await program.run([command, "--config", "a.yml"], under: Self.withoutNetwork)
          #expect(result.status == .code(code), "\(result)")
          #expect((result.output + result.errors).contains("a key from 'secret-key'") == (code != 0))
        }
      }
    }

    @Test("A new encrypt shuts out a stored key, and does so for good once it has reached another member")
    func leakedKey() async throws {
      let (first, leaked, new) = (Self.keys[0], Self.keys[1], Self.keys[2])
      try await NetworkNamespaces.with("me", "outsider") { network in
        try await Program.with { program in
          try await GossipAgent.run(of: program, on: network["me"], ["--encrypt", first]) { agent in
            for (step, key) in [("install", leaked), ("use", leaked), ("remove", first)] {
              let result = try await agent.ask("keys", step, key)
              #expect(result.status == .code(0))
            }
          }
          for (encrypt, accepted, refused) in [(new, new, leaked), (first, leaked, first)] {
            try await GossipAgent.run(of: program, on: network["me"], ["--encrypt", encrypt]) { agent in
              for key in [accepted, refused] {
                let isAccepted = try await accepts(key, at: agent.host, from: network["outsider"])
                #expect(isAccepted == (key == accepted))
              }
            }
          }
          try await GossipAgent.run(of: program, on: network["me"], ["--encrypt", new]) { agent in
            let flags = ["--encrypt", new, "--retry-join", "\(agent.host.address)"]
            try await GossipAgent.run(on: network["outsider"], flags) { _ in
              _ = try await agent.process.waitForLine(containing: "stored gossip keys deleted")
            }
          }
          #expect(!FileManager.default.fileExists(atPath: "\(program.folder)/data/keyring.json"))
          try await program.withAgent(["--membership", "gossip", "--encrypt", leaked], on: network["me"]) { agent in
            try await agent.expectExit(.code(78))
            #expect(agent.errors.contains("in encrypt was removed or replaced") && !agent.errors.contains(leaked))
          }
        }
      }
    }

    @Test("A node that restarts during a second key change comes back, and doctor reports an outdated encrypt")
    func secondKeyChange() async throws {
      try await NetworkNamespaces.with("seed", "me") { network in
        try await GossipAgent.run(on: network["seed"], ["--encrypt", Self.keys[0]]) { seed in
          try await Program.with { program in
            let flags = ["--encrypt", "@file:key", "--retry-join", "\(seed.host.address)"]
            let finding = "in encrypt was removed or replaced"
            try program.write(Self.keys[0], to: "key")
            try await GossipAgent.run(of: program, on: network["me"], flags) { me in
              try await seed.waitFor("me", "alive")
              for (old, new) in zip(Self.keys, Self.keys.dropFirst()) {
                try program.write(old, to: "key")
                #expect(try await !me.ask("doctor").output.contains(finding))
                for (step, key) in [("install", new), ("use", new), ("remove", old)] {
                  try #require(try await seed.ask("keys", step, key).status == .code(0))
                }
                #expect(try await me.ask("doctor").output.contains(finding))
              }
              try await me.process.stop()
            }
            let report = try await DoctorResult.of(flags + ["--data-dir", "data"], in: program, on: network["me"])
            #expect(report.problems.filter { $0.message.contains(finding) }.map(\.kind) == ["configuration"])
            try await GossipAgent.run(of: program, on: network["me"], flags) { try await $0.waitFor("seed", "alive") }
          }
        }
      }
    }

    @Test("A machine with both keys joins in each phase of a key change, and one that has left is named")
    func growingFleet() async throws {
      let (old, new) = (Self.keys[0], Self.keys[1])
      try await NetworkNamespaces.with("seed", "machine") { network in
        try await GossipAgent.run(on: network["seed"], ["--encrypt", old]) { seed in
          for (step, key) in [("install", new), ("use", new), ("remove", old)] {
            let result = try await seed.ask("keys", step, key)
            #expect(result.errors.contains("have left do not use the key yet: after-install") == (step == "use"))
            try await Program.with { program in
              try program.write("\(new)\n\(old)\n", to: "both")
              let name = "after-\(step)"
              let flags = ["--encrypt", "@file:both", "--node-name", name, "--retry-join", "\(seed.host.address)"]
              try await GossipAgent.run(of: program, on: network["machine"], flags) { agent in
                try await seed.waitFor(name, "alive")
                try await agent.process.stop()
              }
              try await seed.waitFor(name, "left")
            }
          }
        }
      }
    }

    @Test(
      "keygen closes a file that all users can read, and leaves that of a group",
      arguments: [("022", 0o600), ("000", 0o600), ("027", 0o640)])
    func keyFile(umask: String, mode: Int) async throws {
      try await Program.with { program in
        let result = try await program.run(["keygen"], under: ["sh", "-c", "umask \(umask); exec \"$@\" >key", "sh"])
        let attributes = try FileManager.default.attributesOfItem(atPath: "\(program.folder)/key")
        #expect(result.status == .code(0) && attributes[.size] as? Int == 45)
        #expect(attributes[.posixPermissions] as? Int == mode)
      }
    }

    @Test("No view shows the arguments of an exec entry, and entries that look alike have numbers")
    func execArguments() async throws {
      try await NetworkNamespaces.with("me") { network in
        try await Program.with { program in
          try program.write("echo \"cannot use $2\" >&2; exit 1", to: "list")
          try program.write("retry-join: ['exec=/bin/sh list -H canary', 'exec=/bin/sh list -H canaries']", to: "a.yml")
          try await GossipAgent.run(of: program, on: network["me"], ["--config", "a.yml", "--log-level", "debug"]) {
            agent in
            try await eventually("both lookups have failed") {
              try await agent.get("/v1/join").text.contains("(entry 2)")
            }
            let discovered = try await program.run(["discover", "--config", "a.yml"], on: agent.host)
            let views = [
              agent.process.errors, try await agent.get("/v1/join").text, try await agent.ask("doctor").output,
              discovered.output + discovered.errors,
            ]
            for view in views { #expect(view.contains("/bin/sh …") && !view.contains("canar"), "\(view)") }
          }
        }
      }
    }

    @Test("A token for localhost stays on this machine, even if the name resolves to another one")
    func movedLocalhost() async throws {
      try await Program.with { program in
        try program.write("192.0.2.10 localhost\n", to: "hosts")
        let machine = Program.isolated("--net", "--mount", script: "ip link set lo up; mount --bind hosts /etc/hosts")
        let result = try await program.run(["discover", "provider=consul service=a url=localhost:1"], under: machine)
        // Only loopback can refuse the connection, because there is no route to the other address.
        #expect(result.errors.contains("refuses connections"), "\(result)")
      }
    }

    @Test("Another user's file below the current folder runs no command, unless --config names it")
    func foreignFile() async throws {
      try await Program.with { program in
        let path = try program.write("retry-join: ['exec=/usr/bin/touch ran']", to: "config/dkron.yml")
        try #require(chown(path, 65534, 65534) == 0)
        let machine = Program.isolated(
          "--net", "--mount", script: "[ ! -d /etc/dkron ] || mount -t tmpfs none /etc/dkron")
        for command in ["agent", "doctor", "discover", "validate"] {
          let result = try await program.run([command], under: machine, variables: ["DKRON_DATA_DIR": "data"])
          #expect((result.output + result.errors).contains("it belongs to neither this user"), "\(result)")
        }
        #expect(!FileManager.default.fileExists(atPath: "\(program.folder)/ran"))
        _ = try await program.run(["discover", "--config", "config/dkron.yml"], under: machine)
        #expect(FileManager.default.fileExists(atPath: "\(program.folder)/ran"))
      }
    }

    @Test(
      "A shell reads a value in a suggested command as one word, and runs nothing",
      arguments: ["web-1", "a b", "[fd00::1]:8946", "$(echo x)", "`echo x`", "it's; echo x", "a\"b\\", "*", "~", ""])
    func suggestedWord(value: String) async throws {
      #expect(try await runTool("sh", ["-c", "printf '<%s>' \(value.shellWord)"]) == "<\(value)>")
    }
  }
}
