import CloudHTTP
import JoinDiscovery
import JoinPrimitives

/// A search for the ECS tasks that are meant to run, with ListClusters, ListTasks and DescribeTasks.
struct ECSSearch: Sendable {
  private typealias Parameters = KeyValuePairs<String, JSONValue?>

  /// The maximum number of clusters or tasks per request.
  private static let pageSize = 100
  private static let maxResults: JSONValue = .literal("\(pageSize)")
  /// The reason to skip a task whose network mode is not `awsvpc`.
  static let withoutInterface: String = "without a dedicated network interface"

  private let filter: MachineFilter
  /// The name or ARN of the cluster; nil means all clusters.
  private let cluster: String?
  private let family: String?
  private let session: AWSSession
  /// The region and the source of the credentials, for the results.
  private let origin: String

  init(_ options: ResolvedOptions, filter: MachineFilter, session: AWSSession) async throws(DiscoveryError) {
    self.filter = filter
    self.session = session
    cluster = options[AWS.cluster]
    family = options[AWS.family]
    origin = try await session.origin
  }

  /// Searches the cluster or all clusters, and reports each page of tasks.
  func run(report: (SeedPage) async throws(DiscoveryError) -> Void) async throws(DiscoveryError) {
    if let cluster {
      try await search(cluster, report: report)
    } else {
      try await PaginationGuard.forEachPage(provider: AWS.declaration.name) { (token) throws(DiscoveryError) in
        let list = try await send(
          "ListClusters", ["maxResults": Self.maxResults, "nextToken": token.map(JSONValue.string)],
          as: ClusterList.self)
        for cluster in list.clusterArns { try await search(cluster, report: report) }
        return list.nextToken
      }
    }
    // A page without tasks, so that the result has an origin even if no tasks were found.
    var lastPage = SeedPage(origin: origin)
    if filter.addressType == .publicV4 {
      lastPage.warnings = [
        "ECS does not return public IPv4 addresses, so private ones are used despite addr_type=public_v4"
      ]
    }
    if let warning = session.takeClockWarning() { lastPage.warnings.append(warning) }
    try await report(lastPage)
  }

  private func search(
    _ cluster: String, report: (SeedPage) async throws(DiscoveryError) -> Void
  ) async throws(DiscoveryError) {
    try await PaginationGuard.forEachPage(provider: AWS.declaration.name) { (token) throws(DiscoveryError) in
      let list: TaskList
      do throws(DiscoveryError) {
        let request: Parameters = [
          "cluster": .string(cluster), "family": family.map(JSONValue.string), "desiredStatus": "RUNNING",
          "maxResults": Self.maxResults, "nextToken": token.map(JSONValue.string),
        ]
        list = try await send("ListTasks", request, as: TaskList.self)
      } catch {
        // Unless the entry names the cluster, it may have been deleted after it was listed.
        guard self.cluster == nil, error.awsCode == "ClusterNotFoundException" else { throw error }
        return nil
      }
      for start in stride(from: 0, to: list.taskArns.count, by: Self.pageSize) {
        let tasks = Array(list.taskArns.dropFirst(start).prefix(Self.pageSize))
        let request: Parameters = [
          "cluster": .string(cluster), "tasks": .strings(tasks), "include": .strings(["TAGS"]),
        ]
        try await report(seeds(in: try await send("DescribeTasks", request, as: TaskDescriptions.self)))
      }
      return list.nextToken
    }
  }

