import JoinDiscovery
import JoinPrimitives
import PeerDiscovery
import Testing

@testable import LocalSystem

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

  /// An address of `server` at which another program listens.
  private static let taken = "10.0.0.99"
  private static let server = [
    "eth0 203.0.113.11 default", "eth1 10.0.0.11 10.0.0.50 \(taken) 169.254.1.1 fd00::11", "docker0 172.17.0.1",
    "br-3f2a 172.18.0.1", "br-lan 192.168.1.2", "lo 10.9.9.9", "nomad 172.26.64.1",
  ]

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
      seeds: ["10.1.0.2": "10.1.0.2", "127.0.1.1": "127.0.0.1"], "10.1.0.2"),
    Layout("The first node is named by its private address", server, seeds: ["10.0.0.11": ""], "10.0.0.11"),
    Layout("It is named by both addresses", server, seeds: ["10.0.0.11": "", "203.0.113.11": ""], "10.0.0.11"),
    Layout("It is named by its IPv6 address", server, seeds: ["fd00::11": ""], "fd00::11"),
    Layout("It listens on all", server, seeds: ["10.0.0.11": ""], bind: "0.0.0.0", bound: "0.0.0.0", "10.0.0.11"),
    Layout("A setting wins", server, seeds: ["10.0.0.11": ""], bind: "203.0.113.11", "203.0.113.11"),
    Layout(
      "The route to another seed wins", server, seeds: ["10.0.0.11": "", "198.51.100.2": "203.0.113.11"], "203.0.113.11"
    ),
    Layout(
      "In the network of that route, the named address wins", server,
      seeds: ["10.0.0.50": "", "10.0.0.51": "10.0.0.11"], "10.0.0.50"),
    Layout(
      "With seeds in two networks, the named address wins", server,
      seeds: ["10.0.0.11": "", "10.0.0.12": "10.0.0.11", "198.51.100.2": "203.0.113.11"], "10.0.0.11"),
    Layout(
      "Addresses that every machine has are no sign", server,
      seeds: [
        "127.0.1.1": "", "172.17.0.1": "", "172.18.0.1": "", "169.254.1.1": "", "10.9.9.9": "", "172.26.64.1": "",
      ], "203.0.113.11"),
    Layout("A bridge between machines is one", server, seeds: ["192.168.1.2": ""], "192.168.1.2"),
    Layout("Another node has the named address", server, seeds: [taken: ""], "203.0.113.11"),
    Layout(
      "A NAT is in front of the machine", server, seeds: ["10.0.0.11": ""],
      advertise: "198.51.100.7", bound: "203.0.113.11", "198.51.100.7"),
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
      let addresses = words.dropFirst().compactMap { IPAddress($0) }.map {
        NetworkInterface.Address($0, prefixLength: 24)
      }
      if words[0] == "lo" { return interfaces[0].assignedAddresses += addresses }
      interfaces.append(
        NetworkInterface(
          name: String(words[0]), addresses: addresses,
          defaultRouteFamilies: words.last == "default" ? [.v4, .v6] : []))
    }
  }

  private func addresses(_ layout: Layout, hasKey: Bool = true) throws -> NodeAddresses {
    let sources = Dictionary(
      uniqueKeysWithValues: layout.seeds.compactMap { seed, source in IPAddress(seed).map { ($0, IPAddress(source)) } })
    return try NodeAddresses(
      AddressSettings(bind: layout.settings.bind, advertise: layout.settings.advertise, allowsPublic: hasKey),
      interfaces: machine(layout.interfaces),
      seeds: KnownSeeds(try layout.seeds.keys.sorted().map { try JoinEntry.parse($0) }),
      source: { sources[$0] ?? nil }, isTaken: { address, _ in "\(address)" == Self.taken })
  }

  @Test("A node advertises the address at which other members reach it", arguments: layouts)
  func layout(_ layout: Layout) throws {
    let addresses = try addresses(layout)
    let advertised = try #require(IPAddress(layout.advertised))
    let bound = try #require(IPAddress(layout.bound ?? layout.advertised))
    #expect(addresses.advertised == HostPort(advertised, port: 8946))
    #expect(addresses.bound == HostPort(bound, port: 8946))
  }

  private static let publicOnly = ["eth0 203.0.113.11 2001:db8::11 default", "docker0 172.17.0.1"]

  @Test(
    "Without a key, a node has a public address only if a setting names it",
    arguments: [
      Layout("A private card", server, "10.0.0.11"),
      Layout("A VPN", publicOnly + ["wg0 10.8.0.2"], "10.8.0.2"),
      Layout("Private IPv6", ["eth0 203.0.113.11 fd00::11 default"], "fd00::11"),
      Layout("All addresses", server, bind: "0.0.0.0", bound: "0.0.0.0", "10.0.0.11"),
      Layout("Only a port", server, bind: ":8946", "10.0.0.11"),
      Layout("Only a port, and no public address", ["eth0 10.0.0.2"], bind: ":8946", bound: "0.0.0.0", "10.0.0.2"),
      Layout("localhost", publicOnly, seeds: ["localhost": ""], "127.0.0.1"),
      Layout("Seeds on loopback", publicOnly, seeds: ["127.0.0.2": "127.0.0.1"], "127.0.0.1"),
      Layout("Seeds on the bridge", publicOnly, seeds: ["172.17.0.2": "172.17.0.1"], "172.17.0.1"),
      Layout("bind-addr", publicOnly, bind: "203.0.113.11", "203.0.113.11"),
      Layout("advertise-addr", publicOnly, advertise: "203.0.113.11", "203.0.113.11"),
    ]
      + ["100.64.0.2", "198.18.0.2", "198.19.255.2", "240.0.0.2"].map {
        Layout("A pod at \($0)", ["eth0 \($0) default"], $0)
      })
  func withoutKey(_ layout: Layout) throws {
    let addresses = try addresses(layout, hasKey: false)
    #expect("\(addresses.advertisedAddress)" == layout.advertised)
    #expect("\(addresses.boundAddress)" == layout.bound ?? layout.advertised)
    #expect(addresses.publicAddressProblem == nil && addresses.publicAddressWarning == nil)
  }

  @Test(
    "Without a key, neither a container bridge nor loopback replaces the only public address",
    arguments: [
      Layout("No entries", publicOnly, "203.0.113.11"),
      Layout("A public seed", publicOnly, seeds: ["198.51.100.7": "203.0.113.11"], "203.0.113.11"),
      Layout("Its own address as the seed", publicOnly, seeds: ["203.0.113.11": "203.0.113.11"], "203.0.113.11"),
      Layout("A DNS name", publicOnly, seeds: ["jobs.example": ""], "203.0.113.11"),
      Layout("Only a port", publicOnly, bind: ":8946", "203.0.113.11"),
      Layout("Dkron's template", ["eth0 203.0.113.11 default"], bind: "{{ GetPrivateIP }}:8946", "203.0.113.11"),
      Layout("Global IPv6", ["eth0 2001:db8::11 default"], "2001:db8::11"),
    ])
  func onlyPublic(_ layout: Layout) throws {
    let error = NodeAddressError.onlyPublic(try #require(IPAddress(layout.advertised)))
    #expect(throws: error) { try addresses(layout, hasKey: false) }
    #expect("\(try addresses(layout).advertisedAddress)" == layout.advertised)
  }

  @Test("Without a key, a node stays private and has a problem if only its public address reaches the seeds")
  func publicSeeds() throws {
    let addresses = try addresses(Layout("", Self.server, seeds: ["198.51.100.7": "203.0.113.11"], ""), hasKey: false)
    #expect("\(addresses.boundAddress)" == "10.0.0.11")
    #expect(addresses.publicAddressProblem?.cause.contains("203.0.113.11") == true)
  }

  @Test("The address of this machine counts at the end of a long list")
  func longList() throws {
    let own = try #require(IPAddress("10.0.0.11"))
    var seeds = KnownSeeds(literals: [nil])
    seeds.add((0..<1000).compactMap { IPAddress("10.9.\($0 / 250).\($0 % 250)") } + [own], own: [own])
    #expect(seeds.addresses.count == KnownSeeds.limit + 1 && seeds.addresses.last == own)
  }

  @Test(
    "A seed is missed if it is the node's port on this machine, and no such seed can be reached",
    arguments: [
      ("10.0.0.11:1", "203.0.113.11", true), ("10.0.0.11:1", "10.0.0.11", false),
      ("10.0.0.11:2", "203.0.113.11", false),
      ("10.0.0.11:1 [fd00::11]:1", "10.0.0.11", false), ("[fd00::11]:1", "0.0.0.0", true),
      ("10.0.0.11:1", "0.0.0.0", false), ("10.0.0.11:1", "::", false), ("10.0.0.11:1", "", false),
      ("127.0.1.1:1 172.17.0.1:1 10.0.0.12:1", "203.0.113.11", false),
      ("10.0.0.11:1 198.51.100.7:1", "203.0.113.11", false),
    ])
  func missed(seeds: String, listener: String, isMissed: Bool) throws {
    let seeds = try seeds.split(separator: " ").map { try HostPort(parsing: String($0)) }.compactMap { seed -> Seed? in
      if case .address(let address) = seed.host { Seed(address, port: seed.port) } else { nil }
    }
    let missed = MissedSeeds(
      among: seeds, port: 1, advertised: try HostPort(parsing: "198.51.100.7:1"), interfaces: machine(Self.server)
    ) { IPAddress(listener).map { [$0] } ?? [] }
    #expect((missed != nil) == isMissed)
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
