import CloudHTTP
import JoinDiscovery
import JoinPrimitives
import JoinTestKit
import LocalSystem
import Testing

@Suite("A URL is escaped once", .realTime)
struct URLEscapingTests {
  /// What a path or query may contain by RFC 3986.
  private static let validPieces = "aF09-._~!$&()*+,/:;=".map(String.init) + ["%20", "%2f", "%25", "%C3%B3", "%FF"]
  /// Of these, curl sends most as they are, which strict servers refuse.
  private static let invalidPieces = "\"<>[]{}|^`%".map(String.init) + ["%4", "%zz"]
  /// In a query, curl does not escape these either, and the server of this test would refuse that.
  private static let letters = ["ó", "\u{1F600}", "\u{301}"]

  /// Returns the first lines with which a URL arrives as that of a list, and as the link to a next page.
  private func targets(of url: String, at server: FakeHTTPServer, _ transport: CurlTransport) async throws
    -> [String]
  {
    _ = try await ProviderLookup().run("provider=http url='\(url)'", transport)
    var pages = PaginationGuard(provider: "test")
    let link = try pages.advance(toURL: url, sameOriginAs: server.url("/"))
    _ = try await transport.send(CloudRequest(url: try #require(link))).body.collect(limit: 100)
    return server.requests.suffix(2).map(\.target)
  }

  /// Returns what a server makes of a target: its decoded bytes, between the delimiters that were not escaped.
  private func meaning(of target: String) -> [Int] {
    target.matches(of: /%([0-9A-Fa-f]{2})|./.matchingSemantics(.unicodeScalar)).flatMap { match -> [Int] in
      if let byte = match.1.flatMap({ Int($0, radix: 16) }) { return [byte] }
      return match.0.utf8.map { "/?&=+;".utf8.contains($0) ? -Int($0) : Int($0) }
    }
  }

  @Test("A random URL means what it means with curl; a valid one has the same bytes", .needs("curl"), arguments: 1...8)
  func besideCurl(seed: UInt64) async throws {
    var random = SeededGenerator(seed: seed)
    let isValid = seed <= 2
    let pieces = Self.validPieces + (isValid ? [] : Self.invalidPieces)
    func text(of pieces: [String]) -> String {
      (0...Int.random(in: 0...10, using: &random)).compactMap { _ in pieces.randomElement(using: &random) }.joined()
    }
    let written = (1...40).map { _ in "/\(text(of: pieces + (isValid ? [] : Self.letters)))?\(text(of: pieces + ["?"]))"
    }
    try await withFakeHTTPServer(answering: { _ in .text(200, "10.0.0.1") }) { server in
      let arguments = ["-q", "-gsS", "--path-as-is", "--noproxy", "*"] + written.map(server.url)
      try await withChildProcess("/usr/bin/curl", arguments: arguments) { _ = try await $0.waitForExit() }
      let ofCurl = server.requests.map(\.target)
      try #require(ofCurl.count == written.count)
      try await CurlTransport.with(environment: [:]) { transport in
        for (target, expected) in zip(written, ofCurl) {
          for sent in try await targets(of: server.url(target), at: server, transport) {
            #expect(isValid ? sent == expected : meaning(of: sent) == meaning(of: expected), "\(target): \(sent)")
            #expect(sent.wholeMatch(of: /([-A-Za-z0-9._~!$&'()*+,\/:;=?@]|%[0-9A-Fa-f]{2})+/) != nil)
          }
        }
      }
    }
  }

  @Test(
    "Spaces, which curl refuses, and letters in a query are escaped",
    arguments: [
      (#"/v1?filter=Meta.role == "server""#, "/v1?filter=Meta.role%20==%20%22server%22"),
      (#"/a b?Meta["a%20b"] #c"#, "/a%20b?Meta%5B%22a%20b%22%5D%20"), ("/?load=100% ", "/?load=100%25%20"),
      ("?\u{301}ó", "/?%CC%81%C3%B3"),
    ])
  func spaces(written: String, sent: String) async throws {
    try await withFakeHTTPServer(answering: { _ in .text(200, "10.0.0.1") }) { server in
      try await CurlTransport.with(environment: [:]) { transport in
        let targets = try await targets(of: server.url(written), at: server, transport)
        #expect(targets == [sent, sent])
      }
    }
  }

  @Test("The path of an endpoint keeps its escapes")
  func endpoint() async throws {
    try await withFakeHTTPServer(answering: { _ in .text(200, #"{"servers":[]}"#) }) { server in
      await CurlTransport.with(environment: [:]) { transport in
        let entry = "provider=hcloud api_token=t endpoint='\(server.url("/a%2Fb [ó]/v1"))'"
        let error = await ProviderLookup().failure(entry, transport)
        #expect(server.requests.last?.path == "/a%2Fb%20%5B%C3%B3%5D/v1/servers", "\(error?.message ?? "")")
      }
    }
  }

  @Test("A control character is escaped in a link, and is a mistake in an endpoint")
  func controlCharacters() throws {
    let url = "https://a.example/a\r\nB:\t\u{7F}\0c"
    var pages = PaginationGuard(provider: "test")
    let link = try pages.advance(toURL: url, sameOriginAs: "https://a.example/")
    #expect(link == "https://a.example/a%0D%0AB:%09%7F%00c")
    #expect(ServiceEndpoint(url) == nil && ServiceEndpoint("https://a.example/v1 ") == nil)
  }
}
