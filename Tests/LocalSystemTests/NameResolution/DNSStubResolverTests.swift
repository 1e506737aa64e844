import JoinDiscovery
import JoinPrimitives
import JoinTestKit
import Testing

@testable import LocalSystem

@Suite("DNS queries", .realTime)
struct DNSStubResolverTests {
  /// Runs dnsmasq with some options on a free port of 127.0.0.1. It refuses queries for names that it does not know.
  private static func withDnsmasq<Result: Sendable>(
    _ options: [String] = [], _ body: (HostPort) async throws -> Result
  ) async throws -> Result {
    let port = try FreePort.find()
    let arguments = [
      "--keep-in-foreground", "--conf-file=/dev/null", "--no-resolv", "--no-hosts", "--pid-file", "--log-facility=-",
      "--listen-address=127.0.0.1", "--bind-interfaces", "--port=\(port)",
    ]
    return try await withChildProcess(
      "dnsmasq", arguments: arguments + options, environment: ["PATH": programFolders]
    ) { process in
      try await process.waitForLine(containing: "started")
      return try await body(HostPort(.loopbackV4, port: port))
    }
  }

  /// Looks up a name at `server`, or with the settings in `configuration` instead of `/etc/resolv.conf`.
  private static func records(
    _ name: String, _ type: DNSQuestion.RecordType, from server: HostPort? = nil, configuration: String = ""
  ) async throws -> [DNSRecord] {
    let question = DNSQuestion(try #require(DNSName(name)), type)
    let resolver = DNSStubResolver(files: InMemoryFiles(["/etc/resolv.conf": configuration]))
    return try await resolver.records(for: question, from: server, timeout: .seconds(60))
  }

  // MARK: - A real name server

  @Test("A list of 200 SRV records is complete, although it is too long for UDP", .needs("dnsmasq"))
  func longList() async throws {
    let options = (1...200).map { "--srv-host=_dkron._tcp.example,node\($0).example,\(8000 + $0)" }
    try await Self.withDnsmasq(options) { server in
      let records = try await Self.records("_dkron._tcp.example", .srv, from: server)
      let ports = records.compactMap { record -> UInt16? in
        guard case .service(_, let port, _, _) = record.content else { return nil }
        return port
      }
      #expect(ports.sorted() == Array(8001...8200))
    }
  }

  @Test("If a name server cannot be reached or refuses the query, the next one is asked", .needs("dnsmasq"))
  func nextServer() async throws {
    let closed = HostPort(.loopbackV4, port: try FreePort.find())
    try await Self.withDnsmasq { refusing in
      try await Self.withDnsmasq(["--host-record=db.example,10.0.0.1"]) { answering in
        let configuration = "nameserver \(closed)\nnameserver \(refusing)\nnameserver \(answering)\n"
        let records = try await Self.records("db.example", .a, configuration: configuration)
        #expect(records.map(\.content) == [.address(try #require(IPAddress("10.0.0.1")))])
      }
      let error = NameResolutionError(name: "db.example", reason: .rejected(by: refusing, code: "REFUSED"))
      await #expect(throws: error) { try await Self.records("db.example", .a, from: refusing) }
    }
  }

  @Test("A name that does not exist, or that has no record of the type, is not found", .needs("dnsmasq"))
  func notFound() async throws {
    try await Self.withDnsmasq(["--local=/example/", "--host-record=db.example,10.0.0.1"]) { server in
      for (name, type) in [("unknown.example", DNSQuestion.RecordType.srv), ("db.example", .aaaa)] {
        await #expect(throws: NameResolutionError(name: name, reason: .notFound)) {
          try await Self.records(name, type, from: server)
        }
      }
    }
  }

  @Test("A short name is looked up in the search domains", .needs("dnsmasq"))
  func searchDomains() async throws {
    let options = ["--local=/example/", "--srv-host=_dkron._tcp.b.example,node.b.example,8946"]
    try await Self.withDnsmasq(options) { server in
      let records = try await Self.records(
        "_dkron._tcp", .srv, configuration: "search a.example b.example\noptions ndots:2\nnameserver \(server)")
      #expect(records.map(\.name.description) == ["_dkron._tcp.b.example"])
    }
  }

  // MARK: - Unusual responses

  /// Returns a response with the address 10.0.0.`number`, or without a record if `number` is nil.
  private static func response(to query: [UInt8], flags: UInt16 = 0, address number: UInt8? = nil) -> [UInt8] {
    guard var message = DNSMessage(query) else { return [] }
    message.flags = DNSMessage.Flags(rawValue: 0x8000 | flags)
    var bytes = message.encodedQuery()
    if let number {
      bytes[7] = 1
      bytes += hex("c00c 0001 0001 0000003c 0004 0a0000") + [number]
    }
    return bytes
  }

  private static func addressFromFakeServer(
    answering respond: @escaping @Sendable ([UInt8]) -> [[UInt8]]
  ) async throws -> [DNSRecord.Content] {
    try await withFakeNameServer(answering: respond) { port in
      try await records("db.example", .a, from: HostPort(.loopbackV4, port: port)).map(\.content)
    }
  }

  @Test("A packet with another ID or question is ignored")
  func forgedResponses() async throws {
    let found = try await Self.addressFromFakeServer { query in
      var otherID = Self.response(to: query, address: 1)
      otherID[0] ^= 1
      var otherQuestion = Self.response(to: query, address: 2)
      otherQuestion[13] = UInt8(ascii: "x")
      return [otherID, otherQuestion, query, Self.response(to: query, address: 3)]
    }
    #expect(found == [.address(try #require(IPAddress("10.0.0.3")))])
  }

  @Test("If a response is truncated and TCP fails, the records in it are used")
  func truncated() async throws {
    let found = try await Self.addressFromFakeServer { [Self.response(to: $0, flags: 0x0200, address: 1)] }
    #expect(found == [.address(try #require(IPAddress("10.0.0.1")))])
  }

  @Test("A name server that does not know EDNS gets a query without it")
  func withoutEDNS() async throws {
    let found = try await Self.addressFromFakeServer { query in
      // Some servers answer with only a header. Its last byte is the number of additional records in a query.
      let formatError = query.prefix(2) + hex("8001 0000 0000 0000 0000")
      return [query[11] == 0 ? Self.response(to: query, address: 1) : Array(formatError)]
    }
    #expect(found == [.address(try #require(IPAddress("10.0.0.1")))])
  }

  @Test("A cancelled query ends without waiting for the name server")
  func cancellation() async throws {
    let queries = AwaitableValue(0)
    try await withFakeNameServer(answering: { _ in
      queries.change { $0 += 1 }
      return []
    }) { port in
      let lookup = Task { try await Self.records("db.example", .a, from: HostPort(.loopbackV4, port: port)) }
      try await queries.waitUntil { $0 > 0 }
      lookup.cancel()
      let result = await lookup.result
      #expect(throws: NameResolutionError(name: "db.example", reason: .cancelled)) { try result.get() }
    }
  }
}
