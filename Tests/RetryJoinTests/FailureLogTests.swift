import Glibc
import JoinDiscovery
import JoinDrivers
import JoinMembership
import JoinPrimitives
import JoinTestKit
import Logging
import Testing

@testable import RetryJoin

@Suite("The log of failed lookups and seeds")
struct FailureLogTests {
  private let capture = LogCapture()
  private var log: FailureLog

  init() {
    log = FailureLog(logger: capture.logger)
  }

  /// The events so far, without their fields.
  private var events: [String] { capture.texts(.warning).map { $0.replacing(/\ \w+=.*/, with: "") } }

  private mutating func lookUp(_ entry: LoopEntry = "a", found: Int = 0, error: DiscoveryError? = nil) {
    log.write(EntryReport(entry: "", found: found, error: error), of: entry)
  }

  private mutating func dial(
    _ results: [DialResult], from firstHost: UInt8 = 2, conclusion: AttemptReport.Conclusion = .failed
  ) {
    var seeds = SeedCounts()
    for (host, result) in zip(firstHost..., results) { seeds.count(result, of: Seed.host(host, port: 1).endpoint) }
    log.write(AttemptReport(number: 1, conclusion: conclusion, seeds: seeds))
  }

  @Test("A lookup is logged only when its result changes")
  mutating func changes() {
    for error in [DiscoveryError.unreachable, .unreachable, .denied, .denied, nil, nil] { lookUp(error: error) }
    lookUp(found: 1)
    lookUp(error: .denied)
    #expect(events == ["lookup failed", "lookup failed", "lookup found nothing", "lookup failed"])
    #expect(capture.entries.allSatisfy { $0.level == .warning })
  }

  @Test("The notes of an error stay out of the log, but not out of its message")
  mutating func notes() {
    let error = DiscoveryError.unreachable.noting(["none in the environment"])
    lookUp(error: error)
    #expect(capture.texts(.warning) == ["lookup failed cause=x is not resolvable yet entry=a hint=check the name"])
    #expect(error.message == "x is not resolvable yet (none in the environment)")
  }

  @Test("The words of a service's answer do not make a failure new, but its status does")
  mutating func requestIDs() {
    for (request, status) in [(1, 500), (2, 500), (3, 503)] {
      var error = DiscoveryError(.serverFault, in: "aws", "request \(request) has failed", remedy: "")
      error.status = status
      lookUp(error: error)
    }
    #expect(events.count == 2)
  }

  @Test("Of many failing entries, eight have a line, and the others are counted")
  mutating func manyEntries() {
    for number in 1...1000 { lookUp(LoopEntry(text: "host\(number)"), error: .unreachable) }
    dial([])
    #expect(events.count == 9 && capture.texts(.warning).last == "more lookups failed count=992")
  }

  @Test("A new cause has a line even after eight other failures")
  mutating func ninthCause() {
    for number in 1...9 { lookUp(LoopEntry(text: "host\(number)"), error: .unreachable) }
    lookUp("cloud", error: .denied)
    #expect(events.count == 9 && capture.texts(.warning).last?.contains("entry=cloud") == true)
  }

  @Test("Seeds that take turns as the first one do not repeat their cause")
  mutating func changingSeeds() {
    for host: UInt8 in 0..<40 { dial([.refused], from: 2 + host % 20) }
    #expect(events.count == 3)
  }

  @Test("A join logs the seeds that have answered and failed, but not those that are down")
  mutating func joined() {
    dial([.refused, .failed(reason: "another key"), .joined(name: nil)], conclusion: .joined(after: .zero))
    #expect(capture.texts(.warning) == ["seeds failed cause=another key count=1 first=10.0.0.3:1"])
  }

  @Test("Each warning of a lookup is logged once, and at most 16 of them")
  mutating func warnings() {
    for number in 0..<40 { log.write(EntryReport(entry: "", found: 1, warnings: ["same", "\(number)"]), of: "k8s") }
    #expect(capture.texts(.warning).count { $0.contains("same") } == 1)
    #expect(events == Array(repeating: "lookup warning", count: 16))
  }

  @Test("A lookup that outlasts attempts is named once")
  mutating func slowLookup() {
    let entries = [RetryJoinStatus.Entry(source: "a", isRunning: true)]
    for number in 1...3 { log.write(AttemptReport(number: number, conclusion: .failed, entries: entries)) }
    #expect(events == ["lookup is slow"])
  }

  @Test("Seeds have one line for each cause, until the cause or the first seed changes")
  mutating func seeds() {
    for _ in 1...3 { dial([.refused, .refused, .timedOut]) }
    #expect(
      capture.texts(.warning).map { $0.replacing(/\ hint=.*/, with: "") } == [
        "seeds failed cause=timed out count=1 first=10.0.0.4:1",
        "seeds failed cause=connection refused count=2 first=10.0.0.2:1",
      ])
    dial([.refused, .refused, .noRoute])
    #expect(events.count == 2)
    dial([.refused], from: 7)
    dial([.failed(reason: "another name")], from: 7)
    #expect(events.count == 4)
  }

  @Test("A fault keeps its code on the way through an outcome, and a user's driver has the general one")
  func codes() {
    let seed = Seed.host(2, port: 1)
    let own = SeedOutcome(seed, SocketFailure(errno: EHOSTUNREACH).result)
    #expect(own.dialResult.fault?.code == .noRoute)
    let copy = SeedOutcome(seed: seed, result: own.result)
    #expect(copy == own && copy.dialResult.fault?.code == .joinFailed)
  }
}
