import JoinDiscovery
import JoinPrimitives
import JoinTestKit
import LocalSystem
import Testing

@Suite("Joint and separate lookups of IPv4 and IPv6 addresses")
struct NameLookupTests {
  /// A resolver with one answer for lookups of both address families, and one for each family. The name server
  /// returns IPv4 addresses as A records, and IPv6 addresses as AAAA records.
  struct Answers: NameResolver, CustomTestStringConvertible {
    typealias Answer = ScriptedResolver.Answer

    let testDescription: String
    let both: Answer
    let v4: Answer
    let v6: Answer

    init(_ description: String, both: Answer, v4: Answer, v6: Answer) {
      testDescription = description
      (self.both, self.v4, self.v6) = (both, v4, v6)
    }

    func addresses(
      of name: String, family: IPAddress.Family?, timeout: Duration
    ) async throws(NameResolutionError) -> [IPAddress] {
      let answer =
        switch family {
        case nil: both
        case .v4: v4
        case .v6: v6
        }
      return try await ScriptedResolver([name: answer]).addresses(of: name, family: family, timeout: timeout)
    }
  }

  private static let v4 = Answers.Answer.addresses(["10.9.0.2"].compactMap { IPAddress($0) })
  private static let v6 = Answers.Answer.addresses(["fd09::2"].compactMap { IPAddress($0) })
  private static let serverFailure = Answers.Answer.failure(.failed("server failure"))

  /// How long to wait for the joint lookup of both address families. If it has neither returned addresses nor failed
  /// with `notFound` by then, each family is also looked up separately.
  private let separateLookupDelay = Duration.milliseconds(250)
  /// How long the session waits for the other family once it has addresses.
  private let moreAddressesDelay = Duration.milliseconds(500)
  private let clock = ManualClock()

  private func lookUp(_ answers: Answers, endpoints: AwaitableValue<[String]>) async throws -> EntryReport {
    let context = DiscoveryContext.test(clock: clock, resolver: answers)
    return await DiscoverySession(registry: .test, context: context).lookUp(try JoinEntry.parse("db.example")) {
      page in endpoints.change { $0 += page.seeds.map(\.endpoint.description) }
    }
  }

  @Test(
    "If the name server answers for one address family only, its addresses are reported before the lookup ends",
    arguments: [
      (Answers("AAAA dropped", both: .hangs, v4: v4, v6: .hangs), "10.9.0.2"),
      (Answers("A dropped", both: .hangs, v4: .hangs, v6: v6), "fd09::2"),
      (Answers("AAAA dropped, SERVFAIL for both together", both: serverFailure, v4: v4, v6: .hangs), "10.9.0.2"),
    ])
  func ignoredQueries(answers: Answers, address: String) async throws {
    let endpoints = AwaitableValue<[String]>([])
    async let lookup = lookUp(answers, endpoints: endpoints)
    try await clock.wake(sleepers: 2, after: separateLookupDelay)
    try await endpoints.waitUntil { $0 == [address] }
    try await clock.wake(sleepers: 1, after: moreAddressesDelay)
    let report = try await lookup
    #expect(report.summary == "1 found")
    #expect(report.elapsed == separateLookupDelay + moreAddressesDelay)
  }

  @Test(
    "If the lookup of both families together fails, the answers for each family are used",
    arguments: [
      (Answers("no A", both: serverFailure, v4: .failure(.notFound), v6: v6), "1 found"),
      (Answers("SERVFAIL for AAAA", both: serverFailure, v4: v4, v6: serverFailure), "1 found"),
      (Answers("A and AAAA", both: serverFailure, v4: v4, v6: v6), "2 found"),
      (
        Answers("SERVFAIL for A, no AAAA", both: serverFailure, v4: serverFailure, v6: .failure(.notFound)),
        "failed: server failure"
      ),
    ])
  func separateAnswers(answers: Answers, summary: String) async throws {
    async let lookup = lookUp(answers, endpoints: AwaitableValue([]))
    try await clock.wake(sleepers: 2, after: separateLookupDelay)
    let report = try await lookup
    #expect(report.summary == summary)
    #expect(report.elapsed == separateLookupDelay)
  }

  @Test(
    "If the name server answers at once, the families are not looked up separately",
    arguments: [
      (Answers("one host", both: v4, v4: v4, v6: v6), "1 found"),
      (Answers("no such name", both: .failure(.notFound), v4: v4, v6: v6), "failed: no address record"),
    ])
  func immediateAnswer(answers: Answers, summary: String) async throws {
    let report = try await lookUp(answers, endpoints: AwaitableValue([]))
    #expect(report.summary.hasPrefix(summary))
    #expect(report.elapsed == .zero)
    #expect(clock.sleeperCount == 0)
  }
}

extension ManualClock {
  /// Waits until `count` tasks sleep for `delay`, and then advances the time by it.
  func wake(sleepers count: Int, after delay: Duration) async throws {
    for _ in 0..<count {
      while try await nextSleep() != delay {}
    }
    advance(by: delay)
  }
}
