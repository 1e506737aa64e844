import JoinDiscovery
import JoinPrimitives
import JoinTestKit
import LocalSystem
import Testing

@Suite("ECS tasks")
struct ECSTests {
  private static let options = "region=eu-west-1 access_key_id=AKIDEXAMPLE secret_access_key=canary-secret"
  private static let entry = "provider=aws service=ecs tag_key=dkron tag_value=server \(options)"

  /// Returns unique addresses. `network` is their second number: 10.1.0.1 for network 1.
  private static func addresses(_ count: Int, network: Int = 0) -> [String] {
    (0..<count).map { "10.\(network).\($0 / 250).\($0 % 250 + 1)" }
  }

  /// Returns a transport that responds with the tasks in the fixture: matching ones, and one or more for each reason to
  /// skip a task.
  private static func fixtureTransport() throws -> ScriptedTransport {
    let tasks = try Fixture.text("aws/tasks.json")
    return ScriptedTransport { request in
      request.ecsOperation == "ListTasks"
        ? FakeECS.list("taskArns", [FakeECS.taskARN("one")], next: nil) : .text(200, tasks)
    }
  }

  // MARK: - Requests

  @Test("Without ecs_cluster, the tasks of all clusters are listed and described")
  func requests() async throws {
    let transport = ScriptedTransport { FakeECS(clusters: [("jobs", ["10.0.0.1", "10.0.0.2"])]).response(to: $0) }
    let pages = try await ProviderLookup().run("\(Self.entry) ecs_family=dkron", transport)
    #expect(pages.addresses == ["10.0.0.1", "10.0.0.2"])
    #expect(pages.first?.origin == "region eu-west-1, credentials from the entry")
    #expect(transport.requests.map(\.ecsOperation) == ["ListClusters", "ListTasks", "DescribeTasks"])
    let cluster = FakeECS.clusterARN("jobs")
    let tasks = #"["\#(FakeECS.taskARN("10.0.0.1"))","\#(FakeECS.taskARN("10.0.0.2"))"]"#
    #expect(
      transport.requests.map(\.bodyText) == [
        #"{"maxResults":100}"#,
        #"{"cluster":"\#(cluster)","desiredStatus":"RUNNING","family":"dkron","maxResults":100}"#,
        #"{"cluster":"\#(cluster)","include":["TAGS"],"tasks":\#(tasks)}"#,
      ])
  }

  @Test("All pages of clusters and tasks are read")
  func pages() async throws {
    let ecs = FakeECS(clusters: [("one", Self.addresses(250)), ("two", []), ("three", Self.addresses(100, network: 1))])
    let transport = ScriptedTransport { request in
      var ecs = ecs
      if request.ecsOperation == "ListClusters" { ecs.pageSize = 2 }
      return ecs.response(to: request)
    }
    let pages = try await ProviderLookup().run(Self.entry, transport)
    #expect(Set(pages.addresses).count == 350)
    #expect(pages.map(\.rowCount).reduce(0, +) == 350)
    let counts = Dictionary(transport.requests.compactMap(\.ecsOperation).map { ($0, 1) }, uniquingKeysWith: +)
    #expect(counts == ["ListClusters": 2, "ListTasks": 5, "DescribeTasks": 4])
  }

  @Test("A request describes at most 100 tasks")
  func batches() async throws {
    let ecs = FakeECS(clusters: [("jobs", Self.addresses(230))], pageSize: 1000)
    let transport = ScriptedTransport { ecs.response(to: $0) }
    let pages = try await ProviderLookup().run("\(Self.entry) ecs_cluster=jobs", transport)
    // The last page contains only the origin and the warnings.
    #expect(pages.map(\.seeds.count) == [100, 100, 30, 0])
  }

  @Test("An endless list of clusters is an error")
  func endlessList() async throws {
    let transport = ScriptedTransport { _ in FakeECS.list("clusterArns", [], next: "again") }
    let error = try #require(await ProviderLookup().failure(Self.entry, transport))
    #expect(error.code == .badResponse)
    #expect(transport.requests.count == 2)
  }

  @Test("A cluster that was deleted after it was listed is skipped, but the one in ecs_cluster must exist")
  func missingCluster() async throws {
    let transport = ScriptedTransport { request in
      request.ecsOperation == "ListClusters"
        ? FakeECS.list("clusterArns", [FakeECS.clusterARN("deleted"), FakeECS.clusterARN("jobs")], next: nil)
        : FakeECS(clusters: [("jobs", ["10.0.0.1"])]).response(to: request)
    }
    #expect(try await ProviderLookup().run(Self.entry, transport).addresses == ["10.0.0.1"])

    let error = try #require(await ProviderLookup().failure("\(Self.entry) ecs_cluster=deleted", transport))
    #expect(error.code == .configuration)
    #expect(error.message.contains("ClusterNotFoundException: Cluster not found."))
    #expect(error.remedy.contains("ecs_cluster"))
  }

  @Test("An error names the missing permission", arguments: ["ListClusters", "ListTasks", "DescribeTasks"])
  func permissions(operation: String) async throws {
    let ecs = FakeECS(clusters: [("jobs", ["10.0.0.1"])])
    let transport = ScriptedTransport { request in
      request.ecsOperation == operation ? FakeECS.error(400, "AccessDeniedException") : ecs.response(to: request)
    }
    let error = try #require(await ProviderLookup().failure(Self.entry, transport))
    #expect(error.code == .denied)
    #expect(error.message.contains("region eu-west-1 does not allow the access key from the entry to search for tasks"))
    #expect(error.remedy.contains("allow ecs:\(operation)"))
  }

  @Test(
    "The endpoint comes from the entry, or else from AWS_ENDPOINT_URL_ECS",
    arguments: [("endpoint=http://ecs.local:1", "http://ecs.local:1/"), ("", "http://variable:2/")])
  func endpoint(option: String, url: String) async throws {
    let lookup = ProviderLookup(environment: [
      "AWS_ENDPOINT_URL_ECS": "http://variable:2", "AWS_ENDPOINT_URL_EC2": "http://wrong:3",
    ])
    let transport = ScriptedTransport { FakeECS(clusters: [("jobs", ["10.0.0.1"])]).response(to: $0) }
    _ = try await lookup.run("\(Self.entry) \(option)", transport)
    #expect(Set(transport.requests.map(\.url)) == [url])
  }

  // MARK: - Results

  @Test("A task is found before its last container has started", arguments: ["PENDING", "ACTIVATING"])
  func waitingTask(status: String) async throws {
    let transport = ScriptedTransport { request in
      request.header("X-Amz-Target")?.hasSuffix("DescribeTasks") == true
        ? FakeECS.describeTasksResponse(to: request, status: status)
        : FakeECS(clusters: [("jobs", ["10.0.0.1"])]).response(to: request)
    }
    #expect(try await ProviderLookup().run(Self.entry, transport).addresses == ["10.0.0.1"])
  }

  @Test("Running tasks with the tags and an address are found, and the others are counted")
  func selection() async throws {
    let pages = try await ProviderLookup().run("\(Self.entry) ecs_cluster=jobs", Self.fixtureTransport())
    #expect(pages.addresses == ["10.0.2.7", "10.0.2.8"])
    #expect(pages.flatMap(\.seeds).map(\.name) == ["fargate", "containers"])
    #expect(pages.first?.rowCount == 10)
    #expect(
      pages.first?.skipped == [
        "without a dedicated network interface": 1, "not running": 1, "without an address yet": 1,
        "without the tags": 1, "with invalid data": 2,
        "stopped during the lookup": 1, "not returned by DescribeTasks (SOME_REASON)": 1,
      ])
  }

  @Test(
    "Only tasks without an interface of their own get the remedy for their network mode",
    arguments: [
      ("RUNNING", "", true), ("PROVISIONING", "", false),
      ("PENDING", #"{"type":"ElasticNetworkInterface","status":"ATTACHING"}"#, false),
    ])
  func networkMode(status: String, attachment: String, isModeAtFault: Bool) async throws {
    let transport = ScriptedTransport(
      FakeECS.list("taskArns", [FakeECS.taskARN("one")], next: nil),
      .text(
        200,
        """
        {"tasks":[{"desiredStatus":"RUNNING","lastStatus":"\(status)","tags":[{"key":"dkron","value":"server"}],
        "attachments":[\(attachment)]}]}
        """))
    let report = try await ProviderLookup().report("\(Self.entry) ecs_cluster=jobs", transport)
    let summary = report.summary
    #expect(summary.contains("use the network mode awsvpc") == isModeAtFault, "\(summary)")
    #expect(summary.contains("service=ec2") == isModeAtFault)
    #expect(summary.contains("1 without an address yet") != isModeAtFault)
    let reason = isModeAtFault ? "without a dedicated network interface" : "without an address yet"
    #expect(report.skipped.map(\.reason) == [reason])
  }

  @Test(
    "addr_type and subnet select an address or the host name",
    arguments: [
      ("addr_type=public_v6", ["2001:db8:2::7"]), ("addr_type=private_v6", []), ("subnet=10.0.2.8", ["10.0.2.8"]),
      ("addr_type=hostname", ["ip-10-0-2-7.ec2.internal"]),
    ])
  func addresses(options: String, expected: [String]) async throws {
    let pages = try await ProviderLookup().run("\(Self.entry) ecs_cluster=jobs \(options)", Self.fixtureTransport())
    #expect(pages.addresses + pages.flatMap(\.hosts).map { "\($0)" } == expected)
  }

  @Test("public_v4 selects private addresses and adds a warning, because ECS returns no public IPv4 addresses")
  func publicIPv4() async throws {
    let entry = "\(Self.entry) ecs_cluster=jobs addr_type=public_v4"
    let pages = try await ProviderLookup().run(entry, Self.fixtureTransport())
    #expect(pages.addresses == ["10.0.2.7", "10.0.2.8"])
    let warnings = pages.flatMap(\.warnings)
    #expect(warnings.count == 1)
    #expect(warnings.first?.contains("addr_type=public_v4") == true)
  }

  @Test(
    "A task must have all required tags, each with one of the accepted values",
    arguments: [
      ("tag.dkron=agent,server", ["10.0.2.7", "10.0.2.8"]), ("tag.dkron=server tag.zone=a", []),
      (#"tag_key=other tag_value="""#, ["10.0.2.8"]),
    ])
  func tags(options: String, expected: [String]) async throws {
    let entry = "provider=aws service=ecs ecs_cluster=jobs \(Self.options) \(options)"
    #expect(try await ProviderLookup().run(entry, Self.fixtureTransport()).addresses == expected)
  }

  @Test("The result names its region even if there are no clusters or no tasks")
  func emptyResult() async throws {
    for clusters in [[], [("jobs", [])]] as [[(name: String, tasks: [String])]] {
      let transport = ScriptedTransport { FakeECS(clusters: clusters).response(to: $0) }
      let pages = try await ProviderLookup().run(Self.entry, transport)
      #expect(pages.map(\.rowCount) == [0])
      #expect(pages.first?.origin?.hasPrefix("region eu-west-1") == true)
    }
  }
}
