import Foundation
import JoinPrimitives
import JoinTestKit
import Testing

@testable import ProgramTestKit

/// The folder with the programs of the package `Examples`. `scripts/test` builds them, and sets this variable.
private let examples = ProcessInfo.processInfo.environment["DKRON_EXAMPLES"]

@Suite(
  "The programs in Examples", .realTime, .needsNetworkNamespaces, .needs("curl"),
  .skipped(because: examples == nil ? "cannot find the built examples; run scripts/test --only examples" : nil))
struct ExampleTests {
  private func path(_ program: String) throws -> String { "\(try #require(examples))/\(program)" }

  @Test("FindPeers prints the static seed outside AWS, and logs why the cloud query failed")
  func findPeers() async throws {
    let entries = ["10.0.0.5:8946", "provider=aws tag_key=dkron tag_value=server"]
    try await NetworkNamespaces.with("me") { network in
      let result = try await withProcess(path("FindPeers"), entries, on: network["me"]) { try await $0.result() }
      #expect(result.status == .code(0))
      #expect(result.output.hasSuffix("10.0.0.5:8946\n"))
      #expect((result.output + result.errors).contains("lookup failed"))
    }
  }

  @Test(
    "A mistake ends a program with a message and code 1",
    arguments: [
      ("JoinCluster", ["provider=aws tag_kye=a tag_value=b"], [:], "tag_key"),
      ("JoinCluster", ["10.0.0.5:99999"], [:], "99999"),
      ("PeerList", [], ["PEERS": "provider=asw"], "aws"),
      ("PeerList", [], ["GOSSIP_KEY": "short"], "base64"),
      ("PeerList", [], ["HTTP_PORT": "99999"], "HTTP_PORT"),
      ("FindPeers", ["provider=aws tag_kye=a tag_value=b"], [:], "tag_key"),
    ])
  func mistake(_ mistake: (String, [String], [String: String], String)) async throws {
    let (program, arguments, variables, remedy) = mistake
    try await NetworkNamespaces.with("me") { network in
      let result = try await withProcess(path(program), arguments, on: network["me"], environment: variables) {
        try await $0.result()
      }
      #expect(result.status == .code(1))
      #expect((result.output + result.errors).contains(remedy), "\(result)")
    }
  }

  @Test("A driver that wraps GossipDriver joins a seed that starts late, without waiting for its next attempt")
  func wrappedDriver() async throws {
    try await NetworkNamespaces.with("early", "late") { network in
      try await withProcess(path("WrappedDriver"), ["\(network["late"].address)"], on: network["early"]) { early in
        // The next attempt is an hour later.
        try await eventually("the first attempt") { (early.output + early.errors).contains("join failed") }
        try await GossipAgent.run(on: network["late"]) { late in
          try await late.process.waitForLine(containing: "address=\(network["early"].address):8946")
          early.send(SIGTERM)
          try await early.expectExit(.code(0))
          try await late.process.waitForLine(containing: "member left")
        }
        #expect((early.output + early.errors).contains("join started"))
      }
    }
  }

  @Test("PeerList joins JoinCluster although its default route leads to another network, and sees it leave")
  func cluster() async throws {
    try await NetworkNamespaces.with("web", "other") { network in
      let (web, other) = (network["web"], network["other"])
      try await web.run(
        "sh", "-ec",
        """
        ip link add docker0 type bridge; ip address add 172.17.0.1/16 dev docker0; ip link set docker0 up
        ip link add eth1 type veth peer name router; ip link set router up; ip link set eth1 up
        ip address add 192.168.1.5/24 dev eth1; ip route add default via 192.168.1.1
        """)
      @Sendable func waitForPage(_ path: String, containing text: String, _ service: ChildProcess) async throws {
        try await eventually(text, within: Program.convergence, seen: { service.errors + service.output }) {
          (try? await web.run("curl", "--silent", "--write-out", "%{http_code}", "127.0.0.1:8080\(path)"))?
            .contains(text) == true
        }
      }

      let variables = ["PEERS": "\(web.address),\(other.address)", "NODE_NAME": "web-1"]
      try await withProcess(path("PeerList"), [], on: web, environment: variables) { service in
        try await waitForPage("/ready", containing: "503", service)
        try await withProcess(path("JoinCluster"), [], on: other) { node in
          try await waitForPage("/ready", containing: "200", service)
          try await waitForPage("/", containing: "web-1 \(web.address):8946 alive", service)
          try await waitForPage("/", containing: "\(other.address):8946 alive", service)
          node.send(SIGTERM)
          try await node.expectExit(.code(0))
        }
        try await waitForPage("/", containing: "\(other.address):8946 left", service)
        service.send(SIGTERM)
        try await service.expectExit(.code(0))
      }
    }
  }
}
