internal import HeapModule

/// Events in the order of their time. Events of the same time keep the order in which they were added.
package struct EventQueue<Instant: Comparable, Event> {
  private struct Entry: Comparable {
    let instant: Instant
    /// Increases with each event that is added.
    let number: Int
    let event: Event

    static func == (left: Entry, right: Entry) -> Bool { left.number == right.number }
    static func < (left: Entry, right: Entry) -> Bool { (left.instant, left.number) < (right.instant, right.number) }
  }

  private var heap = Heap<Entry>()
  private var lastNumber = 0

  package init() {}

  /// The time of the next event.
  package var nextInstant: Instant? { heap.min?.instant }

  package mutating func add(_ event: Event, at instant: Instant) {
    lastNumber += 1
    heap.insert(Entry(instant: instant, number: lastNumber, event: event))
  }

  /// Removes the next event and returns it.
  package mutating func removeFirst() -> Event? { heap.popMin()?.event }
}
