/// A logical clock that is always later than the times received from other nodes.
struct LamportClock: Sendable {
  private(set) var time: UInt64 = 1

  /// Moves the clock past a time that another node has sent.
  mutating func witness(_ seen: UInt64) {
    guard seen >= time else { return }
    time = seen == .max ? seen : seen + 1
  }

  /// Returns the time for a message of this node, and advances the clock.
  mutating func tick() -> UInt64 {
    defer { if time < .max { time += 1 } }
    return time
  }
}

/// A buffer for the events or queries of the latest Lamport times, which recognizes duplicates.
struct LamportRing<Item: Sendable & Equatable>: Sendable {
  struct Slot: Sendable {
    var time: UInt64
    var items: [Item] = []
    var bytes = 0
  }

  private var slots: [Int: Slot] = [:]
  /// The number of bytes of all items.
  private(set) var bytes = 0
  /// The latest time whose items were removed to make room.
  private var removedTime: UInt64?
  private let size: Int
  private let depth: Int
  private let byteLimit: Int

  /// - Parameters:
  ///   - size: the maximum number of Lamport times.
  ///   - depth: the maximum number of items for each time.
  ///   - bytes: the maximum number of bytes of all items.
  init(size: Int, depth: Int, bytes: Int = .max) {
    self.size = size
    self.depth = depth
    byteLimit = bytes
  }

  /// Stores an item. Returns false for a duplicate, for an item that is too old, and if its time has `depth` items.
  /// Beyond the byte limit, the items of the earliest times are removed.
  mutating func insert(_ item: Item, bytes count: Int = 0, at time: UInt64, clock: UInt64) -> Bool {
    if clock > UInt64(size), time < clock - UInt64(size) { return false }
    if let removedTime, time <= removedTime { return false }
    let index = Int(time % UInt64(size))
    var slot = slots[index] ?? Slot(time: time)
    // An earlier time does not replace a later one.
    guard slot.time <= time else { return false }
    if slot.time < time {
      bytes -= slot.bytes
      slot = Slot(time: time)
    }
    guard !slot.items.contains(item), slot.items.count < depth else { return false }
    slot.items.append(item)
    slot.bytes += count
    bytes += count
    slots[index] = slot
    while bytes > byteLimit, let (index, oldest) = slots.min(by: { $0.value.time < $1.value.time }) {
      bytes -= oldest.bytes
      slots[index] = nil
      removedTime = max(removedTime ?? 0, oldest.time)
    }
    return true
  }

  /// The slots, sorted by Lamport time.
  var inOrder: [Slot] { slots.values.sorted { $0.time < $1.time } }
}
