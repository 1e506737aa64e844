internal import JoinPrimitives

/// A value in a template, with the types that Go distinguishes.
enum TemplateValue {
  case `nil`
  case boolean(Bool)
  case int(Int)
  case float(Double)
  case string(String)
  /// A list of addresses with their interfaces: go-sockaddr's `IfAddrs`.
  case addresses([InterfaceAddress])
  /// An address with its interface: go-sockaddr's `IfAddr`.
  case address(InterfaceAddress)
  /// An address with its subnet, but without its interface: go-sockaddr's `SockAddr`.
  case subnetAddress(SubnetAddress)
  case interface(NetworkInterface)
  /// An integer of a type other than `int`, which Go prints as `text`, such as the flags of an interface.
  case otherInteger(UInt, text: String)
  /// Bytes that Go prints as `text`, such as a MAC address.
  case bytes([UInt8], text: String)

  var isNil: Bool { if case .nil = self { true } else { false } }

  /// Whether `if` and `with` use their first branch.
  var isTrue: Bool {
    switch self {
    case .nil: false
    case .boolean(let value): value
    case .int(let value): value != 0
    case .float(let value): value != 0
    case .otherInteger(let value, _): value != 0
    case .address, .subnetAddress, .interface: true
    case .string, .addresses, .bytes: count != 0
    }
  }

  /// The name of the type in error messages.
  var typeName: String {
    switch self {
    case .nil: "nil"
    case .boolean: "bool"
    case .int: "int"
    case .float: "float64"
    case .string: "string"
    case .addresses: "list of addresses"
    case .address, .subnetAddress: "address"
    case .interface: "interface"
    case .otherInteger: "number"
    case .bytes: "list of numbers"
    }
  }

  /// The number of elements or bytes; nil for a type without a length.
  var count: Int? {
    switch self {
    case .string(let text): text.utf8.count
    case .addresses(let addresses): addresses.count
    case .bytes(let bytes, _): bytes.count
    default: nil
    }
  }

  /// The elements over which `range` iterates; nil for a type without elements.
  var elements: [TemplateValue]? {
    switch self {
    case .nil: []
    case .addresses(let addresses): addresses.map { .address($0) }
    case .bytes(let bytes, _): bytes.map { .otherInteger(UInt($0), text: "\($0)") }
    default: nil
    }
  }
}

extension TemplateValue: CustomStringConvertible {
  /// The string that Go prints.
  var description: String {
    switch self {
    case .nil: "<nil>"
    case .boolean(let value): "\(value)"
    case .int(let value): "\(value)"
    case .float(let value): GoFormat.format(value)
    case .addresses(let addresses): "[\(addresses.map(\.description).joined(separator: " "))]"
    case .address(let address): address.description
    case .subnetAddress(let address): address.description
    case .interface(let interface): interface.goDescription
    case .string(let text), .otherInteger(_, let text), .bytes(_, let text): text
    }
  }
}

// MARK: - Fields and methods

extension TemplateValue {
  /// Returns the value of a field or method, `.name` in a template; nil if the type does not have it.
  func member(_ name: String) -> TemplateValue? {
    switch self {
    case .addresses(let addresses): name == "Len" ? .int(addresses.count) : nil
    case .address(let interfaceAddress):
      switch name {
      case "SockAddr": .subnetAddress(interfaceAddress.address)
      case "Interface": .interface(interfaceAddress.interface)
      case "String": .string(description)
      case "Type": Self.subnetAddress(interfaceAddress.address).member(name)
      default: Self.interface(interfaceAddress.interface).member(name)
      }
    case .interface(let interface):
      switch name {
      case "Index": .int(interface.index)
      case "MTU": .int(interface.mtu)
      case "Name": .string(interface.name)
      case "HardwareAddr": .bytes(interface.hardwareAddress, text: interface.hardwareAddressText)
      case "Flags": .otherInteger(interface.flags.goValue, text: interface.flags.goDescription)
      default: nil
      }
    case .subnetAddress(let address):
      switch name {
      case "NetIP": .bytes(address.bytes, text: address.ipText)
      case "NetIPMask": .bytes(address.netmask.bytes, text: address.netmask.digits(radix: 16))
      case "Octets": .bytes(address.bytes, text: "[\(address.bytes.map(String.init).joined(separator: " "))]")
      case "Maskbits": .int(address.prefixLength)
      case "Port", "IPPort": .otherInteger(0, text: "0")
      case "Host": .subnetAddress(address.host)
      case "Network": .subnetAddress(address.network)
      case "FirstUsable": .subnetAddress(address.firstUsable)
      case "LastUsable": .subnetAddress(address.lastUsable)
      case "Broadcast": address.family == .v4 ? .subnetAddress(address.broadcast) : nil
      case "String": .string(description)
      // 2 and 4 are go-sockaddr's constants `TypeIPv4` and `TypeIPv6`.
      case "Type": .otherInteger(address.family == .v4 ? 2 : 4, text: address.typeName)
      default: nil
      }
    case .otherInteger(_, let text), .bytes(_, let text): name == "String" ? .string(text) : nil
    case .nil, .boolean, .int, .float, .string: nil
    }
  }
}

