import Foundation
import JoinPrimitives
import JoinTestKit
import Testing

/// The folder with the programs of the package in `Tests/Releases`. `scripts/test` builds them, and sets this variable.
private let programs = ProcessInfo.processInfo.environment["DKRON_EXAMPLES"]

@Suite(
  "The programs that were written against the libraries of a release", .realTime, .needsNetworkNamespaces,
  .skipped(because: programs == nil ? "cannot find the built programs; run scripts/test --only compatibility" : nil))
struct ReleasedProgramTests {
  /// The name of a program, its arguments, and the end of what it has printed with the libraries of its release.
  static let runs: [(String, [String], String)] = [
    ("Aliases_3f4969f", [], "2.0 seconds 4.0 seconds 6 test\nb d\n[true, true, false]\n[\"A\": \"b\"] [10.0.0.5]\n"),
    ("Lookup_3f4969f", ["10.0.0.5:1", "[fd00::5]:2"], "10.0.0.5:1\n[fd00::5]:2\n"),
    ("OwnDriver_3f4969f", ["10.0.0.5:1"], "list joined [\"10.0.0.5:1\"]\n"),
    ("OwnSource_3f4969f", ["."], "[\"port 1\"] true\n[\"port 2\"] 1\n"),
    (
      "OwnContext_3f4969f", [],
      """
      valid\ninvalid\ninvalid\ninvalid\ninvalid\n9s
      http://api:8500 2s
      web a
      ["role": "db"] true 1
      [10.0.0.5, 10.0.0.6]
      2 3 ["stopped"] true
      [10.0.0.5:1, 10.0.0.6:1]
      2 0 [] true

      """
    ),
    (
      "Templates_3f4969f", [],
      "[fd00::5]:8946\nno address\nunknown Zebra\nunclosed {{\nfalse true\ntrue\n[[fd00::5]:1]\n1 true\n"
    ),
    ("BesideHummingbird_5d91a85", [], "[10.0.0.5:1]\n"),
    ("FindPeers_5d91a85", [], "10.0.0.5:8946\n"),
    ("FindPeers_ee3f8fd", ["10.0.0.5:1"], "10.0.0.5:1\n"),
    ("Sidecar_ee3f8fd", [], "true true 0\n"),
  ]

  private func path(_ program: String) throws -> String { "\(try #require(programs))/\(program)" }

  @Test("A program prints the same as with its release", arguments: runs)
  func output(program: String, arguments: [String], expected: String) async throws {
    try await NetworkNamespaces.with("me") { network in
      try await withTemporaryFolder { folder in
        let output = try await runTool("env", ["-C", folder, try path(program)] + arguments, on: network["me"])
        #expect(output.hasSuffix(expected), "\(output)")
      }
    }
  }

  @Test("OwnProvider reads its list with the token")
  func ownProvider() async throws {
    try await withFakeHTTPServer { request in
      request.header("Authorization") == "Bearer made-up" ? .text(200, "10.0.0.5\n10.0.0.6\n") : .text(401, "")
    } _: { server in
      let output = try await runTool(
        path("OwnProvider_3f4969f"), ["provider=inventory token=made-up url=\(server.url())"])
      #expect(output.hasPrefix("10.0.0.5\n10.0.0.6\n2 found"), "\(output)")
    }
  }

  @Test(
    "A program with a gossip node joins an agent, and leaves",
    arguments: ["JoinCluster_5d91a85", "JoinCluster_ee3f8fd", "WithoutClouds_bac610e", "WrappedDriver_bac610e"])
  func joinCluster(program: String) async throws {
    try await NetworkNamespaces.with("agent", "library") { network in
      try await GossipAgent.run(on: network["agent"]) { agent in
        try await withProcess(path(program), ["\(agent.host.address)"], on: network["library"]) { node in
          let line = try await agent.process.waitForLine(containing: "address=\(network["library"].address):8946")
          #expect(line.contains("member joined"))
          node.send(SIGTERM)
          try await node.expectExit(.code(0))
        }
      }
    }
  }
}
