import JoinDiscovery
import JoinMembership
package import JoinPrimitives
import LocalSystem
import Synchronization

/// Looks up the entries of one configuration for the retry loop, and keeps what they have found for other readers.
///
/// The code that chooses this node's address reads a sample of the seeds. The code that removes dead servers reads the
/// complete results, which saves it a `CompleteLookup`. Complete results are kept only after they are first requested,
/// and are valid for 30 s.
package final class EntryLookups: Sendable {
  private struct Record {
    var sample: Set<Seed> = []
    /// All seeds of the latest lookup, and the time at which that lookup began; nil unless the lookup was complete.
    var whole: (seeds: Set<Seed>, start: Duration)?
  }

  private struct State {
    var records: [Record]
    var hasNews: Bool = false
    var keepsWholeResults: Bool = false
  }

  /// How long the result of a lookup stays valid, measured from the start of the lookup.
  private static let lifetime: Duration = .seconds(30)

  let sources: [any LoopSource]
  private let capabilities: DriverCapabilities
  private let stopwatch: Stopwatch
  private let state: Mutex<State>

  init(_ sources: [any LoopSource], capabilities: DriverCapabilities, clock: any Clock<Duration>) {
    self.sources = sources
    self.capabilities = capabilities
    stopwatch = .start(clock)
    state = Mutex(State(records: sources.map { _ in Record() }))
  }

  /// A sample of the seeds: the first seeds that each entry has found, and the seeds that have an address of this
  /// machine.
  package var sample: [Seed] { state.withLock { $0.records.flatMap(\.sample) } }

  /// Looks up an entry, and records the result. Tells the driver to forget addresses that no entry finds anymore.
  func lookUp(_ index: Int, demand: PageDemand.Source?, report: @escaping @Sendable (SeedPage) async throws -> Void)
    async -> EntryReport
  {
    let start = stopwatch.elapsed
    var pages = CollectedPages(
      keepingAll: state.withLock { $0.keepsWholeResults }, sampleLimit: KnownSeeds.limit,
      ownAddresses: Set(capabilities.localAddresses?().interfaces ?? []))
    let result = await sources[index].lookUp(into: &pages, demand: demand, report: report)
    let gone = record(pages, of: index, with: result, startedAt: start)
    if !gone.isEmpty, !Task.isCancelled { capabilities.forget?(gone) }
    return result
  }

  /// Returns whether a lookup has ended since the last call.
  package func takeNews() -> Bool { state.withLock { exchange(&$0.hasNews, with: false) } }

  /// Returns the seeds of all entries, and clears them so that they are returned only once. Returns nil unless every
  /// entry has had a complete lookup that began within the last 30 s.
  package func takeWholeResults() -> [Seed]? {
    let now = stopwatch.elapsed
    return state.withLock { state in
      state.keepsWholeResults = true
      for index in state.records.indices {
        guard let start = state.records[index].whole?.start, now - start >= Self.lifetime else { continue }
        state.records[index].whole = nil
      }
      guard !state.records.isEmpty, state.records.allSatisfy({ $0.whole != nil }) else { return nil }
      return state.records.indices.flatMap { state.records[$0].whole.take()?.seeds ?? [] }
    }
  }

  /// Records the result of a lookup, and returns the addresses that are no longer in the sample of any entry. An
  /// incomplete lookup does not replace an earlier sample.
  private func record(_ pages: CollectedPages, of index: Int, with report: EntryReport, startedAt start: Duration)
    -> Set<IPAddress>
  {
    let isComplete = report.error == nil && !report.hasSkippedPages
    return state.withLock { state in
      state.hasNews = true
      if let seeds = pages.all {
        state.records[index].whole = isComplete && !pages.isPartial && !Task.isCancelled ? (seeds, start) : nil
      }
      let former = state.records[index].sample
      guard isComplete || former.isEmpty else { return [] }
      state.records[index].sample = pages.sample
      let gone = Set(former.subtracting(pages.sample).map(\.address))
      return gone.isEmpty ? gone : gone.subtracting(state.records.lazy.flatMap(\.sample).map(\.address))
    }
  }
}
