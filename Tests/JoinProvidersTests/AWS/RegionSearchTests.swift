import JoinDiscovery
import JoinTestKit
import LocalSystem
import Testing

@Suite("Several AWS regions")
struct RegionSearchTests {
  private static let entry =
    "provider=aws tag_key=dkron tag_value=server access_key_id=AKIDEXAMPLE secret_access_key=canary-secret"

  /// Looks up an entry with these options. Returns all results and the error.
  private func lookUp(
    _ options: String, _ transport: ScriptedTransport
  ) async throws -> (pages: [SeedPage], error: DiscoveryError?) {
    let lookup = ProviderLookup(environment: ["AWS_REGION": "us-east-1"])
    let query = try lookup.resolve("\(Self.entry) \(options)")
    var pages: [SeedPage] = []
    do throws(DiscoveryError) {
      try await query.provider.discover(query.options, in: lookup.context(transport)) { pages.append($0) }
      return (pages, nil)
    } catch {
      return (pages, error)
    }
  }

  @Test("All pages of all regions are found")
  func regions() async throws {
    let regions = (1...6).map { "eu-test-\($0)" }
    let transport = ScriptedTransport { request in
      let region = regions.firstIndex { request.url == "https://ec2.\($0).amazonaws.com/" } ?? 99
      return request.bodyText.contains("NextToken")
        ? FakeAWS.page(["10.0.\(region).2"]) : FakeAWS.page(["10.0.\(region).1"], next: "two")
    }
    let (pages, error) = try await lookUp("regions=\(regions.joined(separator: ","))", transport)
    #expect(error == nil)
    #expect(pages.addresses.sorted() == (0..<6).flatMap { ["10.0.\($0).1", "10.0.\($0).2"] })
    #expect(pages.first?.origin == "region \(regions.joined(separator: ", ")), credentials from the entry")
    for request in transport.requests {
      let region = request.url.split(separator: ".")[1]
      #expect(request.header("Authorization")?.contains("/\(region)/ec2/aws4_request") == true)
    }
  }

  @Test("If EC2 or STS fails in a region, the others are still searched, and the error names the region")
  func failure() async throws {
    for service in ["ec2", "sts"] {
      let transport = ScriptedTransport { request in
        if request.url.hasPrefix("https://\(service).eu-test-2.") { return FakeAWS.error(403, "AccessDenied") }
        return request.isForSTS ? FakeAWS.roleCredentials(request) : FakeAWS.page(["10.0.0.1"])
      }
      let (pages, error) = try await lookUp(
        "regions=eu-test-1,eu-test-2,eu-test-3 role_arn=arn:aws:iam::111122223333:role/reader", transport)
      #expect(pages.addresses == ["10.0.0.1", "10.0.0.1"])
      #expect(error?.code == .denied)
      #expect(error?.message.hasPrefix("cannot search eu-test-2: ") == true, "\(service): \(error?.message ?? "")")
    }
  }

  @Test("Regions that fail in different ways keep their own causes and remedies")
  func differentFailures() async throws {
    let transport = ScriptedTransport { request in
      FakeAWS.error(403, request.url.contains("eu-test-2") ? "OptInRequired" : "UnauthorizedOperation")
    }
    let error = try #require(try await lookUp("regions=eu-test-1,eu-test-2,eu-test-3", transport).error)
    #expect(error.cause.hasPrefix("cannot search eu-test-1, eu-test-3: "))
    #expect(error.notes.map { $0.hasPrefix("cannot search eu-test-2: ") && $0.hasSuffix("correct region=") } == [true])
    #expect(error.remedy.hasPrefix("allow ec2:DescribeInstances"))
  }

  @Test("An error thrown by the caller's `report` closure, or a cancellation, ends the search in all regions")
  func end() async throws {
    // Only the region eu-test-1 answers.
    let script: ScriptedTransport.Script = { request throws(HTTPTransportError) in
      if request.url.contains("eu-test-1") { return FakeAWS.page(["10.0.0.1"]) }
      await suspendUntilCancelled()
      throw HTTPTransportError(.cancelled, "the request was cancelled")
    }
    try await withDeadline(for: "the end of both lookups") {
      let lookup = ProviderLookup()
      let query = try lookup.resolve("\(Self.entry) regions=eu-test-1,eu-test-2")
      let reportError = DiscoveryError(.badResponse, in: "aws", "the disk is full", remedy: "make room")
      await #expect(throws: reportError) {
        try await query.provider.discover(query.options, in: lookup.context(ScriptedTransport(script))) {
          _ throws(DiscoveryError) in throw reportError
        }
      }

      let transport = ScriptedTransport(script)
      let task = Task { await ProviderLookup().failure("\(Self.entry) regions=eu-test-2,eu-test-3", transport) }
      _ = try await transport.waitForRequests(count: 2)
      task.cancel()
      #expect(await task.value?.code == .cancelled)
    }
  }
}
