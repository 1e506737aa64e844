import JoinDiscovery
import JoinPrimitives
import JoinTestKit
import Testing

@testable import LocalSystem

@Suite("Long answers of a name server that cannot be reached over TCP", .realTime, .ownAddresses)
struct LongAnswerTests {
  /// The records of a name, and what a lookup must make of them.
  struct Example: Sendable, CustomTestStringConvertible {
    let testDescription: String
    /// The number of A records, or of SRV records.
    var count: UInt8 = 100
    var v6Count: UInt8 = 0
    /// Whether the server leaves all records out of a truncated response, as BIND does.
    var sendsNoPart: Bool = false
    /// The failure of `getaddrinfo`.
    var failure: NameResolutionError.Reason = .failed("try again")
    let found: Int
    var error: String?
    var isPartial: Bool = false
  }

  private static let emptyError: String = "the answer is too long for UDP, and TCP has failed"

  /// Returns as many records of `db.a.example` as fit into a response. `db.b.example` has one record of each type.
  private static func response(to query: [UInt8], _ example: Example) -> [UInt8] {
    guard var message = DNSMessage(query), let question = message.questions.first else { return [] }
    let count: UInt8 =
      switch "\(question.name)" {
      case "db.a.example": question.type == .aaaa ? example.v6Count : example.count
      case "db.b.example": 1
      default: 0
      }
    let records: [[UInt8]] = (0..<count).map { number in
      switch question.type {
      case .aaaa: hex("c00c 001c 0001 0000003c 0010 fd00 0000 0000 0000 0000 0000 0000 01") + [number]
      case .srv: hex("c00c 0021 0001 0000003c 0008 0000 0000 20") + [number] + hex("c00c")
      case .a, .ptr: hex("c00c 0001 0001 0000003c 0004 0a0001") + [number]
      }
    }
    let room: Int = ((query[11] == 0 ? 512 : 1232) - message.encodedQuery().count) / (records.first?.count ?? 1)
    let isTruncated: Bool = records.count > room
    let sent: ArraySlice<[UInt8]> = records.prefix(isTruncated && example.sendsNoPart ? 0 : room)
    message.flags = isTruncated ? [.response, .truncated] : .response
    var bytes: [UInt8] = message.encodedQuery()
    bytes[7] = UInt8(sent.count)
    return bytes + sent.joined()
  }

  /// Runs `body` with a client of the example's name server, and with the warning that names this server.
  private static func withServer(
    _ example: Example, _ body: (DNSStubResolver, _ warning: String) async throws -> Void
  ) async throws {
    try await withFakeNameServer(answering: { [response(to: $0, example)] }) {
      // After a timeout, the client asks without EDNS, and gets fewer records.
      let settings = "options timeout:30\nsearch a.example b.example\nnameserver \(ownAddress):\($0)"
      let files = InMemoryFiles(["/etc/resolv.conf": settings])
      try await body(
        DNSStubResolver(files: files),
        "the DNS answer for db.a.example is cut off, so addresses are missing; "
          + "allow TCP to the name server \(ownAddress):\($0)")
    }
  }

  @Test(
    "A host name has the addresses that arrive over UDP, with a warning if some are missing",
    arguments: [
      Example(testDescription: "complete with EDNS", count: 40, found: 40),
      Example(testDescription: "only the IPv6 answer is long", count: 20, v6Count: 20, found: 40),
      Example(testDescription: "TCP refused", found: 75, isPartial: true),
      Example(testDescription: "TCP prohibited, which reads as no such name", count: 40, failure: .notFound, found: 40),
      Example(testDescription: "no part arrives", sendsNoPart: true, found: 0, error: emptyError, isPartial: true),
      Example(testDescription: "a short answer", count: 3, found: 0, error: "try again"),
    ])
  func hostName(example: Example) async throws {
    try await Self.withServer(example) { dns, warning in
      let resolver = SystemResolver(clock: ManualClock(), threads: 1, dns: dns) { _, family in
        .failure(family == nil ? example.failure : .notFound)
      }
      let session = DiscoverySession(
        registry: ProviderRegistry([]), context: .test(clock: ContinuousClock(), resolver: resolver))
      let isPartial = AwaitableValue(false)
      let report: EntryReport = await session.lookUp(try JoinEntry.parse("db")) { page in
        isPartial.change { $0 = $0 || page.isPartial }
      }
      #expect(report.found == example.found)
      #expect(report.error?.message == example.error)
      #expect(report.warnings == (example.isPartial ? [warning] : []))
      #expect(isPartial.current == example.isPartial)
    }
  }

