package import FoundationEssentials
package import JoinDiscovery
import Synchronization

/// A value with an expiry date, such as a token. All lookups of a `DiscoverySession` share it.
///
/// If several tasks need a new value, one of them refreshes it while the others wait. If a refresh fails, the current
/// value is used until it expires, unless further refreshes could lock an account.
package final class ExpiringValue<Value: Sendable>: Sendable {
  /// Has the result of a refresh, or no element if the task that refreshes is cancelled.
  private typealias Outcome = AsyncStream<Result<Value, DiscoveryError>>

  private struct State {
    var current: (value: Value, expires: Date?)?
    /// The tasks that wait for the refresh; nil if there is no refresh.
    var waiters: [Outcome.Continuation]?
  }

  private enum Step {
    case use(Value)
    case refresh
    case wait(Outcome)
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
      case .wait(let outcome):
        for await result in outcome { return try result.get() }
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

  /// Makes a call that uses the value. If the service refuses its credentials, repeats it once with a new value.
  package func renewingIfRefused<Output>(
    _ call: () async throws(DiscoveryError) -> Output
  ) async throws(DiscoveryError) -> Output {
    try await retryingAfterRefusal(call) { _ in
      invalidate()
      return true
    }
  }

  private func nextStep(now: Date, margin: Duration) -> Step {
    state.withLock { state in
      if let current = state.current {
        let lifetime = current.expires?.timeIntervalSince(now) ?? .infinity
        if lifetime >= margin / .seconds(1) { return .use(current.value) }
      }
      if state.waiters == nil {
        state.waiters = []
        return .refresh
      }
      let (outcome, waiter) = Outcome.makeStream()
      state.waiters?.append(waiter)
      return .wait(outcome)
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
      return state.waiters.take() ?? []
    }
    for waiter in waiters {
      if let result { waiter.yield(result) }
      waiter.finish()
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

extension DiscoveryProvider {
  /// Returns a value that all lookups of a session share. `key` is its name within this provider.
  package static func cached<Value>(_ key: String, in context: DiscoveryContext) -> ExpiringValue<Value> {
    context.cache.value("\(declaration.name).\(key)") { ExpiringValue(provider: declaration.name) }
  }

  /// Returns one such value for each identity, which may contain secrets.
  package static func cached<Identity: Hashable & Sendable, Value>(
    _ key: String, for identity: Identity, in context: DiscoveryContext
  ) -> ExpiringValue<Value> {
    let name = declaration.name
    let values = context.cache.value("\(name).\(key)") { ExpiringValues<Identity, Value>(provider: name) }
    return values[identity]
  }

  /// Returns a value that does not change, such as the region of this machine. A session loads it until it succeeds.
  package static func constant<Value: Sendable>(
    _ key: String, in context: DiscoveryContext, load: @Sendable () async throws(DiscoveryError) -> Value
  ) async throws(DiscoveryError) -> Value {
    let known: ExpiringValue<Value> = cached(key, in: context)
    return try await known.value(now: context.wallClock.now, margin: .zero) { () throws(DiscoveryError) in
      (try await load(), expires: nil)
    }
  }
}
