import Foundation
import JoinDiscovery
import JoinPrimitives
import JoinTestKit
import Testing

@testable import CloudHTTP

/// Tests how every provider reads the paged list of machines from its API.
@Suite struct PagingConformanceTests {
  @Test("The requests equal the recorded ones", arguments: ConformanceCase.all)
  func requests(_ testCase: ConformanceCase) async throws {
    let pages = testCase.paging == .none ? [["10.0.0.1", "10.0.0.2"]] : [["10.0.0.1"], ["10.0.0.2"]]
    let lookup = try await ConformanceLookup(FakeService(testCase, pages: pages))
    #expect(lookup.error == nil)
    #expect(lookup.pages.addresses == ["10.0.0.1", "10.0.0.2"])
    let transcript = RequestTranscript(lookup.requests, of: testCase)
    if ProcessInfo.processInfo.environment["RECORD_REQUESTS"] == testCase.name { try transcript.record(as: testCase) }
    #expect(transcript.text == (try RequestTranscript(recordedFor: testCase).text))
  }

  @Test("An empty list is not an error", arguments: ConformanceCase.all)
  func empty(_ testCase: ConformanceCase) async throws {
    let lookup = try await ConformanceLookup(FakeService(testCase, listBody: testCase.emptyList))
    #expect(lookup.error == nil)
    #expect(lookup.pages.addresses.isEmpty)
    #expect(lookup.pages.allSatisfy { $0.rowCount == 0 })
    #expect(lookup.listRequestCount == 1)
  }

  @Test(
    "A lookup reports the source of its results, and counts every machine in the list", arguments: ConformanceCase.all)
  func result(_ testCase: ConformanceCase) async throws {
    let lookup = try await ConformanceLookup(FakeService(testCase, pages: [["10.0.0.1", "10.0.0.2", "10.0.0.3"]]))
    #expect(lookup.error == nil)
    #expect(lookup.pages.addresses == ["10.0.0.1", "10.0.0.2", "10.0.0.3"])
    #expect(lookup.pages.flatMap(\.seeds).allSatisfy { $0.port == nil }, "the agent chooses the port")
    #expect(lookup.listRequestCount == 1)
    #expect(lookup.pages.first?.origin?.isEmpty == false)
    for page in lookup.pages { #expect(page.rowCount == page.seeds.count + page.skipped.values.reduce(0, +)) }
  }

  @Test("All pages are read, even after an empty one", arguments: ConformanceCase.paged)
  func emptyPage(_ testCase: ConformanceCase) async throws {
    // If pages have numbers or offsets, an empty page is the last one.
    let pages = [["10.0.0.1", "10.0.0.2"], testCase.paging == .pageNumberOrOffset ? ["10.0.0.3"] : [], ["10.0.0.4"]]
    let lookup = try await ConformanceLookup(FakeService(testCase, pages: pages))
    #expect(lookup.error == nil)
    #expect(lookup.pages.addresses == pages.flatMap(\.self))
    #expect(lookup.listRequestCount == 3)
  }

  @Test("Each page is reported before the next is requested", arguments: ConformanceCase.paged)
  func order(_ testCase: ConformanceCase) async throws {
    let service = FakeService(testCase, pages: (1...20).map { ["10.0.0.\($0)"] })
    let lookup = try await ConformanceLookup(service) { pageCount in #expect(service.listRequestCount <= pageCount) }
    #expect(lookup.pages.addresses.count == 20)
  }

  @Test(
    "A page that refers to itself as the next page is an error",
    arguments: ConformanceCase.paged.filter { $0.paging != .pageNumberOrOffset })
  func loop(_ testCase: ConformanceCase) async throws {
    let service = FakeService(testCase) { _, _ in .page(["10.0.0.1"], nextToken: "again") }
    let lookup = try await ConformanceLookup(service)
    #expect(lookup.error?.code == .badResponse)
    #expect(lookup.listRequestCount == 2)
  }

  @Test("An endless list is an error", arguments: LongTests.sample(ConformanceCase.paged, step: 12))
  func endless(_ testCase: ConformanceCase) async throws {
    let service = FakeService(testCase) { index, _ in .page(["10.0.0.1"], nextToken: "page-\(index)") }
    let lookup = try await ConformanceLookup(service)
    #expect(lookup.error?.code == .badResponse)
    #expect(lookup.listRequestCount <= PaginationGuard.pageLimit)
  }

  @Test("A link to another host is an error", arguments: ConformanceCase.all.filter { $0.paging == .link })
  func foreignLink(_ testCase: ConformanceCase) async throws {
    let service = FakeService(testCase) { _, _ in .page(["10.0.0.1"], nextToken: "two", linkHost: "foreign.example") }
    let lookup = try await ConformanceLookup(service)
    #expect(lookup.error?.code == .badResponse)
    #expect(lookup.error?.message.contains("foreign.example") == true)
    #expect(lookup.listRequestCount == 1)
  }

  @Test("A machine without an address is skipped", arguments: ConformanceCase.all)
  func incomplete(_ testCase: ConformanceCase) async throws {
    let lookup = try await ConformanceLookup(FakeService(testCase, listBody: testCase.listWithIncompleteMachines))
    #expect(lookup.error == nil)
    #expect(lookup.pages.addresses == ["10.0.0.9"])
    #expect(lookup.pages.contains { !$0.skipped.isEmpty })
  }

  @Test(
    "Null instead of a list is treated as an empty list or as an error",
    arguments: ConformanceCase.all.filter { $0.nullList != nil })
  func null(_ testCase: ConformanceCase) async throws {
    let body = try #require(testCase.nullList)
    let lookup = try await ConformanceLookup(FakeService(testCase, listBody: body))
    #expect(lookup.pages.addresses.isEmpty)
    #expect(lookup.error == nil || lookup.error?.code == .badResponse)
    #expect(lookup.listRequestCount == 1)
  }

  @Test("The report of a lookup contains the number of machines, but no secret", arguments: ConformanceCase.all)
  func report(_ testCase: ConformanceCase) async throws {
    let log = LogCapture()
    let context = DiscoveryContext.test(
      clock: ManualClock(), transport: FakeService(testCase).transport, files: InMemoryFiles(testCase.files),
      environment: testCase.environment, logger: log.logger)
    let session = DiscoverySession(registry: ProviderLookup.registry, context: context)
    let report = await session.lookUp(try JoinEntry.parse(testCase.entry)) { _ in }
    #expect(report.error == nil)
    #expect(report.found == 1)
    #expect(report.summary.hasPrefix("1 found ("))
    #expect(!"\(report) \(log.text)".contains("canary"))
  }
}
