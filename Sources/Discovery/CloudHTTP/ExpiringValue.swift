package import FoundationEssentials
package import JoinDiscovery
import Synchronization

/// A value with an expiry date, such as a token. All lookups of a `DiscoverySession` share it.
///
/// If several tasks need a new value, one of them refreshes it while the others wait. If a refresh fails, the current
/// value is used until it expires, unless further refreshes could lock an account.
package final class ExpiringValue<Value: Sendable>: Sendable {
  private typealias Waiter = CheckedContinuation<Result<Value, DiscoveryError>?, Never>

  private struct State {
    var current: (value: Value, expires: Date?)?
    var isRefreshing = false
    /// The tasks that wait for the refresh, by their ID.
    var waiters: [Int: Waiter] = [:]
    var lastWaiterID = 0
  }

  private enum Step {
    case use(Value)
    case refresh
    case wait(id: Int)
  }

  private let provider: String
  private let state = Mutex(State())

  /// Creates an instance without a value. Errors name `provider`.
  package init(provider: String) {
    self.provider = provider
  }

  /// Returns the value, and refreshes it first if it expires within `margin`. A value without an expiry date is kept
  /// until it is invalidated.
  package func value(
    now: Date, margin: Duration,
    refresh: @Sendable () async throws(DiscoveryError) -> (Value, expires: Date?)
  ) async throws(DiscoveryError) -> Value {
    while true {
      switch nextStep(now: now, margin: margin) {
      case .use(let value): return value
      case .refresh: return try await performRefresh(now: now, refresh)
      case .wait(let id):
        if let result = await waitForRefresh(id: id) { return try result.get() }
        // Without a result, this task tries again, unless it was cancelled.
        if Task.isCancelled {
          throw DiscoveryError(
            HTTPTransportError(.cancelled, "waiting for credentials or metadata was cancelled"), in: provider)
        }
      }
    }
  }

  /// Removes the value, for example because a service refused it.
  package func invalidate() {
    state.withLock { $0.current = nil }
  }

  private func nextStep(now: Date, margin: Duration) -> Step {
    state.withLock { state in
      if let current = state.current {
        let lifetime = current.expires?.timeIntervalSince(now) ?? .infinity
        if lifetime >= margin / .seconds(1) { return .use(current.value) }
      }
      if !state.isRefreshing {
        state.isRefreshing = true
        return .refresh
      }
      state.lastWaiterID += 1
      return .wait(id: state.lastWaiterID)
    }
  }

  private func performRefresh(
    now: Date, _ refresh: @Sendable () async throws(DiscoveryError) -> (Value, expires: Date?)
  ) async throws(DiscoveryError) -> Value {
    let hasFallback: Bool = state.withLock { $0.current.map { $0.expires ?? .distantFuture > now } ?? false }
    do throws(DiscoveryError) {
      let (value, expires) = try await CloudClient.$hasFallback.withValue(hasFallback || CloudClient.hasFallback) {
        () async -> Result<(Value, expires: Date?), DiscoveryError> in
        do throws(DiscoveryError) { return .success(try await refresh()) } catch { return .failure(error) }
      }.get()
      finishRefresh(.success(value)) { $0.current = (value, expires) }
      return value
    } catch {
      let current = state.withLock { $0.current }
      if !Task.isCancelled, !error.mayLockAccount, let current, current.expires ?? .distantFuture > now {
        finishRefresh(.success(current.value))
        return current.value
      }
      finishRefresh(Task.isCancelled ? nil : .failure(error))
      throw error
    }
  }

  /// Passes the result to all waiting tasks. If it is nil, one of them refreshes the value next.
  private func finishRefresh(_ result: Result<Value, DiscoveryError>?, change: (inout State) -> Void = { _ in }) {
    let waiters = state.withLock { state in
      change(&state)
      state.isRefreshing = false
      return exchange(&state.waiters, with: [:]).values
    }
    for waiter in waiters { waiter.resume(returning: result) }
  }

  /// Waits until another task has refreshed the value. Returns nil if this task or the other one was cancelled, or if
  /// the refresh is already over.
  private func waitForRefresh(id: Int) async -> Result<Value, DiscoveryError>? {
    await withTaskCancellationHandler {
      await withCheckedContinuation { (waiter: Waiter) in
        let isWaiting = state.withLock { state in
          guard state.isRefreshing, !Task.isCancelled else { return false }
          state.waiters[id] = waiter
          return true
        }
        if !isWaiting { waiter.resume(returning: nil) }
      }
    } onCancel: {
      state.withLock { $0.waiters.removeValue(forKey: id) }?.resume(returning: nil)
    }
  }
}

/// One expiring value for each key. A key may contain secrets, since it is never printed.
package final class ExpiringValues<Key: Hashable & Sendable, Value: Sendable>: Sendable {
  /// The maximum number of keys. The oldest one is dropped first.
  package static var limit: Int { 32 }

  private let provider: String
  private let values = Mutex<[(key: Key, value: ExpiringValue<Value>)]>([])

  /// Creates an empty collection. Errors name `provider`.
  package init(provider: String) {
    self.provider = provider
  }

  /// The value for a key.
  package subscript(key: Key) -> ExpiringValue<Value> {
    values.withLock { values in
      if let existing = values.first(where: { $0.key == key }) { return existing.value }
      let value = ExpiringValue<Value>(provider: provider)
      values.append((key, value))
      if values.count > Self.limit { values.removeFirst() }
      return value
    }
  }

  /// Removes all values, for example because one of them was refused and others were derived from it.
  package func invalidate() {
    for (_, value) in values.withLock({ $0 }) { value.invalidate() }
  }
}
