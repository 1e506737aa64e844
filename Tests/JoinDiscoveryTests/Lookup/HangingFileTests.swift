import JoinDiscovery
import JoinPrimitives
import JoinTestKit
import LocalSystem
import Testing

@Suite("Time limits of lookups and their files", .realTime)
struct HangingFileTests {
  private let clock = ManualClock()
  private let files = InMemoryFiles()

  private func lookUp(_ entry: String, using registry: ProviderRegistry) async throws -> EntryReport {
    let context = DiscoveryContext.test(clock: clock, files: files, environment: ["TIMEOUT": "3s"])
    return await DiscoverySession(registry: registry, context: context)
      .lookUp(try JoinEntry.parse(entry, using: registry)) { _ in }
  }

  // Without the option timeout, the deadline is the provider's default of 60 seconds.
  @Test(
    "A lookup fails at the deadline of its entry",
    arguments: [("timeout=2s", Duration.seconds(2)), ("timeout=@env:TIMEOUT", .seconds(3)), ("", .seconds(60))])
  func deadlines(option: String, timeout: Duration) async throws {
    async let lookup = lookUp("provider=forgiving \(option)", using: ProviderRegistry([ForgivingProvider.self]))
    #expect(try await clock.nextSleep() == timeout)
    clock.advance(by: timeout)
    #expect(try await lookup.error?.code == .timedOut)
  }

  @Test("A file that times out before the deadline fails the lookup as a timeout, not as a mistake in the entry")
  func timedOutFile() async throws {
    files.fail("/run/slow", .timedOut)
    let error = try await lookUp("provider=basic token=@file:/run/slow", using: .test).error
    #expect(error?.code == .timedOut)
    #expect(error?.message.contains("/run/slow") == true)
  }

  @Test("A provider that takes a file that timed out for missing reports no seeds")
  func ignoredFile() async throws {
    files.fail("/run/optional", .timedOut)
    let report = try await lookUp("provider=forgiving max=1", using: ProviderRegistry([ForgivingProvider.self]))
    #expect(report.found == 0 && report.error?.code == .timedOut)
  }
}

/// A provider that goes on without its file, and never ends after its first page.
private enum ForgivingProvider: DiscoveryProvider {
  static let declaration = ProviderDeclaration(
    name: "forgiving", title: "Forgiving", summary: "Reads a file.", options: [], example: "provider=forgiving")

  static func discover(
    _ options: ResolvedOptions, in context: DiscoveryContext, report: (SeedPage) async throws(DiscoveryError) -> Void
  ) async throws(DiscoveryError) {
    _ = try? context.files.read("/run/optional", limit: 1)
    try await report(SeedPage(seeds: [Seed(.loopbackV4, port: 1)], rowCount: 1))
    await suspendUntilCancelled()
  }
}
