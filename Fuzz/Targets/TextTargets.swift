import AgentConfiguration
import JoinCryptography
import JoinPrimitives

@testable import CloudHTTP
@testable import JoinProviders
@testable import LocalSystem

/// Tests the parsers for short texts.
enum TextTargets {
  static func testKey(_ bytes: [UInt8]) {
    // Most changes of the text only make its base64 invalid, so the input is also the content of a block.
    let label: String = "OPENSSH PRIVATE KEY"
    let block: String = "-----BEGIN \(label)-----\n\(Base64.encode(bytes))\n-----END \(label)-----\n"
    for text in [String(decoding: bytes, as: UTF8.self), block] { _ = try? PrivateKey(pem: Secret(text)) }
  }

  static func testValues(_ bytes: [UInt8]) {
    let text = String(decoding: bytes, as: UTF8.self)
    if let host = try? HostPort(parsing: text) {
      require((try? HostPort(parsing: "\(host)")) == host, "a printed host is parsed differently")
    }
    if let duration = GoDuration.parse(text) {
      // Printing drops fractions of a millisecond.
      let error: Duration? = GoDuration.parse(GoDuration.format(duration)).map { max($0 - duration, duration - $0) }
      require(error.map { $0 < .milliseconds(1) } == true, "a printed duration is parsed differently")
    }
    _ = try? ListenAddress(parsing: text)
    _ = (HTTPDate.parse(text), RFC3339Date.parse(text), URLParts(text), NoProxyEntry(text[...]), Subnet(text))
    _ = (ShellWords.split(text), QuotedText.strings(in: text), ResolverConfiguration(parsing: text))
    _ = (PercentEncoding.decode(text), Secret.withoutTokens(text))
  }
}