  @Test("If only the system does not find a name, the name server is not said to lack it")
  func unaskedServer() async throws {
    try await Self.withServer(Example(testDescription: "", count: 3, found: 0)) { dns, _ in
      let resolver = SystemResolver(clock: ManualClock(), threads: 1, dns: dns) { _, _ in .failure(.notFound) }
      let error = await #expect(throws: NameResolutionError.self) {
        try await resolver.addresses(of: "db", family: nil, timeout: .seconds(600))
      }
      #expect(error?.description.hasPrefix("db: no address on this machine, although there is one at") == true)
      #expect(error?.remedy.hasSuffix("/etc/nsswitch.conf") == true)
    }
  }

  @Test("A silent name server is named, but the failure is no timeout, after which a request would be repeated")
  func silentServerAfterFailure() async throws {
    try await withFakeNameServer(answering: { _ in [] }) { port in
      let server = "\(ownAddress):\(port)"
      let files = InMemoryFiles(["/etc/resolv.conf": "options timeout:1 attempts:1\nnameserver \(server)"])
      let fallback = LongAnswerFallback(dns: DNSStubResolver(files: files), clock: ManualClock())
      let outcome = await fallback.addresses(of: DNSName(labels: ["db"]), timeout: .seconds(600)) {
        .failure(.serverFailure)
      }
      #expect(outcome.answer == .failure(.failed("the name server \(server) did not answer in time")))
    }
  }

  @Test("The name servers are asked while getaddrinfo still waits for TCP")
  func blockedLookup() async throws {
    try await Self.withServer(Example(testDescription: "", count: 40, found: 40)) { dns, _ in
      let fallback = LongAnswerFallback(dns: dns, clock: ImmediateClock())
      let outcome = await fallback.addresses(of: DNSName(labels: ["db"]), timeout: .seconds(60)) {
        await suspendUntilCancelled()
        return .failure(.cancelled)
      }
      #expect(outcome.answer.map(\.count) == .success(40))
    }
  }

  @Test("A silent name server does not hold back the result that a name does not exist")
  func silentServer() async throws {
    try await withFakeNameServer(answering: { _ in [] }) { port in
      let files = InMemoryFiles(["/etc/resolv.conf": "options timeout:30\nnameserver \(ownAddress):\(port)"])
      let fallback = LongAnswerFallback(dns: DNSStubResolver(files: files), clock: ImmediateClock())
      let outcome = await fallback.addresses(of: DNSName(labels: ["db"]), timeout: .seconds(600)) {
        .failure(.notFound)
      }
      #expect(outcome.answer == .failure(.notFound))
    }
  }

  @Test(
    "A service has the records that arrive over UDP, with a warning if some are missing",
    arguments: [
      Example(testDescription: "complete with EDNS", count: 40, found: 40),
      Example(testDescription: "TCP refused", found: 60, isPartial: true),
      Example(testDescription: "no part arrives", sendsNoPart: true, found: 0, error: emptyError, isPartial: true),
    ])
  func service(example: Example) async throws {
    try await Self.withServer(example) { dns, warning in
      let warnings = AwaitableValue<[String]>([])
      await PartialResults.$current.withValue(PartialResults(warn: { text in warnings.change { $0.append(text) } })) {
        do {
          let question = DNSQuestion(DNSName(labels: ["db"]), .srv)
          let records: [DNSRecord] = try await dns.records(for: question, from: nil, timeout: .seconds(60))
          #expect(records.count == example.found)
        } catch {
          #expect("\(error)" == example.error.map { "db: \($0)" })
        }
      }
      #expect(warnings.current == (example.isPartial ? [warning] : []))
    }
  }
}
