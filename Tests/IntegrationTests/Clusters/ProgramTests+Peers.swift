import Foundation
import JoinTestKit
import Testing

@testable import ProgramTestKit

extension ProgramTests {
  @Suite("The peers file, which holds the members of the last run", .needsSerf)
  struct Peers {
    private static let kills = LongTests.size(3, long: 40)

    @Test(
      "The peers file stays valid if the agent is killed or fails while it writes, and the next agent joins from it")
    func interruptedWrites() async throws {
      let port = try FreePort.find()
      let live = try SerfAgent("live", port: port)
      let isUp = AwaitableValue(true)
      try await live.run { _ in
        try await withFakeHTTPServer(answering: { _ in
          isUp.current ? FakeEC2.page("\(live.address)") : .text(503, "not now")
        }) { cloud in
          try await Program.with { program in
            let ownPort = try FreePort.find()
            let flags = ["--retry-join", FakeEC2.entry, "--join-port", "\(port)", "--profile", "local"]
            let file = "\(program.folder)/data/join/me.json"
            func withAgent(
              under wrapper: [String] = [], _ body: @Sendable (ChildProcess) async throws -> Void
            ) async throws {
              try await DriverUnderTest.gossip.withAgent(
                of: program, port: ownPort, flags, under: wrapper, variables: FakeEC2.variables(cloud), body)
            }

            try await withAgent { agent in
              try await agent.expectFirstAttempt(joins: "live")
              try await eventually("a peers file", seen: { agent.errors }) {
                FileManager.default.fileExists(atPath: file)
              }
              try await agent.stop()
            }
            // The agent writes the file each time it joins.
            for _ in 0..<Self.kills {
              try await withAgent { agent in
                try await agent.waitForLine(containing: "member joined name=live address=\(ownAddress):\(port)")
                agent.send(SIGKILL)
                try await agent.expectExit(.signal(SIGKILL))
              }
              let document = try JSONSerialization.jsonObject(with: Data(contentsOf: URL(filePath: file)))
              #expect((document as? [String: Any])?["peers"] as? [String] == ["\(ownAddress):\(port)"])
            }

            // With this limit, the system writes the first 64 bytes of a file and then returns an error.
            try await withAgent(under: ["prlimit", "--fsize=64:64"]) { agent in
              try await agent.waitForLine(containing: "cannot write data/join/me.json: write: File too large")
              try await agent.expectFirstAttempt(joins: "live")
              try await agent.stop()
            }
            let content = try String(contentsOfFile: file, encoding: .utf8)
            #expect(content.contains("\(ownAddress):\(port)") && content.utf8.count > 64)

            // An agent that is killed while it writes can leave an incomplete new file.
            try program.write(String(content.prefix(64)), to: "data/join/me.json.new")
            isUp.change { $0 = false }
            try await withAgent { agent in
              try await agent.waitForLine(containing: "dialing saved peers file=data/join/me.json count=1")
              try await agent.expectFirstAttempt(joins: "live")
              try await agent.stop()
            }
            #expect(!FileManager.default.fileExists(atPath: "\(file).new"))
          }
        }
      }
    }
  }
}
