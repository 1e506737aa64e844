import JoinDiscovery
import JoinMembership
import JoinPrimitives
import Testing

@testable import RetryJoin

@Suite("Stop and reload")
struct StopAndReloadTests {
  enum State: CaseIterable {
    case notStarted, lookingUp, dialing, waiting, alone, held, joined, checking, isolated, joiningAgain, continuing
    case exhausted
  }

  private func loop(in state: State) -> TestLoop {
    var configuration = RetryJoinConfiguration()
    if state == .exhausted || state == .continuing {
      configuration.maxAttempts = 1
      configuration.onExhausted = state == .exhausted ? .standalone : .continue
    }
    var loop = TestLoop(["a"], configuration)
    if state == .notStarted { return loop }
    loop.send(.started)
    loop.send(.local(.sample))
    switch state {
    case .notStarted, .lookingUp: break
    case .dialing: loop.answer(0, [.host(2)])
    case .waiting, .exhausted, .continuing: loop.fail(0)
    case .alone: loop.answer(0)
    case .held: loop.fail(0, .denied)
    case .joined, .checking, .isolated, .joiningAgain:
      loop.answer(0, [.host(2)])
      loop.finish([.host(2, port: 8946)], .joined(name: "b"))
      loop.send(.members(live: 1))
      if state == .checking { loop.beginRejoinCheck() }
      if state == .isolated || state == .joiningAgain { loop.send(.members(live: 0)) }
      if state == .joiningAgain { loop.fire(.isolation) }
    }
    return loop
  }

  @Test("A request to stop ends the loop at once, in every state", arguments: State.allCases)
  func stops(state: State) {
    var loop = loop(in: state)
    loop.send(.stopRequested)
    #expect(loop.phase == .stopped)
  }

  @Test("A stopped loop ignores all events", arguments: State.allCases)
  func staysStopped(state: State) {
    var loop = loop(in: state)
    loop.send(.stopRequested)
    #expect(loop.machine.nextTimer == nil)
    for timer in RetryJoinTimer.allCases { #expect(loop.send(.timerFired(timer)) == []) }
    for event in [
      RetryJoinEvent.started, .local(.sample), .page(0, [.host(3)]), .members(live: 3),
      .lookupFinished(0, EntryReport(entry: "", found: 0)), .savedPeers([.host(3)]), .membersUnknown,
      .seedOutcome(SeedOutcome(.host(2, port: 8946), .refused)), .reloaded(["b"]), .manualJoin,
      .stopRequested,
    ] { #expect(loop.send(event) == []) }
    #expect(loop.phase == .stopped)
  }

  @Test("A reload replaces the entries and resets the counts, in every state", arguments: State.allCases)
  func reloads(state: State) {
    var loop = loop(in: state)
    let isJoined = loop.phase == .joined
    let actions = loop.send(.reloaded(["x", "y"]))
    #expect(loop.lookups(in: actions) == (isJoined ? [] : [0, 1]))
    let status = loop.status
    #expect(status.entries.map(\.entry) == ["x", "y"])
    #expect((loop.phase == .joined) == isJoined)
    #expect(status.attempt == (isJoined ? 0 : 1))
    #expect(!status.hasGivenUp)
    // A joined node looks up the new entries soon.
    if isJoined { #expect(loop.remaining(.rejoinCheck).map { $0 < .seconds(6) } == true) }
    // A node that has lost all other members joins again through the new entries.
    if state == .isolated { #expect(loop.lookups(in: loop.fire(.isolation)) == [0, 1]) }
  }

  @Test("After a reload, the same address may be dialed again at once")
  func sameAddress() {
    var loop = loop(in: .dialing)
    loop.send(.reloaded(["x"]))
    #expect(!loop.machine.isDialing)
    loop.findSeeds(0, [.host(2)])
    #expect(loop.dials.count == 2)
  }

  @Test("A reload ends a hold for a password, but not one for throttling")
  func holds() {
    var loop = TestLoop.started(["throttled", "refused"])
    loop.fail(0, .throttled)
    loop.fail(1, .denied)
    let actions = loop.send(.reloaded(["throttled", "refused"]))
    #expect(loop.lookups(in: actions) == [1])
  }

  @Test("If entries differ only in a secret, the longest hold counts for all of them", arguments: [0, 1])
  func sameText(throttled: Int) {
    var loop = TestLoop.started(["token=<secret>", "token=<secret>"])
    loop.fail(throttled, .throttled(for: .seconds(600)))
    loop.fail(1 - throttled)
    #expect(loop.lookups(in: loop.send(.reloaded(["token=<secret>", "token=<secret>"]))).isEmpty)
  }

  @Test("An entry that is removed and comes back is still held for throttling")
  func removedEntry() {
    var loop = TestLoop.started(["throttled"])
    loop.fail(0, .throttled(for: .seconds(600)))
    #expect(loop.lookups(in: loop.send(.reloaded(["other"]))) == [0])
    #expect(loop.lookups(in: loop.send(.reloaded(["throttled"]))).isEmpty)
    loop.advance(by: .seconds(700))
    #expect(loop.lookups(in: loop.send(.reloaded(["throttled"]))) == [0])
  }

  @Test("A loop without entries is idle until a reload")
  func emptyList() {
    var loop = TestLoop([])
    #expect(loop.send(.started) == [])
    #expect(loop.phase == .idle)
    #expect(loop.lookups(in: loop.send(.reloaded(["a"]))) == [0])
  }
}
