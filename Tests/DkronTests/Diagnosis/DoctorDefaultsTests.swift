import JoinDiscovery
import JoinMembership
import JoinPrimitives
import JoinTestKit
import RetryJoin
import Testing

@testable import DkronAgent
@testable import PeerGossip

@Suite("Doctor shows the defaults that may explain a missing join")
struct DoctorDefaultsTests {
  @Test(
    "The kind of address is named once, and only if no seed answers or refuses",
    arguments: [([97, 99], 1), ([98, 99], 0), ([2, 99], 0)] as [([UInt8], Int)])
  func noAnswer(hosts: [UInt8], count: Int) {
    var scene = Scene(on: "s1", entries: ["provider=example"], configuration: .init())
    scene.lookups["provider=example"] = .hostsByDefault(hosts)
    scene.dials[98] = .refused
    scene.pass(seconds: 90)
    let text = scene.doctorReport.diagnosis.findings.map(\.message).joined()
    #expect(text.ranges(of: "addr_type=public_v4").count == count, "\(text)")
  }

  @Test(
    "With the stub, the results of the connections decide",
    arguments: [
      ([.thisNode], ["region"]), ([.thisNode, .noRoute, .timedOut], ["addr_type"]), ([.refused, .timedOut], []),
      ([.refused, .joined(name: nil)], []),
    ] as [([DialResult], [String])])
  func stub(results: [DialResult], keys: [String]) throws {
    var report = DoctorReport()
    report.add([(entry: try JoinEntry.parse("provider=example"), report: .withDefaults(found: results.count))])
    let outcomes = results.enumerated().map {
      SeedOutcome(Seed(.loopbackV4, port: UInt16($0 + 1)), $1 == .thisNode ? .refused : $1)
    }
    report.add(Examination(outcomes), listed: []) { results[Int($0.port ?? 1) - 1] == .thisNode }
    let text = report.concluded().diagnosis.findings.map(\.message).joined()
    #expect(["addr_type", "region"].filter { text.contains("\($0)=") } == keys, "\(text)")
  }
}
