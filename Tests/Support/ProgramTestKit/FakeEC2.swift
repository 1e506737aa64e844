import JoinTestKit

/// An entry, environment variables and responses for a fake EC2 service, which accepts every signature.
enum FakeEC2 {
  /// An entry without region and credentials. `variables` contains them.
  static let entry = "provider=aws tag_key=dkron tag_value=server"

  /// Returns the environment variables that make a program use the server as EC2.
  static func variables(_ server: FakeHTTPServer, secret: String = "s3cret") -> [String: String] {
    [
      "AWS_ENDPOINT_URL": server.url(), "AWS_REGION": "eu-west-1", "AWS_ACCESS_KEY_ID": "AKIAEXAMPLE",
      "AWS_SECRET_ACCESS_KEY": secret, "AWS_EC2_METADATA_DISABLED": "true",
    ]
  }

  /// Returns a response with one running instance for each address. `tag` is the value of their tag `dkron`.
  static func page(_ addresses: String..., tag: String = "server") -> FakeResponse {
    let items = addresses.map { address in
      """
      <item><instancesSet><item><instanceId>i-\(address)</instanceId><instanceState><name>running</name></instanceState>
      <privateIpAddress>\(address)</privateIpAddress><tagSet><item><key>dkron</key><value>\(tag)</value></item></tagSet>
      </item></instancesSet></item>
      """
    }
    return .text(
      200, "<DescribeInstancesResponse><reservationSet>\(items.joined())</reservationSet></DescribeInstancesResponse>")
  }
}
