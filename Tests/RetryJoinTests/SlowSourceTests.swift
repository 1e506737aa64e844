import Foundation
import JoinDiscovery
import JoinMembership
import JoinPrimitives
import JoinTestKit
import Logging
import Testing

@testable import LocalSystem
@testable import RetryJoin

/// A provider whose service never answers.
private enum SilentProvider: DiscoveryProvider {
  static let declaration = ProviderDeclaration(
    name: "silent", title: "Silent", summary: "Asks a service.", options: [], example: "provider=silent")

  static func discover(
    _ options: ResolvedOptions, in context: DiscoveryContext, report: (SeedPage) async throws(DiscoveryError) -> Void
  ) async throws(DiscoveryError) {
    do {
      _ = try await context.http.send(CloudRequest(url: "https://cloud.example/"))
    } catch {
      throw DiscoveryError(.unreachable, in: "silent", error.message, remedy: "wait")
    }
  }
}

/// A provider that runs a program that does not end.
private enum SleepingProvider: DiscoveryProvider {
  /// An argument of `sleep` that no other process has.
  static let seconds = "\(UInt32.random(in: 1_000_000...UInt32.max))"

  static let declaration = ProviderDeclaration(
    name: "sleep", title: "Sleep", summary: "Runs a program.", options: [], example: "provider=sleep")

  static func discover(
    _ options: ResolvedOptions, in context: DiscoveryContext, report: (SeedPage) async throws(DiscoveryError) -> Void
  ) async throws(DiscoveryError) {
    do {
      let environment = ["PATH": "/usr/bin:/bin"]
      _ = try await context.commands.run(
        Command(
          program: "sleep", arguments: [seconds], environment: environment, timeout: .seconds(600)))
    } catch {
      throw DiscoveryError(.unreachable, in: "sleep", "\(error)", remedy: "wait")
    }
  }

  /// The number of running programs.
  static var processCount: Int {
    let processes = (try? FileManager.default.contentsOfDirectory(atPath: "/proc")) ?? []
    return processes.count { process in
      process.allSatisfy(\.isNumber)
        && (try? String(contentsOfFile: "/proc/\(process)/cmdline", encoding: .utf8))?.contains(seconds) == true
    }
  }
}

@Suite("Sources that never answer", .realTime)
struct SlowSourceTests {
  private let fixture = ServiceFixture()

  @Test("Attempts end in time, no lookup runs twice at the same time, and requests and programs end with the service")
  func slowSources() async throws {
    let requests = AwaitableValue(0)
    let transport = ScriptedTransport { (_) throws(HTTPTransportError) in
      requests.change { $0 += 1 }
      await suspendUntilCancelled()
      requests.change { $0 -= 1 }
      throw HTTPTransportError(.cancelled, "the request was cancelled")
    }
    let (blocked, gate) = (AwaitableValue<[String]>([]), DispatchSemaphore(value: 0))
    let threads = SystemResolver.makeThreads(count: 8) { name, family in
      blocked.change { $0.append("\(name) \(family.map { "\($0)" } ?? "both")") }
      gate.wait()
      return .failure(.notFound)
    }
    let resolver = SystemResolver(clock: fixture.clock, dns: nil, threads: threads)
    let names = (1...12).map { "silent\($0).example" }
    defer { for _ in 0..<100 { gate.signal() } }
    let context = DiscoveryContext.test(
      clock: fixture.clock, resolver: resolver, transport: transport, commands: LocalCommandRunner())
    let session = DiscoverySession(
      registry: ProviderRegistry([SilentProvider.self, SleepingProvider.self]), context: context)
    let sources = try (["provider=silent", "provider=sleep"] + names).map {
      EntrySource(try JoinEntry.parse($0), session: session)
    }
    let service = fixture.service(sources, fixture.membership())
    try await fixture.run(service) { [log = fixture.log, clock = fixture.clock] in
      try await requests.waitUntil { $0 == 1 }
      try await blocked.waitUntil { $0.count == 8 }
      try await eventually("the program runs") { SleepingProvider.processCount == 1 }

      clock.advance(by: .seconds(30))
      // A name without an answer is soon also looked up for IPv4 and IPv6 separately, with eight threads each.
      try await blocked.waitUntil { $0.count == 24 }
      try await log.waitForEntry(containing: "join failed details=attempt=1 ")
      #expect(log.texts(.warning).first == "lookup is slow cause=no answer yet entry=provider=silent")
      clock.advance(by: try #require(service.status.nextAttempt) + .milliseconds(1))
      try await eventually("the second attempt") { service.status.attempt == 2 }
      // The lookups still run in the second attempt, which ends when they time out.
      #expect(requests.current == 1)
      #expect(SleepingProvider.processCount == 1)
      clock.advance(by: .seconds(60) - clock.now.offset)
      try await log.waitForEntry(containing: "join failed details=attempt=2 ")
      #expect(service.status.entries[0].failure?.code == .timedOut)
      #expect(requests.current == 0)
      try await eventually("the program has ended") { SleepingProvider.processCount == 0 }

      clock.advance(by: try #require(service.status.nextAttempt) + .milliseconds(1))
      try await requests.waitUntil { $0 == 1 }
      try await eventually("the program runs again") { SleepingProvider.processCount == 1 }
      #expect(blocked.current.count == 24, "eight threads for each kind of query, and no query twice")
    }
    #expect(requests.current == 0)
    try await eventually("the program has ended") { SleepingProvider.processCount == 0 }
    #expect(Set(blocked.current).count == 24)
  }
}
