import JoinTestKit
import Testing

@testable import PeerDiscovery

@Suite("The list of members of a node")
struct MemberListTests {
  @Test(
    "Changes are collected for longer in a larger cluster, and the last one is not lost",
    arguments: [(10, .milliseconds(10)), (3000, .seconds(1))] as [(Int, Duration)])
  func pause(count: Int, pause: Duration) async throws {
    let members = (0..<count).map { Member(name: "n\($0)", address: .loopbackV4, port: 1) }
    let (clock, driver) = (ManualClock(), ScriptedMembership(localMember: members[0]))
    driver.setMembers(Array(members.dropFirst()))
    let list = MemberList(clock: clock)
    async let _: Void = list.follow(driver)
    #expect(try await clock.nextSleep() == pause)
    driver.setMembers([])
    list.invalidate()
    #expect(list.current == members)
    clock.advance(by: pause)
    #expect(await list.updates().contains([members[0]]))
  }
}
