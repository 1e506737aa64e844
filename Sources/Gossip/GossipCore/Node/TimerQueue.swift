internal import HeapModule

/// The timers of a node. Each comment says what happens when the timer fires.
enum GossipTimer: Sendable, Hashable {
  /// Probe the next member.
  case probe
  /// Send queued broadcasts.
  case gossip
  /// Begin a push/pull.
  case pushPull
  /// Begin an early push/pull if the cluster has grown since this node joined it.
  case catchUp
  /// Remove members that have left or failed long ago.
  case reap
  /// Try to reach a failed member.
  case reconnect
  /// Ask other members to ping the probed member, which has not answered.
  case probeTimeout
  /// End the probe.
  case probeEnd
  /// Tell a suspect directly that its time is about to end.
  case lastCall(String)
  /// Declare a suspect dead, because it has not refuted in time.
  case suspicion(String)
  /// Ask a member to announce that it runs, because other members may list it as leaving.
  case doubt(String)
  /// End an unanswered ping on behalf of another member.
  case relayedProbe(UInt32)
  /// End a stream that takes too long.
  case stream(StreamID)
  /// Read the seed's state again during a join.
  case joinRecheck(JoinID)
  /// End a join, because the seed's cluster has not accepted this node.
  case joinTimeout(JoinID)
  /// End the query about this node's name.
  case nameQuery
  /// End a query of another member about encryption keys.
  case keyRingQuery(QueryID)
  /// Repeat or end this node's request about encryption keys.
  case keyRequest
  /// Begin the next step of a leave.
  case leave
}

/// The scheduled timers, the next one first. Timers of the same instant fire in the order in which they were scheduled.
struct TimerQueue: Sendable {
  private struct Entry: Comparable {
    let timer: GossipTimer
    let instant: GossipInstant
    /// Increases with each call of `schedule`.
    let number: UInt64

    static func < (left: Entry, right: Entry) -> Bool { (left.instant, left.number) < (right.instant, right.number) }
  }

  /// The first timer is always valid. Others may be cancelled, and are removed when they are first or the majority.
  private var heap = Heap<Entry>()
  /// The number of the valid entry for each timer.
  private var numbers: [GossipTimer: UInt64] = [:]
  private var lastNumber: UInt64 = 0

  /// Schedules a timer. If it is already scheduled, the new time replaces the old one.
  mutating func schedule(_ timer: GossipTimer, at instant: GossipInstant) {
    lastNumber += 1
    numbers[timer] = lastNumber
    heap.insert(Entry(timer: timer, instant: instant, number: lastNumber))
    removeCancelled()
  }

  mutating func cancel(_ timer: GossipTimer) {
    if numbers.removeValue(forKey: timer) != nil { removeCancelled() }
  }

  func isScheduled(_ timer: GossipTimer) -> Bool { numbers[timer] != nil }

  /// The time of the next timer.
  var next: GossipInstant? { heap.min?.instant }

  /// Removes and returns the next timer if it is due.
  mutating func popDue(_ now: GossipInstant) -> GossipTimer? {
    guard let entry = heap.min, entry.instant <= now else { return nil }
    cancel(entry.timer)
    return entry.timer
  }

  private mutating func removeCancelled() {
    let numbers = numbers
    if heap.count > 2 * numbers.count + 32 { heap.removeAll { numbers[$0.timer] != $0.number } }
    while let first = heap.min, numbers[first.timer] != first.number { _ = heap.popMin() }
  }
}

/// A point in time, measured from an arbitrary start. A node receives it with each input, and reads no clock.
package struct GossipInstant: InstantProtocol, Sendable {
  /// The time since the start.
  package let offset: Duration

  /// Creates a point in time.
  package init(offset: Duration = .zero) {
    self.offset = offset
  }

  /// Returns a later point in time.
  package func advanced(by duration: Duration) -> GossipInstant { GossipInstant(offset: offset + duration) }
  /// Returns the time between two points.
  package func duration(to other: GossipInstant) -> Duration { other.offset - offset }
  /// Compares two points in time.
  package static func < (left: GossipInstant, right: GossipInstant) -> Bool { left.offset < right.offset }

  static func + (instant: GossipInstant, duration: Duration) -> GossipInstant { instant.advanced(by: duration) }
  static func - (later: GossipInstant, earlier: GossipInstant) -> Duration { earlier.duration(to: later) }
}
