/// The progress of a node that leaves its address, for good or to return at another one.
struct Departure: Sendable {
  enum Phase: Sendable, Equatable {
    case running
    /// Before an address change: broadcasts that this node is alive at the old address.
    case announcingAlive(BroadcastQueue.MessageID)
    /// Broadcasts the intent to leave.
    case announcingIntent(BroadcastQueue.MessageID)
    /// Broadcasts that this node has left.
    case announcingLeave(BroadcastQueue.MessageID)
    /// Still answers while other members pass the leave on. Then this node stops, or returns at the new address.
    case awaitingPropagation
    case left
  }

  private(set) var phase: Phase = .running
  /// Whether a leave waits for the reply of a seed. The seed may already list this node, and only the reply names the
  /// members that must hear of the leave.
  private(set) var isLeavePending: Bool = false
  /// The new address during an address change; nil otherwise.
  private(set) var nextAddress: PeerAddress?

  var isRunning: Bool { phase == .running }
  /// Whether the node runs, or will run again at another address.
  var isStaying: Bool { isRunning || nextAddress != nil }

  /// Begins a phase. An address change ends when the node runs again.
  mutating func enter(_ next: Phase) {
    phase = next
    if isRunning { nextAddress = nil }
  }

  /// Sets the address at which the node returns after it has left; nil if it does not.
  mutating func plan(returnAt address: PeerAddress?) { nextAddress = address }

  /// Lets a leave wait for a seed. Returns false if it has already waited.
  mutating func delayLeave() -> Bool { !exchange(&isLeavePending, with: true) }
}
