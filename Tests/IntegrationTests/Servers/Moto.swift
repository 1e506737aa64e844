import CloudHTTP
import FoundationEssentials
import JoinDiscovery
import JoinPrimitives
import JoinTestKit
import LocalSystem
import Testing

@testable import ProgramTestKit

/// A moto server, which simulates EC2, ECS, STS and IAM. After a number of setup calls, it checks signatures and
/// permissions.
struct Moto: Sendable {
  static let python = BuiltTool.path("moto/bin/python")

  /// The region of all instances and tasks.
  static let region = "eu-west-1"

  /// An access key.
  struct Key: Sendable {
    let id: String
    let secret: String
    /// The session token, if the key belongs to an assumed role.
    var token: String?

    /// Returns the environment variables that give this key and a region to a lookup.
    func variables(region: String = Moto.region) -> [String: String] {
      var variables = ["AWS_ACCESS_KEY_ID": id, "AWS_SECRET_ACCESS_KEY": secret, "AWS_REGION": region]
      variables["AWS_SESSION_TOKEN"] = token
      return variables
    }
  }

  let url: String
  let transport: CurlTransport

  /// Creates a user with these permissions and an access key. Takes 3 calls, or 2 without permissions.
  func makeUser(_ name: String, allowing actions: [String] = []) async throws -> Key {
    _ = try await call("iam", "CreateUser", [("UserName", name)])
    if !actions.isEmpty {
      let policy = Self.policy(actions, #""Resource":"*""#)
      _ = try await call(
        "iam", "PutUserPolicy", [("UserName", name), ("PolicyName", "search"), ("PolicyDocument", policy)])
    }
    let response = try await call("iam", "CreateAccessKey", [("UserName", name)])
    return Key(id: try Self.text("AccessKeyId", in: response), secret: try Self.text("SecretAccessKey", in: response))
  }

  /// Creates a role with these permissions and returns its ARN. Takes 2 calls. Only `principal` may assume the role;
  /// `*` means everybody.
  func makeRole(_ name: String, trusting principal: String = "*", allowing actions: [String]) async throws -> String {
    let trust = Self.policy(["sts:AssumeRole"], #""Principal":{"AWS":"\#(principal)"}"#)
    let response = try await call("iam", "CreateRole", [("RoleName", name), ("AssumeRolePolicyDocument", trust)])
    let policy = Self.policy(actions, #""Resource":"*""#)
    _ = try await call(
      "iam", "PutRolePolicy", [("RoleName", name), ("PolicyName", "search"), ("PolicyDocument", policy)])
    return try Self.text("Arn", in: response)
  }

  /// Assumes a role and returns the key of the session. Takes 1 call.
  func assumeRole(_ role: String) async throws -> Key {
    let response = try await call("sts", "AssumeRole", [("RoleArn", role), ("RoleSessionName", "test")])
    return Key(
      id: try Self.text("AccessKeyId", in: response), secret: try Self.text("SecretAccessKey", in: response),
      token: try Self.text("SessionToken", in: response))
  }

  /// Returns a policy with one statement. `scope` is its JSON field for the resource or the principal.
  private static func policy(_ actions: [String], _ scope: String) -> String {
    let names = actions.map { "\"\($0)\"" }.joined(separator: ",")
    return #"{"Version":"2012-10-17","Statement":[{"Effect":"Allow","Action":[\#(names)],\#(scope)}]}"#
  }

  /// Starts EC2 instances with one tag. Takes 1 call.
  func startInstances(_ count: Int, tag key: String, _ value: String) async throws {
    _ = try await call(
      "ec2", "RunInstances",
      [
        ("ImageId", "ami-12c6146b"), ("InstanceType", "t2.micro"), ("MinCount", "\(count)"), ("MaxCount", "\(count)"),
        ("TagSpecification.1.ResourceType", "instance"), ("TagSpecification.1.Tag.1.Key", key),
        ("TagSpecification.1.Tag.1.Value", value),
      ])
  }

  /// Creates ECS clusters and a task definition. Takes one call for each cluster and one more.
  func makeClusters(_ names: [String], family: String) async throws {
    for name in names { try await callECS("CreateCluster", #"{"clusterName":"\#(name)"}"#) }
    let container = #"{"name":"dkron","image":"dkron","memory":64}"#
    try await callECS(
      "RegisterTaskDefinition",
      #"{"family":"\#(family)","networkMode":"awsvpc","containerDefinitions":[\#(container)]}"#)
  }

  /// Starts ECS tasks with one tag. Takes 2 calls.
  func startTasks(_ count: Int, of family: String, on cluster: String, tag key: String, _ value: String) async throws {
    let subnet = try Self.text("subnetId", in: try await call("ec2", "DescribeSubnets", []))
    let network = #"{"awsvpcConfiguration":{"subnets":["\#(subnet)"],"securityGroups":[]}}"#
    try await callECS(
      "RunTask",
      #"{"cluster":"\#(cluster)","taskDefinition":"\#(family)","count":\#(count),"launchType":"FARGATE","#
        + #""networkConfiguration":\#(network),"tags":[{"key":"\#(key)","value":"\#(value)"}]}"#)
    // By default, moto changes the state of a task each time the task is described. Here the tasks keep running. This
    // request is not a call of AWS.
    let transition = #"{"model_name":"ecs::task","transition":{"progression":"manual","times":1000000}}"#
    _ = try await send(
      CloudRequest(
        method: "POST", url: url + "moto-api/state-manager/set-transition",
        headers: [("Content-Type", "application/json")], body: Array(transition.utf8)))
  }

  /// Calls an API with form parameters.
  private func call(_ service: String, _ action: String, _ parameters: [(String, String)]) async throws -> String {
    let versions = ["ec2": "2016-11-15", "iam": "2010-05-08", "sts": "2011-06-15"]
    let fields = [("Action", action), ("Version", versions[service] ?? "")] + parameters
    return try await call(
      service, region: service == "ec2" ? Self.region : "us-east-1",
      [("Content-Type", "application/x-www-form-urlencoded")],
      String(decoding: fields.map { FormField($0, $1) }.encoded, as: UTF8.self))
  }

  private func callECS(_ action: String, _ json: String) async throws {
    let target = "AmazonEC2ContainerServiceV20141113.\(action)"
    _ = try await call(
      "ecs", region: Self.region, [("Content-Type", "application/x-amz-json-1.1"), ("X-Amz-Target", target)], json)
  }

  /// Sends a request without a valid signature, which moto accepts only during the setup.
  private func call(
    _ service: String, region: String, _ headers: [(name: String, value: String)], _ body: String
  ) async throws -> String {
    let scope = "setup/20260101/\(region)/\(service)/aws4_request"
    let authorization = "AWS4-HMAC-SHA256 Credential=\(scope), SignedHeaders=host, Signature=none"
    return try await send(
      CloudRequest(
        method: "POST", url: url, headers: [(name: "Authorization", value: authorization)] + headers,
        body: Array(body.utf8), timeout: .seconds(120)))
  }

  private func send(_ request: CloudRequest) async throws -> String {
    let response = try await transport.send(request)
    let text = String(decoding: try await response.body.collect(limit: 64 << 20), as: UTF8.self)
    let start = String(decoding: request.body.prefix(60), as: UTF8.self)
    try #require((200..<300).contains(response.status), "\(start) returned \(response.status): \(text.prefix(400))")
    return text
  }

  /// Returns the text of the first element with this name.
  private static func text(_ element: String, in xml: String) throws -> String {
    let start = try #require(xml.firstRange(of: "<\(element)>")).upperBound
    let end = try #require(xml[start...].firstRange(of: "</\(element)>")).lowerBound
    return String(xml[start..<end])
  }

  /// Looks up an AWS entry with these options. Returns the report and all seeds.
  func lookUp(
    _ options: String, _ variables: [String: String], files: [String: String] = [:], log: LogCapture,
    onPage: @escaping @Sendable (SeedPage) -> Void = { _ in }
  ) async throws -> (report: EntryReport, seeds: [Seed]) {
    let server = ["AWS_ENDPOINT_URL": url, "AWS_EC2_METADATA_DISABLED": "true"]
    return try await transport.lookUp(
      "provider=aws \(options)", environment: Environment(variables.merging(server) { $1 }), files: files, log: log,
      onPage: onPage)
  }
}

/// Runs a moto server for as long as `body` runs. It accepts any signature for the first `setupCalls` calls.
func withMoto<Result: Sendable>(setupCalls: Int, _ body: (Moto) async throws -> Result) async throws -> Result {
  let arguments = ["-m", "moto.server", "-H", "127.0.0.1", "-p", "0"]
  let environment = ["INITIAL_NO_AUTH_ACTION_COUNT": "\(setupCalls)", "PYTHONUNBUFFERED": "1"]
  return try await withProcess(Moto.python, arguments, environment: environment) { process in
    let line = try await process.waitForLine(containing: "Running on")
    let port = try #require(line.firstMatch(of: /127\.0\.0\.1:(\d+)/)).1
    return try await CurlTransport.with(environment: [:]) { transport in
      try await body(Moto(url: "http://127.0.0.1:\(port)/", transport: transport))
    }
  }
}
