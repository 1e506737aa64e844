import JoinPrimitives

/// Decides when a joined node makes a rejoin check: a new lookup of its entries, to find members that it does not know.
///
/// The first checks follow soon after the join, because nodes that start together may each know only a few of the
/// others. After that, there is one check per rejoin interval. `LookupBudget` lets about eight nodes take part in each
/// check.
///
/// When a member is lost, new nodes may replace it. So the time after a loss is divided into *rounds*, with one check
/// in each. The rounds are short for a minute, and then grow until they reach the interval. Each node makes its check
/// at a random moment of the round, so the cluster as a whole makes about eight checks per round. No matter how many
/// members are lost, at most twenty rounds follow in quick succession. After that, there is at most one round per
/// minute.
struct RejoinSchedule: Sendable {
  /// The time of the latest loss of a member, and the start of the next round of checks. Both are measured from the
  /// join.
  private struct Loss: Sendable {
    let time: Duration
    var nextRound: Duration
  }

  private static let firstWait = Duration.seconds(5)
  /// The minimum wait between regular checks, as a fraction of the interval. The maximum wait is the whole interval.
  private static let shortestWait: Double = 0.9
  /// The time from the loss of a member to the first round of checks. The delay is needed because a member that has
  /// left still answers for a moment.
  private static let lossDelay: Duration = .seconds(2)
  private static let shortestRound: Duration = .seconds(5)
  /// How long after a loss the rounds keep their minimum length. After that, the length of a round grows by half a
  /// second for each second that passes.
  private static let steadyTime: Duration = .seconds(60)
  /// The number of rounds that may follow in quick succession before the rate limit `lossPace` applies.
  private static let lossBurst: Int = 20
  /// The minimum length of a round once the `lossBurst` quick rounds are used up.
  private static let lossPace: Duration = .seconds(60)

  private let interval: Duration
  /// The time from the join to the next early check. The early checks end once this time reaches the interval.
  private var nextEarlyCheck = firstWait
  /// Whether this node has new entries. If so, it must take part in the next check, because other nodes may not have
  /// them.
  private(set) var hasNewEntries: Bool
  private var loss: Loss?
  /// When the next check happens within its round, as a random fraction from 0 (the start) to 1 (the end).
  ///
  /// The value is kept even if the loss of another member moves the round. This keeps the checks of different nodes
  /// spread over the whole round.
  private var position: Double?
  /// The state of the rate limit for checks after losses. This is the time at which those checks would have ended if
  /// each had taken `lossPace`, measured from the join.
  private var pacedTime: Duration = .zero

  /// Creates a schedule. With an interval of zero there are no checks.
  init(interval: Duration, hasNewEntries: Bool = false) {
    self.interval = interval
    self.hasNewEntries = hasNewEntries
  }

  /// Whether the next check belongs to a round after the loss of a member.
  var followsLoss: Bool { loss != nil }

  /// How long later checks may reuse the results of a check instead of dialing again.
  ///
  /// The time covers the early checks, but ends before the next regular check. It is nil after the loss of a member,
  /// because a check may find the replacement node before that node has started.
  var resultLifetime: Duration? { followsLoss ? nil : interval * Self.shortestWait }

  /// Starts new rounds of checks after the loss of a member. The rounds replace any remaining early checks. `age` is
  /// the time since the join.
  mutating func recordLoss(at age: Duration) {
    nextEarlyCheck = interval
    loss = Loss(time: age, nextRound: age + Self.lossDelay)
  }

  /// Records that a check is due, whether or not this node takes part in it. `age` is the time since the join.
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
    // The early checks come 5, 10, 20, 40, ... seconds after the join. So each wait after the first is half of
    // `nextEarlyCheck`.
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

  /// Returns whether this node has new entries, and resets that flag.
  mutating func takeNewEntries() -> Bool { exchange(&hasNewEntries, with: false) }
}
