import JoinPrimitives
import JoinTestKit
import LocalSystem
import Testing

@testable import JoinDiscovery

@Suite("Reading files that may hang", .realTime)
struct InterruptibleFileSystemTests {
  private let timeoutError = FileError(path: "/fifo", reason: .timedOut)

  @Test("A read ends after its timeout, and the file is not read again while the first read hangs")
  func timeout() async throws {
    let hangingFiles = HangingFiles()
    defer { hangingFiles.close() }
    let files = InterruptibleFileSystem(hangingFiles, timeout: .milliseconds(1))
    #expect(throws: timeoutError) { try files.read("/fifo", limit: 1) }
    try await hangingFiles.waitForReads(1)
    for _ in 1...2 {
      #expect(throws: timeoutError) { try files.read("/fifo", limit: 1) }
    }
    #expect(hangingFiles.startedReads.current == ["/fifo"])
    #expect(files.firstPendingPath == "/fifo")
  }

  @Test("A read without a timeout ends when its task is cancelled")
  func cancellation() async throws {
    let hangingFiles = HangingFiles()
    defer { hangingFiles.close() }
    let files = InterruptibleFileSystem(hangingFiles, timeout: nil)
    let task = Task(executorPreference: BlockingExecutor.shared) { try files.read("/fifo", limit: 1) }
    try await hangingFiles.waitForReads(1)
    task.cancel()
    let result = await task.result
    // A lookup cancels its tasks at its deadline, so a cancelled read counts as timed out.
    #expect(throws: timeoutError) { try result.get() }
  }

  @Test("A file is no longer pending once it was read or is missing")
  func finishedReads() throws {
    let files = InterruptibleFileSystem(InMemoryFiles(["/key": "k"]), timeout: nil)
    #expect(try files.read("/key", limit: 1) == Array("k".utf8))
    #expect(throws: FileError(path: "/none", reason: .notFound)) { try files.read("/none", limit: 1) }
    #expect(files.firstPendingPath == nil)
  }
}
