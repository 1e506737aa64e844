internal import Glibc

/// The time that a suspect has to refute. Each confirmation by another member makes it shorter.
struct Suspicion: Sendable {
  let startedAt: GossipInstant
  let shortest: Duration
  let longest: Duration
  /// How many confirmations lead to the shortest time.
  let confirmationsNeeded: Int
  private let accuser: String
  private var confirmers: Set<String> = []

  /// - Parameter size: the number of known nodes.
  init(by accuser: String, size: Int, timing: GossipTiming, now: GossipInstant) {
    self.accuser = accuser
    startedAt = now
    shortest = timing.shortestSuspicion(for: size)
    longest = shortest * timing.suspicionMaximumFactor
    let confirmations = timing.suspicionFactor - 2
    // In a small cluster there are not enough members to confirm.
    confirmationsNeeded = size - 2 < confirmations ? 0 : confirmations
  }

  /// Adds a confirmation. Returns false if it does not count.
  mutating func confirm(by name: String) -> Bool {
    guard name != accuser, confirmers.count < confirmationsNeeded else { return false }
    return confirmers.insert(name).inserted
  }

  /// When the suspect counts as dead.
  var deadline: GossipInstant {
    guard confirmationsNeeded > 0 else { return startedAt + shortest }
    let share = log(Double(confirmers.count + 1)) / log(Double(confirmationsNeeded + 1))
    let time = longest - (longest - shortest) * share
    // Whole milliseconds, as in memberlist.
    let (seconds, attoseconds) = time.components
    return startedAt + max(shortest, .milliseconds(seconds * 1000 + attoseconds / 1_000_000_000_000_000))
  }
}
