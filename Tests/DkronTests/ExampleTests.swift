import AgentConfiguration
import Foundation
import JoinDiscovery
import JoinProviders
import JoinTestKit
import LocalSystem
import Testing

@Suite("Example configuration files")
struct ExampleTests {
  private static let root = URL(filePath: #filePath).deletingLastPathComponent().deletingLastPathComponent()
    .deletingLastPathComponent()
  static let examples =
    ((try? FileManager.default.contentsOfDirectory(atPath: root.appending(path: "config/examples").path()))
    ?? []).sorted()

  /// Loads a file of this repository with all providers and with the secrets that the examples refer to. If `path` is
  /// nil, returns the defaults.
  private static func load(_ path: String?) throws -> AgentConfiguration {
    let files = InMemoryFiles([
      "/run/secrets/serf-rpc-auth": "secret\n", "/run/secrets/gossip-key": "MDEyMzQ1Njc4OWFiY2RlZg==\n",
      "/run/secrets/discovery-key-id": "id\n", "/run/secrets/discovery-key": "secret\n",
    ])
    if let path {
      files.set(path, to: String(decoding: try Data(contentsOf: root.appending(path: path)), as: UTF8.self))
    }
    return try ConfigurationLoader(
      environment: Environment([:], hostName: "host-1"), files: files,
      registry: BuiltinProviders.registry
    ).load(configFile: path)
  }

  @Test("Each example is valid and has entries, and only existing-dkron.yml causes warnings", arguments: examples)
  func example(_ name: String) throws {
    let loaded = try Self.load("config/examples/\(name)")
    #expect(loaded.warnings.count == (name == "existing-dkron.yml" ? 2 : 0))
    #expect(!loaded[Settings.retryJoin].isEmpty)
  }

  @Test("The folder of examples contains the expected files")
  func names() {
    #expect(
      Self.examples == [
        "aws.json", "aws.yml", "azure.yml", "dns.yml", "existing-dkron.yml", "gce.yml", "kubernetes-pods.yml",
        "kubernetes.yml", "mixed.yml", "secrets.yml", "serf.yml", "static.yml",
      ])
  }

  @Test("config/dkron.json, which is used in a clone of this repository, contains only defaults")
  func defaults() throws {
    let loaded = try Self.load("config/dkron.json")
    let defaults = try Self.load(nil)
    #expect(defaults.changes(to: loaded).isEmpty)
    #expect(loaded.origin(of: "retry-interval") != .default)
  }
}
