import DkronAgent
import Foundation
import JoinPrimitives
import JoinTestKit
import Testing

@testable import ProgramTestKit

extension ProgramTests {
  @Suite("Results of entries in join-status")
  struct JoinStatus {
    @Test("Each entry has one line with its result: joined, refused, timed out, this node, lookup failed", .needsSerf)
    func results() async throws {
      let serf = try SerfAgent("serf")
      let (port, closed) = (try FreePort.find(), try FreePort.find())
      let silent = try LoopbackListener(isFull: true)
      let lines = [
        "\(serf.seed.endpoint): joined", "\(ownAddress):\(closed): connection refused",
        "127.0.0.1:\(silent.port): timed out", "\(ownAddress):\(port): this node", "nobody.invalid: ",
      ]
      let entries = lines.map { $0.components(separatedBy: ": ")[0] }
      let flags = ["--membership", "gossip", "--bind-addr", "\(ownAddress):\(port)"]
      try await serf.run { _ in
        try await Program.withAgent(flags + entries.flatMap { ["--retry-join", $0] }) { program, agent in
          try await eventually("a result of each entry", seen: { agent.errors }) {
            let output = try await program.ask("join-status").output
            return output.hasPrefix("me: joined") && lines.allSatisfy { output.ranges(of: " \($0)").count == 1 }
          }
          let json = try await program.ask("join-status", "--json").output
          #expect(json.contains(#""result":"refused","secondsAgo":"#) && json.contains(#""seeds":{"refused":1}"#))
          #expect(json.contains(#""result":"this node","secondsAgo":"#) && json.contains(#""seeds":{"this_node":1}"#))
          try await agent.stop()
        }
      }
    }

    @Test(
      "If an entry leads to an HTTP port, the log and join-status say so", arguments: [[], ["--encrypt", "@env:KEY"]])
    func httpPort(flags: [String]) async throws {
      let (httpPort, port) = (try FreePort.find(), try FreePort.find())
      let hint = "it answers HTTP; use the seed's gossip port, usually 8946"
      try await Program.withAgent(["--http-addr", "\(ownAddress):\(httpPort)"]) { _, server in
        try await server.waitForLine(containing: "HTTP server started")
        try await Program.withAgent(
          [
            "--membership", "gossip", "--bind-addr", "\(ownAddress):\(port)", "--retry-join",
            "\(ownAddress):\(httpPort)",
          ]
            + flags, variables: ["KEY": "AAECAwQFBgcICQoLDA0ODw=="]
        ) { program, agent in
          try await agent.waitForLine(containing: #"seeds failed cause="it answers HTTP""#)
          let status = try await program.ask("join-status")
          #expect(status.output.contains("\(ownAddress):\(httpPort): \(hint)\n"))
          try await agent.stop()
        }
        try await server.stop()
      }
    }

    @Test("An agent that finds only itself, because its entry has no port, says which port it used")
    func entryWithoutPort() async throws {
      let port = try FreePort.find()
      let hint = "as in \(ownAddress):8946, or set join-port: an entry without a port gets this node's own, \(port)"
      try await Program.withAgent([
        "--bind-addr", "\(ownAddress):\(port)", "--retry-join", "\(ownAddress)",
      ]) { program, agent in
        let line = try await agent.waitForLine(containing: "alone attempt=1 ")
        #expect(line.contains(hint))
        let status = try await program.ask("join-status")
        #expect(status.output.contains("\n  \(ownAddress): this node (") && status.output.contains(" ago)\nnote: "))
        #expect(status.output.contains(hint))
        try await agent.stop()
      }
    }
  }
}
