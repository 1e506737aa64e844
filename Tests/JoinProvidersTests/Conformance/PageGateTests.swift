import CloudHTTP
import JoinDiscovery
import JoinPrimitives
import JoinTestKit
import LocalSystem
import Testing

@Suite("A lookup whose caller needs no further pages")
struct PageGateTests {
  private static let entry =
    "provider=aws tag_key=dkron tag_value=server access_key_id=AKIDEXAMPLE secret_access_key=canary-secret"
  private let clock = ManualClock()

  private func lookUp(
    _ entry: String, _ transport: any HTTPTransport, environment: Environment = ["AWS_REGION": "us-east-1"],
    files: InMemoryFiles = InMemoryFiles(), demand: @escaping PageDemand.Source
  ) async throws -> EntryReport {
    let context = DiscoveryContext.test(
      clock: clock, transport: transport, files: files, environment: environment, wallClock: ProviderLookup().wallClock)
    return await DiscoverySession(registry: ProviderLookup.registry, context: context)
      .lookUp(try JoinEntry.parse(entry), demand: demand) { _ in }
  }

  /// Returns an EC2 that answers with these pages, one after the other.
  private func ec2(_ pages: [String]...) -> ScriptedTransport {
    let count = AwaitableValue(0)
    return ScriptedTransport { _ in
      let number = count.change { exchange(&$0, with: $0 + 1) }
      return number + 1 < pages.count ? FakeAWS.page(pages[number], next: "p\(number)") : FakeAWS.page(pages[number])
    }
  }

  @Test("Every provider stops after the first page, without an error", arguments: ConformanceCase.paged, [true, false])
  func providers(_ testCase: ConformanceCase, skips: Bool) async throws {
    let service = FakeService(testCase, pages: (1...3).map { ["10.0.0.\($0)"] })
    let report = try await lookUp(
      testCase.entry, service.transport, environment: testCase.environment, files: InMemoryFiles(testCase.files)
    ) { skips ? .skip : .read }
    #expect(report.error == nil && report.found == (skips ? 1 : 3) && service.listRequestCount == report.found)
    #expect(report.hasSkippedPages == skips && report.summary.contains("list not read to its end") == skips)
  }

  @Test("A list is read up to its first seed, and one that ends there is complete", arguments: [true, false])
  func firstSeed(isLast: Bool) async throws {
    let transport = isLast ? ec2([], ["10.0.0.1"]) : ec2([], ["10.0.0.1"], ["10.0.0.2"])
    let report = try await lookUp(Self.entry, transport) { .skip }
    #expect(report.found == 1 && transport.requests.count == 2 && report.hasSkippedPages == !isLast)
  }

  @Test(
    "The lookup waits for a decision: half a second in all, and at most a tenth of its time",
    arguments: [("", 500), ("timeout=1s", 100), ("timeout=100ms", 10)])
  func patience(option: String, wait: Int) async throws {
    let transport = ec2(["10.0.0.1"], ["10.0.0.2"], ["10.0.0.3"])
    let start = clock.now
    async let _: Void = {
      while let length = try? await clock.nextSleep() {
        if length == .milliseconds(wait) { clock.advance(by: length) }
      }
    }()
    let report = try await lookUp("\(Self.entry) \(option)", transport) {
      try? await ManualClock().sleep(for: .seconds(1))
      return .undecided
    }
    #expect(report.found == 3 && !report.hasSkippedPages)
    #expect(start.duration(to: clock.now) == .milliseconds(wait))
  }

  @Test("Each region is asked once, and the error of one is not hidden", arguments: [true, false])
  func regions(fails: Bool) async throws {
    let transport = ScriptedTransport { request in
      if fails, request.url.contains("eu-test-2") { return FakeAWS.error(403, "AccessDenied") }
      return FakeAWS.page([request.url.contains("eu-test-1") ? "10.0.0.1" : "10.0.0.2"], next: "two")
    }
    let report = try await lookUp("\(Self.entry) regions=eu-test-1,eu-test-2", transport) { .skip }
    #expect(transport.requests.count == 2 && report.found == (fails ? 1 : 2))
    #expect(report.error?.code == (fails ? .denied : nil))
  }
}
