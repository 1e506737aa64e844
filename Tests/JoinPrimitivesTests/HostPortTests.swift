import JoinPrimitives
import Testing

@Suite("Hosts and ports")
struct HostPortTests {
  @Test(
    "An IP address is printed in its canonical form",
    arguments: [
      ("10.0.0.5", "10.0.0.5"), ("10.0.0.5:8946", "10.0.0.5:8946"), ("0.0.0.0", "0.0.0.0"),
      ("255.255.255.255:65535", "255.255.255.255:65535"), ("127.0.0.1:1", "127.0.0.1:1"),
      ("10.0.0.5:08946", "10.0.0.5:8946"), ("::", "::"), ("::1", "::1"), ("[::1]", "::1"), ("[::1]:8946", "[::1]:8946"),
      ("2001:DB8::1", "2001:db8::1"), ("[2001:DB8::1]:8946", "[2001:db8::1]:8946"),
      ("2001:0db8:0000:0000:0000:0000:0000:0001", "2001:db8::1"), ("2001:db8:0:0:1:0:0:1", "2001:db8::1:0:0:1"),
      ("2001:db8:0:1:1:1:1:1", "2001:db8:0:1:1:1:1:1"), ("2001:0:0:1:0:0:0:1", "2001:0:0:1::1"),
      ("2001:db8::1:8946", "2001:db8::1:8946"), ("1:2:3:4:5:6:7::", "1:2:3:4:5:6:7:0"),
      ("::2:3:4:5:6:7:8", "0:2:3:4:5:6:7:8"), ("fe80::1%eth0", "fe80::1%eth0"), ("[fe80::1%eth0]", "fe80::1%eth0"),
      ("[fe80::1%br-lan.2]:8946", "[fe80::1%br-lan.2]:8946"), ("::ffff:10.0.0.5", "10.0.0.5"),
      ("[::ffff:10.0.0.5]:8946", "10.0.0.5:8946"), ("[10.0.0.5]:8946", "10.0.0.5:8946"), ("::ffff:a00:5", "10.0.0.5"),
      ("64:ff9b::10.0.0.5", "64:ff9b::a00:5"), ("::10.0.0.5", "::a00:5"),
    ])
  func addresses(text: String, canonical: String) throws {
    let parsed = try HostPort(parsing: text)
    if case .name(let name) = parsed.host { Issue.record("'\(name)' is not an address") }
    #expect(parsed.description == canonical)
    #expect(try HostPort(parsing: canonical) == parsed)
  }

  @Test(
    "A host name is printed in lower case, without a trailing dot",
    arguments: [
      ("a", "a"), ("LOCALHOST:8946", "localhost:8946"), ("DB.Example.:8946", "db.example.:8946"),
      ("db.example.", "db.example."), ("localhost.", "localhost"),
      ("dkron-0.dkron.default.svc.cluster.local:8946", "dkron-0.dkron.default.svc.cluster.local:8946"),
      ("_dkron._tcp.example", "_dkron._tcp.example"), ("my_host", "my_host"), ("4-server", "4-server"),
      ("10.0.0.5.example", "10.0.0.5.example"), ("10-0-0-5.example:80", "10-0-0-5.example:80"),
      ("xn--bcher-kva.example", "xn--bcher-kva.example"), ("BÜCHER.example", "bücher.example"), ("beef", "beef"),
    ])
  func names(text: String, canonical: String) throws {
    let parsed = try HostPort(parsing: text)
    if case .address(let address) = parsed.host { Issue.record("\(address) is not a name") }
    #expect(parsed.description == canonical)
    #expect(try HostPort(parsing: canonical) == parsed)
  }

  @Test(
    "An error says which part of the host or port is missing or invalid",
    arguments: [
      ("", .empty), (":8946", .empty), (".", .empty), (".:8946", .empty), ("[::1", .missingBracket),
      ("[2001:db8::1:8946", .missingBracket), ("[::1]8946", .unexpectedSuffix("8946")),
      ("[::1]x:8946", .unexpectedSuffix("x:8946")),
      ("[]", .badAddress("")),
      ("[db.example]:8946", .badAddress("db.example")), ("10.0.0.5:", .badPort("")), ("10.0.0.5:0", .badPort("0")),
      ("10.0.0.5:65536", .badPort("65536")), ("10.0.0.5:-1", .badPort("-1")), ("10.0.0.5:+80", .badPort("+80")),
      ("10.0.0.5:8946x", .badPort("8946x")), ("host:http", .badPort("http")),
      // A port has at most five digits.
      ("10.0.0.5:000080", .badPort("000080")),
    ] as [(String, HostPortError)])
  func errors(text: String, error: HostPortError) {
    #expect(throws: error) { try HostPort(parsing: text) }
  }

  @Test(
    "An invalid IP address is an error",
    arguments: [
      // A host counts as an IP address if it has several colons, or if its last label is a number.
      "10.0.0.256", "10.0.0", "10.0.0.5.6", "010.0.0.1", "10.0.0.5.", "167772165", "0x7f000001", "0x7f.1", "1.2.3.0X4",
      "2001:db8::1::2", "2001:db8:1", "1:2:3:4:5:6:7:8:9", "1:2:3:4:5:6:7:8::", "2001:db8::12345", "2001:db8::g",
      "10.0.0.5::1", "fe80::1%", "fe80::1%25eth0%x", "host:80:90",
    ])
  func badAddresses(text: String) {
    #expect(throws: HostPortError.badAddress(text)) { try HostPort(parsing: text) }
  }

  @Test(
    "An invalid host name is an error",
    arguments: [
      "10.0.0.5%eth0", "a..b", ".a", "a b", "-a.example", "a-.example", "a/b", "a\u{0}b", "user@host",
      String(repeating: "a", count: 64), String(repeating: "a.", count: 126) + "aa",
    ])
  func badNames(text: String) {
    #expect(throws: HostPortError.badName(text)) { try HostPort(parsing: text) }
  }

  @Test("A host name can have up to 253 bytes")
  func longestName() throws {
    let name = String(repeating: "a.", count: 126) + "a"
    #expect(try HostPort(parsing: name).description == name)
  }

  @Test("A printed host can be parsed again")
  func randomTexts() throws {
    var generator = SeededGenerator(seed: 7)
    let alphabet = Array("aA0.:-[]%_1fx2İßé5")
    var validCount = 0
    for _ in 0..<20000 {
      let length = Int.random(in: 1...8, using: &generator)
      let text = String((0..<length).map { _ in alphabet[Int.random(in: 0..<alphabet.count, using: &generator)] })
      guard let parsed = try? HostPort(parsing: text) else { continue }
      validCount += 1
      #expect(try HostPort(parsing: parsed.description) == parsed, "\(text)")
    }
    #expect(validCount > 1000)
  }

  @Test(
    "Unlike other addresses, a listen address can have port 0 or no host",
    arguments: [
      ("10.0.0.5:8946", "10.0.0.5", 8946), (":8080", nil, 8080), (":0", nil, 0), ("[::1]:0", "::1", 0),
      ("localhost", "localhost", nil), ("::", "::", nil),
    ] as [(String, String?, UInt16?)])
  func listenAddresses(text: String, host: String?, port: UInt16?) throws {
    let address = try ListenAddress(parsing: text)
    #expect(address.host.map { HostPort(host: $0, port: nil).description } == host)
    #expect(address.port == port)
  }
}
