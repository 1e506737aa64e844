import JoinDiscovery
import JoinPrimitives
import JoinTestKit
import Testing

@testable import CloudHTTP

@Suite("Lists with several pages")
struct PaginationTests {
  struct Page: Decodable, Sendable {
    let names: LossyArray<Row>
    let next: String?
  }

  struct Row: Decodable, Sendable {
    let name: String
  }

  /// Reads a list. Returns a string for each row: the number of the page, the name, and the page's header `Mark`.
  private func read(_ transport: ScriptedTransport) async throws(DiscoveryError) -> [String] {
    var rows: [String] = []
    try await CloudClientTests.client(transport).pages(
      of: Page.self, from: "https://api.example/list", authorizedBy: .bearer(Secret("canary"))
    ) { page throws(DiscoveryError) in
      rows += page.content.names.elements.map { "\(page.number)\($0.name)\(page.header("mark") ?? "")" }
      return page.content.next
    }
    return rows
  }

  @Test("Each page takes one request, always with the same credentials")
  func pages() async throws {
    let transport = ScriptedTransport(
      .text(200, headers: [("Mark", "!")], #"{"names":[{"name":"a"}],"next":"https://api.example/list?page=2"}"#),
      .text(200, #"{"names":[{"name":"b"},{"name":"c"}],"next":null}"#))
    #expect(try await read(transport) == ["1a!", "2b", "2c"])
    #expect(transport.requests.map(\.url) == ["https://api.example/list", "https://api.example/list?page=2"])
    #expect(transport.requests.map { $0.header("Authorization") } == ["Bearer canary", "Bearer canary"])
  }

  @Test("A page that links to itself is an error")
  func loop() async throws {
    let transport = ScriptedTransport { _ in .text(200, #"{"names":[],"next":"https://api.example/list?page=2"}"#) }
    let error = await #expect(throws: DiscoveryError.self) { try await read(transport) }
    #expect(error?.message == "page 2 of the list points to a page that was already read")
    #expect(transport.requests.count == 2)
  }

  @Test(
    "A link to another host or scheme, or an incomplete link, is an error",
    arguments: [
      ("https://foreign.example/list?page=2", "the link to the next page leads from"),
      ("http://api.example/list?page=2", "the link to the next page leads from"),
      ("/list?page=2", "not a complete URL"),
    ])
  func badLinks(link: String, problem: String) async throws {
    let transport = ScriptedTransport(.text(200, #"{"names":[],"next":"\#(link)"}"#))
    let error = await #expect(throws: DiscoveryError.self) { try await read(transport) }
    #expect(error?.code == .badResponse)
    #expect(error?.message.contains(problem) == true)
    #expect(transport.requests.count == 1)
  }

  @Test("Elements that cannot be decoded are skipped, but still counted")
  func brokenRows() throws {
    let list = try CloudJSON.decode(
      LossyArray<Row>.self, from: Array(#"[{"name":"a"},null,{"name":7},[],{"name":"b"}]"#.utf8), provider: "fake")
    #expect(list.elements.map(\.name) == ["a", "b"])
    #expect(list.countIncludingInvalid == 5)
    #expect(throws: DiscoveryError.self) {
      try CloudJSON.decode(LossyArray<Row>.self, from: Array(#"{"name":"a"}"#.utf8), provider: "fake")
    }
  }

  @Test("A list with a known total ends when all rows have been read, or with an empty page")
  func knownTotal() {
    var fullPages = RowCounter(pageSize: 10)
    #expect(fullPages.hasMore(afterAdding: 10, of: 25) == true)
    #expect(fullPages.hasMore(afterAdding: 10, of: 25) == true)
    #expect(fullPages.hasMore(afterAdding: 5, of: 25) == false)
    #expect(fullPages.count == 25)

    var shortPages = RowCounter(pageSize: 10)
    #expect(shortPages.hasMore(afterAdding: 3, of: 5) == true)
    #expect(shortPages.hasMore(afterAdding: 2, of: 5) == false)
    #expect(shortPages.count == 5)

    var onePage = RowCounter(pageSize: 10)
    #expect(onePage.hasMore(afterAdding: 10, of: 10) == false)

    var emptyPage = RowCounter(pageSize: 10)
    #expect(emptyPage.hasMore(afterAdding: 0, of: 25) == false)
    #expect(emptyPage.count == 0)
  }

  @Test("A list without a total ends with the first page that is not full")
  func unknownTotal() {
    var rows = RowCounter(pageSize: 10)
    #expect(rows.hasMore(afterAdding: 10, of: nil) == true)
    #expect(rows.hasMore(afterAdding: 9, of: nil) == false)
    #expect(rows.count == 19)

    var emptyList = RowCounter(pageSize: 10)
    #expect(emptyList.hasMore(afterAdding: 0, of: nil) == false)
  }
}

@Suite("Protection against endless lists")
struct PaginationGuardTests {
  @Test("A missing or empty token ends the list")
  func end() throws {
    var pages = PaginationGuard(provider: "fake")
    #expect(try pages.advance(to: "a") == "a")
    #expect(try pages.advance(to: "b") == "b")
    #expect(try pages.advance(to: "") == nil)
    #expect(try pages.advance(to: nil) == nil)
  }

  @Test("A repeated token is an error")
  func repeats() throws {
    var pages = PaginationGuard(provider: "fake")
    _ = try pages.advance(to: "a")
    _ = try pages.advance(to: "b")
    let error = #expect(throws: DiscoveryError.self) { try pages.advance(to: "a") }
    #expect(error?.code == .badResponse)
    #expect(error?.message == "page 3 of the list points to a page that was already read")
  }

  @Test("A list has at most 1,000 pages")
  func limit() throws {
    var pages = PaginationGuard(provider: "fake")
    for number in 1..<1000 { _ = try pages.advance(to: "token \(number)") }
    let error = #expect(throws: DiscoveryError.self) { try pages.advance(to: "one more") }
    #expect(error?.message == "the list has more than 1000 pages")
  }

  @Test(
    "A link to another host, port or scheme, or without a host, is an error",
    arguments: [
      "https://evil.example/v1?page=2", "https://api.example:444/v1?page=2", "http://api.example/v1?page=2",
      "/v1?page=2",
      "https://api.example@evil.example/",
    ])
  func foreign(_ link: String) throws {
    var pages = PaginationGuard(provider: "fake")
    #expect(throws: DiscoveryError.self) { try pages.advance(toURL: link, sameOriginAs: "https://api.example/v1") }
  }

  @Test(
    "A link to the same host is valid, and its spaces and non-ASCII letters are encoded",
    arguments: [
      ("https://API.example:443/v1?page=a%2Fb&x={1}", "https://api.example/v1?page=a%2Fb&x=%7B1%7D"),
      ("https://api.example/v1?after=Formación 1", "https://api.example/v1?after=Formaci%C3%B3n%201"),
    ])
  func ownLink(link: String, encoded: String) throws {
    var pages = PaginationGuard(provider: "fake")
    #expect(try pages.advance(toURL: link, sameOriginAs: "https://api.example/v1") == encoded)
  }
}
