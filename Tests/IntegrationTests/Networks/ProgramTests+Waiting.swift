import Foundation
import JoinPrimitives
import JoinTestKit
import Testing

@testable import ProgramTestKit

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
            try await eventually("the status") { try await agent.get("/v1/join").text.contains(#""formerPeers":1"#) }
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

    @Test("members --watch lists a node alone once its last member has been removed")
    func lastMember() async throws {
      try await NetworkNamespaces.with("web", "me") { network in
        try await GossipAgent.run(on: network["me"]) { agent in
          try await GossipAgent.run(on: network["web"], ["--retry-join", "\(network["me"].address)"]) { _ in
            try await eventually("the saved peers") {
              FileManager.default.fileExists(atPath: "\(agent.program.folder)/data/join/me.json")
            }
          }
          try await eventually("the removal", within: Program.convergence) {
            _ = try await agent.ask("force-leave", "--prune", "web")
            return try await !agent.ask("members").output.contains("web")
          }
          try await agent.program.start(["members", "--watch", "--json", "--data-dir", "data"]) { watch in
            let list = try await watch.waitForLine(containing: #""Name":"me""#)
            #expect(!list.contains(#""Name":"web""#))
          }
        }
      }
    }

    @Test("members --watch removes no member if the agent restarts between two requests")
    func quickRestart() async throws {
      try await NetworkNamespaces.with("web", "me") { network in
        let flags = ["--retry-join", "\(network["web"].address)"]
        try await GossipAgent.run(on: network["web"]) { web in
          try await GossipAgent.run(on: network["me"], flags) { agent in
            try await agent.program.start(["members", "--watch", "--data-dir", "data"]) { watch in
              try await watch.waitForLine(containing: "web ", within: Program.convergence)
              watch.send(SIGSTOP)
              defer { watch.send(SIGCONT) }
              try await agent.process.stop()
              try await web.process.stop()
              try await GossipAgent.run(of: agent.program, on: network["me"], flags) { _ in
                let known = watch.errors.count
                watch.send(SIGCONT)
                try await eventually("the watch waits", seen: { watch.output }) {
                  watch.errors.dropFirst(known).contains("waiting until")
                }
                #expect(!watch.output.contains("removed"))
              }
            }
          }
        }
      }
    }

    @Test("join-status --wait shows the last diagnosis of an agent that has ended meanwhile", .needs("python3"))
    func endedAgent() async throws {
      let answersOnce = """
        import socket, sys
        server = socket.socket(socket.AF_UNIX)
        server.bind(sys.argv[1])
        server.listen()
        print("listening", flush=True)
        while not (client := server.accept()[0]).recv(4096): pass
        client.sendall(b"HTTP/1.1 200 OK\\r\\nConnection: close\\r\\n\\r\\n" + sys.argv[2].encode())
        """
      try await NetworkNamespaces.with("seed", "me") { network in
        let status = try await GossipAgent.run(on: network["me"], ["--retry-join", "\(network["seed"].address)"]) {
          try await $0.ask("join-status", "--json").output
        }
        try await eventually("the diagnosis") {
          try await Program.with { program in
            try await withProcess("python3", ["-c", answersOnce, "\(program.folder)/dkron.sock", status]) { agent in
              try await agent.waitForLine(containing: "listening")
              let result = try await program.run(["join-status", "--wait", "2s", "--data-dir", "."])
              return result.status == .code(69) && result.output.hasPrefix("me: trying")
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
