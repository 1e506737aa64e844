import Dispatch
import JoinDiscovery
import JoinTestKit
import LocalSystem

/// Files whose reads hang until `close()`, like a FIFO without a writer.
final class HangingFiles: FileSystem {
  /// The paths of all reads so far.
  let startedReads = AwaitableValue<[String]>([])
  private let closed = DispatchSemaphore(value: 0)

  func read(_ path: String, limit: Int) throws(FileError) -> [UInt8] {
    startedReads.change { $0.append(path) }
    closed.wait()
    // Wake the next waiting read.
    closed.signal()
    throw FileError(path: path, reason: .notFound)
  }

  /// Waits until this many reads have started.
  func waitForReads(_ count: Int) async throws {
    try await startedReads.waitUntil { $0.count >= count }
  }

  /// Ends all reads.
  func close() { closed.signal() }
}
