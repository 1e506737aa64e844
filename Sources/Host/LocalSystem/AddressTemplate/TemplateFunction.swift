internal import JoinPrimitives

/// The functions that a template can call.
enum TemplateFunction: String, CaseIterable {
  // The functions of go-sockaddr.
  case getAllInterfaces = "GetAllInterfaces"
  case getDefaultInterfaces = "GetDefaultInterfaces"
  case getPrivateInterfaces = "GetPrivateInterfaces"
  case getPublicInterfaces = "GetPublicInterfaces"
  case getPrivateIP = "GetPrivateIP"
  case getPrivateIPs = "GetPrivateIPs"
  case getPublicIP = "GetPublicIP"
  case getPublicIPs = "GetPublicIPs"
  case getInterfaceIP = "GetInterfaceIP"
  case getInterfaceIPs = "GetInterfaceIPs"
  case include, exclude, sort, unique, limit, offset, math, attr, join
  // The functions of text/template.
  case and, or, not, len, index, slice, print, println, printf
  case eq, ne, lt, le, gt, ge

  /// The type of a parameter.
  enum Parameter {
    case string, int, uint, addresses, any
  }

  /// The parameters that every call needs.
  var parameters: [Parameter] {
    switch self {
    case .getAllInterfaces, .getDefaultInterfaces, .getPrivateInterfaces, .getPublicInterfaces, .getPrivateIP,
      .getPrivateIPs, .getPublicIP, .getPublicIPs, .print, .println:
      []
    case .getInterfaceIP, .getInterfaceIPs, .printf: [.string]
    case .include, .exclude, .math, .join: [.string, .string, .addresses]
    case .sort, .unique: [.string, .addresses]
    case .limit: [.uint, .addresses]
    case .offset: [.int, .addresses]
    case .attr: [.string, .any]
    case .and, .or, .not, .len, .index, .slice: [.any]
    case .eq, .ne, .lt, .le, .gt, .ge: [.any, .any]
    }
  }

  /// Whether any number of further arguments can follow the required ones.
  var isVariadic: Bool {
    switch self {
    case .and, .or, .index, .slice, .print, .println, .printf, .eq: true
    default: false
    }
  }

  /// Calls the function. The evaluator has already checked the number and the types of the arguments.
  func call(
    _ arguments: [TemplateValue], with localAddresses: LocalAddresses
  ) throws(TemplateError) -> TemplateValue {
    switch self {
    case .getAllInterfaces: return .addresses(localAddresses.all)
    case .getDefaultInterfaces:
      guard localAddresses.defaultInterfaceName != nil else {
        throw TemplateError("no interface has an IPv4 default route with a gateway", dependsOnAddresses: true)
      }
      return .addresses(localAddresses.all.filter(localAddresses.isOnDefaultInterface))
    case .getPrivateInterfaces: return .addresses(localAddresses.reachable(isPrivate: true))
    case .getPublicInterfaces: return .addresses(localAddresses.reachable(isPrivate: false))
    case .getPrivateIP: return Self.joinIPs(localAddresses.reachable(isPrivate: true).prefix(1))
    case .getPublicIP: return Self.joinIPs(localAddresses.reachable(isPrivate: false).prefix(1))
    case .getPrivateIPs:
      return Self.joinIPs(localAddresses.sorted(localAddresses.all).filter { $0.isPrivate && $0.isForwardable })
    case .getPublicIPs: return Self.joinIPs(localAddresses.sorted(localAddresses.all).filter { !$0.isPrivate })
    case .getInterfaceIP:
      let addresses = try AddressFilter.filter(localAddresses.all, by: "name", arguments[0].text)
      return Self.joinIPs(localAddresses.sorted(addresses.filter(\.isForwardable)).prefix(1))
    case .getInterfaceIPs:
      let addresses = try AddressFilter.filter(localAddresses.all, by: "name", arguments[0].text)
      return Self.joinIPs(localAddresses.sorted(addresses))
    case .include, .exclude:
      return .addresses(
        try AddressFilter.filter(
          arguments[2].list, by: arguments[0].text, arguments[1].text, isIncluding: self == .include))
    case .sort:
      let orders = try AddressOrder.parse(arguments[0].text)
      return .addresses(AddressOrder.sort(arguments[1].list, by: orders, localAddresses))
    case .unique: return .addresses(try Self.unique(arguments[1].list, by: arguments[0].text))
    case .limit: return .addresses(Array(arguments[1].list.prefix(arguments[0].integer)))
    case .offset:
      let (offset, list) = (arguments[0].integer, arguments[1].list)
      guard offset.magnitude <= list.count else {
        throw TemplateError(
          "the offset \(offset) is out of range for \(list.count) addresses", dependsOnAddresses: true)
      }
      return .addresses(Array(offset < 0 ? list.suffix(-offset) : list.dropFirst(offset)))
    case .math:
      var list = arguments[2].list
      for index in list.indices {
        list[index].address = try list[index].address.calculate(arguments[0].text, arguments[1].text)
      }
      return .addresses(list)
    case .attr:
      let name = arguments[0].text.lowercased()
      switch arguments[1] {
      case .address(let address): return .string(try address.attribute(name))
      case .addresses(let list): return .string(try list.first?.attribute(name) ?? "")
      default: throw TemplateError("a value of type \(arguments[1].typeName) has no attributes")
      }
    case .join:
      let name = arguments[0].text.lowercased()
      var values: [String] = []
      for address in arguments[2].list { values.append(try address.attribute(name)) }
      return .string(values.joined(separator: arguments[1].text))

    // The evaluator makes this call only if no earlier argument decides the result.
    case .and, .or: return arguments[arguments.count - 1]
    case .not: return .boolean(!arguments[0].isTrue)
    case .len:
      guard let count = arguments[0].count else {
        throw TemplateError("a value of type \(arguments[0].typeName) has no length")
      }
      return .int(count)
    case .index:
      var value = arguments[0]
      for index in arguments.dropFirst() { value = try value.element(at: index) }
      return value
    case .slice: return try arguments[0].slice(arguments.dropFirst())
    case .print: return .string(GoFormat.sprint(arguments))
    case .println: return .string(arguments.map(\.description).joined(separator: " ") + "\n")
    case .printf: return .string(try GoFormat.sprintf(arguments[0].text, arguments.dropFirst()))
    case .eq:
      for other in arguments.dropFirst() where try arguments[0].isEqual(to: other) { return .boolean(true) }
      return .boolean(false)
    case .ne: return .boolean(try !arguments[0].isEqual(to: arguments[1]))
    case .lt: return .boolean(try arguments[0].isLess(than: arguments[1]))
    case .le: return .boolean(try !arguments[1].isLess(than: arguments[0]))
    case .gt: return .boolean(try arguments[1].isLess(than: arguments[0]))
    case .ge: return .boolean(try !arguments[0].isLess(than: arguments[1]))
    }
  }

