import JoinDiscovery
import JoinPrimitives
import PeerDiscovery
import Testing

@testable import NodeAddress

@Suite("The bound and the advertised address")
struct NodeAddressesTests {
  /// A machine with its settings, and the expected addresses.
  struct Layout: Sendable, CustomTestStringConvertible {
    let testDescription: String
    /// The interfaces in the kernel's order; `lo` with 127.0.0.1 always exists. Each has the form `name address…`, and
    /// the one with the default route ends with `default`.
    let interfaces: [String]
    /// The seeds, each with the address from which the kernel reaches it.
    let seeds: [String: String]
    let settings: AddressSettings
    /// The bound address; nil if it is the advertised one.
    let bound: String?
    let advertised: String

    init(
      _ description: String, _ interfaces: [String], seeds: [String: String] = [:], bind: String? = nil,
      advertise: String? = nil, bound: String? = nil, _ advertised: String
    ) {
      testDescription = description
      self.interfaces = interfaces
      self.seeds = seeds
      settings = AddressSettings(bind: bind, advertise: advertise)
      self.bound = bound
      self.advertised = advertised
    }
  }

  static let layouts = [
    Layout("Docker is installed", ["docker0 172.17.0.1", "eth0 172.19.167.234 default"], "172.19.167.234"),
    Layout(
      "Docker Compose has created bridges, and there is no default route",
      ["br-3f2a 172.18.0.1", "docker0 172.17.0.1", "enp3s0 192.168.1.10"], "192.168.1.10"),
    Layout(
      "All Vagrant machines have the same address on their first interface",
      ["eth0 10.0.2.15 default", "eth1 192.168.56.2"],
      seeds: ["192.168.56.3": "192.168.56.2", "192.168.56.4": "192.168.56.2"], "192.168.56.2"),
    Layout(
      "Members reach a Swarm task through the network of its service",
      ["eth0 10.0.0.12", "eth1 10.0.3.5", "eth2 172.18.0.4 default"], seeds: ["10.0.3.4": "10.0.3.5"], "10.0.3.5"),
    Layout(
      "Seeds are in different networks, so the default route decides",
      ["eth0 10.1.0.2", "eth1 10.2.0.2 default"], seeds: ["10.1.0.9": "10.1.0.2", "10.2.0.9": "10.2.0.2"], "10.2.0.2"),
    Layout(
      "A VPN is used only if there is no other network",
      ["tailscale0 100.101.1.2", "wg0 10.8.0.2", "ens5 203.0.113.5"], "203.0.113.5"),
    Layout("A VPN is the only network", ["wg0 10.8.0.2"], "10.8.0.2"),
    Layout("A Kubernetes node", ["cni0 10.244.0.1", "flannel.1 10.244.0.0", "eth0 10.1.2.3 default"], "10.1.2.3"),
    Layout("Only IPv6", ["eth0 fe80::2 2001:db8::2 fd00::2 default"], "fd00::2"),
    Layout("Only a public address", ["eth0 203.0.113.9 default"], "203.0.113.9"),
    Layout("An interface also has a floating address", ["eth0 10.0.0.50 10.0.0.3 default"], "10.0.0.50"),
    Layout(
      "A routed host has its address on the loopback interface", ["lo 10.255.0.1", "eth0 fe80::2 default"], "10.255.0.1"
    ),
    Layout(
      "Seeds are addresses of this machine", ["a 10.1.0.2", "b 10.2.0.2 default"],
      seeds: ["10.1.0.2": "10.1.0.2", "127.0.1.1": "127.0.0.1"], "10.2.0.2"),
    Layout("All seeds are on this machine, which has no network", [], seeds: ["127.0.0.1": "127.0.0.1"], "127.0.0.1"),
    Layout(
      "A socket on 0.0.0.0 receives IPv4 only", ["eth0 198.51.100.2 fd00::2 default"], bind: "0.0.0.0",
      bound: "0.0.0.0", "198.51.100.2"),
    Layout(
      "A socket on [::] receives both families", ["eth0 198.51.100.2 fd00::2 default"], bind: "[::]", bound: "::",
      "fd00::2"),
    Layout(
      "A port without an address means all addresses", ["eth0 10.0.0.2 default"], bind: ":8946", bound: "0.0.0.0",
      "10.0.0.2"),
    Layout(
      "The advertised address is on this machine", ["eth0 10.0.2.15 default", "eth1 192.168.56.2"],
      advertise: "192.168.56.2", "192.168.56.2"),
    Layout(
      "The advertised address is on a NAT gateway", ["eth0 10.0.0.2 default"], advertise: "203.0.113.7",
      bound: "10.0.0.2", "203.0.113.7"),
  ]

  private func machine(_ texts: [String]) -> [NetworkInterface] {
    let loopback = NetworkInterface(name: "lo", flags: [.up, .loopback], addresses: [.init(.loopbackV4)])
    return texts.reduce(into: [loopback]) { interfaces, text in
      let words = text.split(separator: " ")
      let addresses = words.dropFirst().compactMap { IPAddress($0) }.map { NetworkInterface.Address($0) }
      if words[0] == "lo" { return interfaces[0].assignedAddresses += addresses }
      interfaces.append(
        NetworkInterface(
          name: String(words[0]), addresses: addresses,
          defaultRouteFamilies: words.last == "default" ? [.v4, .v6] : []))
    }
  }

  private func addresses(_ layout: Layout) throws -> NodeAddresses {
    let sources = Dictionary(
      uniqueKeysWithValues: layout.seeds.compactMap { seed, source in IPAddress(seed).map { ($0, IPAddress(source)) } })
    return try NodeAddresses(
      layout.settings, interfaces: machine(layout.interfaces),
      seeds: KnownSeeds(try layout.seeds.keys.sorted().map { try JoinEntry.parse($0) }),
      source: { sources[$0] ?? nil })
  }

  @Test("A node advertises the address at which other members reach it", arguments: layouts)
  func layout(_ layout: Layout) throws {
    let addresses = try addresses(layout)
    let advertised = try #require(IPAddress(layout.advertised))
    let bound = try #require(IPAddress(layout.bound ?? layout.advertised))
    #expect(addresses.advertised == HostPort(advertised, port: 8946))
    #expect(addresses.bound == HostPort(bound, port: 8946))
  }

  @Test("The error for 0.0.0.0 on a machine with only IPv6 says to write [::]")
  func noV4() {
    #expect(throws: NodeAddressError.noV4Address) {
      try addresses(Layout("", ["eth0 fd00::2 default"], bind: "0.0.0.0", ""))
    }
    #expect(NodeAddressError.noV4Address.description.contains("write '[::]'"))
  }

  @Test(
    "A machine without a network has no address if a seed may be on another machine",
    arguments: ["10.0.0.9", "jobs.example"])
  func noAddress(seed: String) {
    #expect(throws: NodeAddressError.noAddress) { try addresses(Layout("", [], seeds: [seed: "no route"], "")) }
  }

  @Test("Seeds from lookups affect the choice in the same way as addresses in entries")
  func foundSeeds() throws {
    var seeds = KnownSeeds([try JoinEntry.parse("jobs.example")])
    let seed = try #require(IPAddress("192.168.56.3"))
    seeds.add([seed])
    let source = try #require(IPAddress("192.168.56.2"))
    let addresses = try NodeAddresses(
      AddressSettings(), interfaces: machine(["eth0 10.0.2.15 default", "eth1 192.168.56.2"]), seeds: seeds,
      source: { _ in source })
    #expect(addresses.advertised == HostPort(source, port: 8946))
  }
}
