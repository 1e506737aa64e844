import JoinDiscovery
package import JoinMembership
package import JoinPrimitives
import Synchronization

/// What the loop's lookups of one configuration's entries find at present, for readers outside the loop.
///
/// The choice of this node's address reads a sample. The removal of dead servers reads whole results, and so saves a
/// `CompleteLookup`. Those are kept only after the first request for them, and count for 30 s.
package final class FoundSeeds: Sendable {
  private struct Record {
    var sample: Set<Seed> = []
    /// The latest result, if it is complete, and the time at which that lookup began.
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

  /// How long after its start a lookup counts as current.
  private static let lifetime: Duration = .seconds(30)

  private let sampleLimit: Int
  private let stopwatch: Stopwatch
  private let state: Mutex<State> = .init(State())

  /// `sampleLimit` is the most seeds of other machines in the sample of each entry.
  package init(sampleLimit: Int, clock: any Clock<Duration> = ContinuousClock()) {
    self.sampleLimit = sampleLimit
    stopwatch = .start(clock)
  }

  /// The first seeds of each entry, and those on this machine.
  package var sample: [Seed] { state.withLock { $0.records.flatMap(\.sample) } }

  /// Returns the sources of all entries, each of which records its results here. The driver is told to forget the
  /// addresses that no entry finds any more.
  package func recording(_ sources: [any LoopSource], _ capabilities: DriverCapabilities) -> [any LoopSource] {
    state.withLock { $0.records = sources.map { _ in Record() } }
    return sources.enumerated().map { Source(source: $1, index: $0, found: self, capabilities: capabilities) }
  }

  /// Returns whether a lookup has ended since the last call.
  package func takeNews() -> Bool { state.withLock { exchange(&$0.hasNews, with: false) } }

  /// Returns the seeds of all entries, once; nil unless each has just been looked up completely.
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

  /// Returns the addresses that no entry finds any more. The sample of an incomplete lookup replaces no earlier one.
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
