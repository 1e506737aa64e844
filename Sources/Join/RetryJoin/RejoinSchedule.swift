import JoinPrimitives

/// Decides when a joined node looks up its entries again, to find members that it misses.
///
/// The first checks follow soon after the join, because nodes that start together know few of each other. Later ones
/// follow once per rejoin interval. Each node takes part in a check by chance, so that even in a large cluster only
/// about eight nodes do so.
///
/// When a member is lost, the early checks begin again, since new nodes may replace it. However many members are lost,
/// only a few of these checks follow each other closely, and then one per minute.
struct RejoinSchedule: Sendable {
  private static let expectedParticipants = 8.0
  private static let firstWait = Duration.seconds(5)
  /// The shortest wait between later checks, as a part of the interval. The longest is the interval.
  static let shortestWait = 0.9
  /// The number of checks after losses that need not keep the pace.
  private static let lossBurst: Int = 6
  /// The time between further ones.
  private static let lossPace: Duration = .seconds(60)

  private let interval: Duration
  /// The time from the join to the next early check. Once it reaches the interval, there are no more.
  private var nextEarlyCheck = firstWait
  /// Whether this node takes part in the next check in any case, because perhaps no other node has its entries.
  private(set) var hasNewEntries: Bool
  /// Whether the next check is an early one after the loss of a member.
  private(set) var followsLoss: Bool = false
  /// The time since the join at which the checks after losses would have ended, had they all kept the pace.
  private var pacedTime: Duration = .zero

  /// Creates a schedule. With an interval of zero there are no checks.
  init(interval: Duration, hasNewEntries: Bool = false) {
    self.interval = interval
    self.hasNewEntries = hasNewEntries
  }

  /// Begins the early checks again.
  mutating func recordLoss() {
    nextEarlyCheck = Self.firstWait
    followsLoss = true
  }

  /// Records that a check is due at a time since the join, whether this node takes part or not.
  mutating func recordCheck(at age: Duration) {
    if followsLoss { pacedTime = max(pacedTime, age) + Self.lossPace }
  }

  /// Returns the time until the next check; nil if there is none. `age` is the time since the join.
  mutating func nextWait(at age: Duration, using random: inout SeededGenerator) -> Duration? {
    guard interval > .zero else { return nil }
    guard nextEarlyCheck < interval else {
      followsLoss = false
      return random.duration(from: interval * Self.shortestWait, to: interval)
    }
    // Checks follow 5, 10, 20, 40 seconds after the join, so each wait but the first is half of that time.
    let wait = nextEarlyCheck == Self.firstWait ? nextEarlyCheck : nextEarlyCheck / 2
    nextEarlyCheck *= 2
    let pause: Duration = pacedTime - age - Self.lossPace * (Self.lossBurst - 1)
    return Backoff.spread(max(wait, min(pause, interval * Self.shortestWait)), using: &random)
  }

  /// Returns true if this node takes part in the check that is due. Its entries are no longer new afterwards.
  mutating func isChosen(among liveMembers: Int, using random: inout SeededGenerator) -> Bool {
    defer { hasNewEntries = false }
    return random.fraction() < Self.expectedParticipants / Double(liveMembers + 1) || hasNewEntries
  }
}
