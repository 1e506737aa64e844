import JoinDiscovery
import JoinPrimitives
import JoinTestKit
import LocalSystem
import Testing

@Suite("Lookups that read a hanging file", .realTime)
struct HangingFileTests {
  private let clock = ManualClock()
  private let files = HangingFiles()

  private func lookUp(_ options: String) async throws -> EntryReport {
    let context = DiscoveryContext.test(clock: clock, files: files, environment: ["TIMEOUT": "3s"])
    let entry = try JoinEntry.parse("provider=basic \(options)", using: .test)
    return await DiscoverySession(registry: .test, context: context).lookUp(entry) { _ in }
  }

  // Without the option timeout, the deadline is the provider's default of 60 seconds.
  @Test(
    "A lookup fails at the deadline of its entry, and the error names the file",
    arguments: [("timeout=2s", Duration.seconds(2)), ("timeout=@env:TIMEOUT", .seconds(3)), ("", .seconds(60))])
  func deadlines(option: String, timeout: Duration) async throws {
    defer { files.close() }
    async let lookup = lookUp("token=@file:/run/fifo \(option)")
    try await files.waitForReads(1)
    #expect(try await clock.nextSleep() == timeout)
    clock.advance(by: timeout)
    let error = try await lookup.error
    #expect(error?.code == .timedOut)
    #expect(error?.message == "timed out after \(GoDuration.format(timeout)) while waiting for the file /run/fifo")
  }

  // Swift's cooperative thread pool has one thread for each core. Reads that blocked them would stop all other tasks.
  @Test("More lookups than the executor has threads can wait for hanging files, and other work continues")
  func cooperativePool() async throws {
    defer { files.close() }
    let count = 300
    try await withThrowingTaskGroup(of: Void.self) { group in
      for number in 1...count { group.addTask { _ = try await lookUp("token=@file:/run/\(number)") } }
      try await withDeadline(.seconds(60), for: "all reads to start") { [files] in
        try await files.waitForReads(count)
        await BlockingExecutor.run {}
      }
      group.cancelAll()
      try await group.waitForAll()
    }
  }
}
