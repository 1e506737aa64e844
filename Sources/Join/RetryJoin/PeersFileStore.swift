import FoundationEssentials
import JoinMembership
import JoinPrimitives
import LocalSystem
import Logging
import Synchronization

/// Reads and writes the peers file of the retry loop.
final class PeersFileStore: Sendable {
  private typealias Save = (memory: ClusterMemory, time: Int64)

  private struct State {
    /// Why the file could not be read at startup, the remedy, and the time of the failure in seconds since 1970.
    var readFailure: (cause: String, remedy: String, time: Int64)?
    var writeFailure: Finding?
    var isReadable: Bool = true
    /// The path of a file that was written under an earlier host name. That file is removed after the first successful
    /// write.
    var formerPath: String?
  }

  /// The minimum number of seconds for which an unreadable file is reported as a problem. The file is often overwritten
  /// at once, so the loss of its content would otherwise go unnoticed.
  private static let noticeTime: Int64 = 60

  let file: PeersFile
  private let state: Mutex<State> = Mutex(State())
  private let logger: Logger
  /// The fields of the last log line about reading the file. The line is not repeated until the file is written.
  private let lastLogged: Mutex<Logger.Metadata> = Mutex([:])
  private let saves: (stream: AsyncStream<Save>, continuation: AsyncStream<Save>.Continuation) =
    AsyncStream.makeStream(bufferingPolicy: .bufferingNewest(1))

  init(file: PeersFile, logger: Logger) {
    self.file = file
    self.logger = logger
  }

  var fault: Finding? {
    let state: State = state.withLock { $0 }
    if let failure = state.writeFailure { return failure }
    guard let failure = state.readFailure, !state.isReadable || file.now - failure.time < Self.noticeTime else {
      return nil
    }
    return Finding(
      .peersFile, "\(failure.cause); this node has started without its saved peers and its memory of other clusters",
      remedy: state.isReadable ? "nothing more is needed" : failure.remedy)
  }

  private var shownPath: String { file.path.escapingControls }

  /// Returns the remedy for a file that cannot be read. If `error` is nil, the bytes could be read, but the content is
  /// unusable.
  private static func remedy(for error: FileError?) -> String {
    guard let error else { return "delete it" }
    return switch error.reason {
    case .denied: "give the folder and its files to \(ProcessUser.name)"
    case .nameTooLong: "use a shorter node-name or data-dir"
    default: error.remedy(or: "delete it")
    }
  }

  /// Reads what the node remembers at startup. Logs the reason if a file exists but none of its content can be used.
  func recall() -> ClusterMemory {
    let content: PeersFile.Content = file.load()
    if let reason = content.objection, content.memory == ClusterMemory(), !Task.isCancelled { logIgnored(reason) }
    state.withLock { state in
      state.formerPath = content.formerPath
      state.isReadable = !content.isUnreadable
      guard content.isUnreadable else { return }
      let cause = content.fileError?.description ?? "cannot read \(shownPath): \(content.objection ?? "")"
      state.readFailure = (cause, Self.remedy(for: content.fileError), file.now)
    }
    return content.memory
  }

  /// Rereads an unreadable file every 10 s, until the file is repaired, removed or replaced. Each read blocks the
  /// thread.
  func awaitRepair(on clock: some Clock<Duration>) async {
    while !state.withLock({ $0.isReadable }), (try? await clock.sleep(for: .seconds(10))) != nil {
      if !file.load().isUnreadable { state.withLock { $0.isReadable = true } }
    }
  }

  /// Reads the file, and logs whether its addresses are used.
  func read() -> PeersFile.Content {
    let content: PeersFile.Content = file.load()
    if Task.isCancelled { return content }
    if let reason = content.objection {
      logIgnored(reason)
    } else if !content.seeds.isEmpty {
      log("dialing saved peers", ["count": "\(content.seeds.count)"])
    }
    return content
  }

  private func logIgnored(_ reason: String) { log("saved peers ignored", ["cause": "\(reason)"]) }

  private func log(_ event: Logger.Message, _ fields: Logger.Metadata) {
    guard lastLogged.withLock({ exchange(&$0, with: fields) }) != fields else { return }
    logger.info(event, metadata: fields.merging(["file": "\(shownPath)"]) { $1 })
  }

  /// Queues `memory` for `run` to write. `time` is the current time in seconds, on the same scale as the times in
  /// `memory`.
  func save(_ memory: ClusterMemory, at time: Int64) { saves.continuation.yield((memory, time)) }

  /// Makes `run` return after it has finished any pending write.
  func finish() { saves.continuation.finish() }

  /// Writes the memory that `save` queues to the file, until `finish` is called. Each write blocks the thread.
  func run(onFailure: () async -> Void) async {
    for await (memory, time) in saves.stream {
      do {
        try file.store(memory, at: time)
        noteWrite()
      } catch {
        let failure = Finding(.peersFile, "cannot write \(shownPath): \(error)", remedy: error.remedy)
        if state.withLock({ exchange(&$0.writeFailure, with: failure) }) == nil { logger.warning("\(failure.message)") }
        await onFailure()
      }
    }
  }

  private func noteWrite() {
    lastLogged.withLock { $0 = [:] }
    let former: String? = state.withLock { state in
      state.writeFailure = nil
      state.isReadable = true
      return state.formerPath.take()
    }
    if let former { try? FileManager.default.removeItem(atPath: former) }
  }
}
