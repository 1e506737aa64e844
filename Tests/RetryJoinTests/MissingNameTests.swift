import JoinDiscovery
import JoinMembership
import JoinPrimitives
import JoinTestKit
import LocalSystem
import Testing

@testable import RetryJoin

@Suite("DNS names that do not exist")
struct MissingNameTests {
  /// Entries with the errors of their lookups. Those without an error lead to this node.
  struct Example: Sendable, CustomTestStringConvertible {
    let testDescription: String
    let entries: [(text: String, error: DiscoveryError?)]
    let conclusion: AttemptReport.Conclusion
  }

  private static func error(_ name: String, _ reason: NameResolutionError.Reason = .notFound) -> DiscoveryError {
    DiscoveryError(NameResolutionError(name: name, reason: reason), in: "dns")
  }

  static let examples = [
    Example(
      testDescription: "the first name leads to this node",
      entries: [("a.example", nil), ("b.example:8946", error("b.example")), ("c.example", error("c.example"))],
      conclusion: .alone),
    Example(
      testDescription: "the last name leads to this node",
      entries: [("a.example", error("a.example")), ("B.example.", error("b.example")), ("c.example", nil)],
      conclusion: .alone),
    Example(
      testDescription: "the address of this node is listed",
      entries: [("b.example", error("b.example")), ("10.0.0.1", nil)], conclusion: .alone),
    Example(
      testDescription: "the name belongs to provider=dns",
      entries: [("a.example", nil), ("provider=dns name=b.example", error("b.example"))], conclusion: .alone),
    Example(
      testDescription: "no entry leads to this node",
      entries: [("a.example", error("a.example")), ("b.example", error("b.example"))], conclusion: .failed),
    Example(
      testDescription: "the name servers fail for one name",
      entries: [
        ("a.example", nil), ("b.example", error("b.example")), ("c.example", error("c.example", .failed("SERVFAIL"))),
      ], conclusion: .failed),
    Example(
      testDescription: "the name servers do not answer",
      entries: [("a.example", nil), ("b.example", error("b.example", .timedOut))], conclusion: .failed),
    Example(
      testDescription: "a cloud lists a machine whose name does not exist",
      entries: [("a.example", nil), ("provider=aws tag_key=dkron", error("b.example"))], conclusion: .failed),
  ]

  /// Returns a loop whose first entry leads to this node, and whose second entry is a missing name.
  private func startedLoop(_ configuration: RetryJoinConfiguration = RetryJoinConfiguration()) -> TestLoop {
    var loop = TestLoop.started(["a.example", "b.example"], configuration)
    loop.answer(0, [.host(1)])
    return loop
  }

  private static let savedPeer = Seed.host(2, port: 8946)

  /// Returns such a loop that dials a saved peer, because the name is missing.
  private func loopWithSavedPeer() -> TestLoop {
    var loop = startedLoop()
    loop.send(
      .lookupFinished(1, EntryReport(entry: "", found: 0, error: Self.error("b.example"))), answersSavedPeers: false)
    loop.send(.savedPeers([Self.savedPeer]))
    loop.fire(.gather)
    return loop
  }

  @Test("A missing name counts as no node if another entry leads to this node", arguments: examples)
  func conclusion(_ example: Example) {
    var loop = TestLoop.started(example.entries.map(\.text))
    for (index, entry) in example.entries.enumerated() {
      if let error = entry.error { loop.fail(index, error) } else { loop.answer(index, [.host(1)]) }
    }
    #expect(loop.reports.map(\.conclusion) == [example.conclusion])
  }

  @Test("The error of a real lookup is recognized, and the log names the missing name")
  func lookup() async throws {
    let session = DiscoverySession(registry: ProviderRegistry([]), context: .test(resolver: ScriptedResolver()))
    let report = await EntrySource(try JoinEntry.parse("b.example"), session: session).lookUp(demand: nil) { _ in }
    var loop = startedLoop()
    loop.send(.lookupFinished(1, report))
    let attempt = try #require(loop.reports.first)
    #expect(attempt.conclusion == .alone)
    #expect(attempt.entries.last?.failure?.isMissingName == true)
  }

  @Test("With a missing name, a node is alone and does not give up, unless it makes only one attempt")
  func limits() {
    var loop = startedLoop(RetryJoinConfiguration(maxAttempts: 1))
    loop.fail(1, Self.error("b.example"))
    #expect(loop.phase == .alone)
    #expect(loop.exhaustion == nil)
    var oneShot = startedLoop(.oneShot())
    oneShot.fail(1, Self.error("b.example"))
    #expect(oneShot.phase == .exhausted)
  }

  @Test("A node is not alone if a saved peer rejects it")
  func rejection() {
    var loop = loopWithSavedPeer()
    loop.finish([Self.savedPeer], .otherCluster(reason: "unknown encryption key"))
    #expect(loop.phase == .waiting)
  }

  @Test("Saved peers are dialed, but the node is alone if none accepts it", arguments: [true, false])
  func savedPeers(answerInTime: Bool) {
    var loop = loopWithSavedPeer()
    #expect(loop.dials == [[Self.savedPeer]])
    #expect(loop.reports.isEmpty)
    var other = loop
    other.finish([Self.savedPeer], .joined(name: "b"))
    #expect(other.phase == .joined)
    if !answerInTime { loop.fire(.attemptEnd) }
    loop.finish([Self.savedPeer], .timedOut)
    #expect(loop.phase == .alone)
    #expect(loop.reports.count == 1)
  }

  @Test("A node that has lost its cluster is alone only after an attempt that finds no other name")
  func lostCluster() {
    var loop = startedLoop()
    loop.answer(1, [.host(2)])
    loop.finish([.host(2, port: 8946)], .joined(name: "b"))
    loop.send(.members(live: 1))
    loop.send(.members(live: 0))
    loop.fire(.isolation)
    #expect(loop.phase == .attempting)
    loop.answer(0, [.host(1)])
    var other = loop
    other.answer(1, [.host(2)])
    other.finish([.host(2, port: 8946)], .timedOut)
    #expect(other.phase == .waiting)
    loop.fail(1, Self.error("b.example"))
    #expect(loop.phase == .alone)
  }
}
