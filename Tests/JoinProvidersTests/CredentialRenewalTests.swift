import JoinDiscovery
import JoinTestKit
import Testing

/// Tests lookups whose credentials expire between two pages.
@Suite struct CredentialRenewalTests {
  struct Example: Sendable, CustomTestStringConvertible {
    let testDescription: String
    let entry: String
    var lookup = ProviderLookup()
    /// Returns credentials with the given ID if the request is for credentials; nil for a list request.
    let credentials: @Sendable (CloudRequest, _ id: String) -> HTTPResponse?
    /// The ID of the credentials in a list request.
    let credentialID: @Sendable (CloudRequest) -> String?
    let pageToken: @Sendable (CloudRequest) -> String?
    let page: @Sendable (_ addresses: [String], _ next: String) -> HTTPResponse
    let refusal: HTTPResponse
  }

  private static let examples = [
    Example(
      testDescription: "aws", entry: "provider=aws tag_key=dkron tag_value=server",
      credentials: { $0.isForEC2Metadata ? FakeEC2Metadata(accessKeyID: $1).response(to: $0) : nil },
      credentialID: \.accessKeyID, pageToken: { $0.formValue("NextToken") },
      page: { FakeAWS.page($0, next: $1) }, refusal: FakeAWS.error(400, "ExpiredToken")),
    Example(
      testDescription: "gce", entry: "provider=gce project_name=p tag_value=dkron-server",
      credentials: { $0.isForGoogleMetadata ? FakeGoogleMetadata(token: $1).response(to: $0) : nil },
      credentialID: \.bearerToken, pageToken: { $0.query["pageToken"] },
      page: { FakeGoogle.page($0, next: $1.isEmpty ? nil : $1) }, refusal: FakeGoogle.error(401, "authError")),
    Example(
      testDescription: "aliyun", entry: "provider=aliyun region=cn-hangzhou tag_key=dkron tag_value=server",
      credentials: { $0.isForAliyunMetadata ? FakeAliyun.metadata($0, accessKeyID: $1) : nil },
      credentialID: \.aliyunKeyID, pageToken: { $0.query["NextToken"] },
      page: { .text(200, FakeAliyun.page($0, next: $1)) },
      refusal: FakeAliyun.error(400, "InvalidSecurityToken.Expired")),
    Example(
      testDescription: "k8s", entry: "provider=k8s namespace=jobs label_selector=x", lookup: FakeKubernetes.lookupInPod,
      credentials: { _, _ in nil }, credentialID: \.bearerToken, pageToken: { $0.query["continue"] },
      page: { FakeKubernetes.page($0, next: $1) }, refusal: FakeKubernetes.error(401, "Unauthorized")),
  ]

  @Test("Credentials are renewed each time the service refuses them", arguments: examples)
  func refusal(example: Example) async throws {
    // The service accepts credentials 1 for page 1, credentials 2 for page 2, and so on. New credentials are available
    // only after the service has refused the old ones.
    let availableID = AwaitableValue(1)
    let files = example.lookup.files
    files.set("\(FakeKubernetes.serviceAccountFolder)/token", to: "1")
    let transport = ScriptedTransport { request in
      if let credentials = example.credentials(request, "\(availableID.current)") { return credentials }
      let page = example.pageToken(request).flatMap { Int($0) } ?? 1
      guard example.credentialID(request) == "\(page)" else {
        availableID.change { $0 = page }
        files.set("\(FakeKubernetes.serviceAccountFolder)/token", to: "\(page)")
        return example.refusal
      }
      return example.page(["10.0.0.\(page)"], page < 3 ? "\(page + 1)" : "")
    }
    let pages = try await example.lookup.run(example.entry, transport)
    #expect(pages.addresses == ["10.0.0.1", "10.0.0.2", "10.0.0.3"])
    #expect(transport.requests.compactMap(example.credentialID) == ["1", "1", "2", "2", "3"])
  }

  @Test("Credentials that expire soon are renewed before the next page is requested")
  func expiry() async throws {
    let lookup = ProviderLookup()
    let start = lookup.wallClock.now
    let transport = ScriptedTransport { request in
      let isFirstPage = lookup.wallClock.now == start
      if request.isForEC2Metadata {
        return FakeEC2Metadata(
          accessKeyID: isFirstPage ? "1" : "2", expires: isFirstPage ? "2026-11-23T11:00:00Z" : "2026-11-23T16:00:00Z"
        ).response(to: request)
      }
      // The lookup starts at 10:00, and the first page arrives at 10:59:30. The first credentials expire at 11:00.
      lookup.wallClock.advance(by: .seconds(3570))
      return FakeAWS.page(["10.0.0.1"], next: isFirstPage ? "two" : "")
    }
    _ = try await lookup.run("provider=aws tag_key=dkron tag_value=server", transport)
    #expect(transport.requests.compactMap(\.accessKeyID) == ["1", "2"])
  }
}

extension CloudRequest {
  fileprivate var bearerToken: String? {
    header("Authorization").flatMap { $0.hasPrefix("Bearer ") ? String($0.dropFirst(7)) : nil }
  }
}
