import Dispatch
import Synchronization

/// A read of a file on another thread, for which any number of callers wait.
final class PendingRead: Sendable {
  struct Key: Hashable {
    let path: String
    let limit: Int
  }

  let key: Key
  let start: DispatchTime = .now()
  /// The number of callers that wait.
  let callerCount = Atomic<Int>(1)
  /// The seconds after which a file that hangs gets another read, although nothing seems to have changed. Not every
  /// change is visible from outside a mount.
  private let pause: Int
  private let completion = DispatchGroup()
  private let state = Mutex<(result: Result<[UInt8], FileError>?, origin: FileOrigin?)>((nil, nil))

  /// Creates a read with one caller. `earlier` is a read of the same file that still hangs.
  init(_ key: Key, after earlier: PendingRead?) {
    self.key = key
    pause = earlier.map { $0.pause * 4 } ?? 60
    completion.enter()
  }

  /// Nil until the read has ended.
  var result: Result<[UInt8], FileError>? { state.withLock { $0.result } }

  /// Whether the path leads to another file than at the time of `noteOrigin`.
  var isReplaced: Bool {
    guard let old = state.withLock({ $0.origin }), let new = FileOrigin(of: key.path) else { return false }
    return new != old
  }

  /// The mounts on the path; empty before `noteOrigin`.
  var mounts: [Substring] { state.withLock { $0.origin?.mounts ?? [] } }

  /// Whether a caller waits.
  var isAwaited: Bool { callerCount.load(ordering: .relaxed) > 0 }

  /// Whether the read has hung for so long that another one is worth a thread.
  var isDueAgain: Bool { start + .seconds(pause) <= .now() }

  /// Remembers what the path leads to. That takes longer than most reads, so only a slow one does it.
  func noteOrigin() {
    guard state.withLock({ $0.origin == nil }), let origin = FileOrigin(of: key.path) else { return }
    state.withLock { $0.origin = $0.origin ?? origin }
  }

  /// Blocks until the read ends or the deadline passes. Returns whether it has ended.
  func wait(until deadline: DispatchTime) -> Bool { completion.wait(timeout: deadline) == .success }

  func finish(with result: Result<[UInt8], FileError>) {
    state.withLock { $0.result = result }
    completion.leave()
  }
}
