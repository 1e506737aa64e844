import JoinPrimitives
import Testing

@testable import JoinDrivers

@Suite("The schedule of a join")
struct JoinScheduleTests {
  private static func seeds(_ count: Int) -> [Seed] { (0..<count).map { Seed(.loopbackV4, port: 1, name: "\($0)") } }

  private func schedule(_ count: Int, connects: Int = 1024) -> JoinSchedule {
    var schedule = JoinSchedule(connectLimit: connects, exchangeLimit: 64)
    schedule.add(Self.seeds(count))
    return schedule
  }

  private func startConnects(_ schedule: inout JoinSchedule) -> [Seed] {
    var seeds: [Seed] = []
    while let seed = schedule.nextConnect() { seeds.append(seed) }
    return seeds
  }

  /// Connects to all seeds, and begins the exchanges that may run. All seeds accept the connection.
  private func startExchanges(_ schedule: inout JoinSchedule) -> [Seed] {
    while let seed = schedule.nextConnect() { _ = schedule.endConnect(to: seed, isAccepted: true) }
    var seeds: [Seed] = []
    while let seed = schedule.nextExchange() { seeds.append(seed) }
    return seeds
  }

  @Test("16 connects start at once, and their number grows while no seed answers")
  func ramp() {
    var schedule = schedule(1000, connects: 200)
    var started = [startConnects(&schedule).count]
    while schedule.startRampTimer() {
      schedule.widen()
      started.append(startConnects(&schedule).count)
    }
    #expect(started == [16, 48, 136])
  }

  @Test("The number of connects does not grow while seeds refuse at once", arguments: [(7, 64), (8, 16)])
  func quickRefusals(rounds: Int, window: Int) {
    var schedule = schedule(1000)
    let isTimerSet = schedule.startRampTimer()
    for _ in 0..<rounds {
      for seed in startConnects(&schedule) { _ = schedule.endConnect(to: seed, isAccepted: false) }
    }
    schedule.widen()
    let next = startConnects(&schedule)
    #expect(isTimerSet && next.count == window)
  }

  @Test("A thousand silent seeds are all dialed within 150 ms")
  func thousand() {
    var schedule = schedule(1000)
    var count = startConnects(&schedule).count
    var time = Duration.zero
    while schedule.startRampTimer() {
      schedule.widen()
      time += JoinSchedule.rampInterval
      count += startConnects(&schedule).count
    }
    #expect(count == 1000)
    #expect(time <= .milliseconds(150))
  }

  @Test("The number of connects does not grow while an exchange runs")
  func runningExchange() {
    var schedule = schedule(100, connects: 64)
    let first = startConnects(&schedule)[0]
    _ = schedule.endConnect(to: first, isAccepted: true)
    schedule.widen()
    let next = startConnects(&schedule)
    #expect(next.count == 1)
    let exchange = schedule.nextExchange()
    #expect(exchange == first)
    var isRamping = schedule.startRampTimer()
    #expect(!isRamping)
    schedule.markLate(first)
    isRamping = schedule.startRampTimer()
    #expect(isRamping, "a late exchange does not count")
  }

  @Test("Seeds are dialed in order, each once")
  func order() {
    var schedule = schedule(5)
    let seeds = Self.seeds(5)
    schedule.add(seeds)
    let dialed = startConnects(&schedule)
    #expect(dialed == seeds)
  }

  @Test("A seed that refuses the connection is no longer open")
  func refusedSeed() {
    var schedule = schedule(5)
    let seeds = startConnects(&schedule)
    let isOpen = schedule.endConnect(to: seeds[1], isAccepted: false)
    let isStillOpen = schedule.endConnect(to: seeds[1], isAccepted: false)
    #expect(isOpen && !isStillOpen)
    #expect(schedule.openSeeds == [seeds[0], seeds[2], seeds[3], seeds[4]])
  }

  @Test("As many exchanges run as members are needed, and two more for each late one")
  func lateExchanges() {
    var schedule = schedule(8)
    let first = startExchanges(&schedule)
    #expect(first.count == JoinSchedule.fanOut(for: 8))
    schedule.markLate(first[0])
    let next = startExchanges(&schedule)
    #expect(next.count == 2)
    #expect(!schedule.hasEnoughMembers)
  }

  @Test("The number of exchanges has a limit, even if all seeds are silent")
  func exchangeLimit() {
    var schedule = schedule(1000)
    var count = 0
    var running = startExchanges(&schedule)
    while let seed = running.popLast() {
      count += 1
      schedule.markLate(seed)
      while let seed = schedule.nextExchange() { running.append(seed) }
    }
    #expect(count == 64)
  }

  @Test("A join has enough members when the running exchanges have ended")
  func enough() {
    var schedule = schedule(5)
    let running = startExchanges(&schedule)
    #expect(running.count == 4)
    for seed in running {
      #expect(!schedule.hasEnoughMembers)
      _ = schedule.endExchange(with: seed, hasJoined: true)
    }
    #expect(schedule.hasEnoughMembers)
    #expect(schedule.openSeeds.count == 1)
  }

  @Test(
    "The number of needed members is max(3, ⌈log2 n⌉ + 1) for n seeds that answer",
    arguments: [(0, 3), (1, 3), (2, 3), (4, 3), (5, 4), (8, 4), (9, 5), (1000, 11), (2000, 12)]
  )
  func fanOut(count: Int, needed: Int) {
    #expect(JoinSchedule.fanOut(for: count) == needed)
  }
}
