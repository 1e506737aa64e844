import JoinPrimitives
import Testing

@Suite("Secrets")
struct SecretTests {
  private struct Container {
    let secret = Secret("canary")
    let list = [Secret("canary")]
    let optional: Secret? = Secret("canary")
  }

  @Test(
    "A URL is shown as its scheme, host and port",
    arguments: [
      ("https://a.example:8443/s/canary", "https://a.example:8443/…"), ("https://a.example/", "https://a.example/"),
      ("http://[::1]:80?canary", "http://[::1]:80?…"), ("a.example/canary?to=http://b", "a.example/…"),
      ("https://me:canary@a.example/canary", "https://<secret>@a.example/…"), ("/canary", "/…"),
      ("https://me:can/ary@a.example", "https://…"), ("https://a.example/canary@canary", "https://…"),
      ("https://a.example/\u{301}canary", "https://a.example/…"), ("unix:///run/a.sock", "unix:///run/a.sock"),
      ("", ""),
    ])
  func url(text: String, shown: String) {
    #expect(Secret.shownURL(text) == shown)
  }

  @Test("The error for a URL in place of a host shows no path, and does not blame the ellipsis")
  func urlAsHost() throws {
    let error = try #require(throws: HostPortError.self) { try HostPort(parsing: "a.example/bot1:canary") }
    #expect(error.description == "'a.example/…' is not a valid host name")
  }

  @Test("A secret is never printed")
  func printing() {
    let secret = Secret("canary")
    var dumped = ""
    dump(Container(), to: &dumped)
    dump(secret, to: &dumped)
    for text in ["\(secret)", String(reflecting: secret), "\(Container())", "\(Container().list)", dumped] {
      #expect(!text.contains("canary"))
      #expect(text.contains(Secret.placeholder))
    }
  }

  @Test("reveal() returns the value of a secret, and isEmpty whether it is empty")
  func reveal() {
    #expect(Secret("value").reveal() == "value")
    #expect(Secret("").isEmpty)
    #expect(!Secret("value").isEmpty)
  }
}
