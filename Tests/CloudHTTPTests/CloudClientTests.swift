import CloudHTTP
import FoundationEssentials
import JoinDiscovery
import JoinPrimitives
import JoinTestKit
import Synchronization
import Testing

@Suite("The client for cloud APIs")
struct CloudClientTests {
  struct Reply: Decodable, Sendable, Equatable {
    let name: String
  }

  static let request = CloudRequest(url: "https://api.example/v1/list?token=canary-query")

  /// A client for `transport`. With the default clock, its delays take no time.
  static func client(
    _ transport: ScriptedTransport, clock: any Clock<Duration> = ImmediateClock(), retries: RetryPolicy = .standard,
    cache: SessionCache = SessionCache(), log: LogCapture = LogCapture()
  ) -> CloudClient {
    let context = DiscoveryContext.test(clock: clock, transport: transport, cache: cache, logger: log.logger)
    return CloudClient(context, provider: "fake", retries: retries)
  }

  /// Requests a `Reply`. Returns the error, or nil if there is none.
  static func failure(of client: CloudClient) async -> DiscoveryError? {
    do throws(DiscoveryError) {
      _ = try await client.json(Reply.self, { () throws(DiscoveryError) in request })
      return nil
    } catch {
      return error
    }
  }

  @Test("After a server error, the request is created and sent again")
  func repeats() async throws {
    let transport = ScriptedTransport(.text(500), .text(503, "busy"), .text(200, #"{"name":"a"}"#))
    let clock = ImmediateClock()
    let requestCount = Mutex(0)
    let reply = try await Self.client(transport, clock: clock).json(Reply.self) { () throws(DiscoveryError) in
      requestCount.withLock { $0 += 1 }
      return Self.request
    }
    #expect(reply == Reply(name: "a"))
    #expect(requestCount.withLock { $0 } == 3)
    // The delays are random. Their maximum is 1 s at first, and doubles with each attempt.
    let delays = clock.sleeps
    #expect(delays.count == 2)
    #expect(delays[0] < .seconds(1) && delays[1] < .seconds(2))
  }

  struct StatusCase: Sendable {
    let status: Int
    let code: DiscoveryError.Code
    let attempts: Int
  }

  @Test(
    "The status code determines the error code and the number of attempts",
    arguments: [
      StatusCase(status: 301, code: .badResponse, attempts: 1),
      StatusCase(status: 400, code: .badResponse, attempts: 1),
      StatusCase(status: 401, code: .denied, attempts: 1), StatusCase(status: 403, code: .denied, attempts: 1),
      StatusCase(status: 404, code: .badResponse, attempts: 1), StatusCase(status: 408, code: .timedOut, attempts: 3),
      StatusCase(status: 429, code: .throttled, attempts: 3), StatusCase(status: 500, code: .serverFault, attempts: 3),
      StatusCase(status: 501, code: .serverFault, attempts: 1),
      StatusCase(status: 504, code: .serverFault, attempts: 3),
    ])
  func statuses(_ row: StatusCase) async throws {
    let transport = ScriptedTransport { _ in .text(row.status, "<b>Something</b> failed") }
    let error = try #require(await Self.failure(of: Self.client(transport)))
    #expect(error.code == row.code)
    #expect(transport.requests.count == row.attempts)
    #expect(error.message.hasPrefix("https://api.example/… answered \(row.status)"))
    #expect(!error.remedy.isEmpty)
    #expect(!"\(error)".contains("canary"))
  }

  @Test("The client waits if Retry-After is short, and fails immediately if it is long")
  func retryAfter() async throws {
    let clock = ImmediateClock()
    let short = ScriptedTransport(.text(429, headers: [("retry-after", "2")]), .text(200, #"{"name":"a"}"#))
    #expect(await Self.failure(of: Self.client(short, clock: clock)) == nil)
    // A random delay of up to 1 s is added.
    #expect(clock.sleeps.count == 1 && clock.sleeps[0] >= .seconds(2) && clock.sleeps[0] < .seconds(3))

    let long = ScriptedTransport { _ in .text(429, headers: [("Retry-After", "120")]) }
    let error = try #require(await Self.failure(of: Self.client(long)))
    #expect(error.code == .throttled)
    #expect(error.retryAfter == .seconds(120))
    #expect(long.requests.count == 1)
  }

  @Test("Retry-After can be a date, and turns an error with status 503 into a throttling error")
  func retryAfterDate() async throws {
    // The clock of the test shows 03:04:05.
    let headers = [(name: "Retry-After", value: "Fri, 02 Jan 2026 03:05:05 GMT")]
    let transport = ScriptedTransport { _ in .text(503, headers: headers) }
    let error = try #require(await Self.failure(of: Self.client(transport)))
    #expect(error.code == .throttled)
    #expect(error.retryAfter == .seconds(60))

    // If the response has a `Date` header, the delay is the difference between the two dates.
    let dated = ScriptedTransport { _ in .text(429, headers: headers + [("Date", "Fri, 02 Jan 2026 03:03:05 GMT")]) }
    #expect(try #require(await Self.failure(of: Self.client(dated))).retryAfter == .seconds(120))
  }

  @Test("After an error in a response with status 200, the request is repeated only if the error is temporary")
  func errorWithSuccessStatus() async throws {
    for (code, attempts) in [(DiscoveryError.Code.throttled, 3), (.serverFault, 3), (.denied, 1), (.badResponse, 1)] {
      let transport = ScriptedTransport { _ in .text(200, "later") }
      let error = await #expect(throws: DiscoveryError.self) {
        try await Self.client(transport).perform { () throws(DiscoveryError) in
          Self.request
        } read: { _ in
          throw DiscoveryError(code, in: "test", "later", remedy: "wait")
        }
      }
      #expect(error?.code == code)
      #expect(transport.requests.count == attempts)
    }
  }

  @Test("A probe for a metadata service is repeated after an error response, but not if there is no response")
  func probe() async throws {
    let silent = ScriptedTransport { _ throws(HTTPTransportError) in throw HTTPTransportError(.timedOut, "no answer") }
    #expect(await Self.failure(of: Self.client(silent, retries: .metadataProbe)) != nil)
    #expect(silent.requests.count == 1)
    let busy = ScriptedTransport(.text(503), .text(200, #"{"name":"a"}"#))
    #expect(await Self.failure(of: Self.client(busy, retries: .metadataProbe)) == nil)
  }

  @Test("All requests of a provider share ten retries, and every ten requests add one")
  func retryBudget() async {
    let transport = ScriptedTransport { _ in .text(500) }
    let cache = SessionCache()
    for _ in 0..<100 { _ = await Self.failure(of: Self.client(transport, cache: cache)) }
    // 100 first attempts, the initial 10 retries, and 9 more. Each first attempt adds a tenth of a retry, except the
    // very first, because the budget is still full then.
    #expect(transport.requests.count == 119)
  }

  @Test("A provider's classification of an error replaces that of the status code")
  func classification() async throws {
    let transport = ScriptedTransport { _ in .text(400, headers: [("X-Id", "7")], "RequestLimitExceeded") }
    let client = Self.client(transport)
    let error = await #expect(throws: DiscoveryError.self) {
      try await client.perform { () throws(DiscoveryError) in
        Self.request
      } classify: { response in
        guard response.status == 400, response.header("x-id") == "7" else { return nil }
        return ErrorClassification(
          code: .throttled, message: response.excerpt ?? "", remedy: "wait", isTransient: true, retryAfter: .seconds(90)
        )
      } read: { _ in
      }
    }
    #expect(error?.code == .throttled)
    #expect(error?.message == "RequestLimitExceeded")
    #expect(error?.retryAfter == .seconds(90))
    // The client does not wait that long.
    #expect(transport.requests.count == 1)
  }

  @Test("A request is repeated if the body of its response is incomplete")
  func incompleteBody() async throws {
    let incompleteBody = HTTPBody {
      var pieces: [[UInt8]] = [Array(#"{"na"#.utf8)]
      return {
        if !pieces.isEmpty { return pieces.removeFirst() }
        throw HTTPTransportError(.closed, "api.example:443 closed the connection in the middle of its response")
      }
    }
    let failsOnce = ScriptedTransport(HTTPResponse(status: 200, body: incompleteBody), .text(200, #"{"name":"a"}"#))
    #expect(await Self.failure(of: Self.client(failsOnce)) == nil)
    let failsAlways = ScriptedTransport { _ in HTTPResponse(status: 200, body: incompleteBody) }
    let error = try #require(await Self.failure(of: Self.client(failsAlways)))
    #expect(error.code == .unreachable)
    #expect(failsAlways.requests.count == 3)
  }

  @Test("If a response is HTML instead of JSON, the error names the URL")
  func html() async throws {
    let transport = ScriptedTransport(.text(200, "<html><title>Please log in</title></html>"))
    let error = try #require(await Self.failure(of: Self.client(transport)))
    #expect(error.code == .badResponse)
    #expect(
      error.message == """
        https://api.example/…: the response is a web page or XML instead of JSON; it begins with: \
        <html><title>Please log in</title></html>
        """)
  }

  @Test("A redirect is an error that names the other server")
  func redirect() async throws {
    let transport = ScriptedTransport(.text(302, headers: [("Location", "https://evil.example/?x=canary")]))
    let error = try #require(await Self.failure(of: Self.client(transport)))
    #expect(error.code == .badResponse)
    #expect(error.message.contains("redirects to https://evil.example are not followed"))
    #expect(!error.message.contains("canary"))
  }

  @Test("Cancelling ends the delay between attempts")
  func cancellation() async throws {
    let clock = ManualClock()
    let client = Self.client(ScriptedTransport { _ in .text(500) }, clock: clock)
    let error = try await withThrowingTaskGroup(of: DiscoveryError?.self) { group in
      group.addTask { await Self.failure(of: client) }
      try await clock.waitForSleepers(count: 1)
      group.cancelAll()
      return try await group.next() ?? nil
    }
    #expect(error?.code == .cancelled)
    #expect(error?.message.contains("was cancelled") == true)
  }

  struct TransportCase: Sendable {
    let cause: HTTPTransportError.Code
    let code: DiscoveryError.Code
    let attempts: Int
  }

  @Test(
    "The transport error determines the error code and the number of attempts",
    arguments: [
      TransportCase(cause: .badURL, code: .configuration, attempts: 1),
      TransportCase(cause: .misconfigured, code: .configuration, attempts: 1),
      TransportCase(cause: .unresolvable, code: .unreachable, attempts: 1),
      TransportCase(cause: .refused, code: .unreachable, attempts: 3),
      TransportCase(cause: .timedOut, code: .timedOut, attempts: 3),
      TransportCase(cause: .tls, code: .unreachable, attempts: 1),
      TransportCase(cause: .proxy, code: .proxy, attempts: 1),
      TransportCase(cause: .closed, code: .unreachable, attempts: 3),
      TransportCase(cause: .bodyTooLarge, code: .badResponse, attempts: 1),
      TransportCase(cause: .malformed, code: .badResponse, attempts: 1),
    ])
  func transportFailures(_ row: TransportCase) async throws {
    let transport = ScriptedTransport { _ throws(HTTPTransportError) in throw HTTPTransportError(row.cause, "the cause")
    }
    let error = try #require(await Self.failure(of: Self.client(transport)))
    #expect(error.code == row.code)
    #expect(error.message == "the cause")
    #expect(transport.requests.count == row.attempts)
  }

  @Test("Secrets that a server repeats are masked in errors and logs")
  func redaction() async throws {
    let log = LogCapture()
    let transport = ScriptedTransport { request in
      let headers = request.headers.map { "\($0.name): \($0.value)" }.joined(separator: " ")
      return .text(500, "\(headers) \(request.url) \(String(decoding: request.body, as: UTF8.self))")
    }
    let secrets = ["canary-query", "canary-header", "canary-second", "canary-form/x", #"canary-json"x"#]
    let form = "client_id=me&client_secret=canary-form%2Fx&grant=y"
    let json = #"{"user":"me","password" : "canary-json\"x"}"#
    for body in [form, json] {
      let client = Self.client(transport, log: log)
      let error = await #expect(throws: DiscoveryError.self) {
        try await client.perform { () throws(DiscoveryError) in
          CloudRequest(
            method: "POST", url: "https://api.example/?access_token=canary-query",
            headers: [("Authorization", "Bearer canary-header"), ("X-Auth-Token", "canary-second")],
            body: Array(body.utf8), secrets: secrets.map { Secret($0) }
          )
        } read: { _ in
        }
      }
      let text = "\(try #require(error))"
      #expect(!text.contains("canary"), "\(text)")
      #expect(text.contains("<secret>"))
    }
    #expect(!log.text.contains("canary"), "\(log.text)")
  }
}
