import Synchronization

/// The HTTP requests of a lookup, so that its deadline can say which step has not ended, and at which host.
package final class PendingRequests: Sendable {
  /// The requests of the lookup that the current task belongs to.
  @TaskLocal package static var current: PendingRequests?

  private let requests: Mutex<[@Sendable () -> String?]> = Mutex([])

  /// What the oldest request is waiting for, such as `the response of api.example:443`; nil if all have ended.
  var first: String? { requests.withLock { $0 }.lazy.compactMap { $0() }.first }

  /// Adds a request. `awaited` returns what it is waiting for, or nil after its end.
  package func add(_ awaited: @escaping @Sendable () -> String?) {
    requests.withLock { $0 = $0.filter { $0() != nil } + [awaited] }
  }
}
