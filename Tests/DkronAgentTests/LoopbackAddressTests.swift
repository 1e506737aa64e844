import JoinDiscovery
import JoinMembership
import JoinPrimitives
import JoinTestKit
import LocalSystem
import RetryJoin
import Testing

@testable import AgentConfiguration
@testable import DkronAgent
@testable import PeerDiscovery

@Suite("A node that advertises a loopback address")
struct LoopbackAddressTests {
  /// Returns the addresses of a node on a machine with the address 10.0.0.1.
  private func addresses(_ bind: String, advertise: String? = nil) throws -> NodeAddresses {
    let interface = NetworkInterface(name: "eth0", addresses: [.init(try #require(IPAddress("10.0.0.1")))])
    return try NodeAddresses(
      AddressSettings(bind: bind, advertise: advertise), interfaces: [interface], seeds: KnownSeeds([]))
  }

  private func entries(_ texts: String...) throws -> [ConfiguredEntry] {
    try texts.map { ConfiguredEntry(try JoinEntry.parse($0), at: .flag("retry-join")) }
  }

  @Test(
    "An entry with the address of another machine is an error that names the settings to change",
    arguments: ["10.0.0.2", "[2001:db8::2]:1"])
  func otherMachine(_ text: String) throws {
    let addresses = try addresses("127.0.0.1:8946")
    let entries = try entries("127.0.0.2", text)
    let failure = #expect(throws: CommandFailure.self) { try addresses.checkLoopback(entries) }
    #expect(failure?.code == .configuration)
    #expect(failure?.message.hasPrefix("cannot join \(text) (--retry-join): ") == true)
    #expect(failure?.message.contains("set bind-addr or advertise-addr") == true)
  }

  @Test("Addresses of this machine and host names are allowed")
  func thisMachine() throws {
    try addresses("127.0.0.1:8946").checkLoopback(entries("127.0.0.9:1", "[::1]:5", "10.0.0.1", "db.example"))
  }

  @Test("Only the advertised address matters, not the bound one")
  func advertisedAddress() throws {
    let seed = HostPort(try #require(IPAddress("10.0.0.2")), port: nil)
    #expect(try addresses("10.0.0.1:8946").loopbackError(for: seed, from: "") == nil)
    #expect(try addresses("127.0.0.1:8946", advertise: "10.0.0.1").loopbackError(for: seed, from: "") == nil)
    #expect(try addresses("10.0.0.1:8946", advertise: "127.0.0.1").loopbackError(for: seed, from: "") != nil)
  }

  @Test("If lookups find another machine, only the first lookup logs a warning, and all seeds are reported")
  func warning() async throws {
    let log = LogCapture()
    let resolver = ScriptedResolver(addresses: ["db.example": [try #require(IPAddress("10.0.0.7"))]])
    let monitor = AddressMonitor(
      try addresses("127.0.0.1:8946"), settings: AddressSettings(), seeds: KnownSeeds([]),
      node: nil, logger: log.logger)
    let session = DiscoverySession(
      registry: ProviderRegistry([]), context: DiscoveryContext.test(resolver: resolver))
    let source = EntrySource(
      try JoinEntry.parse("db.example"), session: session,
      capabilities: DriverCapabilities(prepare: monitor.add))
    let seen = AwaitableValue(0)
    for _ in 1...2 {
      _ = await source.lookUp(demand: nil) { page in seen.change { $0 += page.seeds.count } }
    }
    #expect(seen.current == 2)
    #expect(log.entries.count { $0.text.contains("cannot join 10.0.0.7 (db.example): ") } == 1)
  }
}
