import JoinMembership
import JoinPrimitives
import Testing

@testable import RetryJoin

@Suite("Local addresses")
struct LocalAddressesTests {
  struct Example: Sendable, CustomTestStringConvertible {
    let bound: String
    let advertised: String?
    let candidate: String
    let isLocal: Bool

    init(_ bound: String, advertised: String? = nil, _ candidate: String, isLocal: Bool) {
      self.bound = bound
      self.advertised = advertised
      self.candidate = candidate
      self.isLocal = isLocal
    }

    var testDescription: String { "bound to \(bound): \(candidate) is \(isLocal ? "this node" : "another node")" }
  }

  static let examples = [
    Example("10.0.0.1:8946", "10.0.0.1:8946", isLocal: true),
    Example("10.0.0.1:8946", "10.0.0.1:8947", isLocal: false),
    Example("10.0.0.1:8946", "10.0.0.2:8946", isLocal: false),
    Example("10.0.0.1:8946", "[::ffff:10.0.0.1]:8946", isLocal: true),
    Example("10.0.0.1:8946", advertised: "203.0.113.9:9000", "203.0.113.9:9000", isLocal: true),
    Example("10.0.0.1:8946", advertised: "203.0.113.9:9000", "203.0.113.9:8946", isLocal: false),
    // 192.168.1.5 is an address of this machine, but the node listens on another one.
    Example("10.0.0.1:8946", "192.168.1.5:8946", isLocal: false),
    Example("127.0.0.1:8946", "127.0.0.2:8946", isLocal: false),
    Example("0.0.0.0:8946", "192.168.1.5:8946", isLocal: true),
    Example("0.0.0.0:8946", "192.168.1.5:8947", isLocal: false),
    Example("0.0.0.0:8946", "192.168.1.6:8946", isLocal: false),
    Example("0.0.0.0:8946", "127.0.0.1:8946", isLocal: true),
    Example("0.0.0.0:8946", "[2001:db8::5]:8946", isLocal: false),
    Example("[::]:8946", "192.168.1.5:8946", isLocal: true),
    Example("[::]:8946", "[2001:db8::5]:8946", isLocal: true),
    Example("[::]:8946", "[fe80::1%eth0]:8946", isLocal: true),
    Example("[::]:8946", "[fe80::1%eth1]:8946", isLocal: false),
    Example("[::]:8946", "[fe80::1]:8946", isLocal: true),
  ]

  @Test("An address is this node if it leads to the socket or is advertised", arguments: examples)
  func contains(example: Example) throws {
    let interfaces = ["192.168.1.5", "2001:db8::5", "fe80::1%eth0"].compactMap { IPAddress($0) }
    let addresses = LocalAddresses(
      bound: try HostPort(parsing: example.bound), advertised: try example.advertised.map { try HostPort(parsing: $0) },
      interfaces: interfaces
    )
    let candidate = try HostPort(parsing: example.candidate)
    guard case .address(let address) = candidate.host, let port = candidate.port else {
      Issue.record("\(example.candidate) is not an address with a port")
      return
    }
    #expect(addresses.contains(address, port: port) == example.isLocal)
  }

  @Test(
    "A seed that refuses stands for this node at its own address, or by the name of this machine",
    arguments: [
      ("10.0.0.1", 8946, nil, true), ("127.0.0.1", 8946, "localhost", true), ("127.0.1.1", 8946, "Web", true),
      ("127.0.1.1", 8946, "web.example", true), ("127.0.0.1", 8946, nil, false), ("127.0.1.1", 8946, "web2", false),
      ("192.168.1.5", 8946, nil, false), ("127.0.0.1", 8947, "localhost", false), ("10.0.0.2", 8946, "web", false),
    ] as [(String, UInt16, String?, Bool)])
  func refusingSeed(address: String, port: UInt16, name: String?, isMeant: Bool) throws {
    let interfaces = ["10.0.0.1", "192.168.1.5"].compactMap { IPAddress($0) }
    let addresses = LocalAddresses(bound: try HostPort(parsing: "10.0.0.1:8946"), interfaces: interfaces)
    let seed = Seed(try #require(IPAddress(address)), port: port, name: name)
    #expect(addresses.isMeant(by: seed, hostName: "web.internal") == isMeant)
  }

  @Test("Without a socket, an address of the machine is not this node")
  func unbound() {
    #expect(!LocalAddresses(interfaces: [.loopbackV4]).contains(.loopbackV4, port: 8946))
  }
}