  private func seeds(in descriptions: TaskDescriptions) -> SeedPage {
    var page = SeedPage(descriptions.tasks, origin: origin) { task in
      guard filter.tags.allSatisfy(task.hasTag) else { return .skipped(SkipReason.withoutTags) }
      // The last status stays PENDING while one container waits for another, which may wait for the cluster.
      guard task.desiredStatus == "RUNNING" else { return .skipped(SkipReason.notRunning) }
      let (ipv4, ipv6) = (task.ipv4Addresses, task.ipv6Addresses)
      if ipv4.isEmpty, ipv6.isEmpty {
        if task.lastStatus == "PROVISIONING" || task.hasInterface { return .skipped("without an address yet") }
        // In the network modes bridge and host, tasks share the addresses of their instance, which ECS does not return.
        return .skipped(Self.withoutInterface)
      }
      return filter.result(
        name: task.id, hostName: task.hostName ?? "", privateAddresses: ipv4 + ipv6.filter(\.isPrivate),
        publicAddresses: filter.addressType == .publicV4 ? ipv4 : ipv6.filter(\.isPublic))
    }
    for failure in descriptions.failures ?? [] {
      page.rowCount += 1
      // MISSING means that the task no longer exists.
      let reason = UntrustedText.excerpt(failure.reason ?? "MISSING", limit: 40)
      page.skip(reason == "MISSING" ? "stopped during the lookup" : "not returned by DescribeTasks (\(reason))")
      if reason != "MISSING" { page.isPartial = true }
    }
    return page
  }

  /// Calls an ECS operation, for example `ListTasks`, and decodes the response.
  private func send<Response: Decodable & Sendable>(
    _ operation: String, _ parameters: Parameters, as type: Response.Type
  ) async throws(DiscoveryError) -> Response {
    let request = AWSRequest(
      headers: [
        ("Content-Type", "application/x-amz-json-1.1"),
        ("X-Amz-Target", "AmazonEC2ContainerServiceV20141113.\(operation)"),
      ],
      body: JSONValue.omittingNil(parameters).bytes, action: "search for tasks",
      permissionRemedy: "allow ecs:\(operation) in the IAM policy of the access key's user or role",
      settingsToCheck: "ecs_cluster and ecs_family in the entry")
    return try await session.send(request) { response in
      let json = try await response.body.collect(limit: CloudClient.pageLimit)
      return try CloudJSON.decode(type, from: json, provider: AWS.declaration.name)
    }
  }
}

// MARK: - Responses

extension ECSSearch {
  private struct ClusterList: Decodable, Sendable {
    let clusterArns: [String]
    let nextToken: String?
  }

  private struct TaskList: Decodable, Sendable {
    let taskArns: [String]
    let nextToken: String?
  }

  private struct TaskDescriptions: Decodable, Sendable {
    struct Failure: Decodable, Sendable {
      let reason: String?
    }

    let tasks: LossyArray<Task>
    let failures: [Failure]?
  }

  private struct Task: JSONObject {
    let id: String?
    let desiredStatus: String?
    let lastStatus: String?
    /// Whether the task has a network interface of its own, which may not be attached yet.
    let hasInterface: Bool
    let ipv4Addresses: [IPAddress]
    let ipv6Addresses: [IPAddress]
    let hostName: String?
    /// The tags of the task, not of its service.
    private let tags: [(key: String?, value: String)]

    init(_ fields: JSONFields) throws {
      id = try fields.string("taskArn")?.split(separator: "/").last.map(String.init)
      desiredStatus = try fields.string("desiredStatus")
      lastStatus = try fields.string("lastStatus")
      tags = try fields.objects("tags").map { (try $0.string("key"), try $0.string("value") ?? "") }

      let own = try fields.objects("attachments").filter { try $0.string("type") == "ElasticNetworkInterface" }
      let attached = try own.filter { try $0.string("status") ?? "ATTACHED" == "ATTACHED" }
      let details = try attached.flatMap { try $0.objects("details") }
      func values(_ name: String) throws -> [String] {
        try details.filter { try $0.string("name") == name }.compactMap { try $0.string("value") }
      }
      let interfaces = try fields.objects("containers").flatMap { try $0.objects("networkInterfaces") }
      let ofContainers = try interfaces.compactMap { try $0.string("privateIpv4Address") }
      hasInterface = !own.isEmpty
      ipv4Addresses = IPAddress.all(in: try values("privateIPv4Address") + ofContainers)
      ipv6Addresses = IPAddress.all(in: try interfaces.map { try $0.string("ipv6Address") })
      hostName = try values("privateDnsName").first
    }

    func hasTag(_ key: String, values: [String]) -> Bool {
      tags.contains { $0.key == key && values.contains($0.value) }
    }
  }
}
