import JoinDiscovery
import JoinPrimitives
import JoinTestKit
import Testing

@testable import LocalSystem

@Suite("DNS messages")
struct DNSMessageTests {
  /// A response of dnsmasq: the SRV record of `_one._tcp.example`, and the address of its target. The time to live of
  /// both is 0.
  private static let services = hex(
    """
    1234 8580 0001 0001 0000 0002
    045f6f6e65 045f746370 076578616d706c65 00 0021 0001
    c00c 0021 0001 00000000 0015 0001 0002 22f2 056e6f646531 076578616d706c65 00
    c035 0001 0001 00000000 0004 0a010002
    00 0029 04d0 00000000 0000
    """)
  /// A response of BIND: `db.example` is an alias of `real.example`, whose address is 10.0.0.1.
  private static let alias = hex(
    """
    1234 8500 0001 0002 0000 0001
    026462 076578616d706c65 00 0001 0001
    c00c 0005 0001 0000003c 0007 047265616c c00f
    c028 0001 0001 0000003c 0004 0a000001
    00 0029 04d0 00000000 0000
    """)

  private func name(_ text: String) throws -> DNSName { try #require(DNSName(text)) }

  private func address(_ text: String) throws -> DNSRecord.Content { .address(try #require(IPAddress(text))) }

  @Test("A query contains the question, and the maximum size of the response if there is one")
  func query() throws {
    let question = DNSQuestion(try name("db.Example."), .a)
    let query = DNSMessage(id: 0x1234, flags: .recursionDesired, questions: [question])
    let text = "026462 076578616d706c65 00 0001 0001"
    #expect(query.encodedQuery() == hex("1234 0100 0001 0000 0000 0000 \(text)"))
    #expect(
      query.encodedQuery(responseLimit: 1232)
        == hex("1234 0100 0001 0000 0000 0001 \(text) 00 0029 04d0 00000000 0000"))
  }

  @Test("A response contains the records of all sections")
  func response() throws {
    let services = try #require(DNSMessage(Self.services, includesZeroTTL: true))
    #expect(services.id == 0x1234 && services.flags.contains(.response) && !services.flags.contains(.truncated))
    #expect(services.questions == [DNSQuestion(try name("_one._tcp.example"), .srv)])
    let node = try name("node1.example")
    #expect(
      services.records == [
        DNSRecord(try name("_one._tcp.example"), .service(target: node, port: 8946, priority: 1, weight: 2)),
        DNSRecord(node, try address("10.1.0.2")),
      ])

    let alias = try #require(DNSMessage(Self.alias))
    let actualName = try name("real.example")
    #expect(
      alias.records == [
        DNSRecord(try name("db.example"), .alias(actualName)), DNSRecord(actualName, try address("10.0.0.1")),
      ])
  }

  @Test("In multicast DNS, a record with a time to live of 0 is left out")
  func endOfRecord() throws {
    #expect(try #require(DNSMessage(Self.services)).records == [])
  }

  @Test("A message that ends too early has the records before its end")
  func incomplete() throws {
    let complete = try #require(DNSMessage(Self.alias)).records
    for length in 0..<Self.alias.count {
      let message = DNSMessage(Array(Self.alias.prefix(length)))
      #expect((message == nil) == (length < 12))
      #expect(complete.starts(with: message?.records ?? []))
    }
  }

  @Test(
    "A record with an invalid name or length is left out",
    arguments: [
      // The name is a pointer to itself.
      "c00c 0001 0001 0000003c 0004 0a000001",
      // The name is a pointer to a later position.
      "c00e 0001 0001 0000003c 0004 0a000001",
      // The name is a label and a pointer to this label.
      "0161 c00c 0001 0001 0000003c 0004 0a000001",
      // The label is longer than the message.
      "3f61 0001 0001 0000003c 0004 0a000001",
      // The content is longer than the message.
      "00 0001 0001 0000003c 0040 0a000001",
      // An IPv4 address with three bytes.
      "00 0001 0001 0000003c 0003 0a0000",
      // The name in the content is longer than the content.
      "00 000c 0001 0000003c 0002 0161 00",
    ])
  func damaged(record: String) throws {
    let message = try #require(DNSMessage(hex("1234 8500 0000 0001 0000 0000 \(record)")))
    #expect(message.records == [])
  }
}
