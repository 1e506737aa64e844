package import JoinPrimitives

/// Decides when the seeds of a join are dialed, and which of those that answer exchange their state with this node.
///
/// 16 connects start at once, so that a new node does not dial a whole healthy cluster. While no exchange runs, their
/// number grows fourfold every 50 ms, so that one live seed among a thousand silent ones is found soon.
package struct JoinSchedule: Sendable {
  /// The time without an exchange after which the number of connects grows.
  static let rampInterval = Duration.milliseconds(50)

  private let connectLimit: Int
  private let exchangeLimit: Int
  /// The number of connects that may run now.
  private var window: Int
  private var isRampTimerSet = false
  /// The number of connects that have ended since the ramp timer was set.
  private var recentConnects: Int = 0

  /// The seeds without an outcome.
  package private(set) var openSeeds: Set<Seed> = []
  private var undialed: ArraySlice<Seed> = []
  /// Seeds that have accepted a connection and wait for their exchange.
  private var answered: ArraySlice<Seed> = []
  /// Exchanges with seeds that have been silent for longer than a connect may take.
  private var lateExchanges: Set<Seed> = []
  private var connectCount = 0
  private var exchangeCount = 0
  private var answerCount = 0
  private var joinCount = 0

  /// Limits how many connects and exchanges may run at the same time.
  package init(connectLimit: Int, exchangeLimit: Int) {
    self.connectLimit = max(1, connectLimit)
    self.exchangeLimit = exchangeLimit
    window = min(16, self.connectLimit)
  }

  /// Returns the number of members to exchange the state with if `count` seeds answer: max(3, ⌈log2 count⌉ + 1).
  /// Gossip then reaches the others.
  static func fanOut(for count: Int) -> Int {
    guard count > 1 else { return 3 }
    return max(3, Int.bitWidth - (count - 1).leadingZeroBitCount + 1)
  }

  private var promptExchangeCount: Int { exchangeCount - lateExchanges.count }

  /// Whether enough members are joined, so that the open seeds are not needed.
  package var hasEnoughMembers: Bool { promptExchangeCount == 0 && joinCount >= Self.fanOut(for: answerCount) }

  /// Adds seeds. One that is already open is not added again.
  package mutating func add(_ seeds: [Seed]) {
    for seed in seeds where openSeeds.insert(seed).inserted { undialed.append(seed) }
  }

  /// Returns the next seed to connect to; nil if no connect may start now.
  package mutating func nextConnect() -> Seed? {
    guard connectCount < window, let seed = undialed.popFirst() else { return nil }
    connectCount += 1
    return seed
  }

  /// Records the end of a connect. Returns false for a seed that is no longer open.
  package mutating func endConnect(to seed: Seed, isAccepted: Bool) -> Bool {
    guard openSeeds.contains(seed) else { return false }
    connectCount -= 1
    recentConnects += 1
    if isAccepted {
      answerCount += 1
      answered.append(seed)
    } else {
      openSeeds.remove(seed)
    }
    return true
  }

  /// Returns the next seed to exchange the state with; nil if no exchange may start now.
  ///
  /// Each late exchange makes room for two others, so that seeds that accept a connection and stay silent do not delay
  /// the rest.
  package mutating func nextExchange() -> Seed? {
    let hasRoom = joinCount + promptExchangeCount < Self.fanOut(for: answerCount) + lateExchanges.count
    guard hasRoom, exchangeCount < exchangeLimit, let seed = answered.popFirst() else { return nil }
    exchangeCount += 1
    return seed
  }

  /// Records that a seed has been silent for longer than a connect may take.
  mutating func markLate(_ seed: Seed) {
    // The timer of an exchange can fire just after its end.
    if openSeeds.contains(seed) { lateExchanges.insert(seed) }
  }

  /// Records the end of an exchange. Returns false for a seed that is no longer open.
  package mutating func endExchange(with seed: Seed, hasJoined: Bool) -> Bool {
    guard openSeeds.remove(seed) != nil else { return false }
    exchangeCount -= 1
    lateExchanges.remove(seed)
    if hasJoined { joinCount += 1 }
    return true
  }

  private var isRamping: Bool { promptExchangeCount == 0 && answered.isEmpty }

  /// Returns true if the caller must call `widen` after `rampInterval`.
  mutating func startRampTimer() -> Bool {
    guard !isRampTimerSet, isRamping, !undialed.isEmpty, window < connectLimit else { return false }
    isRampTimerSet = true
    recentConnects = 0
    return true
  }

  /// Allows more connects, unless an exchange has begun in the meantime. If seeds refuse within milliseconds, more
  /// connects would only take more memory.
  mutating func widen() {
    isRampTimerSet = false
    if isRamping, recentConnects < window * 8 { window = min(connectLimit, window * 4) }
  }
}
