internal import JoinPrimitives

/// A sort key with its direction, such as `-size` for the template function `sort`.
struct AddressOrder {
  enum Key: String, CaseIterable {
    case address, `default`, name, port, `private`, size, type
  }

  static let type = AddressOrder(key: .type)
  static let size = AddressOrder(key: .size)
  static let `default` = AddressOrder(key: .default)

  /// In a longer list, Go does not define the order of equal elements.
  private static let longestStableList: Int = 12

  let key: Key
  var isDescending = false

  /// Parses a list such as `default,-type,+size`. A minus reverses the order.
  static func parse(_ list: String) throws(TemplateError) -> [AddressOrder] {
    var orders: [AddressOrder] = []
    for part in list.split(separator: ",", omittingEmptySubsequences: false) {
      let word = part.lowercased().trimming(while: \.isWhitespace)
      let name = String(word.hasPrefix("+") || word.hasPrefix("-") ? word.dropFirst() : word)
      guard let key = Key(rawValue: name) else {
        let suggestion = TemplateError.suggestion(for: name, among: Key.allCases.map(\.rawValue))
        throw TemplateError("unknown sort key '\(name)'\(suggestion)")
      }
      orders.append(AddressOrder(key: key, isDescending: word.hasPrefix("-")))
    }
    return orders
  }

  /// Returns the addresses sorted by the first key. Each further key sorts those that are equal so far, and those that
  /// are equal in all keys stay in their order.
  static func sort(
    _ addresses: [InterfaceAddress], by orders: [AddressOrder], _ localAddresses: LocalAddresses
  ) -> [InterfaceAddress] {
    var addresses: [InterfaceAddress] = addresses
    if addresses.count > longestStableList, let winner = localAddresses.tieWinner {
      let isWinner = { (own: InterfaceAddress) in
        (own.address.family, own.address.value) == (winner.family, winner.value)
      }
      addresses = addresses.filter(isWinner) + addresses.filter { !isWinner($0) }
    }
    return addresses.sorted { left, right in
      for order in orders {
        let result = order.compare(left, right, localAddresses)
        if result != 0 { return result < 0 }
      }
      return false
    }
  }

  /// Returns a negative number if `left` comes first, a positive one if `right` does, and 0 if the key is equal.
  private func compare(_ left: InterfaceAddress, _ right: InterfaceAddress, _ localAddresses: LocalAddresses) -> Int {
    let isSameFamily = left.address.family == right.address.family
    let result =
      switch key {
      case .address: isSameFamily ? smallestFirst(left.address.value, right.address.value) : 0
      case .default: trueFirst(localAddresses.isOnDefaultInterface(left), localAddresses.isOnDefaultInterface(right))
      case .name: smallestFirst(left.interface.name, right.interface.name)
      // The port of an interface address is always 0.
      case .port: 0
      // If the families differ, go-sockaddr checks only the left address.
      case .private: trueFirst(left.isPrivate, isSameFamily && right.isPrivate)
      // The largest subnet comes first, because it has the shortest prefix.
      case .size: isSameFamily ? smallestFirst(left.address.prefixLength, right.address.prefixLength) : 0
      // IPv4 comes before IPv6.
      case .type: smallestFirst(left.address.bitWidth, right.address.bitWidth)
      }
    return isDescending ? -result : result
  }

  /// Compares two values so that the smaller one comes first.
  private func smallestFirst<Value: Comparable>(_ left: Value, _ right: Value) -> Int {
    if left == right { return 0 }
    return left < right ? -1 : 1
  }

  /// Compares two Booleans so that `true` comes first.
  private func trueFirst(_ left: Bool, _ right: Bool) -> Int {
    if left == right { return 0 }
    return left ? -1 : 1
  }
}
