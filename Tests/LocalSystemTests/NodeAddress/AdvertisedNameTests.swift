import JoinPrimitives
import JoinTestKit
import Testing

@testable import LocalSystem

@Suite("Following the host name in advertise-addr")
struct AdvertisedNameTests {
  /// Gives one answer after the other, and then repeats the last. An empty answer is a failure.
  private final class ChangingResolver: NameResolver {
    let answers: [String]
    let count = AwaitableValue(0)

    init(_ answers: [String]) {
      self.answers = answers
    }

    func addresses(
      of name: String, family: IPAddress.Family?, timeout: Duration
    ) async throws(NameResolutionError) -> [IPAddress] {
      let index = count.change { exchange(&$0, with: $0 + 1) }
      let all = answers[min(index, answers.count - 1)].split(separator: " ").compactMap { IPAddress(String($0)) }
      let found = all.filter { $0.family == family ?? $0.family }
      if found.isEmpty { throw NameResolutionError(name: name, reason: .timedOut) }
      return found
    }
  }

  private let clock = ManualClock()

  /// Returns the first reports for a node whose settings were resolved to `resolved`, and the pauses before them.
  private func follow(
    _ settings: AddressSettings = AddressSettings(bind: "0.0.0.0", advertise: "me:1"),
    from resolved: AddressSettings = AddressSettings(bind: "0.0.0.0", advertise: "192.0.2.1:1"),
    by resolver: ChangingResolver, reports count: Int = 1
  ) async throws -> (reports: [AddressSettings?], pauses: [Duration]) {
    let found = AdvertisedName(in: settings, resolver: resolver, clock: clock) { [] }
    let name = try #require(found)
    let addresses = try NodeAddresses(resolved, interfaces: [], seeds: KnownSeeds(literals: []))
    let reports = AwaitableValue<[AddressSettings?]>([])
    async let _: Void = name.follow {
      addresses
    } report: { change in
      reports.change { $0.append(change?.new) }
    }
    var pauses: [Duration] = []
    while true {
      let pause = try await clock.nextSleep()
      if reports.current.count == count { return (reports.current, pauses) }
      pauses.append(pause)
      clock.advance(by: pause)
    }
  }

  @Test(
    "The address changes only if two answers in a row have another usable one in its place",
    arguments: [
      (["192.0.2.2"], "192.0.2.2:1"), (["192.0.2.2", "192.0.2.3 192.0.2.2"], "192.0.2.3:1"),
      (["127.0.1.1 192.0.2.2"], "192.0.2.2:1"), (["192.0.2.2 192.0.2.1"], nil), ([""], nil), (["2001:db8::1"], nil),
      (["192.0.2.2", "192.0.2.1"], nil), (["192.0.2.2", ""], nil), (["0.0.0.0"], nil), (["127.0.1.1"], nil),
    ] as [([String], String?)])
  func answers(_ answers: [String], expected: String?) async throws {
    let reports = try await follow(by: ChangingResolver(answers)).reports
    #expect(reports == [expected.map { AddressSettings(bind: "0.0.0.0", advertise: $0) }])
  }

  @Test("The pauses between lookups double up to 30 seconds, also if they fail", arguments: ["192.0.2.1", ""])
  func pauses(_ answer: String) async throws {
    let resolver = ChangingResolver([answer])
    let pauses = try await follow(by: resolver, reports: 6).pauses
    #expect(pauses == [3, 6, 12, 24, 30, 30].map { .seconds($0) })
    #expect(resolver.count.current == 6)
  }

  @Test(
    "An address of this machine comes first, and a name in bind-addr moves along only if it has that address",
    arguments: [("127.0.0.3", "127.0.0.3:2"), ("127.0.0.4", "127.0.0.2:2"), ("", nil)] as [(String, String?)])
  func bindName(_ answer: String, bind: String?) async throws {
    let reports = try await follow(
      AddressSettings(bind: "alias:2", advertise: "me"),
      from: AddressSettings(bind: "127.0.0.2:2", advertise: "127.0.0.2"),
      by: ChangingResolver(["127.0.0.3", "192.0.2.2 127.0.0.3", answer])
    ).reports
    #expect(reports == [bind.map { AddressSettings(bind: $0, advertise: "127.0.0.3") }])
  }

  @Test("Without a host name, there is nothing to follow", arguments: [nil, "192.0.2.1:1", "{{ GetPrivateIP }}"])
  func noName(_ advertise: String?) {
    let settings = AddressSettings(bind: "me", advertise: advertise)
    #expect(AdvertisedName(in: settings, resolver: ScriptedResolver(), clock: clock) == nil)
  }
}
