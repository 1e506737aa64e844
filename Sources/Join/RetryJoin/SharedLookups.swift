import JoinDiscovery
package import JoinPrimitives
import Synchronization

/// Passes the results of the loop's lookups to a reader that would otherwise make a `CompleteLookup`.
///
/// It belongs to the entries of one configuration, and stores nothing until it has a reader.
package final class SharedLookups: Sendable {
  private struct State {
    var hasReader: Bool = false
    var entryCount: Int = 0
    /// The latest result of each entry, if it is complete, and the time at which that lookup began.
    var results: [Int: (seeds: [Seed], start: Duration)] = [:]
  }

  private final class Pages: Sendable {
    /// Nil if some may be missing.
    let seeds: Mutex<[Seed]?> = Mutex([])
  }

  private struct Source: LoopSource {
    let source: any LoopSource
    let index: Int
    let shared: SharedLookups

    var entry: LoopEntry { source.entry }

    func lookUp(demand: PageDemand.Source?, report: @escaping @Sendable (SeedPage) async throws -> Void) async
      -> EntryReport
    {
      guard shared.state.withLock({ $0.hasReader }) else { return await source.lookUp(demand: demand, report: report) }
      let start: Duration = shared.stopwatch.elapsed
      let pages = Pages()
      let result: EntryReport = await source.lookUp(demand: demand) { page in
        pages.seeds.withLock { if page.isPartial { $0 = nil } else { $0? += page.seeds } }
        try await report(page)
      }
      let isComplete: Bool = result.error == nil && !result.hasSkippedPages && !Task.isCancelled
      let seeds: [Seed]? = isComplete ? pages.seeds.withLock { $0 } : nil
      shared.state.withLock { state in state.results[index] = seeds.map { ($0, start) } }
      return result
    }
  }

  /// How long after its start a lookup counts as current.
  private static let lifetime: Duration = .seconds(30)

  private let stopwatch: Stopwatch
  private let state: Mutex<State> = Mutex(State())

  package init(clock: any Clock<Duration>) {
    stopwatch = .start(clock)
  }

  /// Returns the sources of all entries, each of which stores its results here.
  package func recording(_ sources: [any LoopSource]) -> [any LoopSource] {
    state.withLock { $0.entryCount = sources.count }
    return sources.enumerated().map { Source(source: $1, index: $0, shared: self) }
  }

  /// Returns the seeds of all entries, once; nil unless each has just been looked up completely.
  package func take() -> [Seed]? {
    let now: Duration = stopwatch.elapsed
    return state.withLock { state in
      state.hasReader = true
      state.results = state.results.filter { now - $0.value.start < Self.lifetime }
      guard !state.results.isEmpty, state.results.count == state.entryCount else { return nil }
      return exchange(&state.results, with: [:]).values.flatMap(\.seeds)
    }
  }
}
