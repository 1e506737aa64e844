import JoinMembership
import Logging
import Synchronization

/// Reads and writes the peers file of the retry loop.
final class PeersFileStore: Sendable {
  private typealias Save = (memory: ClusterMemory, time: Int64)

  let file: PeersFile
  private let logger: Logger
  /// The last message about reading the file. Its repeats are logged at debug level until the file is written.
  private let lastMessage = Mutex("")
  private let saves: (stream: AsyncStream<Save>, continuation: AsyncStream<Save>.Continuation) =
    AsyncStream.makeStream(bufferingPolicy: .bufferingNewest(1))

  init(file: PeersFile, logger: Logger) {
    self.file = file
    self.logger = logger
  }

  /// Reads the memory at the start, and logs if all of it is lost.
  func recall() -> ClusterMemory {
    let content: PeersFile.Content = file.load()
    if let reason = content.objection, content.memory == ClusterMemory(), !Task.isCancelled { logIgnored(reason) }
    return content.memory
  }

  /// Reads the file, and logs whether its addresses are used.
  func read() -> PeersFile.Content {
    let content: PeersFile.Content = file.load()
    if Task.isCancelled { return content }
    if let reason = content.objection {
      logIgnored(reason)
    } else if !content.seeds.isEmpty {
      log("dialing saved peers file=\(file.path) count=\(content.seeds.count) | the entries have brought no member")
    }
    return content
  }

  private func logIgnored(_ reason: String) { log("saved peers ignored file=\(file.path) | \(reason)") }

  private func log(_ message: String) {
    let isNew = lastMessage.withLock { last in
      defer { last = message }
      return last != message
    }
    logger.log(level: isNew ? .info : .debug, "\(message)")
  }

  /// Lets `run` write the memory, whose clock shows `time`.
  func save(_ memory: ClusterMemory, at time: Int64) { saves.continuation.yield((memory, time)) }

  /// Writes the file until the task is cancelled. It blocks the thread.
  func run() async {
    var hasWarned: Bool = false
    for await (memory, time) in saves.stream {
      do {
        try file.store(memory, at: time)
        hasWarned = false
        lastMessage.withLock { $0 = "" }
      } catch {
        if !hasWarned { logger.warning("cannot write \(file.path): \(error); make data-dir writable") }
        hasWarned = true
      }
    }
  }
}
