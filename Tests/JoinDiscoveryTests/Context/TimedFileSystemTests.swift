import Foundation
import JoinDiscovery
import JoinTestKit
import LocalSystem
import Testing

// All tests share the threads for files, so only a few reads may hang at the same time.
@Suite("Reading files that may hang", .realTime, .serialized)
struct TimedFileSystemTests {
  private func read(_ path: String, from files: TimedFileSystem) async -> Result<[UInt8], FileError> {
    await BlockingExecutor.run { Result { () throws(FileError) in try files.read(path, limit: 10) } }
  }

  @Test("A file that hangs times out, takes one thread however often it is tried, and is read again once it answers")
  func timeout() async throws {
    let hangingFiles = HangingFiles()
    defer { hangingFiles.close() }
    let files = TimedFileSystem(hangingFiles)
    let timedOut = FileError(path: "/hangs", reason: .timedOut)
    for _ in 1...100 { try #require(await read("/hangs", from: files) == .failure(timedOut)) }
    try await hangingFiles.waitForReads(1)
    #expect(hangingFiles.startedReads.current == ["/hangs"])
    #expect(files.temporaryFailure == timedOut)
    #expect(await read("/key", from: TimedFileSystem(InMemoryFiles(["/key": "k"]))) == .success(Array("k".utf8)))
    hangingFiles.close()
    try await eventually("another read") {
      await read("/hangs", from: files) == .failure(FileError(path: "/hangs", reason: .notFound))
    }
  }

  @Test("Callers of a file that hangs leave threads for other blocking calls", .alone)
  func manyWaitingCallers() async {
    let hangingFiles = HangingFiles()
    defer { hangingFiles.close() }
    let files = TimedFileSystem(hangingFiles)
    await withTaskGroup { group in
      for _ in 1...20 { group.addTask { await read("/crowded", from: files) } }
      for _ in 1...16 { #expect(await group.next() == .failure(FileError(path: "/crowded", reason: .timedOut))) }
      // The other four still wait, and get the answer.
      hangingFiles.close()
      for _ in 1...4 { #expect(await group.next() == .failure(FileError(path: "/crowded", reason: .notFound))) }
    }
  }

  @Test("A cancelled task reads nothing, and does not blame the file")
  func cancellation() async {
    let content = InMemoryFiles(["/cancelled": "k"])
    let files = TimedFileSystem(content)
    let task = Task {
      await suspendUntilCancelled()
      return await read("/cancelled", from: files)
    }
    task.cancel()
    // A lookup cancels its tasks at its deadline, so a cancelled read counts as timed out.
    #expect(await task.value == .failure(FileError(path: "/cancelled", reason: .timedOut)))
    #expect(content.reads.isEmpty && files.temporaryFailure == nil)
  }

  @Test("Many callers read the same file, and a missing one is no temporary failure")
  func manyCallers() async {
    let files = TimedFileSystem(InMemoryFiles(["/shared": "k"]))
    await withDiscardingTaskGroup { group in
      for _ in 1...200 {
        group.addTask { #expect(await read("/shared", from: files) == .success(Array("k".utf8))) }
      }
    }
    #expect(await read("/none", from: files) == .failure(FileError(path: "/none", reason: .notFound)))
    #expect(files.firstPendingPath == nil && files.temporaryFailure == nil)
  }

  @Test("A pipe is read to its end, from a writer that comes later than the reader")
  func pipe() async throws {
    let path = FileManager.default.temporaryDirectory.appending(path: UUID().uuidString).path
    try #require(mkfifo(path, 0o600) == 0)
    defer { unlink(path) }
    async let content = BlockingExecutor.run { try LocalFileSystem().read(path, limit: 10) }
    await BlockingExecutor.run {
      let writer = open(path, O_WRONLY)
      for piece in ["a", "b"] { write(writer, piece, 1) }
      close(writer)
    }
    #expect(try await content == Array("ab".utf8))
  }
}
