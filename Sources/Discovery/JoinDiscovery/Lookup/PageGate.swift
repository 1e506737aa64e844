import Synchronization

/// Whether the caller of a lookup needs further pages of a list, after it has got some seeds.
package enum PageDemand: Sendable, Equatable {
  case read
  case skip
  /// The seeds so far are still being dialed.
  case undecided

  /// Returns the demand at this moment.
  package typealias Source = @Sendable () async -> PageDemand
}

/// Ends a list between two pages, if the caller of the lookup needs no more.
///
/// The public protocol for providers knows nothing of this, so the gate goes through the task.
package final class PageGate: Sendable {
  @TaskLocal static var current: PageGate?

  /// The longest time that a lookup waits for a decision, in all.
  private static let patience: Duration = .milliseconds(500)
  private static let askInterval: Duration = .milliseconds(20)

  private let demand: PageDemand.Source
  private let collector: ResultCollector
  private let clock: any Clock<Duration>
  private let state: Mutex<(remainingWaits: Int, hasSkipped: Bool)>

  init(
    _ demand: @escaping PageDemand.Source, timeLimit: Duration, collector: ResultCollector, clock: any Clock<Duration>
  ) {
    self.demand = demand
    self.collector = collector
    self.clock = clock
    state = Mutex((Int(min(Self.patience, timeLimit / 10) / Self.askInterval), false))
  }

  /// Whether a page was not read.
  var hasSkipped: Bool { state.withLock { $0.hasSkipped } }

  /// Returns whether the next page of a list is read. If not, the provider goes on as after the last one.
  package static func wantsNextPage() async -> Bool {
    // Before the first seed, the list may be one that the provider needs to find any.
    guard let gate = current, gate.collector.results.found > 0 else { return true }
    var demand: PageDemand = await gate.demand()
    while demand == .undecided, await gate.wait() { demand = await gate.demand() }
    guard demand == .skip else { return true }
    gate.state.withLock { $0.hasSkipped = true }
    return false
  }

  /// Waits for a moment. Returns false if the patience is used up, or the task is cancelled.
  private func wait() async -> Bool {
    let mayWait: Bool = state.withLock { state in
      state.remainingWaits -= 1
      return state.remainingWaits >= 0
    }
    return mayWait ? (try? await clock.sleep(for: Self.askInterval)) != nil : false
  }
}
