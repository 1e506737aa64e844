import JoinPrimitives
import Synchronization

/// Whether the caller of a lookup needs further pages of a list, after it has got some seeds.
package enum PageDemand: Sendable, Equatable {
  case read
  case skip
  /// The seeds so far are still being dialed.
  case undecided

  /// Returns the demand as soon as it is decided, or when its task is cancelled.
  package typealias Source = @Sendable () async -> PageDemand
}

/// Ends a list between two pages, if the caller of the lookup needs no more.
///
/// The public protocol for providers knows nothing of this, so the gate goes through the task.
package final class PageGate: Sendable {
  @TaskLocal static var current: PageGate?

  /// The longest time that a lookup waits for a decision, in all.
  private static let patience: Duration = .milliseconds(500)

  private let demand: PageDemand.Source
  private let collector: ResultCollector
  private let clock: any Clock<Duration>
  private let state: Mutex<(patience: Duration, hasSkipped: Bool)>

  init(
    _ demand: @escaping PageDemand.Source, timeLimit: Duration, collector: ResultCollector, clock: any Clock<Duration>
  ) {
    self.demand = demand
    self.collector = collector
    self.clock = clock
    state = Mutex((min(Self.patience, timeLimit / 10), false))
  }

  /// Whether a page was not read.
  var hasSkipped: Bool { state.withLock { $0.hasSkipped } }

  /// Returns whether the next page of a list is read. If not, the provider goes on as after the last one.
  package static func wantsNextPage() async -> Bool {
    // Before the first seed, the list may be one that the provider needs to find any.
    guard let gate = current, gate.collector.results.found > 0 else { return true }
    let stopwatch: Stopwatch = .start(gate.clock)
    let demand: PageDemand? = await withTaskGroup(of: PageDemand?.self) { group in
      group.addTask(operation: gate.demand)
      group.addTask {
        try? await gate.clock.sleep(for: gate.state.withLock { $0.patience })
        return nil
      }
      let first: PageDemand?? = await group.next()
      group.cancelAll()
      // The last word of the source counts even if the patience is used up.
      return await group.reduce(first ?? nil) { $0 ?? $1 }
    }
    gate.state.withLock { $0 = (max($0.patience - stopwatch.elapsed, .zero), $0.hasSkipped || demand == .skip) }
    return demand != .skip
  }
}
