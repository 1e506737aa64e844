internal import JoinPrimitives

/// The settings `bind-addr` and `advertise-addr`; nil if they are not set.
package struct AddressSettings: Sendable, Equatable {
  /// The time that the lookup of one host name may take.
  static let lookupTimeout: Duration = .seconds(5)

  var bind: String?
  var advertise: String?
  /// Whether this program may choose a public address. A member without a gossip key must not.
  let allowsPublic: Bool

  package init(bind: String? = nil, advertise: String? = nil, allowsPublic: Bool = true) {
    self.bind = bind
    self.advertise = advertise
    self.allowsPublic = allowsPublic
  }

  /// Returns the settings with an address instead of each host name. Throws `lookupFailed` if a name has no address
  /// yet, and `unresolved` if no address of the name in `bind-addr` is on this machine.
  func resolved(
    by resolver: any NameResolver, on interfaces: [NetworkInterface]
  ) async throws(NodeAddressError) -> AddressSettings {
    let localAddresses = interfaces.flatMap(\.assignedAddresses).map(\.ip)
    let isLocal = { (address: IPAddress) in address.isOnMachine(with: localAddresses) }
    var settings = self
    settings.bind = try await Self.resolve("bind-addr", bind, by: resolver, on: interfaces) { $0.filter(isLocal) }
    var bound: IPAddress?
    if let bind = settings.bind.flatMap({ try? ListenAddress(parsing: $0) }), case .address(let address)? = bind.host,
      !address.isUnspecified
    {
      bound = address
    }
    let family: IPAddress.Family = bound?.family ?? .v4
    settings.advertise = try await Self.resolve("advertise-addr", advertise, by: resolver, on: interfaces) {
      addresses in
      // By preference: the address of `bind-addr`, then its family, then an address of this machine.
      let sameFamily = addresses.filter { $0.family == family }
      let local = sameFamily.filter { $0 == bound } + sameFamily.filter(isLocal)
      return local + sameFamily + addresses.filter(isLocal) + addresses
    }
    return settings
  }

  /// Replaces a host name in the setting with the first address that `choose` returns. Loopback comes last, because
  /// Debian resolves the name of the machine itself to 127.0.1.1.
  static func resolve(
    _ key: String, _ value: String?, by resolver: any NameResolver, on interfaces: [NetworkInterface],
    choose: ([IPAddress]) -> [IPAddress]
  ) async throws(NodeAddressError) -> String? {
    guard let name = hostName(in: value) else { return value }
    let found: [IPAddress]
    do {
      found = try await resolver.addresses(of: name, family: nil, timeout: lookupTimeout)
    } catch {
      if interfaces.contains(where: { $0.name == name }) {
        let template = "{{ GetInterfaceIP \"\(name)\" }}" + (endpoint(in: value)?.port.map { ":\($0)" } ?? "")
        throw .invalid("\(key): \(name) is a network interface; write '\(template)'")
      }
      throw .lookupFailed("\(key): \(error)", remedy: error.remedy)
    }
    let addresses = choose(found.filter { $0.family == .v4 } + found.filter { $0.family == .v6 })
    guard let address = addresses.first(where: { !$0.isLoopback }) ?? addresses.first else {
      let list = found.map(\.description).joined(separator: ", ")
      throw .unresolved("\(key): \(name) resolves to \(list), not to an address of this machine")
    }
    return replacingHost(in: value, with: address)
  }

  /// Returns the host name in a setting; nil for an address or a template.
  static func hostName(in value: String?) -> String? {
    if case .name(let name)? = endpoint(in: value)?.host { name } else { nil }
  }

  /// Returns a setting with this address, and the port of `value`.
  static func replacingHost(in value: String?, with address: IPAddress) -> String {
    "\(HostPort(address, port: endpoint(in: value)?.port))"
  }

  private static func endpoint(in value: String?) -> ListenAddress? {
    guard let value, !value.contains("{{") else { return nil }
    return try? ListenAddress(parsing: value)
  }
}
