import CloudHTTP
import FoundationEssentials
import JoinDiscovery
import JoinPrimitives
import JoinTestKit
import Testing

@Suite("Expiring values")
struct ExpiringValueTests {
  static let start = Date(timeIntervalSince1970: 1_767_323_045)
  static let failure = DiscoveryError(.unreachable, in: "fake", "down", remedy: "wait")

  @Test("A value is refreshed if it expires within the margin, or was invalidated")
  func margin() async throws {
    let token = ExpiringValue<Int>(provider: "fake")
    let refreshCount = AwaitableValue(0)
    /// Each refresh returns its number. The first value expires after 600 s, the second after 1200 s.
    func value(at seconds: Double) async throws -> Int {
      try await token.value(now: Self.start + seconds, margin: .seconds(60)) { () throws(DiscoveryError) in
        refreshCount.change { $0 += 1 }
        let number = refreshCount.current
        return (number, expires: Self.start + 600 * Double(number))
      }
    }
    #expect(try await value(at: 0) == 1)
    #expect(try await value(at: 540) == 1)
    #expect(try await value(at: 541) == 2)
    token.invalidate()
    #expect(try await value(at: 542) == 3)
  }

  @Test("A valid value does not hide a refused password, which each further refresh would send again")
  func refusedPassword() async throws {
    let token = ExpiringValue<Int>(provider: "fake")
    _ = try await token.value(now: Self.start, margin: .zero) { (1, expires: Self.start + 30) }
    await #expect(throws: Self.failure) {
      try await token.value(now: Self.start, margin: .seconds(60)) { () throws(DiscoveryError) in
        var refusal = Self.failure
        refusal.mayLockAccount = true
        throw refusal
      }
    }
  }

  @Test("Concurrent callers share one refresh")
  func sharedRefresh() async throws {
    let token = ExpiringValue<Int>(provider: "fake")
    let refreshCount = AwaitableValue(0)
    let canFinish = AwaitableValue(false)
    let sum = try await withThrowingTaskGroup(of: Int.self) { group in
      for _ in 0..<50 {
        group.addTask {
          try await token.value(now: Self.start, margin: .zero) { () throws(DiscoveryError) in
            refreshCount.change { $0 += 1 }
            try? await canFinish.waitUntil { $0 }
            return (1, expires: nil)
          }
        }
      }
      try await refreshCount.waitUntil { $0 == 1 }
      canFinish.change { $0 = true }
      return try await group.reduce(0, +)
    }
    #expect(sum == 50)
    #expect(refreshCount.current == 1)
  }

  @Test("After a failed refresh, the next caller tries again")
  func refreshAfterFailure() async throws {
    let token = ExpiringValue<Int>(provider: "fake")
    await #expect(throws: DiscoveryError.self) {
      try await token.value(now: Self.start, margin: .zero) { () throws(DiscoveryError) in throw Self.failure }
    }
    let value = try await token.value(now: Self.start, margin: .zero) { () throws(DiscoveryError) in (5, expires: nil) }
    #expect(value == 5)
  }

  @Test("If the refresh fails, the current value is used until it expires")
  func currentValueAfterFailure() async throws {
    let token = ExpiringValue<Int>(provider: "fake")
    let margin = Duration.seconds(30)
    let expiry = Self.start + 100
    _ = try await token.value(now: Self.start, margin: margin) { () throws(DiscoveryError) in (1, expires: expiry) }
    let current = try await token.value(now: Self.start + 90, margin: margin) { () throws(DiscoveryError) in
      throw Self.failure
    }
    #expect(current == 1)
    await #expect(throws: DiscoveryError.self) {
      try await token.value(now: expiry, margin: margin) { () throws(DiscoveryError) in throw Self.failure }
    }
  }

  @Test("If the refreshing task is cancelled, a waiting task refreshes the value")
  func refreshAfterCancellation() async throws {
    let token = ExpiringValue<String>(provider: "fake")
    let hasStarted = AwaitableValue(false)
    let value = try await withThrowingTaskGroup(of: String?.self) { group in
      group.addTask {
        // This task starts a refresh that ends only when the task is cancelled.
        try await withThrowingTaskGroup(of: String?.self) { cancelledGroup in
          cancelledGroup.addTask {
            try? await token.value(now: Self.start, margin: .zero) { () throws(DiscoveryError) in
              hasStarted.change { $0 = true }
              await suspendUntilCancelled()
              throw Self.failure
            }
          }
          try await hasStarted.waitUntil { $0 }
          // The task below may already be waiting for the refresh, or it may start later. The result is the same.
          await Task.yield()
          cancelledGroup.cancelAll()
          return try await cancelledGroup.next() ?? nil
        }
      }
      group.addTask {
        try await hasStarted.waitUntil { $0 }
        return try await token.value(now: Self.start, margin: .zero) { () throws(DiscoveryError) in
          ("from the second task", expires: nil)
        }
      }
      return try await group.reduce(nil) { $0 ?? $1 }
    }
    #expect(value == "from the second task")
  }

  @Test("Cancelling a waiting task does not affect the refresh")
  func cancelledWaiter() async throws {
    let token = ExpiringValue<Int>(provider: "fake")
    let hasStarted = AwaitableValue(false)
    let canFinish = AwaitableValue(false)
    async let refreshedValue = token.value(now: Self.start, margin: .zero) { () throws(DiscoveryError) in
      hasStarted.change { $0 = true }
      try? await canFinish.waitUntil { $0 }
      return (3, expires: nil)
    }
    try await hasStarted.waitUntil { $0 }
    let error = try await withThrowingTaskGroup(of: DiscoveryError?.self) { group in
      group.addTask {
        do throws(DiscoveryError) {
          _ = try await token.value(now: Self.start, margin: .zero) { () throws(DiscoveryError) in (4, expires: nil) }
          return nil
        } catch {
          return error
        }
      }
      group.cancelAll()
      return try await group.next() ?? nil
    }
    #expect(error?.message.contains("cancelled") == true)
    canFinish.change { $0 = true }
    #expect(try await refreshedValue == 3)
  }
}

@Suite("Expiring values by key")
struct ExpiringValuesTests {
  @Test("Each key has its own value")
  func keys() {
    let values = ExpiringValues<Secret, String>(provider: "test")
    let first = values[Secret("one")]
    #expect(values[Secret("one")] === first)
    #expect(values[Secret("two")] !== first)
  }

  @Test("If there are too many values, the oldest one is removed")
  func limit() {
    let values = ExpiringValues<Int, String>(provider: "test")
    let oldest = values[0]
    for key in 1..<ExpiringValues<Int, String>.limit { _ = values[key] }
    #expect(values[0] === oldest)
    // One more value exceeds the limit.
    _ = values[-1]
    #expect(values[0] !== oldest)
  }
}
