import JoinDiscovery
import JoinTestKit

/// Fake responses of the Elastic Compute Service (ECS) and its metadata service.
enum FakeAliyun {
  /// An entry without an access key.
  static let entry = "provider=aliyun region=cn-hangzhou tag_key=dkron tag_value=server"

  /// Returns a page with running instances that have these private addresses and the tag `dkron=server`.
  static func page(_ addresses: [String], next: String = "") -> String {
    let rows = addresses.map(instance).joined(separator: ",")
    return #"{"RequestId":"R","NextToken":"\#(next)","PageSize":100,"Instances":{"Instance":[\#(rows)]}}"#
  }

  static func instance(_ address: String) -> String {
    """
    {"InstanceId":"i-\(address)","Status":"Running","InstanceNetworkType":"vpc",
    "VpcAttributes":{"PrivateIpAddress":{"IpAddress":["\(address)"]}},
    "Tags":{"Tag":[{"TagKey":"dkron","TagValue":"server"}]}}
    """
  }

  static func error(_ status: Int, _ code: String) -> HTTPResponse {
    .text(status, #"{"RequestId":"R-1","HostId":"ecs","Code":"\#(code)","Message":"service message"}"#)
  }

  /// Returns the response of the metadata service on an instance with the role `dkron-role`.
  static func metadata(_ request: CloudRequest, accessKeyID: String = "STS.ROLE") -> HTTPResponse {
    let token = "canary-metadata-token"
    if request.url.hasSuffix("/latest/api/token") {
      let isValid = request.method == "PUT" && request.header("X-aliyun-ecs-metadata-token-ttl-seconds") == "21600"
      return isValid ? .text(200, token) : .text(400)
    }
    guard request.header("X-aliyun-ecs-metadata-token") == token else { return .text(403) }
    if request.url.hasSuffix("/ram/security-credentials/") { return .text(200, "dkron-role\n") }
    guard request.url.hasSuffix("/ram/security-credentials/dkron-role") else { return .text(404) }
    return .text(
      200,
      """
      {"AccessKeyId":"\(accessKeyID)","AccessKeySecret":"canary-role-secret","SecurityToken":"canary-role-token",
      "Expiration":"2026-11-23T16:00:00Z","LastUpdated":"2026-11-23T09:00:00Z","Code":"Success"}
      """)
  }
}

extension CloudRequest {
  var isForAliyunMetadata: Bool { url.hasPrefix("http://100.100.100.200/") }

  /// The ID of the access key that signed a request to Alibaba Cloud.
  var aliyunKeyID: String? {
    guard let text = header("Authorization"), let start = text.firstRange(of: "Credential=") else { return nil }
    return String(text[start.upperBound...].prefix { $0 != "," })
  }
}
