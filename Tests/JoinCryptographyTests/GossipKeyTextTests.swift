import JoinCryptography
import JoinPrimitives
import Testing

@Suite("Gossip keys as people write them")
struct GossipKeyTextTests {
  private static let key = Base64.encode((0..<32).map { UInt8(251 - $0) })
  private static let other = Base64.encode([UInt8](repeating: 1, count: 16))

  @Test(
    "Several keys keep their order",
    arguments: ["\(key),\(other)", "\(key), \(other)", "\(key)\r\n\(other)\r\n", #"["\#(key)", "\#(other)"]"#])
  func several(text: String) throws {
    #expect(try GossipKeyText.keys(in: Secret(text)) == [Secret(Self.key), Secret(Self.other)])
  }

  static let slips: [(String, String)] = [
    (" ,", "is empty"), ("${KEY}", "placeholder"), ("$KEY", "@env:NAME"), ("env:KEY", "@env:NAME"),
    ("/run/secrets/key", "@file:/path"), ("file:/run/key", "@file:/path"), (String(key.dropLast()), "lacks the '='"),
    ("\(key.prefix(32))\n\(key.dropFirst(32))", "line break"), ("‘\(key)’", "quotes"), ("\(key)\u{200B}", "invisible"),
    (key.replacing("+", with: "-"), "for URLs"), (Base64.encode(Array("\(key)\n".utf8)), "twice"),
    (String(repeating: "a1", count: 32), "hexadecimal"), ("encrypt: \(key)", "name of a setting"),
    ("DKRON_ENCRYPT=\(key)", "name of a setting"), (String(key.prefix(40)), "has 30 bytes"),
    ("hunter2", "not base64"), ("# ours\n\(key)", "comment"), ("\(other),\(key.dropLast())", "key 2 lacks"),
    (Array(repeating: key, count: 17).joined(separator: ","), "the limit is 16"),
  ]

  @Test("An error names the slip, but neither shows the key nor suggests a new one", arguments: slips)
  func slip(text: String, expected: String) throws {
    let mistake = try #require(throws: Explanation.self) { try GossipKeyText.keys(in: Secret(text)) }
    let message = "\(mistake.cause); \(mistake.remedy)"
    #expect(message.contains(expected), "\(message)")
    #expect(!message.contains(Self.key.prefix(8)) && !message.contains("keygen") && !message.contains("create"))
  }
}
