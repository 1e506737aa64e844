import HashTreeCollections
import JoinMembership
import JoinPrimitives
import JoinTestKit
import Testing

@testable import RetryJoin

@Suite("The capabilities of a driver in the loop")
struct CapabilityTests {
  private let fixture = ServiceFixture()
  private let seed = Seed.host(2, port: 8946)

  private func membership(_ capabilities: DriverCapabilities) -> ScriptedMembership {
    ScriptedMembership(
      localMember: Member(name: "a", address: Seed.host(1).address, port: 8946), capabilities: capabilities)
  }

  @Test("A probe that hangs is cancelled, and a seed is dialed as soon as a probe finds it")
  func probe() async throws {
    let probes = AwaitableValue(0)
    let driver = membership(
      DriverCapabilities(probe: { _ in
        let isFirst = probes.change { count in
          count += 1
          return count == 1
        }
        if isFirst { await suspendUntilCancelled() }
        return !isFirst
      }))
    let source = ScriptedSource("10.0.0.2", .seeds([seed]))
    let service = fixture.service([source], driver, RetryJoinConfiguration(interval: .seconds(3600), maxAttempts: 2))
    try await withDeadline(for: "the join", seen: { [log = fixture.log] in log.text }) { [fixture] in
      async let _: Void = service.run()
      async let _: Void = {
        // The loop wakes up for its probes more often than this, and so also reaches their time limit.
        while let length = try? await fixture.clock.nextSleep() {
          if length < .seconds(2) { fixture.clock.advance(by: length) }
        }
      }()
      _ = try await driver.waitForDials(count: 2)
    }
    #expect(probes.current >= 2)
    #expect(source.lookupCount == 1)
  }

  @Test("The live members of the driver count, and not its list")
  func liveMembers() async throws {
    let others = (2...4).map { Member(name: "n\($0)", address: Seed.host($0).address, port: 8946) }
    let driver = membership(DriverCapabilities(liveMembers: { LiveMembers(among: others) }))
    let service = fixture.service([ScriptedSource("10.0.0.2", .seeds([seed]))], driver)
    try await fixture.run(service) {
      try await eventually("three live members") { service.status.liveMembers == 3 }
    }
  }

  @Test("A member counts once, only while it is live, and also if it shares its address")
  func counting() {
    let old = Member(name: "old", address: seed.address, port: 8946)
    let new = Member(name: "new", address: seed.address, port: 8946)
    var live = LiveMembers()
    for member in [old, old, new, Member(name: "dead", address: seed.address, port: 1, status: .failed)] {
      live.insert(member)
    }
    #expect(live.count == 2)
    for _ in 1...2 { live.remove(old) }
    #expect(live.count == 1 && live.endpoints.contains(seed.endpoint))
    live.remove(new)
    #expect(live.count == 0 && live.endpoints.isEmpty && live.names.isEmpty)
  }
}
