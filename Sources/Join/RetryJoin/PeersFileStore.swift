import JoinPrimitives
import Logging
import Synchronization

/// Reads and writes the peers file of the retry loop.
final class PeersFileStore: Sendable {
  private static let shortestInterval = Duration.seconds(10)
  /// Unchanged members are written again after this time, because the age of the file counts from its last write.
  static let longestInterval = Duration.seconds(600)

  private let file: PeersFile
  private let logger: Logger
  /// The last message about reading the file. Its repeats are logged at debug level until the file is written.
  private let lastMessage = Mutex("")

  init(file: PeersFile, logger: Logger) {
    self.file = file
    self.logger = logger
  }

  /// Returns the saved peers, and logs whether the file is used.
  func read() -> [Seed] {
    switch file.load() {
    case _ where Task.isCancelled: return []
    case .absent: return []
    case .discarded(let reason):
      log("saved peers ignored file=\(file.path) | \(reason)")
      return []
    case .peers(let seeds):
      log("dialing saved peers file=\(file.path) count=\(seeds.count) | an entry cannot be looked up")
      return seeds
    }
  }

  private func log(_ message: String) {
    let isNew = lastMessage.withLock { last in
      defer { last = message }
      return last != message
    }
    logger.log(level: isNew ? .info : .debug, "\(message)")
  }

  /// Writes the addresses of the live members when they change, and at least every ten minutes. An empty set is not
  /// written.
  func write(_ updates: AsyncStream<Set<HostPort>>, on clock: some Clock<Duration>) async {
    // Nil writes the members again, even if they have not changed. The buffer has room for it and one update.
    let (sets, input) = AsyncStream.makeStream(of: Set<HostPort>?.self, bufferingPolicy: .bufferingNewest(2))
    await withDiscardingTaskGroup { group in
      group.addTask {
        for await members in updates { input.yield(members) }
        input.finish()
      }
      group.addTask {
        while (try? await clock.sleep(for: Self.longestInterval)) != nil { input.yield(nil) }
      }
      var members: Set<HostPort> = []
      var written: Set<HostPort> = []
      var hasWarned = false
      for await update in sets {
        if let update, !update.isEmpty { members = update }
        guard !members.isEmpty, update == nil || members != written else { continue }
        do {
          try file.store(members)
          written = members
          hasWarned = false
          lastMessage.withLock { $0 = "" }
        } catch {
          if !hasWarned { logger.warning("cannot write \(file.path): \(error); make data-dir writable") }
          hasWarned = true
        }
        guard (try? await clock.sleep(for: Self.shortestInterval)) != nil else { break }
      }
      group.cancelAll()
    }
  }
}
