import Foundation
import JoinPrimitives
import JoinTestKit
import Testing

extension ProgramTests {
  @Suite("Commands that wait for the join", .needsNetworkNamespaces)
  struct Waiting {
    @Test(
      "members --watch prints no list before the join, and fails when the agent ends", arguments: [SIGKILL, SIGTERM])
    func watch(signal: Int32) async throws {
      try await NetworkNamespaces.with("web", "me") { network in
        try await GossipAgent.run(on: network["me"], ["--retry-join", "\(network["web"].address)"]) { agent in
          let arguments = ["members", "--watch", "--json", "--tag", "role=web", "--data-dir", "data"]
          try await agent.program.start(arguments) { watch in
            try await watch.waitForLine(containing: "waiting until this node has joined")
            try await GossipAgent.run(on: network["web"], ["--tag", "role=web"]) { _ in
              try await watch.waitForLine(containing: #""Name":"web""#, within: Program.convergence)
              agent.process.send(signal)
              try await watch.expectExit(.code(69))
              #expect(!watch.output.contains("[]"))
            }
          }
        }
      }
    }

    @Test("members --watch prints no list on a restarted seed that has no entries, until a member returns")
    func restartedSeed() async throws {
      try await NetworkNamespaces.with("web", "me") { network in
        try await Program.with { program in
          let flags = ["--retry-join", "\(network["me"].address)"]
          try await GossipAgent.run(of: program, on: network["me"]) { agent in
            try await GossipAgent.run(on: network["web"], flags) { _ in
              try await eventually("the saved peers") {
                FileManager.default.fileExists(atPath: "\(program.folder)/data/join/me.json")
              }
              try await agent.process.stop()
            }
          }
          try await GossipAgent.run(of: program, on: network["me"]) { agent in
            try await eventually("the status") { try await agent.get("/v1/join").text.contains(#""savedPeers":1"#) }
            try await program.start(["members", "--watch", "--json", "--data-dir", "data"]) { watch in
              try await watch.waitForLine(containing: "waiting until a former member returns")
              try await GossipAgent.run(on: network["web"], flags) { _ in
                let first = try await watch.waitForLine(containing: #""Name":"me""#, within: Program.convergence)
                #expect(first.contains(#""Name":"web""#))
              }
            }
          }
        }
      }
    }

    @Test("join-status --wait waits for the agent and its join, and shows the diagnosis when the time is over")
    func wait() async throws {
      try await NetworkNamespaces.with("seed", "me") { network in
        try await Program.with { program in
          #expect(try await program.ask("join-status", "--wait", "100ms").status == .code(69))
          #expect(try await program.ask("join-status", "--wait", "soon").status == .code(78))
          try await program.start(["join-status", "--wait", "1h", "--data-dir", "data"]) { gate in
            try await GossipAgent.run(of: program, on: network["me"], ["--retry-join", "\(network["seed"].address)"]) {
              agent in
              try await agent.process.waitForLine(containing: "join failed")
              try await eventually("the diagnosis") {
                let early = try await agent.ask("join-status", "--wait", "300ms")
                return early.status == .code(1) && early.output.contains("refused")
              }
              #expect(gate.status == nil)
              try await GossipAgent.run(on: network["seed"]) { _ in
                let status = try await gate.waitForExit(within: Program.convergence)
                #expect(status == .code(0) && gate.output.hasPrefix("me: joined"))
              }
            }
          }
        }
      }
    }

    @Test("join-status --wait does not wait if there are several agents")
    func severalAgents() async throws {
      try await IsolatedMachine.with { machine in
        try await machine.withAgent("one") { _ in
          try await machine.withAgent("two") { _ in
            let result = try await machine.run("join-status", "--wait", "1h")
            #expect(result.status == .code(69) && result.errors.contains("this machine has 2"))
          }
        }
      }
    }
  }
}
