/// The latest user events, which a node keeps for push/pulls and to recognize duplicates.
struct UserEvents: Sendable {
  private(set) var clock: LamportClock = .init()
  private(set) var ring: LamportRing<SerfState.Event> = LamportRing(
    size: GossipLimits.ring, depth: GossipLimits.ringSlot, bytes: GossipLimits.ringBytes)
  /// Events with an earlier Lamport time are older than this node's join, and are ignored.
  private var firstTime: UInt64 = 0

  mutating func witness(_ time: UInt64) { clock.witness(time) }

  mutating func ignore(before time: UInt64) { firstTime = max(firstTime, time) }

  /// Stores an event. Returns whether it is new.
  mutating func insert(_ event: UserEventMessage, bytes: Int) -> Bool {
    clock.witness(event.time)
    let item = SerfState.Event(name: event.name, payload: event.payload)
    return event.time >= firstTime && ring.insert(item, bytes: bytes, at: event.time, clock: clock.time)
  }
}
