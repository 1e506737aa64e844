package import JoinPrimitives

/// The address at which this node listens for gossip, and the address that other members use.
package struct NodeAddresses: Sendable {
  /// The port for addresses without one, as in Dkron.
  package static let defaultPort: UInt16 = 8946

  /// The address to bind; `0.0.0.0` or `::` for all addresses of this machine.
  package let boundAddress: IPAddress
  package let boundPort: UInt16
  /// The address that this node tells other members.
  package let advertisedAddress: IPAddress
  package let advertisedPort: UInt16
  /// Whether no setting names the advertised address, and this program has chosen it.
  let isAutomatic: Bool
  /// The bound or advertised address that this program has chosen; nil if the settings name both.
  private var chosenAddress: IPAddress?
  /// The public address that the seeds point to, if the node may not use it.
  private var neededAddress: IPAddress?
  /// The addresses of this machine.
  package let interfaceAddresses: [IPAddress]
  /// The settings, with addresses instead of host names.
  let settings: AddressSettings
  /// The names of the settings whose template matches no address of this machine. Only their port is used.
  let emptyTemplates: [String]

  /// Evaluates the settings, and chooses the addresses that they do not name.
  ///
  /// - Parameter isTaken: returns whether another node listens at an address and port of this machine.
  package init(
    _ settings: AddressSettings, interfaces: [NetworkInterface], seeds: KnownSeeds,
    source: @escaping (IPAddress) -> IPAddress? = SourceAddress.find,
    isTaken: @escaping (IPAddress, UInt16) -> Bool = SourceAddress.isInUse
  ) throws(NodeAddressError) {
    self.settings = settings
    interfaceAddresses = interfaces.flatMap(\.assignedAddresses).map(\.ip)
    let bind = try EvaluatedSetting("bind-addr", settings.bind, interfaces: interfaces)
    let advertise = try EvaluatedSetting("advertise-addr", settings.advertise, interfaces: interfaces)
    emptyTemplates = [bind, advertise].filter(\.isEmptyTemplate).map(\.name)

    let port = bind.port ?? Self.defaultPort
    // A port alone names no address, so it must not open a public one either.
    let isExposed = !settings.allowsPublic && interfaceAddresses.contains(where: \.isOnInternet)
    let bindsAll = bind.isAllAddresses && !isExposed
    let listensOnAll: Bool = bindsAll || bind.address?.isUnspecified == true
    // With advertise-addr, the entries do not say to which address a NAT forwards.
    let selection = AddressSelection(
      interfaces: interfaces, seeds: seeds, source: source,
      isAvailable: {
        listensOnAll || advertise.address == nil && !isTaken($0, port)
      }, allowsPublic: settings.allowsPublic)
    if bindsAll {
      boundAddress = interfaceAddresses.contains { $0.family == .v6 } ? .anyV6 : .anyV4
    } else if let address = bind.address {
      boundAddress = address
    } else if let address = advertise.address, interfaceAddresses.contains(address) {
      boundAddress = address
    } else {
      boundAddress = try selection.required(in: [.v4, .v6])
      chosenAddress = boundAddress
      neededAddress = selection.neededAddress(in: [.v4, .v6])
    }
    boundPort = port
    isAutomatic = advertise.address == nil && bind.address?.isUnspecified ?? true
    if let address = advertise.address {
      advertisedAddress = address
    } else if boundAddress.isUnspecified {
      // A socket on `0.0.0.0` receives only IPv4, and one on `[::]` also IPv6.
      let families: Set<IPAddress.Family> = boundAddress == .anyV4 ? [.v4] : [.v4, .v6]
      advertisedAddress = try selection.required(in: families)
      chosenAddress = advertisedAddress
      neededAddress = selection.neededAddress(in: families)
    } else {
      advertisedAddress = boundAddress
    }
    advertisedPort = advertise.port ?? port
  }

  /// The bound address with its port.
  package var bound: HostPort { HostPort(boundAddress, port: boundPort) }
  /// The advertised address with its port.
  package var advertised: HostPort { HostPort(advertisedAddress, port: advertisedPort) }

  /// Returns whether the bound and the advertised address are the same, with their ports.
  func hasSameEndpoints(as other: NodeAddresses) -> Bool { bound == other.bound && advertised == other.advertised }

  /// The address of this machine that the node needs: the bound one or, with `0.0.0.0` or `[::]`, the advertised one.
  /// Nil if this machine does not have this address, for example behind a NAT.
  var localAddress: IPAddress? {
    [boundAddress, advertisedAddress].first(where: interfaceAddresses.contains)
  }

  /// A warning if this program has chosen a public address by itself.
  package var publicAddressWarning: Explanation? {
    guard let address = chosenAddress, address.isOnInternet else { return nil }
    return Explanation(
      "this node has chosen the public address \(address)",
      remedy: "set bind-addr to the address that members should use")
  }

  /// The problem if this node stays at another address, because the seeds point to a public one and it has no key.
  package var publicAddressProblem: Explanation? {
    neededAddress.map {
      Explanation(
        "the seeds point to the public address \($0), but without a gossip key this node stays at \(advertisedAddress)",
        remedy: "let the entries find private addresses, set encrypt to the same key on all members, or set bind-addr")
    }
  }

  /// Returns an error if a setting makes this node advertise a loopback address, and the seed is on another machine.
  /// `source` is the place or the entry that the seed comes from.
  package func loopbackError(for seed: HostPort, from source: String) -> Explanation? {
    guard !isAutomatic, advertisedAddress.isLoopback, case .address(let other) = seed.host,
      !other.isOnMachine(with: interfaceAddresses)
    else { return nil }
    return Explanation(
      "cannot join \(seed) (\(source)): this node advertises \(advertised), which only this machine can reach",
      remedy: "set bind-addr or advertise-addr to an address that other members can reach")
  }
}

