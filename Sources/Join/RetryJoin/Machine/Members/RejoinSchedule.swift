import JoinPrimitives

/// Decides when a joined node looks up its entries again, to find members that it misses.
///
/// The first checks follow soon after the join, because nodes that start together know few of each other. Later ones
/// follow once per rejoin interval. The `LookupBudget` lets about eight nodes take part in each.
///
/// When a member is lost, new nodes may replace it. The time after that is divided into rounds, which are short for a
/// minute and then grow until they reach the interval. Each node has its check at a random moment of a round, so the
/// cluster looks about eight times in each. However many members are lost, only twenty rounds follow each other
/// closely, and then one per minute.
struct RejoinSchedule: Sendable {
  /// The rounds after the loss of a member. All times count from the join.
  private struct Loss: Sendable {
    let time: Duration
    var nextRound: Duration
  }

  private static let firstWait = Duration.seconds(5)
  /// The shortest wait between later checks, as a part of the interval. The longest is the interval.
  private static let shortestWait: Double = 0.9
  /// The time from a loss to the first round. A member that has left still answers for a moment.
  private static let lossDelay: Duration = .seconds(2)
  private static let shortestRound: Duration = .seconds(5)
  /// How long after a loss the rounds begin to grow, by half of the further time.
  private static let steadyTime: Duration = .seconds(60)
  /// The number of rounds that need not keep the pace.
  private static let lossBurst: Int = 20
  /// The least length of further ones.
  private static let lossPace: Duration = .seconds(60)

  private let interval: Duration
  /// The time from the join to the next early check. Once it reaches the interval, there are no more.
  private var nextEarlyCheck = firstWait
  /// Whether this node takes part in the next check in any case, because perhaps no other node has its entries.
  private(set) var hasNewEntries: Bool
  private var loss: Loss?
  /// The moment of the next check within its round, from 0 to 1. It stays if a further loss moves the round, because
  /// the earliest of many random moments would be the same for all nodes.
  private var position: Double?
  /// The time since the join at which the checks after losses would have ended, had they all kept the pace.
  private var pacedTime: Duration = .zero

  /// Creates a schedule. With an interval of zero there are no checks.
  init(interval: Duration, hasNewEntries: Bool = false) {
    self.interval = interval
    self.hasNewEntries = hasNewEntries
  }

  /// Whether the next check belongs to a round after the loss of a member.
  var followsLoss: Bool { loss != nil }

  /// How long the results of a check stand in for a dial. Checks that follow soon reuse them, but not one that follows
  /// an interval later. Nil after a loss, since the replacement of a member may be found before it has started.
  var resultLifetime: Duration? { followsLoss ? nil : interval * Self.shortestWait }

  /// Begins the rounds again, at a time since the join. They replace the early checks.
  mutating func recordLoss(at age: Duration) {
    nextEarlyCheck = interval
    loss = Loss(time: age, nextRound: age + Self.lossDelay)
  }

  /// Records that a check is due at a time since the join, whether this node takes part or not.
  mutating func recordCheck(at age: Duration) {
    if followsLoss { pacedTime = max(pacedTime, age) + Self.lossPace }
    position = nil
  }

  /// Returns the time until the next check; nil if there is none. `age` is the time since the join.
  mutating func nextWait(at age: Duration, using random: inout SeededGenerator) -> Duration? {
    guard interval > .zero else { return nil }
    if let time = nextCheckAfterLoss(at: age, using: &random) { return min(time - age, interval) }
    loss = nil
    guard nextEarlyCheck < interval else { return random.duration(from: interval * Self.shortestWait, to: interval) }
    // Checks follow 5, 10, 20, 40 seconds after the join, so each wait but the first is half of that time.
    let wait = nextEarlyCheck == Self.firstWait ? nextEarlyCheck : nextEarlyCheck / 2
    nextEarlyCheck *= 2
    return Backoff.spread(wait, using: &random)
  }

  /// Returns the time of the check in the next round; nil if no further round is shorter than the interval.
  private mutating func nextCheckAfterLoss(at age: Duration, using random: inout SeededGenerator) -> Duration? {
    guard let loss else { return nil }
    let pacedStart: Duration = pacedTime - Self.lossPace * (Self.lossBurst - 1)
    let start: Duration = max(loss.nextRound, age, pacedStart)
    let usualLength: Duration = Self.shortestRound + max((start - loss.time - Self.steadyTime) / 2, .zero)
    guard usualLength < interval else { return nil }
    let length: Duration = start == pacedStart ? max(usualLength, Self.lossPace) : usualLength
    self.loss?.nextRound = start + length
    let position: Double = position ?? random.fraction()
    self.position = position
    return start + length * position
  }

  /// Returns whether this node has new entries. They are no longer new afterwards.
  mutating func takeNewEntries() -> Bool { exchange(&hasNewEntries, with: false) }
}
