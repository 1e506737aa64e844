import Foundation
import JoinTestKit
import Testing

@testable import ProgramTestKit

extension ProgramTests {
  @Suite("Reloading and restarting")
  struct Reload {
    @Test("SIGHUP applies new entries, names what needs a restart, and keeps the old settings if the file is invalid")
    func reload() async throws {
      let closed = try FreePort.find()
      let seed = try LoopbackListener()
      try await Program.with { program in
        func write(_ port: UInt16, _ more: String) throws -> String {
          try program.write("retry-join: ['127.0.0.1:\(port)']\nretry-interval: 10m\n\(more)\n", to: "dkron.yml")
        }
        let path = try write(closed, "leave-timeout: 5s")
        try await program.withAgent(["--config", path]) { agent in
          try await agent.waitForLine(containing: "join failed attempt=1 ")
          _ = try write(seed.port, "leave-timeut: 6s")
          agent.send(SIGHUP)
          let rejection = try await agent.waitForLine(containing: "cannot reload the configuration")
          #expect(rejection.contains("leave-timeut"))
          try program.write("# nothing yet\n", to: "dkron.yml")
          agent.send(SIGHUP)
          try await agent.waitForLine(
            containing: "cannot reload the configuration cause=\"--config: \(path) contains no settings")
          try FileManager.default.removeItem(atPath: path)
          agent.send(SIGHUP)
          try await agent.waitForLine(
            containing: "cannot reload the configuration cause=\"--config: \(path) does not exist")

          let pending = #"restart required settings="leave-timeout (5s → 6s), encrypt (not set → <secret>)""#
          let key = Data(repeating: 7, count: 32).base64EncodedString()
          _ = try write(seed.port, "leave-timeout: 6s\nlog-level: debug\nencrypt: \(key)")
          agent.send(SIGHUP)
          try await agent.waitForLine(containing: "changed=\"retry-join, log-level (info → debug)\"")
          try await agent.waitForLine(containing: pending)
          try await agent.waitForLine(containing: "attempt=1 elapsed=")
          // Until the restart, each reload names these settings again.
          agent.send(SIGHUP)
          try await agent.waitForLine(containing: "changed=none")
          try await eventually("the second warning", seen: { agent.errors }) {
            agent.errors.ranges(of: pending).count == 2
          }
          try await agent.waitForLine(containing: "DEBUG")
          try await agent.stop()
        }
      }
    }

