import JoinDiscovery
import JoinMembership
package import JoinPrimitives
import LocalSystem
import Synchronization

/// Looks up the entries of one configuration for the retry loop, and keeps a sample of what they have found, by which
/// this node chooses its address.
package final class EntryLookups: Sendable {
  private struct State {
    /// The sample of each entry.
    var samples: [Set<Seed>]
    var hasNews: Bool = false
  }

  let sources: [any LoopSource]
  private let capabilities: DriverCapabilities
  private let state: Mutex<State>

  init(_ sources: [any LoopSource], capabilities: DriverCapabilities) {
    self.sources = sources
    self.capabilities = capabilities
    state = Mutex(State(samples: sources.map { _ in [] }))
  }

  /// A sample of the seeds: the first seeds that each entry has found, and the seeds that have an address of this
  /// machine.
  package var sample: [Seed] { state.withLock { Array($0.samples.joined()) } }

  /// Looks up an entry, and records the result. Tells the driver to forget addresses that no entry finds anymore.
  func lookUp(_ index: Int, demand: PageDemand.Source?, report: @escaping @Sendable (SeedPage) async throws -> Void)
    async -> EntryReport
  {
    var pages = CollectedPages(
      keepingAll: false, sampleLimit: KnownSeeds.limit,
      ownAddresses: Set(capabilities.localAddresses?().interfaces ?? []))
    let result = await sources[index].lookUp(into: &pages, demand: demand, report: report)
    let gone = record(pages, of: index, with: result)
    if !gone.isEmpty, !Task.isCancelled { capabilities.forget?(gone) }
    return result
  }

  /// Returns whether a lookup has ended since the last call.
  package func takeNews() -> Bool { state.withLock { exchange(&$0.hasNews, with: false) } }

  /// Records the result of a lookup, and returns the addresses that are no longer in the sample of any entry. An
  /// incomplete lookup does not replace an earlier sample.
  private func record(_ pages: CollectedPages, of index: Int, with report: EntryReport) -> Set<IPAddress> {
    let isComplete = report.error == nil && !report.hasSkippedPages
    return state.withLock { state in
      state.hasNews = true
      let former = state.samples[index]
      guard isComplete || former.isEmpty else { return [] }
      state.samples[index] = pages.sample
      let gone = Set(former.subtracting(pages.sample).map(\.address))
      return gone.isEmpty ? gone : gone.subtracting(state.samples.joined().lazy.map(\.address))
    }
  }
}
