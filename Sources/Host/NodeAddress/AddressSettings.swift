internal import JoinPrimitives
internal import LocalSystem

/// The settings `bind-addr` and `advertise-addr`; nil if they are not set.
package struct AddressSettings: Sendable, Equatable {
  var bind: String?
  var advertise: String?

  package init(bind: String? = nil, advertise: String? = nil) {
    self.bind = bind
    self.advertise = advertise
  }

  /// Returns the settings with an address instead of each host name. Throws `unresolved` if a name has no address yet,
  /// or if no address of the name in `bind-addr` is on this machine.
  func resolved(
    by resolver: any NameResolver, on interfaces: [NetworkInterface]
  ) async throws(NodeAddressError) -> AddressSettings {
    let localAddresses = interfaces.flatMap(\.assignedAddresses).map(\.ip)
    let isLocal = { (address: IPAddress) in address.isOnMachine(with: localAddresses) }
    var settings = self
    settings.bind = try await Self.resolve("bind-addr", bind, by: resolver, on: interfaces) { $0.filter(isLocal) }
    var family = IPAddress.Family.v4
    if let bind = settings.bind.flatMap({ try? ListenAddress(parsing: $0) }), case .address(let address)? = bind.host,
      !address.isUnspecified
    {
      family = address.family
    }
    settings.advertise = try await Self.resolve("advertise-addr", advertise, by: resolver, on: interfaces) {
      addresses in
      // By preference: the family of `bind-addr`, then an address of this machine.
      let sameFamily = addresses.filter { $0.family == family }
      return sameFamily.filter(isLocal) + sameFamily + addresses.filter(isLocal) + addresses
    }
    return settings
  }

  /// Replaces a host name in the setting with the first address that `choose` returns. Loopback comes last, because
  /// Debian resolves the name of the machine itself to 127.0.1.1.
  static func resolve(
    _ key: String, _ value: String?, by resolver: any NameResolver, on interfaces: [NetworkInterface],
    choose: ([IPAddress]) -> [IPAddress]
  ) async throws(NodeAddressError) -> String? {
    guard let value, !value.contains("{{"), let endpoint = try? ListenAddress(parsing: value),
      case .name(let name)? = endpoint.host
    else { return value }
    let found: [IPAddress]
    do {
      found = try await resolver.addresses(of: name, family: nil, timeout: .seconds(5))
    } catch {
      if interfaces.contains(where: { $0.name == name }) {
        let template = "{{ GetInterfaceIP \"\(name)\" }}" + (endpoint.port.map { ":\($0)" } ?? "")
        throw .invalid("\(key): \(name) is a network interface; write '\(template)'")
      }
      throw .unresolved("\(key): \(error)")
    }
    let addresses = choose(found.filter { $0.family == .v4 } + found.filter { $0.family == .v6 })
    guard let address = addresses.first(where: { !$0.isLoopback }) ?? addresses.first else {
      let list = found.map(\.description).joined(separator: ", ")
      throw .unresolved("\(key): \(name) resolves to \(list), not to an address of this machine")
    }
    return "\(HostPort(address, port: endpoint.port))"
  }
}
