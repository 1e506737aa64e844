package import JoinPrimitives

/// The addresses in the entries, and the addresses that lookups have found.
package struct KnownSeeds: Sendable, Equatable {
  /// How many addresses of other machines count. It is enough to see whether the kernel reaches all from one address.
  package static let limit: Int = 256

  private(set) var addresses: [IPAddress]
  /// Whether there are host names, templates or cloud queries, which may lead to other machines.
  let hasUnresolvedEntries: Bool

  /// Creates the list from the address of each entry, which is nil for an entry that is not an address.
  package init(literals: [IPAddress?]) {
    hasUnresolvedEntries = literals.contains(nil)
    addresses = literals.compactMap(\.self)
  }

  /// Adds addresses up to the limit. Those of this machine, `own`, count wherever they are in a long list.
  mutating func add(_ newAddresses: [IPAddress], own: [IPAddress] = []) {
    for address in newAddresses where addresses.count < Self.limit || own.contains(address) {
      if !addresses.contains(address) { addresses.append(address) }
    }
  }

  mutating func remove(_ oldAddresses: Set<IPAddress>) { addresses.removeAll(where: oldAddresses.contains) }
}
