import JoinDiscovery
import JoinTestKit
import Testing

/// Tests how every provider handles cancellation and the errors of its service.
@Suite struct ErrorConformanceTests {
  /// An error response, and the result that a lookup must have.
  struct Failure: Sendable, CustomTestStringConvertible {
    let testDescription: String
    let codes: Set<DiscoveryError.Code>
    /// The number of times that the request is sent. The test ignores it for `unreachable`, which always causes 3
    /// attempts.
    var attempts = 1
    var refusesCredentials = false
    var retryAfter: Duration?
    let response: @Sendable (CloudRequest, ConformanceCase) -> FakeService.Response
  }

  private static let failures = [
    status(401, .denied),
    status(403, .denied),
    status(429, .throttled, attempts: 3),
    status(429, .throttled, retryAfter: .seconds(120), headers: [("Retry-After", "120")]),
    status(500, .serverFault, attempts: 3),
    status(503, .throttled, retryAfter: .seconds(120), headers: [("Retry-After", "120")]),
    status(302, .badResponse, headers: [("Location", "https://foreign.example/login")]),
    status(418, .badResponse),
    Failure(testDescription: "500 with a web page", codes: [.serverFault], attempts: 3) { request, _ in
      .custom(.text(500, "<html><h1>Oh no</h1>\(request.echo)"))
    },
    Failure(testDescription: "200 with a web page", codes: [.badResponse]) { request, _ in
      .custom(.text(200, headers: [("Content-Type", "text/html")], "<html><p>Log in</p> \(request.echo)</html>"))
    },
    // The EC2 search parses XML while it arrives. To its parser, the next three bodies are incomplete, as after a
    // broken connection.
    Failure(testDescription: "JSON null", codes: [.badResponse, .unreachable]) { _, _ in .custom(.text(200, "null")) },
    Failure(testDescription: "an empty body", codes: [.badResponse, .unreachable]) { _, _ in .custom(.text(200, "")) },
    Failure(testDescription: "half of a body", codes: [.badResponse, .unreachable]) { _, _ in .truncated },
    Failure(testDescription: "a broken connection", codes: [.unreachable]) { _, _ in .interrupted },
  ]

  /// Returns a failure whose response body repeats the whole request, as debugging servers do.
  private static func status(
    _ status: Int, _ code: DiscoveryError.Code, attempts: Int = 1, retryAfter: Duration? = nil,
    headers: [(name: String, value: String)] = []
  ) -> Failure {
    Failure(
      testDescription: "\(status)\(headers.map { " with \($0.name)" }.joined())", codes: [code], attempts: attempts,
      refusesCredentials: status == 401 || status == 403, retryAfter: retryAfter
    ) { request, testCase in
      .custom(.text(status, headers: headers, testCase.errorBody(status, request.echo)))
    }
  }

  @Test(
    "The response decides how often a list request is sent, and which error is reported",
    arguments: ConformanceCase.all, LongTests.sample(failures, step: 5))
  func list(_ testCase: ConformanceCase, _ failure: Failure) async throws {
    let service = FakeService(testCase) { _, request in failure.response(request, testCase) }
    let lookup = try await ConformanceLookup(service)
    let error = try #require(lookup.error)
    #expect(failure.codes.contains(error.code), "\(error)")
    #expect(error.retryAfter == failure.retryAfter, "\(error)")
    let attempts = error.code == .unreachable ? 3 : failure.attempts
    // A provider may repeat a refused request once with new credentials.
    let renewals = failure.refusesCredentials && testCase.renewsCredentials ? 1 : 0
    #expect((attempts...attempts + renewals).contains(lookup.listRequestCount), "\(error)")
  }

  @Test("A temporary error does not end the lookup", arguments: ConformanceCase.all, [429, 500])
  func temporary(_ testCase: ConformanceCase, _ status: Int) async throws {
    let service = FakeService(testCase) { index, _ in
      index == 0 ? .custom(.text(status, testCase.errorBody(status, "later"))) : .normal
    }
    let lookup = try await ConformanceLookup(service)
    #expect(lookup.error == nil)
    #expect(lookup.pages.addresses == ["10.0.0.1"])
    #expect(lookup.listRequestCount == 2)
  }

