import JoinDiscovery
import JoinTestKit
import LocalSystem
import Testing

@Suite("Metadata services that are slow or silent")
struct SlowMetadataTests {
  struct Example: Sendable, CustomTestStringConvertible {
    let testDescription: String
    let entry: String
    var environment: Environment = [:]
    /// The name in the firmware.
    var productName: String = "Standard PC"
    /// The end of the URL whose response is slow.
    let slowPath: String
    /// The time limits of the requests to a service that accepts connections and never answers, in seconds.
    let waits: [Int]
    /// Returns the response of the metadata service; nil if it is lost.
    let response: @Sendable (CloudRequest) -> HTTPResponse?
  }

  private static let gce = "provider=gce project_name=p tag_value=dkron-server"
  private static let aws = "provider=aws tag_key=dkron tag_value=server"
  private static let stall = HTTPTransportError(.timedOut, "the service did not answer", cause: .stalled)

  private static let examples: [Example] = [
    Example(testDescription: "Google, after a probe", entry: gce, slowPath: "/token", waits: [2]) {
      FakeGoogleMetadata().response(to: $0)
    },
    Example(testDescription: "Google", entry: gce, productName: "Google", slowPath: "/token", waits: [15]) {
      FakeGoogleMetadata().response(to: $0)
    },
    Example(testDescription: "EC2", entry: "\(aws) region=eu-west-1", slowPath: "/dkron-role", waits: [2, 2]) {
      FakeEC2Metadata().response(to: $0)
    },
    Example(
      testDescription: "EC2 without a token", entry: "\(aws) region=eu-west-1", slowPath: "/dkron-role", waits: [2, 2]
    ) {
      $0.method == "PUT" ? nil : FakeEC2Metadata(supportsTokens: false).response(to: $0)
    },
    Example(
      testDescription: "the role of a container", entry: "\(aws) region=eu-west-1",
      environment: ["AWS_CONTAINER_CREDENTIALS_RELATIVE_URI": "/keys"], slowPath: "/keys", waits: [15]
    ) { _ in .text(200, (try? Fixture.text("aws/container-keys.json")) ?? "") },
    Example(
      testDescription: "the region of an ECS task", entry: "\(aws) access_key_id=AKID secret_access_key=s",
      environment: ["ECS_CONTAINER_METADATA_URI_V4": "http://169.254.170.2/v4"], slowPath: "/task", waits: [15]
    ) { _ in .text(200, #"{"TaskARN":"arn:aws:ecs:eu-west-1:1:task/a/b"}"#) },
    Example(testDescription: "Alibaba", entry: FakeAliyun.entry, slowPath: "/security-credentials/", waits: [2, 2]) {
      FakeAliyun.metadata($0)
    },
    Example(testDescription: "Oracle", entry: "provider=oci tag.dkron=server", slowPath: "/key.pem", waits: [2]) {
      try? OCITests.identity($0)
    },
    Example(
      testDescription: "OpenStack",
      entry: "\(FakeOpenStack.entryWithoutLogin) auth_url=\(FakeOpenStack.keystoneURL) username=u password=p",
      productName: "OpenStack Nova", slowPath: "/meta_data.json", waits: [15]
    ) { _ in .text(200, #"{"project_id":"P1"}"#) },
  ]

  private func lookup(for example: Example) -> ProviderLookup {
    ProviderLookup(
      environment: example.environment, files: InMemoryFiles(["/sys/class/dmi/id/product_name": example.productName]))
  }

  @Test("A service that exists may take ten seconds", arguments: examples)
  func slow(example: Example) async throws {
    let hasSentSlowResponse = AwaitableValue(false)
    let transport = ScriptedTransport { request throws(HTTPTransportError) in
      guard request.bypassesProxy else { return .text(403) }
      guard let response = example.response(request) else { throw Self.stall }
      if request.url.hasSuffix(example.slowPath) {
        guard request.timeout > .seconds(10) else { throw Self.stall }
        hasSentSlowResponse.change { $0 = true }
      }
      return response
    }
    let error = await lookup(for: example).failure(example.entry, transport)
    #expect(hasSentSlowResponse.current)
    // Only the cloud's API sends this refusal.
    #expect(error?.response?.status == 403, "\(error as Any)")
  }

  @Test(
    "Connecting and probes have short limits, and a request that has used up its time is not repeated",
    arguments: examples)
  func silent(example: Example) async throws {
    let transport = ScriptedTransport { _ throws(HTTPTransportError) in throw Self.stall }
    _ = await lookup(for: example).failure(example.entry, transport)
    let requests = transport.requests.filter(\.bypassesProxy)
    #expect(requests.map(\.timeout) == example.waits.map { Duration.seconds($0) })
    #expect(requests.allSatisfy { $0.connectTimeout == .seconds(1) })
  }

  @Test("A request ends before the lookup does, so that the error can name the service")
  func shortLookup() async throws {
    let transport = ScriptedTransport { _ throws(HTTPTransportError) in throw Self.stall }
    let lookup = ProviderLookup(environment: ["GCE_METADATA_HOST": "metadata.example"])
    _ = try await lookup.report("\(Self.gce) timeout=10s", transport)
    #expect(transport.requests.map(\.timeout) == [.seconds(9)])
  }
}
