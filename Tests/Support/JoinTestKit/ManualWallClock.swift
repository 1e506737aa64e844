package import FoundationEssentials
internal import JoinDiscovery
internal import Synchronization

/// A wall clock whose date changes only when a test says so.
package final class ManualWallClock: WallClock {
  private let date: Mutex<Date>

  /// Creates a clock. The default date is 2026-01-02 03:04:05 UTC.
  package init(_ date: Date = Date(timeIntervalSince1970: 1_767_323_045)) {
    self.date = Mutex(date)
  }

  package var now: Date { date.withLock { $0 } }

  package func advance(by duration: Duration) {
    date.withLock { $0 += duration / .seconds(1) }
  }
}
