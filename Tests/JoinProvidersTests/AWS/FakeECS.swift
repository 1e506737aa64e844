import FoundationEssentials
import JoinDiscovery
import JoinTestKit

/// A fake of the ECS API. The ID of a task is its address. The task `unknown` has no properties.
struct FakeECS: Sendable {
  /// The clusters with the IDs of their tasks.
  var clusters: [(name: String, tasks: [String])] = []
  /// The maximum number of clusters or tasks on a page.
  var pageSize = 100

  /// Returns the ARN of a cluster.
  static func clusterARN(_ name: String) -> String { "arn:aws:ecs:eu-west-1:111122223333:cluster/\(name)" }

  /// Returns the ARN of a task.
  static func taskARN(_ id: String) -> String { "arn:aws:ecs:eu-west-1:111122223333:task/jobs/\(id)" }

  func response(to request: CloudRequest) -> HTTPResponse {
    switch request.ecsOperation {
    case "ListClusters": return page("clusterArns", clusters.map { Self.clusterARN($0.name) }, request)
    case "ListTasks":
      // The request contains the name or the ARN of the cluster.
      let cluster = clusters.first { cluster in
        [cluster.name, Self.clusterARN(cluster.name)].contains { request.bodyText.contains(#""cluster":"\#($0)""#) }
      }
      guard let cluster else { return Self.error(400, "ClusterNotFoundException", "Cluster not found.") }
      return page("taskArns", cluster.tasks.map(Self.taskARN), request)
    default: return Self.describeTasksResponse(to: request)
    }
  }

  /// Returns the page of a list that the request asks for.
  private func page(_ key: String, _ arns: [String], _ request: CloudRequest) -> HTTPResponse {
    let start = request.bodyText.firstMatch(of: /"nextToken":"from-(\d+)"/).flatMap { Int($0.output.1) } ?? 0
    let end = min(start + pageSize, arns.count)
    return Self.list(key, Array(arns[start..<end]), next: end < arns.count ? "from-\(end)" : nil)
  }

  /// Returns a response of ListClusters or ListTasks. `key` is the name of its list.
  static func list(_ key: String, _ arns: [String], next: String?) -> HTTPResponse {
    let rows = arns.map { "\"\($0)\"" }.joined(separator: ",")
    return .text(200, "{\"\(key)\":[\(rows)]\(next.map { ",\"nextToken\":\"\($0)\"" } ?? "")}")
  }

  /// Returns a response of DescribeTasks with running tasks that have the tag `dkron=server`.
  static func describeTasksResponse(to request: CloudRequest, status: String = "RUNNING") -> HTTPResponse {
    struct Body: Decodable {
      let tasks: [String]
    }
    let arns = (try? JSONDecoder().decode(Body.self, from: Data(request.body)))?.tasks ?? []
    let tasks = arns.map { arn in
      let id = arn.split(separator: "/").last ?? ""
      if id == "unknown" { return #"{"taskArn":null,"tags":null,"attachments":null,"containers":null}"# }
      return """
        {"taskArn":"\(arn)","desiredStatus":"RUNNING","lastStatus":"\(status)",
        "tags":[{"key":"dkron","value":"server"}],
        "attachments":[{"type":"ElasticNetworkInterface","status":"ATTACHED",
        "details":[{"name":"privateIPv4Address","value":"\(id)"}]}]}
        """
    }
    return .text(200, "{\"tasks\":[\(tasks.joined(separator: ","))],\"failures\":[]}")
  }

  static func error(_ status: Int, _ code: String, _ message: String = "service message") -> HTTPResponse {
    .text(status, #"{"__type":"com.amazonaws.ecs#\#(code)","message":"\#(message)"}"#)
  }
}

extension CloudRequest {
  /// The operation of a request to ECS, for example `ListTasks`.
  var ecsOperation: String? { header("X-Amz-Target")?.split(separator: ".").last.map(String.init) }
}
