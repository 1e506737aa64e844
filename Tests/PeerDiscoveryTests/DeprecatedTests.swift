import JoinTestKit
import PeerDiscovery
import Testing

/// The members of a driver that do not matter for joining.
private protocol IdleDriver: MembershipDriver {}

extension IdleDriver {
  var localMember: Member? { nil }
  var events: AsyncStream<MembershipEvent> { AsyncStream { $0.finish() } }
  func run() {}
  func members() -> [Member] { [] }
  func setTags(_ tags: [String: String]) {}
  func leave() {}
}

/// A driver with the method of the first release. Port 1 never answers.
@available(*, deprecated)
private struct BatchDriver: IdleDriver {
  let hasStoppedDialing = AwaitableValue(false)

  func join(_ seeds: [Seed]) -> AsyncStream<SeedOutcome> {
    AsyncStream { outcomes in
      guard seeds[0].port != 1 else { return outcomes.onTermination = { _ in hasStoppedDialing.change { $0 = true } } }
      for seed in seeds { outcomes.yield(SeedOutcome(seed: seed, result: .refused)) }
      outcomes.finish()
    }
  }
}

@available(*, deprecated)
private struct IncompleteDriver: IdleDriver {}

@available(*, deprecated)
private enum IncompleteProvider: DiscoveryProvider {
  static let declaration = ProviderDeclaration(
    name: "incomplete", title: "Incomplete", summary: "Lacks a method.", options: [], example: "provider=incomplete")
}

/// A provider with the method of the first release, which passes on the seeds of another entry of its own.
@available(*, deprecated)
private enum ReferringProvider: DiscoveryProvider {
  static let declaration = ProviderDeclaration(
    name: "referring", title: "Referring", summary: "Follows a referral.", options: [last.spec],
    example: "provider=referring")
  static let last = ProviderOption.flag("last", "Whether this entry has the seed.")

  static func discover(
    _ options: ResolvedOptions, in context: DiscoveryContext, report: (SeedPage) async throws -> Void
  ) async throws(DiscoveryError) {
    let entry = options[last] == true ? "10.0.0.5" : "provider=referring last=true"
    let seeds = await Discovery(providers: [self], logger: context.logger).lookUp([entry]).flatMap(\.seeds)
    try? await report(SeedPage(seeds: seeds))
  }
}

@Suite("Drivers and providers of the first release", .realTime, .timeLimit(.minutes(60)))
struct DeprecatedTests {
  private static func seed(port: UInt16) -> Seed { Seed(ownAddress, port: port) }

  @available(*, deprecated)
  @Test("A batch that hangs does not delay the next one, and its dials end with the join")
  func batches() async throws {
    let driver = BatchDriver()
    let (seeds, input) = AsyncStream.makeStream(of: [Seed].self)
    input.yield([Self.seed(port: 1)])
    input.yield([Self.seed(port: 2)])
    let first = await driver.join(seeds).first { _ in true }
    #expect(first == SeedOutcome(seed: Self.seed(port: 2), result: .refused))
    try await eventually("the dial ends") { driver.hasStoppedDialing.current }
  }

  @available(*, deprecated)
  @Test("A driver with neither form of join fails each seed with the remedy")
  func incompleteDriver() async {
    let results = await IncompleteDriver().join(.list([Self.seed(port: 1)])).reduce([]) { $0 + [$1.result] }
    let reason = "the driver IncompleteDriver cannot join; implement its method join(_ seeds: AsyncStream<[Seed]>)"
    #expect(results == [.failed(reason: reason)])
  }

  @available(*, deprecated)
  @Test("A provider with neither form of discover fails its lookup with the remedy")
  func incompleteProvider() async {
    let discovery = Discovery(providers: [IncompleteProvider.self], logger: LogCapture().logger)
    let error = await discovery.lookUp(["provider=incomplete"]).first?.error
    #expect(error?.code == .configuration && error?.remedy == "implement its method discover(_:in:report:)")
  }

  @available(*, deprecated)
  @Test("A lookup inside a lookup of the same provider is no missing method")
  func nestedLookup() async throws {
    let discovery = Discovery(providers: [ReferringProvider.self], logger: LogCapture().logger)
    #expect(try await discovery.seeds(of: "provider=referring").map { "\($0.endpoint)" } == ["10.0.0.5"])
  }
}
