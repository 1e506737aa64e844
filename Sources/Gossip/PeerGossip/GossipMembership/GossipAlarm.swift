internal import GossipCore
internal import JoinDrivers
internal import NIOCore

/// Wakes the task of the node at its deadlines.
struct GossipAlarm<C: Clock>: Sendable where C.Duration == Duration {
  private let clock: C
  private let start: C.Instant
  private let inputs: GossipInputQueue
  /// The deadlines whose input has not been handled yet, each with its timer. The earliest is last.
  private var pending: [(deadline: GossipInstant, timer: Scheduled<Void>?)] = []

  init(clock: C, start: C.Instant, inputs: GossipInputQueue) {
    self.clock = clock
    self.start = start
    self.inputs = inputs
  }

  /// Makes sure that an input arrives by a deadline.
  mutating func set(to deadline: GossipInstant, _ group: inout DiscardingTaskGroup) {
    // An ack makes the timeout of its probe needless. A sleep cannot be cancelled alone, and wakes the task in vain.
    if let next = pending.last, next.deadline < deadline, let timer = next.timer {
      timer.cancel()
      pending.removeLast()
    }
    guard pending.allSatisfy({ deadline < $0.deadline }) else { return }
    let instant: C.Instant = start.advanced(by: deadline.offset)
    let ring: @Sendable () -> Void = { [inputs] in inputs.post(.alarm(deadline)) }
    if C.self == ContinuousClock.self {
      // A sleep would wake two more threads, twice each.
      let wait = TimeAmount(clock.now.duration(to: instant))
      pending.append((deadline, EventLoops.packets.scheduleTask(in: wait, ring)))
    } else {
      pending.append((deadline, nil))
      group.addImmediateTask { [clock] in
        try? await clock.sleep(until: instant, tolerance: nil)
        ring()
      }
    }
  }

  /// Notes that the input for a deadline has arrived.
  mutating func clear(_ deadline: GossipInstant) { pending.removeAll { $0.deadline == deadline } }

  /// Stops the timers. The sleeps end with their group.
  func cancel() {
    for alarm in pending { alarm.timer?.cancel() }
  }
}