  /// Returns the IP addresses, separated by spaces.
  private static func joinIPs(_ addresses: some Sequence<InterfaceAddress>) -> TemplateValue {
    .string(addresses.map(\.address.ipText).joined(separator: " "))
  }

  /// Returns the addresses without those that have the same address or name as the one before them.
  private static func unique(
    _ addresses: [InterfaceAddress], by selector: String
  ) throws(TemplateError) -> [InterfaceAddress] {
    // The attribute `string` is the address with its prefix length.
    let attributes = ["address": "string", "name": "name"]
    var result: [InterfaceAddress] = []
    for address in addresses {
      // This check is in the loop, because go-sockaddr accepts any selector for an empty list.
      guard let attribute = attributes[selector.lowercased()] else {
        throw TemplateError("'unique' cannot compare addresses by '\(selector)'; use 'address' or 'name'")
      }
      if try result.last?.attribute(attribute) != address.attribute(attribute) { result.append(address) }
    }
    return result
  }
}

/// The addresses of this machine, in the form that template functions need.
struct LocalAddresses {
  let all: [InterfaceAddress]
  /// The name of the interface with the IPv4 default gateway. go-sockaddr ignores other default routes.
  let defaultInterfaceName: String?
  /// The address that comes before its equals where go-sockaddr leaves their order open.
  let tieWinner: IPAddress?

  init(_ interfaces: [NetworkInterface], tieWinner: IPAddress? = nil) {
    self.tieWinner = tieWinner
    all = interfaces.flatMap { interface in
      interface.assignedAddresses.map { InterfaceAddress(address: SubnetAddress($0), interface: interface) }
    }
    defaultInterfaceName = interfaces.first(where: \.hasIPv4DefaultGateway)?.name
  }

  func isOnDefaultInterface(_ address: InterfaceAddress) -> Bool { address.interface.name == defaultInterfaceName }

  /// Returns the private or the public addresses that other machines can reach, those of the default interface first.
  fileprivate func reachable(isPrivate: Bool) -> [InterfaceAddress] {
    let reachable = all.filter { $0.isForwardable && $0.interface.flags.contains(.up) }
    return AddressOrder.sort(reachable, by: [.default, .type, .size], self).filter { $0.isPrivate == isPrivate }
  }

  /// Returns the addresses with IPv4 before IPv6, and large subnets before small ones.
  fileprivate func sorted(_ addresses: [InterfaceAddress]) -> [InterfaceAddress] {
    AddressOrder.sort(addresses, by: [.type, .size], self)
  }
}

/// The values of checked arguments. The default values are never used.
extension TemplateValue {
  fileprivate var text: String { if case .string(let text) = self { text } else { "" } }
  fileprivate var list: [InterfaceAddress] { if case .addresses(let list) = self { list } else { [] } }
  fileprivate var integer: Int { if case .int(let value) = self { value } else { 0 } }
}
