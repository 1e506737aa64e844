import Foundation
import JoinTestKit
import Testing

@testable import ProgramTestKit

extension ProgramTests {
  @Suite("The data that releases have stored")
  struct StoredDataDirs {
    @Test(
      "With the data-dir of a release, an agent joins through the stored peer, and keeps the peer and both keys",
      .needsNetworkNamespaces, arguments: LongTests.sample(try Release.all().reversed(), step: 8),
      [[Release.secondKey], [Release.secondKey, Release.firstKey]])
    func dataFolder(release: Release, keysOfCluster: [String]) async throws {
      func text(_ path: String) throws -> String { try String(contentsOfFile: path, encoding: .utf8) }
      try await NetworkNamespaces.with("stored") { network in
        try await Program.with { program in
          let (host, data) = (network["stored"], "\(program.folder)/data")
          try FileManager.default.copyItem(atPath: release.path("data-dir"), toPath: data)
          // A peers file counts for 72 hours, and only on the machine that has written it.
          let stored = try text("\(data)/join/stored.json")
          let written = try #require(stored.firstMatch(of: /"written":(\d+)/)).1
          let now = "\(Int(Date().timeIntervalSince1970))"
          try program.write(stored.replacing(written, with: now), to: "data/join/stored.json")
          try program.write(Release.machineID, to: "machine-id")
          let machine = Program.isolated("--mount", script: "mount -t tmpfs none /etc; cp machine-id /etc")

          try program.write("\(keysOfCluster)", to: "peer/keyring.json")
          let peer = [
            "--data-dir", "peer", "--node-name", "peer", "--membership", "gossip", "--bind-addr", "127.0.0.1:8947",
            "--encrypt", Release.secondKey,
          ]
          try await program.withAgent(peer, on: host) { peer in
            try await peer.waitForLine(containing: "gossip started")
            let flags = ["--bind-addr", "127.0.0.1", "--encrypt", Release.firstKey, "--retry-join", Release.entry]
            try await GossipAgent.run(of: program, on: host, flags, under: machine) { agent in
              try await agent.waitFor("peer", "alive")
              try await agent.process.waitForJoin()
              try await agent.process.stop()
            }
          }
          let keys = try JSONDecoder().decode([String].self, from: Data(try text("\(data)/keyring.json").utf8))
          #expect(keys == [Release.secondKey, Release.firstKey])
          #expect(try text("\(data)/join/stored.json").contains(#""peers":["127.0.0.1:8947"]"#))
        }
      }
    }
  }
}
