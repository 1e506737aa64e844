import Glibc
import JoinPrimitives
import JoinTestKit
import Testing

@testable import ProgramTestKit

extension ProgramTests {
  @Suite("A separated node finds the cluster again", .needsSerf)
  struct Rejoining {
    private static let flags = ["--profile", "local", "--retry-interval", "1s"]

    @Test(
      "When all other members have failed, an agent joins a new seed that the cloud reports",
      arguments: DriverUnderTest.allCases)
    func newSeed(_ driver: DriverUnderTest) async throws {
      let port = try FreePort.find()
      let old = try SerfAgent("old", at: .own(2), port: port)
      let new = try SerfAgent("new", at: .own(3), port: port)
      let address = AwaitableValue(old.address)
      try await withFakeHTTPServer(answering: { _ in FakeEC2.page("\(address.current)") }) { cloud in
        try await Program.with { program in
          try await SerfAgent.run([new, old]) { processes in
            // Without rejoin checks, the agent looks up its entries again only after it has lost all other members.
            let flags =
              Self.flags + ["--retry-join", FakeEC2.entry, "--join-port", "\(port)", "--rejoin-interval", "0s"]
            try await driver.withAgent(of: program, flags, variables: FakeEC2.variables(cloud)) { agent in
              try await agent.waitForLine(containing: "attempt=1 elapsed=")
              try await old.waitFor("me", "alive")
              address.change { $0 = new.address }
              processes[1].send(SIGKILL)
              try await agent.waitForLine(containing: "all other members lost")
              try await new.waitFor("me", "alive")
              try await agent.stop()
            }
          }
        }
      }
    }

    @Test(
      "Two clusters become one when the cloud reports the members of both", arguments: DriverUnderTest.allCases)
    func twoClusters(_ driver: DriverUnderTest) async throws {
      let port = try FreePort.find()
      let left = try SerfAgent("left", at: .own(2), port: port)
      let right = try SerfAgent("right", at: .own(3), port: port)
      let isConnected = AwaitableValue(false)
      // Each side looks for its own tag, so that the cloud can report different seeds.
      try await withFakeHTTPServer(answering: { request in
        let tag = request.text.contains("side-left") ? "side-left" : "side-right"
        if isConnected.current { return FakeEC2.page("\(left.address)", "\(right.address)", tag: tag) }
        return FakeEC2.page(tag == "side-left" ? "\(left.address)" : "\(right.address)", tag: tag)
      }) { cloud in
        let variables = FakeEC2.variables(cloud)
        @Sendable func flags(_ side: String) -> [String] {
          Self.flags + [
            "--retry-join", "provider=aws tag_key=dkron tag_value=side-\(side)", "--join-port", "\(port)",
            "--rejoin-interval", "2s",
          ]
        }
        try await SerfAgent.run([left, right]) { _ in
          try await Program.with { first in
            try await Program.with { second in
              try await driver.withAgent(of: first, named: "one", flags("left"), variables: variables) { one in
                try await driver.withAgent(of: second, named: "other", flags("right"), variables: variables) { other in
                  try await one.waitForJoin()
                  try await other.waitForJoin()
                  try await left.waitFor("one", "alive")
                  try await right.waitFor("other", "alive")
                  #expect(try await left.members().count == 2)
                  isConnected.change { $0 = true }
                  for name in ["other", "right"] { try await left.waitFor(name, "alive") }
                  for name in ["one", "left"] { try await right.waitFor(name, "alive") }
                  try await other.stop()
                  try await one.stop()
                }
              }
            }
          }
        }
      }
    }
  }
}
