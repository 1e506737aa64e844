import JoinDiscovery
import JoinTestKit

/// Fake responses of EC2 and STS.
enum FakeAWS {
  /// Returns a transport for lookups. By default, EC2 returns one instance, and STS returns credentials for every role.
  static func transport(
    metadata: FakeEC2Metadata = FakeEC2Metadata(),
    ec2: @escaping @Sendable (CloudRequest) -> HTTPResponse = { _ in page(["10.0.0.1"]) },
    sts: @escaping @Sendable (CloudRequest) -> HTTPResponse = { roleCredentials($0) }
  ) -> ScriptedTransport {
    ScriptedTransport { request in
      if request.isForEC2Metadata { return metadata.response(to: request) }
      return request.isForSTS ? sts(request) : ec2(request)
    }
  }

  /// Returns a page with running instances that have one tag.
  static func page(
    _ addresses: [String], next: String = "", tag: (key: String, value: String) = ("dkron", "server")
  ) -> HTTPResponse {
    let items = addresses.map { address in
      """
      <item><instancesSet><item><instanceId>i-\(address)</instanceId><instanceState><name>running</name></instanceState>
      <privateIpAddress>\(address)</privateIpAddress>
      <tagSet><item><key>\(tag.key)</key><value>\(tag.value)</value></item></tagSet></item></instancesSet></item>
      """
    }
    return .text(
      200,
      "<DescribeInstancesResponse><reservationSet>\(items.joined())</reservationSet><nextToken>\(next)</nextToken>"
        + "</DescribeInstancesResponse>")
  }

  /// Returns an error response of EC2.
  static func error(
    _ status: Int, _ code: String, _ message: String = "service message",
    headers: [(name: String, value: String)] = []
  ) -> HTTPResponse {
    .text(
      status, headers: headers,
      "<Response><Errors><Error><Code>\(code)</Code><Message>\(message)</Message></Error></Errors></Response>")
  }

  /// Returns the response of STS to a request for the credentials of a role. The access key ID for the role `reader` is
  /// `ASIA-reader`. By default, the credentials expire one hour after the initial time of `ProviderLookup.wallClock`.
  static func roleCredentials(
    _ request: CloudRequest, accessKeyID: String? = nil, expires: String = "2026-11-23T11:00:00Z"
  ) -> HTTPResponse {
    let action = request.formValue("Action") ?? ""
    let role = request.formValue("RoleArn")?.split(separator: "/").last ?? ""
    return .text(
      200,
      """
      <\(action)Response><\(action)Result><Credentials><AccessKeyId>\(accessKeyID ?? "ASIA-\(role)")</AccessKeyId>
      <SecretAccessKey>canary-secret-of-\(role)</SecretAccessKey><SessionToken>canary-token-of-\(role)</SessionToken>
      <Expiration>\(expires)</Expiration></Credentials></\(action)Result></\(action)Response>
      """)
  }

  /// Returns an error response of STS.
  static func stsError(_ status: Int, _ code: String, _ message: String = "service message") -> HTTPResponse {
    .text(
      status, "<ErrorResponse><Error><Code>\(code)</Code><Message>\(message)</Message></Error></ErrorResponse>")
  }
}

/// The metadata service of an EC2 instance.
struct FakeEC2Metadata: Sendable {
  static let token = "canary-metadata-token"

  var role: String? = "dkron-role"
  var accessKeyID = "ASIAROLE"
  /// Six hours after the initial time of `ProviderLookup.wallClock`.
  var expires = "2026-11-23T16:00:00Z"
  var supportsTokens = true
  /// The Auto Scaling group in the tags; nil if the instance does not allow access to its tags.
  var group: String?

  func response(to request: CloudRequest) -> HTTPResponse {
    if request.method == "PUT" { return supportsTokens ? .text(200, Self.token) : .text(404) }
    if supportsTokens, request.header("X-aws-ec2-metadata-token") != Self.token { return .text(401) }
    let path = request.url.split(separator: "/latest/").last ?? ""
    if path == "dynamic/instance-identity/document" { return .text(200, #"{"accountId":"1","region":"eu-north-1"}"#) }
    if path == "meta-data/instance-id" { return .text(200, "i-100") }
    if let group, path == "meta-data/tags/instance/aws:autoscaling:groupName" { return .text(200, group) }
    let rolesPath = "meta-data/iam/security-credentials/"
    guard let role, path.hasPrefix(rolesPath) else { return .text(404) }
    if path == rolesPath { return .text(200, "\(role)\n") }
    return .text(
      200,
      """
      {"Code":"Success","AccessKeyId":"\(accessKeyID)","SecretAccessKey":"canary-role-secret",
      "Token":"canary-role-token","Expiration":"\(expires)"}
      """)
  }
}

extension CloudRequest {
  var isForEC2Metadata: Bool { url.hasPrefix("http://169.254.169.254/") }
  var isForSTS: Bool { url.hasPrefix("https://sts.") }

  /// The body as text: a form or JSON.
  var bodyText: String { String(decoding: body, as: UTF8.self) }

  /// Returns the value of a form field. Of the percent-encoded characters, only colons and slashes are decoded.
  func formValue(_ name: String) -> String? {
    bodyText.split(separator: "&").first { $0.hasPrefix("\(name)=") }.map { field in
      String(field.dropFirst(name.count + 1)).replacing("%3A", with: ":").replacing("%2F", with: "/")
    }
  }

  /// The ID of the access key that signed a request to AWS.
  var accessKeyID: String? {
    guard let text = header("Authorization"), let start = text.firstRange(of: "Credential=") else { return nil }
    return String(text[start.upperBound...].prefix { $0 != "/" })
  }
}
