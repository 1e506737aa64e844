import JoinPrimitives

/// Decides when a joined node looks up its entries again, to find members that it misses.
///
/// The first checks follow soon after the join, because nodes that start together know few of each other. Later ones
/// follow once per rejoin interval. Each node takes part in a check by chance, so that even in a large cluster only
/// about eight nodes do so.
struct RejoinSchedule: Sendable {
  private static let expectedParticipants = 8.0
  private static let firstWait = Duration.seconds(5)
  /// The shortest wait between later checks, as a part of the interval. The longest is the interval.
  static let shortestWait = 0.9

  private let interval: Duration
  /// The time from the join to the next early check. Once it reaches the interval, there are no more.
  private var nextEarlyCheck = firstWait
  /// Whether this node takes part in the next check in any case, because perhaps no other node has its entries.
  private(set) var hasNewEntries: Bool

  /// Creates a schedule. With an interval of zero there are no checks.
  init(interval: Duration, hasNewEntries: Bool = false) {
    self.interval = interval
    self.hasNewEntries = hasNewEntries
  }

  /// Returns the time until the next check; nil if there is none.
  mutating func nextWait(using random: inout SeededGenerator) -> Duration? {
    guard interval > .zero else { return nil }
    guard nextEarlyCheck < interval else {
      return random.duration(from: interval * Self.shortestWait, to: interval)
    }
    // Checks follow 5, 10, 20, 40 seconds after the join, so each wait but the first is half of that time.
    let wait = nextEarlyCheck == Self.firstWait ? nextEarlyCheck : nextEarlyCheck / 2
    nextEarlyCheck *= 2
    return Backoff.spread(wait, using: &random)
  }

  /// Returns true if this node takes part in the check that is due. Its entries are no longer new afterwards.
  mutating func isChosen(among liveMembers: Int, using random: inout SeededGenerator) -> Bool {
    defer { hasNewEntries = false }
    return random.fraction() < Self.expectedParticipants / Double(liveMembers + 1) || hasNewEntries
  }
}
