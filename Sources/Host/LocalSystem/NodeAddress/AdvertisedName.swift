internal import JoinPrimitives

/// Follows the host name in `advertise-addr`, whose address DNS may change while the node runs.
struct AdvertisedName: Sendable {
  /// The settings for a new address of the name. Both have addresses instead of host names.
  struct Change: Sendable, Equatable {
    /// The settings in use at the lookup. If they have changed since, the answer is outdated.
    let old: AddressSettings
    let new: AddressSettings
  }

  /// The first pauses are short, because the record of a new pod or machine often follows its start by seconds.
  private static let shortestPause: Duration = .seconds(3)
  private static let longestPause: Duration = .seconds(30)

  let name: String
  private let settings: AddressSettings
  private let resolver: any NameResolver
  private let clock: any Clock<Duration>
  private let interfaces: @Sendable () -> [NetworkInterface]

  /// Returns nil unless `advertise-addr` is a host name.
  init?(
    in settings: AddressSettings, resolver: any NameResolver, clock: any Clock<Duration>,
    interfaces: @escaping @Sendable () -> [NetworkInterface] = NetworkInterface.all
  ) {
    guard let name = AddressSettings.hostName(in: settings.advertise) else { return nil }
    self.name = name
    self.settings = settings
    self.resolver = resolver
    self.clock = clock
    self.interfaces = interfaces
  }

  /// Looks up the name until the task is cancelled. After each lookup, reports the change that is due, or nil.
  func follow(from current: () -> NodeAddresses, report: (Change?) -> Void) async {
    var pause: Duration = Self.shortestPause
    while (try? await clock.sleep(for: pause)) != nil {
      report(await change(from: current()))
      pause = min(pause * 2, Self.longestPause)
    }
  }

  private func change(from current: NodeAddresses) async -> Change? {
    // A single answer may come from an old cache, or have only some of the addresses.
    guard await !replacements(for: current.advertisedAddress).isEmpty,
      (try? await clock.sleep(for: Self.shortestPause)) != nil
    else { return nil }
    let found: [IPAddress] = await replacements(for: current.advertisedAddress)
    let own: [IPAddress] = await BlockingExecutor.run { interfaces() }.flatMap(\.assignedAddresses).map(\.ip)
    let local: IPAddress? = found.first { $0.isOnMachine(with: own) }
    guard let address = local ?? found.first else { return nil }
    var new: AddressSettings = current.settings
    new.advertise = AddressSettings.replacingHost(in: settings.advertise, with: address)
    // If bind-addr has the same name, or an alias, the node would not listen at the address that it advertises.
    if local != nil, let bindName = AddressSettings.hostName(in: settings.bind) {
      guard let allowed = await addresses(of: bindName, like: address) else { return nil }
      if allowed.contains(address) { new.bind = AddressSettings.replacingHost(in: settings.bind, with: address) }
    }
    return Change(old: current.settings, new: new)
  }

  /// Returns the usable addresses of the name; none if it still has this one, or if the lookup fails.
  private func replacements(for address: IPAddress) async -> [IPAddress] {
    guard let found = await addresses(of: name, like: address), !found.contains(where: address.matches) else {
      return []
    }
    // Filters of DNS answer with 0.0.0.0 or a loopback address, and so may the system for the name of this machine.
    return found.filter { !$0.isUnassignable && (address.isLoopback || !$0.isLoopback) }
  }

  /// Asks for one family only. A lookup for both also succeeds if the query for this one fails.
  private func addresses(of name: String, like address: IPAddress) async -> [IPAddress]? {
    try? await resolver.addresses(of: name, family: address.family, timeout: AddressSettings.lookupTimeout)
  }
}
