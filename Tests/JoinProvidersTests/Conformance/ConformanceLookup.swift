import CloudHTTP
import Foundation
import JoinTestKit
import Testing

@testable import JoinDiscovery

/// The result of looking up the entry of a conformance case.
struct ConformanceLookup {
  private(set) var pages: [SeedPage] = []
  private(set) var error: DiscoveryError?
  private(set) var requests: [CloudRequest] = []
  /// The number of requests for pages of the list of machines.
  private(set) var listRequestCount = 0
  /// The keys of the options that the provider has read.
  private(set) var optionsRead: Set<String> = []

  /// Runs a lookup, and calls `report` with the number of pages after each page.
  ///
  /// Also checks the rules for every lookup: an error names the provider and a cause, no output contains a printed
  /// optional or a secret (the word `canary`), and no request goes to an unexpected server.
  init(
    _ service: FakeService, at location: SourceLocation = #_sourceLocation,
    report: (Int) throws(DiscoveryError) -> Void = { _ in }
  ) async throws {
    let testCase = service.testCase
    let lookup = ProviderLookup(environment: testCase.environment, files: InMemoryFiles(testCase.files))
    let transport = service.transport
    let keys = AwaitableValue<Set<String>>([])
    do {
      let query = try lookup.resolve(testCase.entry)
      var options = query.options
      options.onRead = { key in keys.change { _ = $0.insert(key) } }
      try await query.provider.discover(options, in: lookup.context(transport)) { page throws(DiscoveryError) in
        pages.append(page)
        try report(pages.count)
      }
    } catch {
      self.error = error
    }
    requests = transport.requests
    listRequestCount = service.listRequestCount
    optionsRead = keys.current

    if let error {
      #expect(error.provider == testCase.provider, sourceLocation: location)
      #expect(!error.message.isEmpty, sourceLocation: location)
    }
    checkOutput(log: lookup.log.text, at: location)
    let servers = try? RequestTranscript(recordedFor: testCase).servers
    let otherServers = Set(requests.compactMap { URLParts($0.url)?.origin }).subtracting(servers ?? [])
    #expect(otherServers.isEmpty, "requests to servers that the fixture does not contain", sourceLocation: location)
  }

  private func checkOutput(log: String, at location: SourceLocation) {
    // A test with an endless list has too many pages to check them all.
    let pages = pages.prefix(100)
    let texts = pages.flatMap { $0.warnings + $0.skipped.keys + [$0.origin].compactMap(\.self) }
    var output = "\(texts.joined(separator: " ")) \(log) \(error?.description ?? "")"
    #expect(!output.contains("nil") && !output.contains("Optional("), sourceLocation: location)
    dump(pages, to: &output)
    dump(error, to: &output)
    #expect(!output.contains("canary"), "the output contains a secret", sourceLocation: location)
  }
}

/// Requests as text: method and URL, sorted headers, an empty line and the body. Lines of dashes separate the requests.
struct RequestTranscript: Sendable {
  private static let separator = "--------\n"

  let text: String

  /// Reads the fixture of a case.
  init(recordedFor testCase: ConformanceCase) throws {
    text = try Fixture.text("conformance/\(testCase.name).txt")
  }

  /// Converts the requests of a lookup to text.
  init(_ requests: [CloudRequest], of testCase: ConformanceCase) {
    let texts = requests.map { request in
      let headers = request.headers.sorted { $0.name < $1.name }.map { "\($0.name): \($0.value)\n" }.joined()
      let body = request.body.isEmpty ? "" : "\n\(String(decoding: request.body, as: UTF8.self))\n"
      return testCase.normalize("\(request.method) \(request.url)\n\(headers)\(body)")
    }
    text = (testCase.concurrentRequests == 1 ? texts : texts.sorted()).joined(separator: Self.separator)
  }

  /// The origins (scheme, host and port) of all URLs.
  var servers: Set<String> {
    let firstLines = text.components(separatedBy: Self.separator).compactMap { $0.split(separator: "\n").first }
    return Set(firstLines.compactMap { $0.split(separator: " ").last.flatMap { URLParts(String($0))?.origin } })
  }

  /// Writes the fixture of a case.
  func record(as testCase: ConformanceCase) throws {
    let folder = URL(filePath: #filePath).deletingLastPathComponent().deletingLastPathComponent()
    try text.write(
      to: folder.appending(path: "Fixtures/conformance/\(testCase.name).txt"), atomically: true, encoding: .utf8)
  }
}
