internal import Dispatch
internal import NIOPosix
internal import Synchronization

/// One read of a file on the thread pool for files.
///
/// A read on a mount that hangs cannot be cancelled, and keeps its thread. So a file has only one read at a time, and a
/// `FilePlace` only two. Further reads wait for their turn. They fail at once if those before them are overdue, or are
/// slow while too many callers already wait.
final class FileRead: Sendable {
  private struct State {
    var place: FilePlace?
    var result: Result<[UInt8], FileError>?
    /// When the read stops counting against its file and place.
    var release: DispatchTime = .distantFuture
  }

  /// The time limit of each read.
  static let limitInSeconds: Int = 5

  private static let readsPerPlace: Int = 2
  /// The number of callers that may wait behind slow reads. Each holds a thread of the `BlockingExecutor`, which other
  /// lookups and the status need too.
  private static let slowCallerLimit: Int = 4
  /// The time after which a read is slow.
  private static let slowTime: DispatchTimeInterval = .milliseconds(500)
  /// The time between two checks whether the task of a caller is cancelled.
  private static let checkInterval: DispatchTimeInterval = .milliseconds(50)
  /// How long a pipe still counts as hanging after its read has timed out. Otherwise, each further reference to it
  /// would wait for the whole time limit again.
  private static let retryDelay: DispatchTimeInterval = .seconds(2 * limitInSeconds)

  private static let threads: NIOThreadPool = {
    let threads = NIOThreadPool(numberOfThreads: 6)
    threads.start()
    return threads
  }()
  /// The reads that wait, run or hang, in the order of their arrival.
  private static let all = Mutex<[FileRead]>([])

  private let path: String
  private let start: DispatchTime = .now()
  private let completion = DispatchGroup()
  private let state = Mutex(State())

  private init(_ path: String) {
    self.path = path
    completion.enter()
  }

  /// Blocks until the file is read. Throws `timedOut` at the time limit, and if the current task is cancelled.
  static func content(of path: String, limit: Int, in files: any FileSystem) throws(FileError) -> [UInt8] {
    let read = FileRead(path)
    let earlier: [FileRead] = all.withLock { all in
      defer { all.append(read) }
      return all
    }
    if read.waitForTurn(after: earlier) {
      threads.submit { _ in read.end(with: Result { () throws(FileError) in try files.read(path, limit: limit) }) }
      while read.result == nil, read.mayWait { read.waitBriefly() }
    } else {
      read.end(with: nil)
    }
    guard let result = read.result else { throw FileError(path: path, reason: .timedOut) }
    return try result.get()
  }

  private var result: Result<[UInt8], FileError>? { state.withLock { $0.result } }
  private var isSlow: Bool { start + Self.slowTime <= .now() }
  private var isOverdue: Bool { start + .seconds(Self.limitInSeconds) <= .now() }
  private var isReleased: Bool { state.withLock { $0.release <= .now() } }
  private var mayWait: Bool { !isOverdue && !Task.isCancelled }

  /// Finding the place takes longer than most reads, so that happens only if a read is slow or meets another one.
  private var place: FilePlace {
    if let place = state.withLock({ $0.place }) { return place }
    let place = FilePlace(of: path)
    state.withLock { $0.place = place }
    return place
  }

  /// Returns false if the read must fail without having begun.
  private func waitForTurn(after earlier: [FileRead]) -> Bool {
    // With all threads hanging, further reads would only pile up in the queue of the pool.
    guard earlier.count(where: { $0.isOverdue && $0.result == nil }) < Self.threads.numberOfThreads else {
      return false
    }
    var ahead: [FileRead] = earlier.filter { !$0.isReleased && $0.place == place }
    while mayWait, !isBlocked(by: ahead.filter(\.isOverdue)) {
      if !isBlocked(by: ahead) { return true }
      let slowCallers: Int = earlier.count { $0.isSlow && !$0.isOverdue && !$0.isReleased }
      if slowCallers >= Self.slowCallerLimit, isBlocked(by: ahead.filter(\.isSlow)) { return false }
      ahead.last { !$0.isOverdue }?.waitBriefly()
      ahead.removeAll(where: \.isReleased)
    }
    return false
  }

  private func isBlocked(by reads: [FileRead]) -> Bool {
    let paths = Set(reads.map(\.path))
    return paths.contains(path) || paths.count >= Self.readsPerPlace
  }

  private func waitBriefly() {
    // The place must be known before the path leads elsewhere, as after a new mount.
    if completion.wait(timeout: .now() + Self.checkInterval) == .timedOut { _ = place }
  }

  private func end(with result: Result<[UInt8], FileError>?) {
    state.withLock { state in
      state.result = result
      state.release = .now()
      if case .failure(let error) = result, error.reason == .timedOut, isOverdue {
        state.release = .now() + Self.retryDelay
      }
    }
    Self.all.withLock { $0.removeAll(where: \.isReleased) }
    completion.leave()
  }
}
