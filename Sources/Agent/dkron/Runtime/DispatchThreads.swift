import Dispatch
import Glibc
import LocalSystem
import Synchronization

/// Provides the threads of Dispatch, which runs Swift's tasks, timers and signal handlers.
///
/// Left alone, Dispatch starts a thread for each core and ends idle ones. If the system then refuses a new one, it
/// blocks the thread that has asked until it gets one (`src/queue.c` of swift-corelibs-libdispatch). That may be an
/// event loop, or the thread of all timers. So its root queues get pools here, whose first threads never end.
///
/// Another executor does not help: timers, signals and the name lookups of SwiftNIO would still run on Dispatch.
enum DispatchThreads {
  /// With a lower limit of threads, lookups need those that are not reserved.
  private static let plenty: Int = 64
  /// The pools by the address of their root queue, and the pool for the queue that `reserve` is waking.
  private static let pools = Mutex<(byQueue: [UInt: ThreadPool], next: (pool: ThreadPool, thread: pthread_t)?)>(
    ([:], nil))

  /// Gives the root queue of `queue` at least `count` threads, and at most two more. Call it before the queue is used.
  static func reserve(_ count: Int, for queue: DispatchQueue) throws(Shortage) {
    let pool = ThreadPool(limit: count + (ProcessLimits.threads < plenty ? 0 : 2))
    try pool.reserve(count)
    pools.withLock { $0.next = (pool, pthread_self()) }
    queue.async {}
    pools.withLock { $0.next = nil }
  }

  /// Returns the pool for the argument of a new thread; nil if that is not a root queue with a pool.
  fileprivate static func pool(for argument: UInt) -> ThreadPool? {
    pools.withLock { pools in
      if pools.next?.thread == pthread_self() { pools.byQueue[argument] = pools.next.take()?.pool }
      return pools.byQueue[argument]
    }
  }
}

private typealias CreateThread = @convention(c) (UInt, UInt, @convention(c) (UInt) -> UInt, UInt) -> CInt

/// The C library's `pthread_create`, or that of a sanitizer, which must see each thread.
private let systemCreateThread: CreateThread = unsafeBitCast(
  dlsym(nil, "__interceptor_pthread_create") ?? dlsym(UnsafeMutableRawPointer(bitPattern: -1), "pthread_create"),
  to: CreateThread.self)

/// Replaces the C library's `pthread_create` in this process; see `DispatchThreads`. The numbers are pointers.
@c(pthread_create)
public func createThread(
  _ thread: UInt, _ attributes: UInt, _ function: @convention(c) (UInt) -> UInt, _ argument: UInt
) -> CInt {
  // Dispatch passes the root queue as the argument, and has no use for the identity of the thread.
  if let pool = DispatchThreads.pool(for: argument), (try? pool.submit { _ = function(argument) }) != nil { return 0 }
  let code: CInt = systemCreateThread(thread, attributes, function, argument)
  if code != 0 { Runtime.noteRefusedThread() }
  return code
}