// MARK: - Operations

extension TemplateValue {
  /// The value of a number of any integer type; nil for other types.
  private var integer: Int128? {
    switch self {
    case .int(let value): Int128(value)
    case .otherInteger(let value, _): Int128(value)
    default: nil
    }
  }

  func isEqual(to other: TemplateValue) throws(TemplateError) -> Bool {
    switch (self, other) {
    case (.nil, _), (_, .nil): return isNil && other.isNil
    case (.boolean(let left), .boolean(let right)): return left == right
    case (.float(let left), .float(let right)): return left == right
    // Unlike Swift, Go compares the bytes of strings.
    case (.string(let left), .string(let right)): return left.utf8.elementsEqual(right.utf8)
    case (.subnetAddress(let left), .subnetAddress(let right)): return left == right
    default:
      guard let left = integer, let right = other.integer else { throw incomparable(to: other) }
      return left == right
    }
  }

  func isLess(than other: TemplateValue) throws(TemplateError) -> Bool {
    switch (self, other) {
    case (.float(let left), .float(let right)): return left < right
    case (.string(let left), .string(let right)): return left.utf8.lexicographicallyPrecedes(right.utf8)
    default:
      guard let left = integer, let right = other.integer else { throw incomparable(to: other) }
      return left < right
    }
  }

  private func incomparable(to other: TemplateValue) -> TemplateError {
    TemplateError("values of type \(typeName) and \(other.typeName) cannot be compared")
  }

  /// Returns the element of a list, or the byte of a string, at an index.
  func element(at index: TemplateValue) throws(TemplateError) -> TemplateValue {
    var elements = elements
    if case .string(let text) = self { elements = Self.bytes(Array(text.utf8), text: "").elements }
    guard let elements, !isNil else { throw TemplateError("a value of type \(typeName) has no elements") }
    return elements[try index.position(below: elements.count)]
  }

  /// Returns the part of a list or string between two positions. By default, these are its start and its end.
  func slice(_ bounds: ArraySlice<TemplateValue>) throws(TemplateError) -> TemplateValue {
    guard let count else { throw TemplateError("a value of type \(typeName) has no elements") }
    guard bounds.count <= 2 else { throw TemplateError("'slice' takes at most two positions") }
    let start = try bounds.first?.position(below: count + 1) ?? 0
    let end = bounds.count == 2 ? try bounds[bounds.endIndex - 1].position(below: count + 1) : count
    guard start <= end else { throw TemplateError("'slice' starts at \(start), after its end at \(end)") }
    switch self {
    case .addresses(let addresses): return .addresses(Array(addresses[start..<end]))
    case .string(let text): return .string(String(decoding: Array(text.utf8)[start..<end], as: UTF8.self))
    default: throw TemplateError("a value of type \(typeName) cannot be sliced")
    }
  }

  /// Returns the value as an index. Throws if it is not an integer from 0 up to, but not including, `limit`.
  private func position(below limit: Int) throws(TemplateError) -> Int {
    guard let integer else {
      throw TemplateError("an index must be an integer, not a value of type \(typeName)")
    }
    guard (0..<Int128(limit)).contains(integer) else {
      // If this machine had other addresses, the list or string might be long enough.
      throw TemplateError("the index \(integer) is out of range", dependsOnAddresses: integer >= 0)
    }
    return Int(integer)
  }
}
