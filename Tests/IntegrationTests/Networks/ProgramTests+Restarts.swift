import Foundation
import JoinPrimitives
import JoinTestKit
import Testing

@testable import ProgramTestKit

extension ProgramTests {
  @Suite("Restarts", .needsNetworkNamespaces)
  struct Restarts {
    enum KeyChange: CaseIterable {
      /// The node runs during the change, and reloads `encrypt` afterwards.
      case running
      /// The node is stopped during the change.
      case stopped
      /// Only this node gets the key, because it moves to another cluster.
      case alone
    }

    @Test(
      "After a key change, a node joins through its saved peers, if they have the key", arguments: KeyChange.allCases)
    func keyChange(_ change: KeyChange) async throws {
      try await NetworkNamespaces.with("seed", "me") { network in
        try await GossipAgent.run(on: network["seed"], ["--encrypt", Release.firstKey]) { seed in
          try await Program.with { program in
            func rotate() async throws {
              for step in [["install", Release.secondKey], ["use", Release.secondKey], ["remove", Release.firstKey]] {
                let result = try await seed.ask("keys", step[0], step[1])
                try #require(result.status == .code(0), "\(result)")
              }
            }
            try program.write(Release.firstKey, to: "key")
            try program.write("\([Release.firstKey])", to: "data/keyring.json")
            let list = try program.write("\(seed.host.address)", to: "list")
            let flags = ["--encrypt", "@file:key", "--retry-join", "provider=file file=list"]
            try await GossipAgent.run(of: program, on: network["me"], flags) { me in
              try await eventually("the peers file") {
                FileManager.default.fileExists(atPath: "\(program.folder)/data/join/me.json")
              }
              if change == .running { try await rotate() }
              try program.write(Release.secondKey, to: "key")
              me.process.send(SIGHUP)
              try await me.process.waitForLine(containing: "configuration reloaded")
              try await me.process.stop()
              #expect(me.process.errors.contains("restart required") == (change != .running))
            }
            try await seed.waitFor("me", "left")
            if change == .stopped { try await rotate() }
            try FileManager.default.removeItem(atPath: list)
            try await GossipAgent.run(of: program, on: network["me"], flags) { me in
              try await me.process.waitForLine(containing: "dialing saved peers")
              try await me.process.waitForLine(containing: change == .alone ? "join failed" : "INFO  joined ")
              #expect(try await me.ask("members").output.contains("seed") == (change != .alone))
            }
          }
        }
      }
    }

    @Test("After half of a cluster with Serf agents has restarted, all list all as alive", .needsSerf)
    func halfOfCluster() async throws {
      try await NetworkNamespaces.with("a", "b", "c", "d") { network in
        let flags = ["--profile", "local", "--retry-join", "10.77.0.1,10.77.0.2:7946"]
        let serfs = try ["b", "d"].map { try SerfAgent($0, on: network[$0], options: ["-join=10.77.0.1:8946"]) }
        try await GossipAgent.run(on: network["a"], flags) { staying in
          try await serfs[0].run { _ in
            for _ in 1...2 {
              try await GossipAgent.run(on: network["c"], flags) { agent in
                try await serfs[1].run { serf in
                  for name in network.hosts.map(\.name) {
                    for member in [staying, agent] { try await member.waitFor(name, "alive") }
                    for member in serfs { try await member.waitFor(name, "alive") }
                  }
                  serf.send(SIGINT)
                  try await agent.process.stop()
                  _ = try await serf.waitForExit()
                }
              }
            }
          }
        }
      }
    }
  }
}
