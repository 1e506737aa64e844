import JoinPrimitives
import JoinTestKit
import Testing

@testable import JoinDiscovery
@testable import ProgramTestKit

/// To list a thousand instances, moto needs much of the time that a request may take. So these tests run alone.
@Suite("EC2 lookups against a moto server that checks signatures", .alone, .needs(Moto.python))
struct EC2AgainstMotoTests {
  private static let query = "tag_key=dkron tag_value=server"

  @Test("A valid key finds all instances, and each invalid key or missing permission has its own error")
  func lookups() async throws {
    let servers = 53
    try await withMoto(setupCalls: 8) { moto in
      let reader = try await moto.makeUser("reader", allowing: ["ec2:DescribeInstances"])
      let stranger = try await moto.makeUser("stranger")
      try await moto.startInstances(servers, tag: "dkron", "server")
      try await moto.startInstances(2, tag: "dkron", "agent")
      try await moto.startInstances(3, tag: "aws:autoscaling:groupName", "workers")
      let log = LogCapture()

      let all = try await moto.lookUp(Self.query, reader.variables(), log: log)
      #expect(all.report.error == nil)
      #expect(all.report.rowCount == servers)
      // moto chooses random addresses. Two instances with the same address make one seed.
      #expect(all.report.found == Set(all.seeds.map(\.address)).count)
      #expect(all.report.found > servers - 5)
      #expect(all.seeds.allSatisfy { $0.address.isPrivate && $0.name?.hasPrefix("i-") == true })
      #expect(all.report.origin == "region eu-west-1, credentials from the environment")

      let agents = try await moto.lookUp("tag.dkron=agent,other address_type=public_v4", reader.variables(), log: log)
      #expect(agents.report.error == nil)
      #expect(agents.report.found == 2)

      let group = try await moto.lookUp(
        "asg=workers subnet=10.0.0.0/8 regions=eu-west-1,eu-central-1", reader.variables(), log: log)
      #expect(group.report.error == nil)
      #expect(group.report.found == 3)
      #expect(group.report.origin == "region eu-west-1, eu-central-1, credentials from the environment")

      let wrongSecret = Moto.Key(id: reader.id, secret: "canary\(reader.secret.dropFirst(6))")
      let denied = try await moto.lookUp(Self.query, wrongSecret.variables(), log: log)
      #expect(denied.report.error?.code == .denied)
      #expect(denied.report.error?.remedy.contains("secret access key") == true)
      #expect(denied.seeds.isEmpty)

      let unknownKey = Moto.Key(id: "AKIANOBODY", secret: "none")
      let unknown = try await moto.lookUp(Self.query, unknownKey.variables(), log: log)
      #expect(unknown.report.error?.code == .denied)
      #expect(unknown.report.error?.remedy.contains("check that the access key exists") == true)

      let otherRegion = try await moto.lookUp(Self.query, reader.variables(region: "eu-central-1"), log: log)
      #expect(otherRegion.report.error == nil)
      #expect(otherRegion.report.found == 0)
      #expect(otherRegion.report.rowCount == 0)
      #expect(otherRegion.report.origin?.contains("region eu-central-1") == true)

      let forbidden = try await moto.lookUp(Self.query, stranger.variables(), log: log)
      #expect(forbidden.report.error?.code == .denied)
      #expect(forbidden.report.error?.remedy.contains("allow ec2:DescribeInstances") == true)

      let output = "\(log.text) \(denied.report) \(unknown.report) \(forbidden.report)"
      #expect(!output.contains("canary"))
      #expect(!output.contains(reader.secret))
    }
  }

  // This is a long test because moto counts reservations, not instances, for a page, and creates them slowly.
  @Test("More than a thousand reservations take two pages", .long)
  func pages() async throws {
    let servers = 1001
    try await withMoto(setupCalls: 3 + servers) { moto in
      let reader = try await moto.makeUser("reader", allowing: ["ec2:DescribeInstances"])
      for _ in 0..<servers { try await moto.startInstances(1, tag: "dkron", "server") }
      let pages = AwaitableValue(0)
      let all = try await moto.lookUp(Self.query, reader.variables(), log: LogCapture()) { _ in
        pages.change { $0 += 1 }
      }
      #expect(all.report.error == nil)
      #expect(all.report.rowCount == servers)
      #expect(pages.current == 2)
    }
  }
}
