package import JoinPrimitives
import Synchronization

/// The names for which a lookup is waiting, so that its deadline can tell silent name servers from a silent service.
package final class PendingNames: Sendable {
  package struct Query: Sendable, Equatable {
    package let name: String
    /// The name server that is asked; nil for those of this machine.
    package let server: HostPort?
  }

  /// The names of the lookup that the current task belongs to.
  @TaskLocal package static var current: PendingNames?

  private let queries: Mutex<[Query]> = Mutex([])

  package init() {}

  /// The query that has been waiting longest.
  package var first: Query? { queries.withLock { $0.first } }

  /// Counts a name as pending while `body` runs.
  package static func waiting<Value>(
    for name: String, at server: HostPort? = nil, _ body: () async throws(NameResolutionError) -> Value
  ) async throws(NameResolutionError) -> Value {
    let query = Query(name: name, server: server)
    current?.queries.withLock { $0.append(query) }
    defer { current?.queries.withLock { $0.removeFirst(of: query) } }
    return try await body()
  }
}
