import AgentAPI
import Dispatch
import Glibc
import LocalSystem
import NIOCore
import NIOPosix
import Synchronization

/// Takes the descriptors and threads that the program always needs, before anything else can.
///
/// Dispatch and SwiftNIO trap or hang if they do not get theirs. Afterwards, a shortage only affects single pieces of
/// work. These are settings of the whole process, so the libraries make none of them.
enum Runtime {
  private struct Exit {
    let fail: @Sendable (CommandFailure) -> Never
  }

  /// The minimum numbers of file descriptors and threads that an agent needs. docs/limits.md states them.
  private static let minimum: (descriptors: Int, threads: Int) = (32, 20)
  /// The program has no use for more descriptors.
  private static let descriptorLimit: Int = 65536

  /// The thread that writes the log of the agent.
  static let logThread = ThreadPool(limit: 1)
  /// Nil except during `start`.
  private static let startExit = Mutex<Exit?>(nil)

  /// Prepares the process. If it lacks something, calls `fail`, which ends it.
  static func start(isAgent: Bool, fail: @escaping @Sendable (CommandFailure) -> Never) {
    ProcessLimits.raiseDescriptors(to: descriptorLimit)
    // The standard streams are open already.
    if !ProcessLimits.hasFreeDescriptors(minimum.descriptors - 3) {
      fail(failure(.descriptors, limit: ProcessLimits.descriptors, minimum: minimum.descriptors))
    }
    if isAgent, ProcessLimits.threads < minimum.threads {
      fail(failure(.threads, limit: ProcessLimits.threads, minimum: minimum.threads))
    }
    // SwiftNIO traps if it gets no thread, so each refusal from here on ends the process in `noteRefusedThread`.
    startExit.withLock { $0 = Exit(fail: fail) }
    defer { startExit.withLock { $0 = nil } }
    let loopCount: Int = isAgent ? 2 : 1
    NIOSingletons.groupLoopCountSuggestion = loopCount
    _ = MultiThreadedEventLoopGroup.singleton
    // Serial queues come first, because the other queues use them: one thread is for signals and the main actor, and
    // one for the name lookups of each event loop.
    let serial = DispatchQueue(label: "dkron")
    try? DispatchThreads.reserve(1 + loopCount, for: serial)
    // The first timer starts the thread of all timers, which never ends.
    serial.asyncAfter(deadline: .now() + 1) {}
    serial.sync {}
    // Tasks have the priority of the main task, or the default if an event loop has started them.
    for quality in [DispatchQoS.QoSClass.userInitiated, .default] {
      try? DispatchThreads.reserve(1, for: .global(qos: quality))
    }
    try? BlockingExecutor.shared.threads.reserve(1)
    try? DetachedFileSystem.local.threads.reserve(1)
    if isAgent { try? logThread.reserve(1) }
  }

  /// Ends the process if it is still starting.
  static func noteRefusedThread() {
    startExit.withLock { $0 }?.fail(failure(.threads, limit: ProcessLimits.threads, minimum: minimum.threads))
  }

  private static func failure(_ shortage: Shortage, limit: Int, minimum: Int) -> CommandFailure {
    let need: String = limit < minimum ? " from \(limit) to at least \(minimum)" : ", or end what else uses it"
    return CommandFailure(.temporary, "cannot start: \(shortage.cause); \(shortage.remedy)\(need)")
  }
}