extension AddressSelection {
  /// Returns the best address of these families, or throws if there is none.
  fileprivate func required(in families: Set<IPAddress.Family>) throws(NodeAddressError) -> IPAddress {
    if let address = address(in: families) { return address }
    if let address = withheldAddress(in: families) { throw .onlyPublic(address) }
    throw address(in: [.v6]) == nil ? .noAddress : .noV4Address
  }
}

/// The value of a setting with an address, such as `bind-addr`.
struct EvaluatedSetting {
  let name: String
  var address: IPAddress?
  var port: UInt16?
  /// Whether the value is only a port, such as `:8946`. In Go programs, this means all addresses of the machine.
  var isAllAddresses = false
  /// Whether the value is a template that matches no address of this machine.
  var isEmptyTemplate = false

  init(_ name: String, _ value: String?, interfaces: [NetworkInterface]) throws(NodeAddressError) {
    self.name = name
    guard let value else { return }
    do {
      guard let endpoint = try AddressTemplate.evaluateEndpointIfPossible(value, interfaces: interfaces) else {
        isEmptyTemplate = true
        port = AddressTemplate.port(in: value)
        return
      }
      let listenAddress = try ListenAddress(parsing: endpoint)
      port = listenAddress.port
      switch listenAddress.host {
      case .address(let address): self.address = address
      case .name("localhost"): address = .loopbackV4
      case .name(let host): throw NodeAddressError.unresolved("\(name): \(host) is not resolved")
      case nil: isAllAddresses = true
      }
    } catch let error as NodeAddressError {
      throw error
    } catch {
      throw .invalid("\(name) '\(value)': \(error)")
    }
  }
}

/// The reason why this node has no address.
package enum NodeAddressError: Error, Equatable, CustomStringConvertible {
  /// No interface has a usable address yet.
  case noAddress
  /// `bind-addr` is `0.0.0.0`, but this machine has only IPv6 addresses.
  case noV4Address
  /// Only a public address fits, and the node has no gossip key.
  case onlyPublic(IPAddress)
  /// A host name has no usable address yet.
  case unresolved(String)
  /// The lookup of a host name has failed. The remedy may be empty.
  case lookupFailed(String, remedy: String)
  /// A setting is invalid.
  case invalid(String)

  package var description: String { cause.withRemedy(remedy ?? "") }

  /// What the error points to, which no general advice may replace; nil if such advice fits.
  package var remedy: String? {
    switch self {
    case .lookupFailed(_, let remedy): remedy
    case .onlyPublic(let address):
      "set encrypt to the same key on all members, or set bind-addr to \(address) if a firewall protects the port"
    case .noAddress, .noV4Address, .unresolved, .invalid: nil
    }
  }

  /// The description without `remedy`.
  package var cause: String {
    switch self {
    case .noAddress: "this machine has no usable network address"
    case .noV4Address:
      "bind-addr 0.0.0.0 listens only on IPv4, but this machine has no IPv4 address; write '[::]' to listen on IPv6"
    case .onlyPublic(let address):
      "only the public address \(address) fits this node, and without a gossip key anyone could join there"
    case .unresolved(let reason), .lookupFailed(let reason, _), .invalid(let reason): reason
    }
  }

  /// Whether a later start may succeed with the same settings.
  package var isTemporary: Bool {
    switch self {
    case .noAddress, .onlyPublic, .unresolved, .lookupFailed: true
    case .noV4Address, .invalid: false
    }
  }
}
