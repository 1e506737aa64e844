import JoinDiscovery
import JoinPrimitives
import JoinTestKit

@testable import RetryJoin

/// An entry with scripted answers. It counts its lookups.
final class ScriptedSource: LoopSource {
  enum Answer: Sendable {
    case seeds([Seed])
    /// Reports these seeds, and that others may be missing.
    case partial([Seed])
    case fails(DiscoveryError)
    case hangs
    /// Reports these seeds, and does not end.
    case pageThenHangs([Seed])
  }

  private struct State {
    var answers: [Answer]
    var lookupCount = 0
    var runningCount = 0
    var demand: PageDemand.Source?
  }

  let entry: LoopEntry
  private let state: AwaitableValue<State>

  /// Creates a source with an answer for each lookup. The last answer is repeated.
  init(_ text: String, _ answers: Answer...) {
    entry = LoopEntry(text: text)
    state = AwaitableValue(State(answers: answers))
  }

  /// The number of lookups so far.
  var lookupCount: Int { state.current.lookupCount }
  /// The number of lookups that still run.
  var runningCount: Int { state.current.runningCount }

  /// Whether the caller of the last lookup needs further pages; nil if it always reads them.
  var demand: PageDemand? { get async { await state.current.demand?() } }

  /// Waits until exactly `count` lookups are running.
  func waitForRunningLookups(count: Int) async throws {
    try await state.waitUntil { $0.runningCount == count }
  }

  func lookUp(demand: PageDemand.Source?, report: @escaping @Sendable (SeedPage) async throws -> Void) async
    -> EntryReport
  {
    let answer = state.change { state in
      state.lookupCount += 1
      state.runningCount += 1
      state.demand = demand
      return state.answers.count > 1 ? state.answers.removeFirst() : state.answers[0]
    }
    defer { state.change { $0.runningCount -= 1 } }
    let text = entry.label
    switch answer {
    case .seeds(let seeds):
      try? await report(SeedPage(seeds: seeds))
      return EntryReport(entry: text, found: seeds.count)
    case .partial(let seeds):
      var page = SeedPage(seeds: seeds)
      page.isPartial = true
      try? await report(page)
      return EntryReport(entry: text, found: seeds.count)
    case .fails(let error): return EntryReport(entry: text, found: 0, error: error)
    case .pageThenHangs(let seeds):
      try? await report(SeedPage(seeds: seeds))
      await suspendUntilCancelled()
      return EntryReport(entry: text, found: seeds.count, error: .unreachable)
    case .hangs:
      await suspendUntilCancelled()
      return EntryReport(entry: text, found: 0, error: .unreachable)
    }
  }
}
