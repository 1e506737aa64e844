import Foundation
import JoinDiscovery
import JoinMembership
import JoinPrimitives
import JoinTestKit
import LocalSystem
import Logging
import ServiceLifecycle
import Testing

@testable import RetryJoin

@Suite("The retry join service")
struct RetryJoinRunnerTests {
  private let fixture = ServiceFixture()
  private var clock: ManualClock { fixture.clock }
  private var log: LogCapture { fixture.log }
  private let seed = Seed.host(2, port: 8946)

  @Test("A seed without a port is dialed at this node's own port, and the join is logged in one line")
  func joins() async throws {
    let driver = fixture.membership()
    driver.set(seed.endpoint, to: .result(.joined(name: "n2")))
    let source = ScriptedSource("10.0.0.2", .seeds([.host(1), .host(2)]))
    let service = fixture.service([source], driver)
    try await fixture.run(service) { [log] in
      try await log.waitForEntry(containing: "peers=n2@10.0.0.2:8946")
      #expect(driver.dials == [[.host(2, port: 8946)]])
      #expect(
        log.texts(.info) == [
          "joined details=attempt=1 elapsed=10ms peers=n2@10.0.0.2:8946"
        ])
      #expect(service.status.phase == .joined)
      #expect(source.lookupCount == 1)
    }
  }

  @Test("The status can be read more often than the stack has room for calls")
  func statusReads() async throws {
    let driver = fixture.membership()
    driver.set(seed.endpoint, to: .result(.joined(name: "n2")))
    let service = fixture.service([ScriptedSource("10.0.0.2", .seeds([.host(2)]))], driver)
    try await fixture.run(service) { [log] in
      try await log.waitForEntry(containing: "peers=n2@10.0.0.2:8946")
      #expect((1...30_000).allSatisfy { _ in service.status.phase == .joined })
    }
  }

  @Test("The lookup is repeated until a member is found")
  func retries() async throws {
    let driver = fixture.membership()
    let source = ScriptedSource("aws", .fails(.unreachable), .fails(.unreachable), .seeds([.host(2)]))
    driver.set(seed.endpoint, to: .result(.joined(name: "n2")))
    let service = fixture.service([source], driver)
    try await fixture.run(service) { [clock, log] in
      for attempt in 1...2 {
        try await log.waitForEntry(containing: "details=attempt=\(attempt) ")
        // The first two waits are at most 3 and 9 seconds long.
        clock.advance(by: .seconds(9))
      }
      try await log.waitForEntry(containing: "joined details=attempt=3 elapsed=18s ")
      #expect(source.lookupCount == 3)
    }
  }

  @Test("With retry-exhausted exit, the service throws an error after the last attempt", arguments: [1, 3])
  func exhausted(limit: Int) async throws {
    let source = ScriptedSource("10.0.0.2", .seeds([.host(2)]))
    let driver = fixture.membership()
    let service = fixture.service([source], driver, RetryJoinConfiguration(maxAttempts: limit))
    let (clock, log) = (clock, log)
    await #expect {
      try await withDeadline(for: "the error", seen: { log.text }) {
        try await withThrowingTaskGroup(of: Void.self) { group in
          group.addTask { await ServiceFixture.skipShortSleeps(of: clock) }
          group.addTask {
            for attempt in 1..<limit {
              try await log.waitForEntry(containing: "details=attempt=\(attempt) ")
              // The wait is the interval of 30 seconds, plus or minus a tenth.
              clock.advance(by: .seconds(33))
            }
            await suspendUntilCancelled()
          }
          defer { group.cancelAll() }
          try await service.run()
        }
      }
    } throws: { error in
      let exhausted = error as? RetryJoinExhausted
      return exhausted?.attempts == limit && exhausted?.seeds == "1 timed out (10.0.0.2:8946)"
    }
    #expect(source.lookupCount == limit)
    #expect(driver.dials.count == limit)
  }

  enum State: CaseIterable { case lookingUp, dialing, waiting, joined }

  @Test("The service stops at once during a lookup, a dial or a wait, and after a join", arguments: State.allCases)
  func stops(state: State) async throws {
    let driver = fixture.membership()
    driver.setDefaultAnswer(state == .joined ? .result(.joined(name: "n2")) : .hangs)
    let answer: ScriptedSource.Answer =
      switch state {
      case .lookingUp: .hangs
      case .dialing, .joined: .seeds([.host(2)])
      case .waiting: .fails(.unreachable)
      }
    let source = ScriptedSource("a", answer)
    try await fixture.run(fixture.service([source], driver)) { [log] in
      if state == .lookingUp { try await source.waitForRunningLookups(count: 1) }
      if state == .dialing { try await driver.waitForOpenJoins(count: 1) }
      if state == .waiting { try await log.waitForEntry(containing: "join failed details=attempt=1 ") }
      if state == .joined { try await log.waitForEntry(containing: "joined details=attempt=1 ") }
    }
    #expect(source.runningCount == 0)
  }

  @Test("The service ends without an error after a graceful shutdown")
  func gracefulShutdown() async throws {
    let service = fixture.service([ScriptedSource("a", .hangs)], fixture.membership())
    let (clock, log) = (clock, log)
    let lifecycle = ServiceGroup(services: [service], logger: log.logger)
    try await withDeadline(for: "the shutdown", seen: { log.text }) {
      async let end: Void = lifecycle.run()
      try await clock.waitForSleepers(count: 1)
      await lifecycle.triggerGracefulShutdown()
      // The group would throw if the service had ended by itself.
      try await end
    }
    #expect(service.status.phase == .stopped)
    #expect(clock.sleeperCount == 0)
  }

  @Test("A node that loses all other members begins an attempt")
  func isolation() async throws {
    let driver = fixture.membership()
    driver.set(seed.endpoint, to: .result(.joined(name: "n2")))
    let source = ScriptedSource("a", .seeds([.host(2)]), .fails(.unreachable))
    let service = fixture.service([source], driver)
    try await fixture.run(service) { [log, clock] in
      try await log.waitForEntry(containing: "other_live_members=1")
      // The member may be listed before the outcome of its dial, which would then count as a second join.
      try await log.waitForEntry(containing: "peers=n2@10.0.0.2:8946")
      driver.setMembers([])
      try await log.waitForEntry(containing: "other_live_members=0")
      clock.advance(by: .seconds(1))
      try await log.waitForEntry(containing: "join failed details=attempt=2 ")
      #expect(log.texts(.warning).first == "all other members lost")
    }
  }

  @Test("Leaving members count as live, but failed and left ones do not")
  func countsLiveMembers() async throws {
    let driver = fixture.membership()
    let members: [Member] = [Member.Status.failed, .left, .leaving].enumerated().map {
      Member(name: "n\($0.offset)", address: Seed.host(9).address, port: 8946, status: $0.element)
    }
    driver.setMembers(members)
    try await fixture.run(fixture.service([ScriptedSource("a", .fails(.unreachable))], driver)) { [log] in
      try await log.waitForEntry(containing: "other_live_members=1")
    }
  }

  @Test("A reload ends the old lookups, and looks up the new entries")
  func reloads() async throws {
    let driver = fixture.membership()
    driver.set(seed.endpoint, to: .result(.joined(name: "n2")))
    let old = ScriptedSource("old", .hangs)
    let service = fixture.service([old], driver)
    try await fixture.run(service) { [log] in
      try await old.waitForRunningLookups(count: 1)
      service.reload([ScriptedSource("new", .seeds([.host(2)]))])
      try await log.waitForEntry(
        containing: "joined details=attempt=1 elapsed=10ms peers=n2@10.0.0.2:8946")
      try await old.waitForRunningLookups(count: 0)
    }
  }

  @Test("After a reload, a join belongs to the new first attempt, and not to the one that has failed")
  func reloadsAfterFailure() async throws {
    let driver = fixture.membership()
    driver.set(seed.endpoint, to: .result(.joined(name: "n2")))
    let service = fixture.service([ScriptedSource("old", .fails(.unreachable))], driver)
    try await fixture.run(service) { [log] in
      try await log.waitForEntry(containing: "join failed details=attempt=1 ")
      service.reload([ScriptedSource("new", .seeds([.host(2)]))])
      try await log.waitForEntry(containing: "joined details=attempt=1 elapsed=10ms ")
    }
  }

  @Test("A reload before the start replaces the entries")
  func reloadsBeforeStart() async throws {
    let driver = fixture.membership()
    driver.set(seed.endpoint, to: .result(.joined(name: "n2")))
    let service = fixture.service([ScriptedSource("old", .hangs)], driver)
    service.reload([ScriptedSource("new", .seeds([.host(2)]))])
    try await fixture.run(service) { [log] in
      try await log.waitForEntry(
        containing: "joined details=attempt=1 elapsed=10ms peers=n2@10.0.0.2:8946")
      #expect(service.status.entries.map(\.entry) == ["new"])
    }
  }

  @Test("A reload ends the dials of the old entries")
  func reloadEndsDials() async throws {
    let driver = fixture.membership()
    driver.setDefaultAnswer(.hangs)
    let service = fixture.service([ScriptedSource("old", .seeds([.host(2)]))], driver)
    try await fixture.run(service) {
      try await driver.waitForOpenJoins(count: 1)
      service.reload([ScriptedSource("new", .hangs)])
      try await driver.waitForOpenJoins(count: 0)
    }
  }

  @Test("After a shutdown, no seed is dialed, even if the node loses all other members", arguments: [true, false])
  func staysStopped(isJoined: Bool) async throws {
    let driver = fixture.membership()
    if isJoined { driver.setDefaultAnswer(.result(.joined(name: "n2"))) }
    let service = fixture.service([ScriptedSource("a", .seeds([.host(2)]))], driver)
    let lifecycle = ServiceGroup(services: [service], logger: log.logger)
    try await withDeadline(for: "the shutdown", seen: { [log] in log.text }) { [log, clock] in
      async let end: Void = lifecycle.run()
      async let _: Void = ServiceFixture.skipShortSleeps(of: clock)
      try await log.waitForEntry(containing: isJoined ? "joined details=attempt=1 " : "join failed details=attempt=1 ")
      await lifecycle.triggerGracefulShutdown()
      try await end
      driver.setMembers([])
      clock.advance(by: .seconds(3600))
      #expect(driver.dials.count == 1)
      #expect(clock.sleeperCount == 0)
    }
    #expect(service.status.phase == .stopped)
  }

  @Test("The use of saved peers is logged once at INFO level")
  func savedPeers() async throws {
    let folder = URL.temporaryDirectory.appending(path: "service-\(UUID())")
    defer { try? FileManager.default.removeItem(at: folder) }
    let file = PeersFile(
      dataDirectory: folder.path(), nodeName: "a", files: LocalFileSystem(), fingerprint: { .init(scope: "f") },
      wallClock: ManualWallClock())
    try file.store([Seed.host(7, port: 8946).endpoint: "b"])
    let driver = fixture.membership()
    let service = fixture.service([ScriptedSource("aws", .fails(.unreachable))], driver, peersFile: file)
    try await fixture.run(service) { [log, clock] in
      for attempt in 1...5 {
        try await log.waitForEntry(containing: "details=attempt=\(attempt) ")
        #expect(driver.dials.count == attempt)
        clock.advance(by: try #require(service.status.nextAttempt) + .milliseconds(1))
      }
      let line = "dialing saved peers count=1 file=\(file.path)"
      #expect(log.texts(.info).count { $0 == line } == 1)
    }
  }

  @Test("The status contains the time until the next attempt, and until the end of a hold")
  func status() async throws {
    let sources = [ScriptedSource("a", .fails(.unreachable)), ScriptedSource("b", .fails(.denied))]
    let service = fixture.service(sources, fixture.membership())
    #expect(service.status.phase == .idle)
    try await fixture.run(service) { [log, clock] in
      try await log.waitForEntry(containing: "details=attempt=1 ")
      let before = service.status
      #expect(before.phase == .waiting)
      #expect(before.entries.first?.error?.contains("check the name") == true)
      clock.advance(by: .milliseconds(400))
      let after = service.status
      #expect(try #require(before.nextAttempt) - #require(after.nextAttempt) == .milliseconds(400))
      #expect(try #require(before.entries.last?.heldFor) - #require(after.entries.last?.heldFor) == .milliseconds(400))
      #expect(after.entries.first?.heldFor == nil)
    }
  }

  @Test("Entries of the configuration are looked up through a discovery session")
  func entrySource() async throws {
    let entry = JoinEntry(try HostPort(parsing: "10.0.0.2:8946"))
    let session = DiscoverySession(registry: ProviderRegistry([]), context: .test(clock: clock))
    let source = EntrySource(entry, session: session)
    #expect(source.entry.label == "10.0.0.2:8946")
    let driver = fixture.membership()
    driver.set(seed.endpoint, to: .result(.joined(name: "n2")))
    try await fixture.run(fixture.service([source], driver)) { [log] in
      try await log.waitForEntry(containing: "peers=n2@10.0.0.2:8946")
    }
  }
}
