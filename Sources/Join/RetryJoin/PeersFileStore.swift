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
  private let names: Mutex<SavedNames> = Mutex(SavedNames())

  init(file: PeersFile, logger: Logger) {
    self.file = file
    self.logger = logger
  }

  /// The names in the file, and those of the members since it was read.
  var savedNames: Set<String> { names.withLock { $0.names(at: file.now) } }

  /// Reads the names of the last run. Call it before the first join, and before the file is written.
  func readNames() {
    if case .peers(_, let saved) = file.load() { names.withLock { $0 = saved } }
  }

  /// Records the names of live members.
  func remember(_ live: some Sequence<String>) { names.withLock { $0.add(live, at: file.now) } }

  /// Returns the saved peers, and logs whether the file is used.
  func read() -> [Seed] {
    switch file.load() {
    case _ where Task.isCancelled: return []
    case .absent: return []
    case .discarded(let reason):
      log("saved peers ignored file=\(file.path) | \(reason)")
      return []
    case .peers(let seeds, let saved):
      // The file may have been too slow at the start.
      names.withLock { if $0.times.isEmpty { $0 = saved } }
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

  /// Writes the live members when they change, and at least every ten minutes. An empty list is not written.
  func write(_ updates: AsyncStream<[HostPort: String]>, on clock: some Clock<Duration>) async {
    // Nil writes the members again, even if they have not changed. The buffer has room for it and one update.
    let (sets, input) = AsyncStream.makeStream(of: [HostPort: String]?.self, bufferingPolicy: .bufferingNewest(2))
    await withDiscardingTaskGroup { group in
      group.addTask {
        for await members in updates { input.yield(members) }
        input.finish()
      }
      group.addTask {
        while (try? await clock.sleep(for: Self.longestInterval)) != nil { input.yield(nil) }
      }
      var members: [HostPort: String] = [:]
      var written: [HostPort: String] = [:]
      var hasWarned = false
      for await update in sets {
        if let update, !update.isEmpty { members = update }
        guard !members.isEmpty, update == nil || members != written else { continue }
        remember(members.values)
        do {
          try file.store(members.keys, names: names.withLock { $0 })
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
