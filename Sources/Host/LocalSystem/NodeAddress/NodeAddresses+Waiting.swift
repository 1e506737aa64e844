package import JoinPrimitives
package import Logging

extension NodeAddresses {
  /// The time to wait for an address, for example while the machine boots.
  private static let timeout = Duration.seconds(60)
  /// The time to wait for a better address, for example if this machine has only loopback.
  private static let shortTimeout = Duration.seconds(5)

  /// Resolves the host names in the settings, and chooses the addresses.
  package init(
    resolving settings: AddressSettings, on interfaces: [NetworkInterface], seeds: KnownSeeds,
    isTaken: @escaping (IPAddress, UInt16) -> Bool = SourceAddress.isInUse
  ) async throws(NodeAddressError) {
    try self.init(
      await settings.resolved(by: SystemResolver(), on: interfaces), interfaces: interfaces, seeds: seeds,
      isTaken: isTaken)
  }

  /// Waits until this machine has addresses that match the settings. Checks them once a second. Throws
  /// `NodeAddressError` if a setting is invalid, or after a timeout.
  package static func wait(
    for settings: AddressSettings, seeds: KnownSeeds, logger: Logger
  ) async throws -> NodeAddresses {
    var waited = Duration.zero
    while true {
      let start = ContinuousClock.now
      let interfaces = await BlockingExecutor.run { NetworkInterface.all() }
      do throws(NodeAddressError) {
        let addresses = try await NodeAddresses(resolving: settings, on: interfaces, seeds: seeds)
        let mayBecomeBetter = addresses.mayBeTentative || addresses.isLoopbackForFirstNode(seeds)
        if !mayBecomeBetter || waited >= shortTimeout {
          if addresses.isLoopbackForFirstNode(seeds) {
            logger.warning(
              "\(NodeAddressError.noAddress); until it has one, only nodes on this machine can join this node")
          }
          for setting in addresses.emptyTemplates {
            logger.warning(
              "the template in \(setting) matches no address of this machine; until it does, another address is used")
          }
          return addresses
        }
      } catch {
        let limit = error.isTemporary ? timeout : error == .noV4Address ? shortTimeout : .zero
        if waited >= limit { throw error }
        if waited == .zero {
          logger.warning("\(error)\(error.isTemporary ? "; waiting up to \(GoDuration.format(timeout))" : "")")
        }
      }
      // Resolving a host name may take several seconds.
      waited += start.duration(to: .now)
      try await ContinuousClock().sleep(for: .seconds(1))
      waited += .seconds(1)
    }
  }

  /// Returns whether a node without seeds uses loopback because this machine has no other address. The network may
  /// still be starting.
  private func isLoopbackForFirstNode(_ seeds: KnownSeeds) -> Bool {
    isAutomatic && seeds.addresses.isEmpty && advertisedAddress.isLoopback
  }

  /// Whether the address to bind may be a new IPv6 address, which the kernel first checks for duplicates. During this
  /// check, `interfaceAddresses` does not contain the address, and it cannot be bound.
  private var mayBeTentative: Bool {
    boundAddress.family == .v6 && !boundAddress.isUnspecified && !boundAddress.isLoopback
      && !interfaceAddresses.contains(boundAddress)
  }
}
