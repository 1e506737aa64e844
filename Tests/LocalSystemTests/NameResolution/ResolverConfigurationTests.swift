import JoinDiscovery
import JoinPrimitives
import Testing

@testable import LocalSystem

@Suite("The settings in /etc/resolv.conf")
struct ResolverConfigurationTests {
  @Test("Comments and unknown settings are ignored, and the last search list counts")
  func settings() {
    let configuration = ResolverConfiguration(
      parsing: """
        # nameserver 10.0.0.9
        ; nameserver 10.0.0.9
        domain old.example
        search\tdkron.svc.cluster.local  cluster.local. .
        nameserver 10.0.0.2
        nameserver fe80::1%eth0
        nameserver unknown
        nameserver [10.0.0.3]:5353
        nameserver 10.0.0.4
        options ndots:5 timeout:2 rotate
        options attempts:3
        sortlist 10.0.0.0/8
        """)
    #expect(configuration.servers.map(\.description) == ["10.0.0.2", "fe80::1%eth0", "10.0.0.3:5353"])
    #expect(configuration.searchDomains.map(\.description) == ["dkron.svc.cluster.local", "cluster.local"])
    #expect(configuration.ndots == 5)
    #expect(configuration.timeout == .seconds(2))
    #expect(configuration.attempts == 3)
  }

  @Test("Without settings, the name server on this machine is asked twice")
  func defaults() {
    let configuration = ResolverConfiguration(parsing: "")
    #expect(configuration.servers.map(\.description) == ["127.0.0.1"])
    #expect(configuration.searchDomains == [])
    #expect(configuration.ndots == 1)
    #expect(configuration.timeout == .seconds(5))
    #expect(configuration.attempts == 2)
  }

  @Test("Very high and very low values are limited")
  func limits() {
    let high = ResolverConfiguration(parsing: "options ndots:99 timeout:99 attempts:99")
    #expect(high.ndots == 15 && high.timeout == .seconds(30) && high.attempts == 5)
    let low = ResolverConfiguration(parsing: "options ndots:0 timeout:0 attempts:0 timeout:-1 attempts:x")
    #expect(low.ndots == 0 && low.timeout == .seconds(1) && low.attempts == 1)
  }

  @Test(
    "A name with few dots is first looked up in the search domains",
    arguments: [
      ("db.", ["db"]), ("db", ["db.a.example", "db.b.example", "db"]),
      ("_dkron._tcp", ["_dkron._tcp.a.example", "_dkron._tcp.b.example", "_dkron._tcp"]),
      ("db.prod.example", ["db.prod.example", "db.prod.example.a.example", "db.prod.example.b.example"]),
    ])
  func searchDomains(name: String, expected: [String]) throws {
    let configuration = ResolverConfiguration(parsing: "search a.example b.example\noptions ndots:2")
    #expect(configuration.candidates(for: try #require(DNSName(name))).map(\.description) == expected)
  }
}
