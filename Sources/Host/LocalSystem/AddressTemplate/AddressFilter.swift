internal import JoinPrimitives

/// Filters addresses for the template functions `include` and `exclude`.
enum AddressFilter {
  private typealias Predicate = (InterfaceAddress) -> Bool

  private static let criteria = ["address", "flags", "name", "network", "port", "rfc", "size", "type"]

  /// Returns the addresses that meet a criterion such as `type`, or, if `isIncluding` is false, those that do not.
  ///
  /// If `argument` contains several networks, RFCs or types, separated by `|`, each of them filters the whole list, as
  /// in go-sockaddr. The result can then contain duplicates.
  static func filter(
    _ addresses: [InterfaceAddress], by criterion: String, _ argument: String, isIncluding: Bool = true
  ) throws(TemplateError) -> [InterfaceAddress] {
    let values = argument.split(separator: "|", omittingEmptySubsequences: false).map(String.init)
    guard values.count * addresses.count <= AddressTemplate.maximumResultLength else {
      throw TemplateError(
        "the filter has too many '|' for this many addresses")
    }
    var predicates: [Predicate] = []
    switch criterion.lowercased() {
    case "address":
      let expression = try regularExpression(argument)
      predicates = [{ $0.address.description.contains(expression) }]
    case "name":
      let expression = try regularExpression(argument)
      predicates = [{ $0.interface.name.contains(expression) }]
    case "port":
      // The port of an interface address is always 0.
      let isFound = try "0".contains(regularExpression(argument))
      predicates = [{ _ in isFound }]
    case "flag", "flags": predicates = [try flagPredicate(argument)]
    case "network":
      for value in values {
        guard let network = SubnetAddress(value) else {
          throw TemplateError("invalid network '\(value)'; use a value such as '10.0.0.0/8'")
        }
        predicates.append { network.contains($0.address) }
      }
    case "rfc", "rfcs":
      for value in values {
        guard let networks = UInt(digits: value).flatMap({ ReservedNetworks.all[$0] }) else {
          throw TemplateError("'\(value)' is not an RFC that reserves networks; use a number such as '1918'")
        }
        predicates.append { candidate in networks.contains { $0.contains(candidate.address) } }
      }
    case "size":
      guard let size = UInt(digits: argument) else {
        throw TemplateError("invalid prefix length '\(argument)'; use a number such as '24'")
      }
      if let address = addresses.first(where: { size > $0.address.bitWidth })?.address {
        throw TemplateError(
          "\(address.typeName) addresses cannot have the prefix length \(size); filter by 'type' first",
          // If this machine had only IPv6 addresses, the same length might be valid.
          dependsOnAddresses: size <= SubnetAddress.maximumBitWidth)
      }
      predicates = [{ $0.address.prefixLength == size }]
    case "type":
      for type in values.map({ $0.lowercased() }) {
        // go-sockaddr also knows the type of Unix domain sockets, which no interface address has.
        guard ["ip", "ipv4", "ipv6", "unix"].contains(type) else {
          throw TemplateError("unknown address type '\(type)'; use 'IP', 'IPv4' or 'IPv6'")
        }
        predicates.append { type == "ip" || type == $0.address.typeName.lowercased() }
      }
      // For this criterion, go-sockaddr puts the duplicates of an address next to each other.
      return addresses.flatMap { address in
        let matchCount = predicates.count { $0(address) == isIncluding }
        return Array(repeating: address, count: matchCount)
      }
    default:
      let suggestion = TemplateError.suggestion(for: criterion, among: criteria)
      throw TemplateError("cannot filter by '\(criterion)'\(suggestion)")
    }
    return predicates.flatMap { predicate in addresses.filter { predicate($0) == isIncluding } }
  }

  private static func regularExpression(_ pattern: String) throws(TemplateError) -> Regex<AnyRegexOutput> {
    do {
      return try Regex(goSyntax: pattern)
    } catch {
      throw TemplateError("cannot use the regular expression '\(pattern)': \(error)")
    }
  }
}

// MARK: - Flags

extension AddressFilter {
  private static let interfaceFlags: [String: NetworkInterface.Flags] = [
    // `down` alone matches every interface, as in go-sockaddr.
    "down": [],
    "broadcast": .broadcast, "loopback": .loopback, "multicast": .multicast, "point-to-point": .pointToPoint,
    "up": .up,
  ]

  private static let addressFlags: [String: @Sendable (SubnetAddress) -> Bool] = [
    "forwardable": ReservedNetworks.isForwardable,
    "global unicast": { !$0.ip.isUnassignable && !$0.ip.isLoopback && !$0.ip.isLinkLocal },
    "interface-local multicast": { $0.multicastScope == 1 },
    "link-local multicast": { $0.multicastScope == 2 || $0.family == .v4 && $0.bytes.starts(with: [224, 0, 0]) },
    "link-local unicast": \.ip.isLinkLocal, "loopback": \.ip.isLoopback, "multicast": \.ip.isMulticast,
    "unspecified": \.ip.isUnspecified,
  ]

  /// Returns a predicate for flags that are separated by `|`.
  ///
  /// It matches if the interface has all interface flags in the list, or if the address has one of the address flags in
  /// the list.
  private static func flagPredicate(_ argument: String) throws(TemplateError) -> Predicate {
    var requiredFlags: NetworkInterface.Flags?
    var addressPredicates: [@Sendable (SubnetAddress) -> Bool] = []
    for name in argument.lowercased().split(separator: "|", omittingEmptySubsequences: false).map(String.init) {
      guard interfaceFlags[name] != nil || addressFlags[name] != nil else {
        let names = Array(interfaceFlags.keys) + addressFlags.keys
        throw TemplateError(
          "unknown flag '\(name)'\(TemplateError.suggestion(for: name, among: names))")
      }
      if let flag = interfaceFlags[name] { requiredFlags = (requiredFlags ?? []).union(flag) }
      if let predicate = addressFlags[name] { addressPredicates.append(predicate) }
      // As in go-sockaddr, `down` cancels an `up` before it.
      if name == "down" { requiredFlags?.remove(.up) }
    }
    return { [requiredFlags, addressPredicates] candidate in
      if let requiredFlags, candidate.interface.flags.isSuperset(of: requiredFlags) { return true }
      return addressPredicates.contains { $0(candidate.address) }
    }
  }
}

extension SubnetAddress {
  /// The scope of an IPv6 multicast address (RFC 4291, section 2.7): 1 is the interface, and 2 is the link.
  fileprivate var multicastScope: UInt8? { family == .v6 && bytes[0] == 0xFF ? bytes[1] & 0xF : nil }
}
