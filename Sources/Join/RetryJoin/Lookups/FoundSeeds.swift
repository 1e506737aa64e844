import JoinDiscovery
package import JoinMembership
package import JoinPrimitives
import Synchronization

/// The seeds that the retry loop's latest lookups have found, for use outside the loop. An instance covers the entries
/// of one configuration.
///
/// The code that chooses this node's address reads a sample of the seeds. The code that removes dead servers reads the
/// complete results, which saves it a `CompleteLookup`. Complete results are kept only after they are first requested,
/// and are valid for 30 s.
package final class FoundSeeds: Sendable {
  private struct Record {
    var sample: Set<Seed> = []
    /// All seeds of the latest lookup, and the time at which that lookup began; nil unless the lookup was complete.
    var whole: (seeds: Set<Seed>, start: Duration)?
  }

  private struct State {
    var records: [Record] = []
    var hasNews: Bool = false
    var keepsWholeResults: Bool = false
  }

  private struct Source: LoopSource {
    let source: any LoopSource
    let index: Int
    let found: FoundSeeds
    let capabilities: DriverCapabilities

    var entry: LoopEntry { source.entry }

    func lookUp(demand: PageDemand.Source?, report: @escaping @Sendable (SeedPage) async throws -> Void) async
      -> EntryReport
    {
      let start = found.stopwatch.elapsed
      var pages = CollectedPages(
        keepingAll: found.state.withLock { $0.keepsWholeResults }, sampleLimit: found.sampleLimit,
        ownAddresses: Set(capabilities.localAddresses?().interfaces ?? []))
      let result = await source.lookUp(into: &pages, demand: demand, report: report)
      let gone = found.record(pages, of: index, with: result, startedAt: start)
      if !gone.isEmpty, !Task.isCancelled { capabilities.forget?(gone) }
      return result
    }
  }

  /// How long the result of a lookup stays valid, measured from the start of the lookup.
  private static let lifetime: Duration = .seconds(30)

  private let sampleLimit: Int
  private let stopwatch: Stopwatch
  private let state: Mutex<State> = .init(State())

  /// Creates an empty record of seeds. `sampleLimit` is the maximum number of seeds on other machines in the sample of
  /// each entry.
  package init(sampleLimit: Int, clock: any Clock<Duration> = ContinuousClock()) {
    self.sampleLimit = sampleLimit
    stopwatch = .start(clock)
  }

  /// A sample of the seeds: the first seeds that each entry has found, and the seeds that have an address of this
  /// machine.
  package var sample: [Seed] { state.withLock { $0.records.flatMap(\.sample) } }

  /// Wraps each source so that its lookups record their results in this object. The wrappers also tell the driver to
  /// forget addresses that no entry finds anymore.
  package func recording(_ sources: [any LoopSource], _ capabilities: DriverCapabilities) -> [any LoopSource] {
    state.withLock { $0.records = sources.map { _ in Record() } }
    return sources.enumerated().map { Source(source: $1, index: $0, found: self, capabilities: capabilities) }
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
