import Foundation
import JoinDiscovery
import JoinProviders
import JoinTestKit
import Testing

@testable import ProgramTestKit

/// The build folder of the package `Examples/WithoutClouds`. `scripts/test` builds it, and sets this variable.
private let folder = ProcessInfo.processInfo.environment["DKRON_WITHOUT_CLOUDS"]

@Suite(
  "The libraries without the trait Clouds", .realTime, .needsNetworkNamespaces,
  .skipped(because: folder == nil ? "cannot find the built example; run scripts/test --only without-clouds" : nil))
struct WithoutCloudsTests {
  private func program() throws -> String { "\(try #require(folder))/WithoutClouds" }

  @Test("The build compiles no HTTP client, and the program needs neither libcurl, Expat nor LibYAML")
  func leftOut() async throws {
    let objects = try await runTool("find", [try #require(folder) + "/", "-name", "*.o"])
    #expect(objects.contains("/JoinDiscovery.build/"))
    for module in ["NIOHTTP1", "CloudHTTP", "JoinProviders", "YAMLTree"] {
      #expect(!objects.contains("/\(module).build/"), "\(module)")
    }
    let libraries = try await runTool("ldd", [try program()])
    #expect(libraries.contains("libcrypto") && !libraries.contains(/libcurl|libssl|libexpat|libyaml/), "\(libraries)")
  }

  @Test(
    "An entry names the trait if its provider needs it", arguments: BuiltinProviders.registry.names + ["asw", "dsn"])
  func entry(provider: String) async throws {
    try await NetworkNamespaces.with("me") { network in
      let entry = "provider=\(provider) token=canary"
      let result = try await withProcess(program(), [entry], on: network["me"]) { try await $0.result() }
      let text = result.output + result.errors
      #expect(result.status == .code(1))
      #expect(!text.contains("canary"))
      #expect(text.contains("did you mean dns?") == (provider == "dsn"), "\(text)")
      let isThere = ["dns", "mdns", "srv", "dsn"].contains(provider)
      #expect(text.contains(#"add "Clouds" to the traits"#) == !isThere, "\(text)")
      #expect(text.contains("the provider '\(provider)' needs the trait") == (!isThere && provider != "asw"), "\(text)")
    }
  }

  @Test("A node joins an agent through a provider of its own, and leaves")
  func joins() async throws {
    try await NetworkNamespaces.with("agent", "library") { network in
      for (index, host) in network.hosts.enumerated() {
        try await host.run("ip", "address", "add", "10.0.7.\(index + 1)/24", "dev", "eth0")
      }
      try await GossipAgent.run(on: network["agent"], ["--bind-addr", "10.0.7.1"]) { agent in
        try await withProcess(program(), ["provider=rack number=7"], on: network["library"]) { node in
          #expect(try await agent.process.waitForLine(containing: "address=10.0.7.2:8946").contains("member joined"))
          node.send(SIGTERM)
          try await node.expectExit(.code(0))
          try await agent.process.waitForLine(containing: "member left")
        }
      }
    }
  }
}
