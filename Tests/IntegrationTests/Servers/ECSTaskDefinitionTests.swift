import Foundation
import JoinTestKit
import Testing

@testable import ProgramTestKit

@Suite("The task definition for ECS", .realTime, .needs(Moto.python))
struct ECSTaskDefinitionTests {
  private struct Definition: Decodable {
    struct Container: Decodable {
      struct HealthCheck: Decodable { let command: [String] }

      let environment: [[String: String]]?
      let secrets: [[String: String]]
      let healthCheck: HealthCheck?
    }

    let family: String
    let tags: [[String: String]]
    let containerDefinitions: [Container]
  }

  private static let file: URL = BuiltTool.root.appending(path: "config/sidecar/ecs-task.json")

  /// Unlike moto, AWS's own client refuses unknown fields and wrong types.
  private static let registration: String = """
    import boto3, json, sys
    boto3.client("ecs", sys.argv[1], endpoint_url=sys.argv[2]).register_task_definition(**json.load(open(sys.argv[3])))
    """

  @Test("Moto registers it, and its sidecar finds the tasks with the documented permissions")
  func tasks() async throws {
    let definition = try JSONDecoder().decode(Definition.self, from: Data(contentsOf: Self.file))
    let (sidecar, tag) = (try #require(definition.containerDefinitions.last), try #require(definition.tags.first))
    #expect(sidecar.secrets == definition.containerDefinitions.first?.secrets)
    #expect(sidecar.secrets.map { $0["name"] } == ["DKRON_ENCRYPT"])
    #expect(sidecar.healthCheck?.command == ["CMD", "dkron", "health"])
    let actions = try sidecarRecipe("json", containing: "ecs:", in: "ecs").matches(of: /ecs:\w+/).map { String($0.0) }

    try await withMoto(setupCalls: 10) { moto in
      var variables = try await moto.makeUser("task", allowing: actions).variables()
      variables["AWS_EC2_METADATA_DISABLED"] = "true"
      try await moto.makeClusters(["dkron"], family: "worker")
      try await runTool(
        Moto.python, ["-c", Self.registration, Moto.region, moto.url, Self.file.path], environment: variables)
      // moto chooses random addresses, so two tasks could make one seed.
      try await moto.startTasks(1, of: definition.family, on: "dkron", tag: tag["key"] ?? "", tag["value"] ?? "")
      try await moto.startTasks(2, of: "worker", on: "dkron", tag: "dkron", "worker")

      variables["AWS_ENDPOINT_URL"] = moto.url
      variables["DKRON_ENCRYPT"] = MemberlistProgram.key
      for variable in sidecar.environment ?? [] { variables[variable["name"] ?? ""] = variable["value"] }
      try await Program.with { program in
        let validation = try await program.run("validate", "--strict", variables: variables)
        #expect(validation.status == .code(0), "\(validation)")
        let entry = try #require(variables["DKRON_RETRY_JOIN"])
        let found = try await program.run("discover", "--format", "ip", entry, variables: variables)
        #expect(found.status == .code(0) && found.output.split(whereSeparator: \.isWhitespace).count == 1, "\(found)")
      }
    }
  }
}
