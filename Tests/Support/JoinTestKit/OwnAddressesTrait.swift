internal import Glibc
package import JoinPrimitives
internal import Synchronization
package import Testing

/// Gives each test a network 127.x.y.0/24 of its own, so that its servers meet neither those of other tests nor those
/// of the machine. All such addresses belong to the loopback interface.
package struct OwnAddressesTrait: SuiteTrait, TestTrait, TestScoping {
  /// The networks from 127.2.0.0 to 127.254.255.0, as the number of their two middle bytes.
  private static let networks: Range<Int> = 0x0200..<0xFF00
  /// The first value depends on the process, so that processes that run at the same time use different networks.
  private static let lastIndex: Atomic<Int> = Atomic(Int(getpid()) * 7919)
  @TaskLocal fileprivate static var network: Int = 0

  package var isRecursive: Bool { true }

  package func provideScope(
    for test: Test, testCase: Test.Case?, performing function: @Sendable () async throws -> Void
  ) async throws {
    let index: Int = Self.lastIndex.add(1, ordering: .relaxed).newValue % Self.networks.count
    try await Self.$network.withValue(Self.networks.lowerBound + index) { try await function() }
  }
}

extension Trait where Self == OwnAddressesTrait {
  /// For tests that start agents or other servers at `ownAddress`.
  package static var ownAddresses: Self { Self() }
}

extension IPAddress {
  /// Returns the address in 127.0.0.0/8 with this number.
  package static func loopback(_ number: Int) -> IPAddress {
    IPAddress(bytes: [127, UInt8(number >> 16 & 0xFF), UInt8(number >> 8 & 0xFF), UInt8(number & 0xFF)]) ?? .loopbackV4
  }

  /// Returns the address of the current test with this last byte.
  package static func own(_ host: Int) -> IPAddress { .loopback(OwnAddressesTrait.network << 8 | host) }
}

/// The first address of the current test. Without the trait `ownAddresses`, it is 127.0.0.1.
package var ownAddress: IPAddress { .own(1) }
