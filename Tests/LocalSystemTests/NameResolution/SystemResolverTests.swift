import Glibc
import JoinDiscovery
import JoinPrimitives
import JoinTestKit
import Synchronization
import Testing

@testable import LocalSystem

@Suite("The system resolver", .realTime)
struct SystemResolverTests {
  /// Blocks lookups until it is opened.
  private final class Gate: Sendable {
    private let isOpen = Mutex(false)

    func wait() {
      while !isOpen.withLock({ $0 }) { sched_yield() }
    }

    func open() {
      isOpen.withLock { $0 = true }
    }
  }

  private static func addresses(_ texts: String...) -> [IPAddress] { texts.compactMap { IPAddress($0) } }

  /// Returns a resolver with up to `threads` threads for each kind of lookup: IPv4, IPv6 and both.
  private static func resolver(threadsPerKind threads: Int = 1, lookup: @escaping SystemResolver.Lookup)
    -> SystemResolver
  {
    SystemResolver(clock: ContinuousClock(), threads: threads, lookup: lookup)
  }

  @Test("IPv4 and IPv6 addresses alternate, without duplicates")
  func order() async throws {
    let found = Self.addresses("10.0.0.1", "10.0.0.2", "10.0.0.1", "10.0.0.3", "fd00::1", "fd00::2")
    let resolver = Self.resolver { _, _ in .success(found) }
    let addresses = try await resolver.addresses(of: "db.example", family: nil, timeout: .seconds(5))
    #expect(addresses.map(\.description) == ["10.0.0.1", "fd00::1", "10.0.0.2", "fd00::2", "10.0.0.3"])
  }

  @Test("localhost resolves to loopback addresses")
  func localhost() async throws {
    let addresses = try await SystemResolver().addresses(of: "localhost", family: nil, timeout: .seconds(10))
    #expect(!addresses.isEmpty)
    #expect(addresses.filter { !$0.isLoopback } == [])
    let v4 = try await SystemResolver().addresses(of: "localhost", family: .v4, timeout: .seconds(10))
    #expect(v4 == [.loopbackV4])
  }

  @Test("A name without an address is an error")
  func notFound() async {
    let resolver = Self.resolver { _, _ in .failure(.notFound) }
    await #expect(throws: NameResolutionError(name: "no.example", reason: .notFound)) {
      try await resolver.addresses(of: "no.example", family: nil, timeout: .seconds(5))
    }
  }

  @Test("After a timeout, later callers wait for the same lookup")
  func timeout() async throws {
    let gate = Gate()
    defer { gate.open() }
    let lookups = Mutex(0)
    let resolver = Self.resolver(threadsPerKind: 3) { _, _ in
      lookups.withLock { $0 += 1 }
      gate.wait()
      return .success([.loopbackV4])
    }
    for _ in 1...3 {
      await #expect(throws: NameResolutionError(name: "slow.example", reason: .timedOut)) {
        try await resolver.addresses(of: "slow.example", family: nil, timeout: .milliseconds(20))
      }
    }
    // The number is 0 if the thread of the lookup has not started yet.
    #expect(lookups.withLock { $0 } <= 1)
    gate.open()
    #expect(try await resolver.addresses(of: "slow.example", family: nil, timeout: .seconds(10)) == [.loopbackV4])
  }

  @Test("A cancelled caller returns before the lookup ends")
  func cancellation() async {
    let gate = Gate()
    let resolver = Self.resolver { _, _ in
      gate.wait()
      return .failure(.notFound)
    }
    let caller = Task { try await resolver.addresses(of: "slow.example", family: nil, timeout: .seconds(600)) }
    caller.cancel()
    let result = await caller.result
    #expect(throws: NameResolutionError(name: "slow.example", reason: .cancelled)) { try result.get() }
    gate.open()
  }

  @Test("100 lookups succeed with three threads")
  func manyLookups() async throws {
    let resolver = Self.resolver(threadsPerKind: 3) { name, _ in .success(Self.addresses("10.0.0.\(name.count)")) }
    let addressCount = try await withThrowingTaskGroup(of: Int.self) { group in
      for length in 1...100 {
        group.addTask {
          try await resolver.addresses(of: String(repeating: "a", count: length), family: nil, timeout: .seconds(30))
            .count
        }
      }
      return try await group.reduce(0, +)
    }
    #expect(addressCount == 100)
  }

  @Test("IPv6 lookups that never end do not delay IPv4 lookups")
  func separateFamilies() async throws {
    let gate = Gate()
    defer { gate.open() }
    let resolver = Self.resolver { _, family in
      if family == .v4 { return .success(Self.addresses("10.0.0.1")) }
      gate.wait()
      return .failure(.notFound)
    }
    try await withThrowingTaskGroup(of: Void.self) { group in
      for name in ["a.example", "b.example", "c.example"] {
        group.addTask { _ = try await resolver.addresses(of: name, family: .v6, timeout: .seconds(600)) }
        let addresses = try await resolver.addresses(of: name, family: .v4, timeout: .seconds(600))
        #expect(addresses == Self.addresses("10.0.0.1"))
      }
      group.cancelAll()
    }
  }
}
