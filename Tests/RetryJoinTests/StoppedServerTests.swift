import JoinDiscovery
import JoinMembership
import JoinPrimitives
import Testing

@testable import RetryJoin

@Suite("The evidence that a list of running machines gives")
struct StoppedServerTests {
  private var loop = TestLoop.started(["provider=aws", "provider=gce"])

  private var stopped: [String] { loop.machine.terms.stoppedServers.map(\.name).sorted() }

  /// Ends the lookups of both entries, and begins the next ones.
  private mutating func lookUp(_ hosts: [UInt8], as coverage: EntryReport.Coverage? = .complete, other: [UInt8] = []) {
    for (index, found) in [hosts, other].enumerated() {
      loop.send(.page(index, found.map { .host($0) }))
      var report = EntryReport(entry: "", found: found.count)
      report.coverage = index == 0 ? coverage : .complete
      loop.send(.lookupFinished(index, report))
    }
    loop.send(.reloaded(["provider=aws", "provider=gce"]))
    if loop.machine.isJoined { loop.beginRejoinCheck() }
  }

  @Test(
    "Only a complete list shows that a server has stopped, although the node has met it after its last lookup",
    arguments: [(.complete, ["n2"]), (.partial, []), (nil, [])] as [(EntryReport.Coverage?, [String])])
  mutating func coverage(coverage: EntryReport.Coverage?, expected: [String]) {
    lookUp([2, 3], as: coverage)
    loop.list([.server(2), .server(3)])
    loop.beginRejoinCheck()
    lookUp([3], as: coverage)
    #expect(stopped == expected)
  }

  @Test("It says nothing about a server that it has never had, or that another list has")
  mutating func neverFound() {
    loop.list([.server(2), .server(3), .server(4)])
    loop.beginRejoinCheck()
    lookUp([2, 3])
    lookUp([], other: [2])
    #expect(stopped == ["n3"])
  }

  enum Change: CaseIterable {
    case serverReturns, lookupFails, entryChanges
  }

  @Test("The evidence lasts while the next lookup runs, until something puts it in doubt", arguments: Change.allCases)
  mutating func end(change: Change) {
    loop.list([.server(2), .server(3)])
    loop.beginRejoinCheck()
    lookUp([2, 3])
    lookUp([3])
    #expect(stopped == ["n2"])
    switch change {
    case .serverReturns: loop.send(.page(0, [.host(2)]))
    case .lookupFails: loop.fail(0)
    case .entryChanges: loop.send(.reloaded(["provider=azure", "provider=gce"]))
    }
    #expect(stopped == [])
  }

  @Test("The option reaches each dial after a reload")
  mutating func option() {
    var configuration = RetryJoinConfiguration()
    configuration.followsWithoutEvidence = true
    #expect(!loop.terms(.host(2)).followsWithoutEvidence)
    loop.send(.reloaded(["provider=aws"], configuration))
    #expect(loop.terms(.host(2)).followsWithoutEvidence)
  }
}
