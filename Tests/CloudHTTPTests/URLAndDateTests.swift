import FoundationEssentials
import JoinDiscovery
import JoinPrimitives
import Testing

@testable import CloudHTTP

@Suite("URLs and dates")
struct URLAndDateTests {
  @Test(
    "All characters except ASCII letters, digits and -_.~ are percent-encoded",
    arguments: [
      ("AZaz09-_.~", "AZaz09-_.~"), ("a b+c/d=e&f?g:h", "a%20b%2Bc%2Fd%3De%26f%3Fg%3Ah"), ("ü€", "%C3%BC%E2%82%AC"),
      ("", ""),
    ])
  func encoding(_ plain: String, _ encoded: String) {
    #expect(PercentEncoding.encode(plain) == encoded)
    #expect(PercentEncoding.decode(encoded) == plain)
  }

  @Test("The fields of a query keep their order")
  func query() {
    #expect(PercentEncoding.query([("b", "1 2"), ("a&", "x=y"), ("e", "")]) == "b=1%202&a%26=x%3Dy&e=")
  }

  @Test("A string with an invalid escape or invalid UTF-8 is not decoded", arguments: ["%", "%4", "%zz", "%C3"])
  func invalidEscapes(_ text: String) {
    #expect(PercentEncoding.decode(text) == nil)
  }

  struct ExpectedParts: Sendable {
    let url: String
    let origin: String
    let target: String
    let hostAndPort: String
  }

  @Test(
    "A URL is split into its origin, request target, host and port",
    arguments: [
      ExpectedParts(url: "http://a.example", origin: "http://a.example", target: "/", hostAndPort: "a.example:80"),
      ExpectedParts(
        url: "HTTPS://A.Example.:443/B?c=D#e", origin: "https://a.example.", target: "/B?c=D",
        hostAndPort: "a.example:443"),
      ExpectedParts(
        url: "https://u:p@a.example:8443?x", origin: "https://a.example:8443", target: "/?x",
        hostAndPort: "a.example:8443"),
      ExpectedParts(
        url: "http://[2001:db8::1]:80/x", origin: "http://[2001:db8::1]", target: "/x",
        hostAndPort: "[2001:db8::1]:80"),
      ExpectedParts(
        url: "http://[fe80::1%25eth0]:81", origin: "http://[fe80::1%eth0]:81", target: "/",
        hostAndPort: "[fe80::1%eth0]:81"),
      ExpectedParts(
        url: "http://[fe80::1%12]", origin: "http://[fe80::1%12]", target: "/", hostAndPort: "[fe80::1%12]:80"),
      ExpectedParts(url: "http://u:p@^%@a_b:/?", origin: "http://a_b", target: "/?", hostAndPort: "a_b:80"),
      ExpectedParts(
        url: "http://10.0.0.1./a%2fb c?f[x]=%2B{ó}", origin: "http://10.0.0.1",
        target: "/a%2fb%20c?f%5Bx%5D=%2B%7B%C3%B3%7D", hostAndPort: "10.0.0.1:80"),
    ])
  func parts(_ expected: ExpectedParts) throws {
    let parts = try #require(URLParts(expected.url))
    #expect(parts.origin == expected.origin)
    #expect(parts.target == expected.target)
    #expect(parts.hostAndPort == expected.hostAndPort)
  }

  @Test(
    "An incomplete or invalid URL is rejected",
    arguments: [
      "", "a.example", "ftp://a.example", "http://", "http://:80", "http://a:99999", "http://a b/", "http://[::1",
      "http://a:0", "http://a:99999999999999999999", "http://bücher.example", "http://%61.example", "http://{a}",
      "http://[a]", "http://.", "http:/a",
    ])
  func invalidURL(_ url: String) {
    #expect(URLParts(url) == nil)
  }

  @Test(
    "Retry-After is a number of seconds or a date, and is limited to one hour",
    arguments: [
      ("0", 0), (" 7 ", 7), ("999999999999999999999", 3600), ("Fri, 02 Jan 2026 03:04:15 GMT", 10),
      ("Fri, 02 Jan 2026 03:04:00 GMT", 0), ("Sun, 29 Feb 2032 00:00:00 GMT", 3600),
    ])
  func retryAfter(_ text: String, _ seconds: Int) {
    #expect(response(retryAfter: text).retryAfter == .seconds(seconds))
  }

  @Test(
    "Invalid Retry-After values are ignored", arguments: ["", "soon", "-1", "1.5", "Fri, 32 Jan 2026 03:04:15 GMT"])
  func invalidRetryAfter(_ text: String) {
    #expect(response(retryAfter: text).retryAfter == nil)
  }

  /// A response with this `Retry-After` header, received on 2 January 2026 at 03:04:05 GMT.
  private func response(retryAfter: String) -> ErrorResponse {
    ErrorResponse(
      status: 429, headers: [("retry-after", retryAfter)], url: "https://a.example/",
      receivedAt: Date(timeIntervalSince1970: 1_767_323_045)
    )
  }

  @Test(
    "Dates for HTTP headers are formatted without fractions of a second, and can be parsed again",
    arguments: [
      (1_388_957_500.0, "Sun, 05 Jan 2014 21:31:40 GMT"), (1_795_428_000, "Mon, 23 Nov 2026 10:00:00 GMT"),
      (1_709_164_800, "Thu, 29 Feb 2024 00:00:00 GMT"), (1_767_225_599, "Wed, 31 Dec 2025 23:59:59 GMT"),
      (0, "Thu, 01 Jan 1970 00:00:00 GMT"),
    ])
  func dates(seconds: Double, text: String) {
    #expect(HTTPDate.format(Date(timeIntervalSince1970: seconds)) == text)
    #expect(HTTPDate.format(Date(timeIntervalSince1970: seconds + 0.9)) == text)
    #expect(HTTPDate.parse(text) == Date(timeIntervalSince1970: seconds))
  }

  @Test(
    "A date in RFC 3339 format can have fractions of a second, a time zone, and a space instead of the T",
    arguments: [
      "2026-11-23T11:00:00Z", "2026-11-23T11:00:00.000Z", "2026-11-23T11:00:00.000000Z",
      "2026-11-23T11:00:00.000000000Z", "2026-11-23T11:00:00+00:00", "2026-11-23T12:00:00+01:00",
      "2026-11-23 11:00:00+00:00",
    ])
  func rfc3339Dates(text: String) {
    #expect(RFC3339Date.parse(text) == Date(timeIntervalSince1970: 1_795_431_600))
  }
}
