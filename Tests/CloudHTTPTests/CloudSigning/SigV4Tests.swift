import Foundation
import JoinPrimitives
import Testing

@testable import CloudHTTP

@Suite("AWS Signature Version 4")
struct SigV4Tests {
  /// A request, and its signature by another implementation.
  struct Example: Decodable, Sendable, CustomTestStringConvertible {
    struct Header: Decodable, Sendable {
      let name: String
      let value: String
    }

    struct Request: Decodable, Sendable {
      let method: String
      let url: String
      let headers: [Header]
      let body: String
    }

    struct Keys: Decodable, Sendable {
      let accessKeyID: String
      let secretAccessKey: String
      let sessionToken: String?
    }

    struct Expected: Decodable, Sendable {
      let canonicalRequest: [String]
      let stringToSign: [String]
      let signedHeaders: String
      let signature: String
    }

    let name: String
    let request: Request
    let keys: Keys
    let region: String
    let service: String
    let expected: Expected
    var testDescription: String { name }
  }

  /// 2026-11-23T10:00:00Z.
  private static let date = Date(timeIntervalSince1970: 1_795_428_000)

  @Test(
    "The canonical request, the string to sign and the signature equal those of another implementation",
    arguments: try JSONDecoder().decode([Example].self, from: Data(SigningFixture.text("sigv4.json").utf8)))
  func examples(example: Example) {
    let (request, keys, expected) = (example.request, example.keys, example.expected)
    let key = AccessKey(
      id: keys.accessKeyID, secret: Secret(keys.secretAccessKey), sessionToken: keys.sessionToken.map { Secret($0) })
    let signed = SigV4(key: key, region: example.region, service: example.service).sign(
      method: request.method, url: request.url, headers: request.headers.map { ($0.name, $0.value) },
      body: Array(request.body.utf8), date: Self.date)

    #expect(signed.canonicalRequest == expected.canonicalRequest.joined(separator: "\n"))
    #expect(signed.stringToSign == expected.stringToSign.joined(separator: "\n"))
    #expect(signed.signature == expected.signature)
    #expect(signed.headers.last?.name == "Authorization")
    let scope = "20261123/\(example.region)/\(example.service)/aws4_request"
    #expect(
      signed.headers.last?.value
        == "AWS4-HMAC-SHA256 Credential=\(keys.accessKeyID)/\(scope), "
        + "SignedHeaders=\(expected.signedHeaders), Signature=\(expected.signature)")
    #expect(signed.headers.contains { $0.name == "X-Amz-Date" && $0.value == "20261123T100000Z" })
    #expect(signed.headers.first { $0.name == "X-Amz-Security-Token" }?.value == keys.sessionToken)
  }

  /// Returns the lines of the canonical request: the method, the path, the query, the headers and so on.
  private func canonicalRequest(_ url: String, _ headers: [(name: String, value: String)] = []) -> [String] {
    SigV4(key: AccessKey(id: "A", secret: Secret("s")), region: "r", service: "s")
      .sign(method: "GET", url: url, headers: headers, body: [], date: Self.date)
      .canonicalRequest.split(separator: "\n", omittingEmptySubsequences: false).map(String.init)
  }

  @Test(
    "The Host header is signed without the default port",
    arguments: [
      ("https://EC2.Example.com/", "host:ec2.example.com"), ("https://ec2.example.com:443/", "host:ec2.example.com"),
      ("http://ec2.example.com:80", "host:ec2.example.com"), ("https://ec2.example.com:80/", "host:ec2.example.com:80"),
      ("http://[::1]:4566/x", "host:[::1]:4566"), ("http://127.0.0.1:5000?x=1", "host:127.0.0.1:5000"),
    ])
  func host(url: String, line: String) {
    #expect(canonicalRequest(url).contains(line))
  }

  @Test(
    "The path is normalized and encoded twice, and the query is sorted",
    arguments: [
      ("https://h", "/", ""), ("https://h//a/./b/../c/", "/a/c/", ""),
      ("https://h/a~b%20c/%C3%A9", "/a~b%2520c/%25C3%25A9", ""),
      ("https://h/?b=2&a=%2F&a=1&c", "/", "a=%2F&a=1&b=2&c="), ("https://h/..", "/", ""),
    ])
  func pathAndQuery(url: String, path: String, query: String) {
    #expect(canonicalRequest(url)[1] == path)
    #expect(canonicalRequest(url)[2] == query)
  }

  @Test("Headers are normalized and sorted, and headers that proxies change are not signed")
  func headers() {
    let lines = canonicalRequest(
      "https://h/", [("X-B", "  two   words "), ("x-a", "1"), ("X-A", "2"), ("User-Agent", "dkron"), ("TE", "gzip")])
    #expect(Array(lines[3...7]) == ["host:h", "x-a:1,2", "x-amz-date:20261123T100000Z", "x-b:two words", ""])
    #expect(lines[8] == "host;x-a;x-amz-date;x-b")
  }

  @Test("A signed request does not print secrets")
  func printing() {
    let key = AccessKey(id: "AKID", secret: Secret("canary-key"), sessionToken: Secret("canary-token"))
    let signed = SigV4(key: key, region: "r", service: "s").sign(
      method: "GET", url: "https://h/", body: [], date: Self.date)
    var dumped = ""
    dump(signed, to: &dumped)
    dump(key, to: &dumped)
    #expect(!"\(signed) \(String(reflecting: signed)) \(key) \(dumped)".contains("canary"))
  }
}
