import JoinDiscovery
import JoinMembership
import JoinPrimitives
import JoinTestKit
import LocalSystem
import Testing

@testable import RetryJoin

@Suite("Lookups that keep failing")
struct OutageTests {
  private static let missing = DiscoveryError(
    NameResolutionError(name: "a", reason: .notFound), in: "dns")

  /// Returns a node of a cluster so large that only its server is a sentinel. Only the lookup of "a" has failed, and no
  /// check is due.
  private func joined(_ error: DiscoveryError = .unreachable, interval: Int = 900, isServer: Bool = true) -> TestLoop {
    var loop = TestLoop.started(["a", "b"], RetryJoinConfiguration(rejoinInterval: .seconds(interval)))
    let tags = ["role": "dkron", "port": "6868", "server": "\(isServer)"]
    loop.send(.census(Census(local: Member(name: "me", address: .loopbackV4, port: 8946, tags: tags))))
    loop.send(.members(live: 1_000_000_000))
    loop.mutedTime = loop.machine.timers[.rejoinCheck]
    loop.answer(1)
    loop.fail(0, error)
    loop.clearActions()
    return loop
  }

  @Test("The problem begins after a minute, and ends soon after a short outage", arguments: [1, 55, 80, 110])
  func outage(seconds: Int) {
    var loop = joined()
    loop.run(for: seconds, failingWith: .unreachable)
    #expect(loop.hasProblem == (seconds > 60))
    #expect(!loop.lookups(in: loop.actions).contains(1))
    #expect(loop.status.faults.allSatisfy { $0.message.hasSuffix("x is not resolvable yet; check the name") })
    loop.run(for: 17, failingWith: nil)
    #expect(!loop.hasProblem && loop.remaining(.lookupRetry) == nil && loop.warnings == [])
    #expect(loop.reports.map(\.conclusion) == [.rejoinChecked])
  }

  @Test(
    "Retries become rare and respect holds; without checks, and for a name that never existed, there are none",
    arguments: [
      (DiscoveryError.unreachable, 900, 34...40), (.denied, 900, 3...3), (.throttled(for: .seconds(3000)), 900, 1...1),
      (.refusedToken, 900, 34...40), (.unreachable, 0, 0...0), (missing, 900, 0...0),
    ])
  func hour(error: DiscoveryError, interval: Int, retries: ClosedRange<Int>) {
    var loop = joined(error, interval: interval)
    loop.run(for: 3600, failingWith: error)
    #expect(retries.contains(loop.lookups(in: loop.actions).count))
    #expect(loop.hasProblem == !retries.contains(0))
  }

  @Test("Other nodes retry only a new entry, twice, but a reload makes them look up once", arguments: [1, 2])
  func otherNode(reloads: Int) {
    var loop = joined(isServer: false)
    loop.run(for: 3600, failingWith: .unreachable)
    #expect(loop.lookups(in: loop.actions) == [0, 0])
    #expect(!loop.hasProblem)
    loop.clearActions()
    for _ in 1...reloads { loop.send(.reloaded(["a", "b"])) }
    for seconds in [30, 3600] {
      loop.run(for: seconds, failingWith: .unreachable)
      #expect(loop.lookups(in: loop.actions) == [0])
    }
  }

  @Test("A reload also does so if a check has found the entry held")
  func heldEntry() {
    var loop = joined(.denied, isServer: false)
    loop.run(for: 1100, failingWith: .denied)
    loop.send(.driverRecovered)
    loop.run(for: 10, failingWith: nil)
    loop.clearActions()
    loop.send(.reloaded(["a", "b"]))
    loop.run(for: 30, failingWith: .denied)
    #expect(loop.lookups(in: loop.actions) == [0])
  }

  @Test("A retry reads all pages, and dials nothing")
  func retry() {
    var loop = joined(isServer: false)
    loop.send(.reloaded(["a", "b"]))
    loop.fire(.lookupRetry)
    #expect(loop.machine.pageDemand == .read)
    #expect(loop.findSeeds(0, [.host(2)]) == [])
  }

  @Test("A reload keeps the problem of an entry that stays, and retries it soon", arguments: [true, false])
  func reload(stays: Bool) {
    var loop = joined(.denied)
    loop.run(for: 400, failingWith: .denied)
    loop.send(.reloaded(stays ? ["b", "a"] : ["b"]))
    #expect(loop.hasProblem == stays)
    loop.run(for: 30, failingWith: nil)
    #expect(!loop.hasProblem)
  }

  @Test(
    "Before the join, a missing name counts only if it has existed",
    arguments: [(missing, false, false), (missing, true, true), (.missingFile, false, true)])
  func beforeJoin(error: DiscoveryError, hasAnswered: Bool, isProblem: Bool) {
    var loop = TestLoop.started()
    if hasAnswered { loop.answer(0) } else { loop.fail(0, error) }
    loop.run(for: 100, failingWith: error)
    #expect(loop.hasProblem == isProblem)
  }

  @Test("A name that has gone is no problem while another entry finds seeds")
  func nodeIsDown() {
    var loop = TestLoop.started(["a", "b"])
    loop.answer(0)
    for _ in 0..<30 {
      loop.answer(1, [.host(1)])
      loop.fire(.wait)
      loop.fail(0, Self.missing)
    }
    #expect(!loop.hasProblem)
  }
}

extension TestLoop {
  fileprivate var hasProblem: Bool { status.faults.filter { $0.severity == .problem }.map(\.kind) == [.lookupFailed] }

  /// Fires all timers within a time, and ends each lookup at once.
  fileprivate mutating func run(for seconds: Int, failingWith error: DiscoveryError?) {
    let end = now.advanced(by: .seconds(seconds))
    while let next = nextTimer, next.at <= end {
      let actions = fire(next.timer)
      for index in lookups(in: actions) { if let error { fail(index, error) } else { answer(index) } }
    }
    advance(by: now.duration(to: end))
  }
}
