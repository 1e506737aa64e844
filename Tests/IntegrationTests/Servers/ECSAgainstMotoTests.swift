import JoinPrimitives
import JoinTestKit
import Testing

@testable import JoinDiscovery
@testable import ProgramTestKit

@Suite("ECS lookups against a moto server that checks signatures", .realTime, .needs(Moto.python))
struct ECSAgainstMotoTests {
  @Test("Tasks are found by cluster and family, and each mistake has its own error")
  func lookups() async throws {
    // One DescribeTasks call takes at most 100 tasks.
    let servers = 130
    try await withMoto(setupCalls: 12) { moto in
      let reader = try await moto.makeUser(
        "reader", allowing: ["ecs:ListClusters", "ecs:ListTasks", "ecs:DescribeTasks"])
      let stranger = try await moto.makeUser("stranger")
      try await moto.makeClusters(["jobs", "spare"], family: "dkron")
      try await moto.startTasks(servers, of: "dkron", on: "jobs", tag: "dkron", "server")
      try await moto.startTasks(2, of: "dkron", on: "spare", tag: "dkron", "agent")
      let log = LogCapture()
      let query = "service=ecs tag_key=dkron tag_value=server"

      let all = try await moto.lookUp(query, reader.variables(), log: log)
      #expect(all.report.error == nil)
      #expect(all.report.rowCount == servers + 2)
      #expect(all.report.skipped.contains { $0.reason == "without the tags" })
      #expect(all.report.origin == "region eu-west-1, credentials from the environment")
      // moto chooses random addresses. Two tasks with the same address make one seed.
      #expect((servers - 3...servers).contains(all.seeds.count))
      #expect(all.seeds.allSatisfy { $0.address.isPrivate && $0.name?.isEmpty == false })

      let spare = try await moto.lookUp("\(query) ecs_cluster=spare", reader.variables(), log: log)
      #expect(spare.report.error == nil)
      #expect(spare.report.found == 0)
      #expect(spare.report.rowCount == 2)
      let agents = try await moto.lookUp(
        "service=ecs tag.dkron=agent ecs_cluster=spare ecs_family=dkron", reader.variables(), log: log)
      #expect(agents.report.found == 2)
      let otherFamily = try await moto.lookUp("\(query) ecs_family=other", reader.variables(), log: log)
      #expect(otherFamily.report.error == nil)
      #expect(otherFamily.report.rowCount == 0)

      let unknown = try await moto.lookUp("\(query) ecs_cluster=nowhere", reader.variables(), log: log)
      #expect(unknown.report.error?.code == .configuration)
      #expect(unknown.report.error?.remedy.contains("ecs_cluster") == true)
      let wrongSecret = Moto.Key(id: reader.id, secret: "canary\(reader.secret.dropFirst(6))")
      let denied = try await moto.lookUp(query, wrongSecret.variables(), log: log)
      #expect(denied.report.error?.code == .denied)
      #expect(denied.report.error?.remedy.contains("secret access key") == true)
      let forbidden = try await moto.lookUp(query, stranger.variables(), log: log)
      #expect(forbidden.report.error?.code == .denied)
      #expect(forbidden.report.error?.remedy.contains("allow ecs:ListClusters") == true)

      let output = "\(log.text) \(denied.report) \(forbidden.report)"
      #expect(!output.contains("canary"))
      #expect(!output.contains(reader.secret))
    }
  }
}
