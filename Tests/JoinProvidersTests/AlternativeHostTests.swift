import JoinDiscovery
import JoinTestKit
import LocalSystem
import Testing

@Suite("Services with a second host for machines that cannot reach the first")
struct AlternativeHostTests {
  struct Example: Sendable, CustomTestStringConvertible {
    let testDescription: String
    let entry: String
    /// The variable that chooses the usual host.
    let variable: (name: String, value: String)
    let usual: String
    let other: String
    let response: @Sendable (CloudRequest) -> HTTPResponse
  }

  private static let examples: [Example] = [
    Example(
      testDescription: "ECS in a VPC without a path to the internet",
      entry: "\(FakeAliyun.entry) access_key_id=LTAI1 access_key_secret=canary",
      variable: ("ECS_ENDPOINT", "https://ecs.cn-hangzhou.aliyuncs.com"),
      usual: "https://ecs.cn-hangzhou.aliyuncs.com/", other: "https://ecs-vpc.cn-hangzhou.aliyuncs.com/"
    ) { _ in .text(200, FakeAliyun.page(["10.0.0.1"])) },
    Example(
      testDescription: "Google's metadata server in a network without IPv4",
      entry: "provider=gce tag_value=dkron-server", variable: ("GCE_METADATA_HOST", "169.254.169.254"),
      usual: "http://169.254.169.254/", other: "http://[fd20:ce::254]/"
    ) { $0.isForGoogleMetadata ? FakeGoogleMetadata().response(to: $0) : FakeGoogle.page(["10.0.0.1"]) },
  ]

  private func lookup(_ variables: [String: String] = [:]) -> ProviderLookup {
    ProviderLookup(
      environment: Environment(variables),
      files: InMemoryFiles(["/sys/class/dmi/id/product_name": "Google Compute Engine"]))
  }

  private func transport(
    _ example: Example, failing hosts: String..., cause: HTTPTransportError.Cause = .notConnected
  ) -> ScriptedTransport {
    ScriptedTransport { request throws(HTTPTransportError) in
      guard let host = hosts.first(where: request.url.hasPrefix) else { return example.response(request) }
      throw HTTPTransportError(.timedOut, "\(host) is silent", cause: cause)
    }
  }

  @Test("The other host is used, and the next lookup does not wait for the usual one", arguments: examples)
  func otherHost(example: Example) async throws {
    let lookup = lookup()
    #expect(try await lookup.run(example.entry, transport(example, failing: example.usual)).addresses == ["10.0.0.1"])
    // After an hour, Google's token has expired.
    lookup.wallClock.advance(by: .seconds(3600))
    let later = transport(example, failing: example.usual)
    _ = try await lookup.run(example.entry, later)
    #expect(later.requests.first?.url.hasPrefix(example.other) == true)
  }

  @Test("If neither host can be reached, the error names both", arguments: examples)
  func neither(example: Example) async throws {
    let transport = transport(example, failing: example.usual, example.other)
    let error = try #require(await lookup().failure(example.entry, transport))
    #expect(error.summary.contains("\(example.usual) is silent, and \(example.other) is silent"), "\(error)")
  }

  @Test(
    "The other host is not used if a variable names the host, or if the usual one accepts connections",
    arguments: examples, [true, false])
  func usualHost(example: Example, hasVariable: Bool) async throws {
    let transport = transport(example, failing: example.usual, cause: hasVariable ? .notConnected : .stalled)
    let lookup = lookup(hasVariable ? [example.variable.name: example.variable.value] : [:])
    #expect(await lookup.failure(example.entry, transport) != nil)
    #expect(transport.requests.allSatisfy { $0.url.hasPrefix(example.usual) })
  }
}