    @Test("dkron reload says whether the file is accepted, and what has changed", .needs("curl"))
    func command() async throws {
      try await Program.with { program in
        let path = try program.write("leave-timeout: 5s\n", to: "dkron.yml")
        try await program.withAgent(["--config", path, "--tag", "a=c"]) { agent in
          let line = try await agent.waitForLine(containing: "HTTP server started")
          try await eventually("the socket") { try await program.ask("health").status == .code(0) }
          #expect(
            try await program.ask("reload").output == "The agent has accepted \(path).\nNo setting has changed.\n")

          try program.write("log-level: debug\nleave-timeut: 6s\n", to: "dkron.yml")
          let refused = try await program.ask("reload")
          #expect(refused.status == .code(78) && refused.output.isEmpty)
          #expect(refused.errors.contains("\(path):2:1: unknown key 'leave-timeut'; did you mean 'leave-timeout'?"))
          #expect(refused.errors.hasSuffix("has refused the configuration, and keeps its current settings\n"))
          let json = try await program.ask("reload", "--json")
          #expect(json.status == .code(78) && json.output.hasPrefix(#"{"accepted":false,"changed":[],"errors":[""#))
          // The command finds the agent even if it cannot read the file.
          try program.write("log-level: [\n", to: "dkron.yml")
          let broken = try await program.run("reload", "--config", path, "--json")
          #expect(broken.status == .code(78))
          #expect(broken.output.hasPrefix(#"{"accepted":false,"changed":[],"errors":["\#(path):"#))

          let key = Data(repeating: 7, count: 32).base64EncodedString()
          try program.write("log-level: debug\nencrypt: \(key)\nleave-timeout: 5s\ntags: {a: b}\n", to: "dkron.yml")
          let address = try #require(line.firstMatch(of: /127\.0\.0\.1:\d+/)).0
          let overHTTP = try await runTool("curl", ["-s", "-XPOST", "-w", "%{http_code}", "\(address)/v1/reload"])
          #expect(overHTTP.hasSuffix("404"))
          let accepted = try await program.ask("reload")
          #expect(accepted.status == .code(0))
          #expect(accepted.errors.contains("\nwarning: ignored with membership stub: encrypt"))
          #expect(
            accepted.output == """
              The agent has accepted \(path).
              changed: log-level (info → debug)
              needs a restart: encrypt (not set → <secret>)
              overridden: tags (by --tag)

              """)
          try await agent.stop()
        }
      }
    }

    @Test("dkron reload waits for the reload of an earlier SIGHUP, so that the later file stays in use")
    func commandAfterSignal() async throws {
      try await Program.with { program in
        let path = try program.write("tags: {file: first}\n", to: "dkron.yml")
        try await program.withAgent(["--config", path]) { agent in
          try await eventually("the socket") { try await program.ask("health").status == .code(0) }
          // The agent reads the key after the file, and waits at this pipe for as long as it is open.
          let pipe = "\(program.folder)/pipe"
          try await runTool("mkfifo", [pipe])
          try program.write("tags: {file: second}\nencrypt: '@file:\(pipe)'\n", to: "dkron.yml")
          agent.send(SIGHUP)
          try await withProcess("sh", ["-c", "exec 3>\(pipe); echo open; exec sleep 600"]) { writer in
            try await writer.waitForLine(containing: "open")
            try program.write("tags: {file: third}\n", to: "dkron.yml")
            #expect(try await program.ask("reload").output.contains("changed: tags"))
          }
          try await agent.stop()
          let results = agent.errors.matches(of: /cannot reload|configuration reloaded/).map(\.0)
          #expect(results == ["cannot reload", "configuration reloaded"])
        }
      }
    }

    @Test("Without --config, a reload also fails if the configuration file is missing")
    func missingFile() async throws {
      try await Program.with { program in
        let path = try program.write("tags: {a: b}\n", to: "config/dkron.yml")
        try await program.withAgent { agent in
          try await agent.waitForLine(containing: "config=config/dkron.yml")
          try FileManager.default.removeItem(atPath: path)
          agent.send(SIGHUP)
          try await agent.waitForLine(
            containing: "cannot reload the configuration cause=\"config/dkron.yml does not exist")
          try await agent.stop()
        }
      }
    }

    @Test("A reload names the settings in the file that a flag overrides")
    func overriddenSetting() async throws {
      try await Program.with { program in
        let path = try program.write("tags: {a: b}\n", to: "dkron.yml")
        try await program.withAgent(["--config", path, "--tag", "a=c"]) { agent in
          try await agent.waitForLine(containing: "retry-join is empty")
          agent.send(SIGHUP)
          try await agent.waitForLine(containing: "settings without effect file=\(path) overridden=\"tags (by --tag)\"")
          try await agent.stop()
        }
      }
    }

    @Test(
      "After a restart while the cloud is down, an agent joins the members of its last run if its entries are the same")
    func savedPeers() async throws {
      let seed = try LoopbackListener()
      let isUp = AwaitableValue(true)
      try await withFakeHTTPServer(answering: { _ in
        isUp.current ? FakeEC2.page("127.0.0.1") : .text(503, "not now")
      }) { cloud in
        try await Program.with { program in
          let variables = FakeEC2.variables(cloud)
          let flags = ["--join-port", "\(seed.port)", "--retry-join"]
          try await program.withAgent(flags + [FakeEC2.entry], variables: variables) { agent in
            try await eventually("a peers file", seen: { agent.errors }) {
              FileManager.default.fileExists(atPath: "\(program.folder)/data/join/me.json")
            }
            try await agent.stop()
          }
          isUp.change { $0 = false }
          try await program.withAgent(flags + [FakeEC2.entry], variables: variables) { agent in
            try await agent.waitForLine(containing: "dialing saved peers file=data/join/me.json count=1")
            try await agent.waitForLine(containing: "attempt=1 elapsed=")
            try await agent.stop()
          }
          // A different entry may mean another cluster.
          try await program.withAgent(flags + ["\(FakeEC2.entry) tag.env=test"], variables: variables) { agent in
            try await agent.waitForLine(containing: "the file belongs to another configuration or machine")
            try await agent.waitForLine(containing: "join failed attempt=1 ")
            try await agent.stop()
          }
        }
      }
    }
  }
}
