import AgentConfiguration
import Foundation
import JoinDiscovery
import JoinPrimitives
import JoinTestKit
import LocalSystem
import Testing

@testable import DkronAgent
@testable import RetryJoin

@Suite("The peers file of a sidecar whose key changes")
struct PeersFileKeyTests {
  private static let keys = ["MDEyMzQ1Njc4OWFiY2RlZg==", "YWJjZGVmMDEyMzQ1Njc4OQ=="]

  private let environment = CommandEnvironment()

  private func configuration(key: String) throws -> AgentConfiguration {
    let files = InMemoryFiles(["own.yml": "membership: sidecar\nencrypt: \(key)"])
    return try ConfigurationLoader(
      environment: Environment([:], hostName: "a"), files: files, registry: environment.registry
    ).load(configFile: "own.yml")
  }

  @Test("A file with the first or the present key in its fingerprint opens", arguments: keys)
  func earlierRelease(key: String) async throws {
    let current = AwaitableValue(try configuration(key: Self.keys[0]))
    let changed = try configuration(key: Self.keys[1])
    let machine = (try? String(contentsOfFile: "/etc/machine-id", encoding: .utf8)) ?? ""
    let digests = PeersFile.Fingerprint(
      entries: [], registry: environment.registry, environment: [:], label: "", machine: machine, keys: [Secret(key)])
    let digest = try #require(digests.accepted.last)
    try await withTemporaryFolder { folder in
      let file = PeersFile(in: folder, environment) { current.current }
      let text = #"{"version":2,"fingerprint":"\#(digest)","written":\#(file.now - 60),"peers":["10.0.0.2:8946"]}"#
      try PrivateFile.makeFolder("\(folder)/join")
      try PrivateFile.write(Array(text.utf8), to: file.path)
      current.change { $0 = changed }
      #expect(file.load().seeds.count == 1)
    }
  }
}