  @Test("A lookup fails if any of its requests fails", arguments: LongTests.sample(ConformanceCase.all, step: 8))
  func anyRequest(_ testCase: ConformanceCase) async throws {
    let requests = try await ConformanceLookup(FakeService(testCase)).requests
    for position in requests.indices
    where !testCase.isLogout(requests[position]) && !testCase.isOptional(requests[position]) {
      for failure in Self.failures {
        let service = FakeService(testCase, afterRequests: position) { failure.response($0, testCase) }
        let lookup = try await ConformanceLookup(service)
        #expect(lookup.error != nil, "request \(position): \(failure.testDescription)")
        // Each request is sent up to three times. New credentials need some more requests.
        #expect(lookup.requests.count <= 3 * requests.count + 10)
      }
    }
  }

  @Test(
    "A shortened error message contains no part of a secret", arguments: LongTests.sample(ConformanceCase.all, step: 12)
  )
  func shortenedSecret(_ testCase: ConformanceCase) async throws {
    // Each `ConformanceLookup` checks that no output contains `canary`.
    // The dashes move the secret through the message, past the position where long messages are cut off.
    for width in stride(from: 0, to: 220, by: 6) {
      let service = FakeService(testCase) { _, request in
        .custom(.text(403, testCase.errorBody(403, String(repeating: "-", count: width) + request.echo)))
      }
      #expect(try await ConformanceLookup(service).error?.code == .denied)
    }
  }

  @Test("An error message contains no secret from earlier requests", arguments: ConformanceCase.all)
  func earlierSecret(_ testCase: ConformanceCase) async throws {
    let words = try await ConformanceLookup(FakeService(testCase)).requests.flatMap { $0.echo.split(separator: " ") }
    // Each `ConformanceLookup` checks that no output contains `canary`. `echo` replaces special characters with spaces,
    // which splits some secrets. Parts with fewer than 10 characters may be shown.
    for word in Set(words) where word.contains("canary") && word.count >= 10 {
      let service = FakeService(testCase) { _, _ in .custom(.text(403, testCase.errorBody(403, String(word)))) }
      #expect(try await ConformanceLookup(service).error?.code == .denied)
    }
  }

  @Test("An error on the second page keeps the results of the first", arguments: ConformanceCase.paged)
  func secondPage(_ testCase: ConformanceCase) async throws {
    let service = FakeService(testCase) { index, _ in
      index == 0 ? .page(["10.0.0.1"], nextToken: "two") : .custom(.text(403, testCase.errorBody(403, "no")))
    }
    let lookup = try await ConformanceLookup(service)
    #expect(lookup.pages.addresses == ["10.0.0.1"])
    #expect(lookup.error?.code == .denied)
  }

  @Test("An error thrown by the caller's `report` closure ends the lookup", arguments: ConformanceCase.all)
  func callerError(_ testCase: ConformanceCase) async throws {
    let service = FakeService(testCase, pages: [["10.0.0.1"], ["10.0.0.2"]])
    let error = DiscoveryError(.badResponse, in: testCase.provider, "the disk is full", remedy: "make room")
    let lookup = try await ConformanceLookup(service) { _ throws(DiscoveryError) in throw error }
    #expect(lookup.error?.message.contains("the disk is full") == true)
    #expect(lookup.listRequestCount == 1)
  }

  @Test("Cancellation ends a lookup during any request", arguments: ConformanceCase.all)
  func cancellation(_ testCase: ConformanceCase) async throws {
    let requests = try await ConformanceLookup(FakeService(testCase)).requests
    for position in requests.indices where !testCase.isLogout(requests[position]) {
      let isWaiting = AwaitableValue(false)
      let service = FakeService(testCase, afterRequests: position) { request in
        if testCase.isLogout(request) { return .normal }
        isWaiting.change { $0 = true }
        return .never
      }
      try await withDeadline(for: "a lookup that is cancelled during request \(position)") {
        let task = Task { try await ConformanceLookup(service) }
        try await isWaiting.waitUntil { $0 }
        task.cancel()
        let lookup = try await task.value
        #expect(lookup.error?.code == .cancelled)
        // No new request follows, except a logout. Concurrent requests may already have been sent.
        let expected = requests[...position].count { !testCase.isLogout($0) }
        let sent = lookup.requests.count { !testCase.isLogout($0) }
        #expect((expected..<expected + testCase.concurrentRequests).contains(sent))
      }
    }
  }
}

extension CloudRequest {
  /// The whole request in one line, without characters that are special in JSON or XML.
  var echo: String {
    let headers = headers.map { "\($0.name): \($0.value)" }.joined(separator: " ")
    let text = "\(headers) \(method) \(url) \(String(decoding: body, as: UTF8.self))"
    return String(text.map { "\"\\<>&\n\r\t".contains($0) ? " " : $0 })
  }
}
