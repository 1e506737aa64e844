internal import Synchronization

/// Runs the blocking lookups of one kind, in the order that a `LookupQueue` decides.
final class ResolverThreads: Sendable {
  typealias Answer = SystemResolver.Answer

  /// The maximum number of callers that wait for an answer.
  private static let callerLimit: Int = 4096

  private let lookup: @Sendable (String) -> Answer
  private let queue: Mutex<LookupQueue<CheckedContinuation<Answer, Never>>>
  private let lastID: Atomic<Int> = Atomic(0)

  init(count: Int, lookup: @escaping @Sendable (String) -> Answer) {
    self.lookup = lookup
    queue = Mutex(LookupQueue(threadCount: count))
  }

  /// Returns the answer of the running lookup of this name, or of a new one.
  func answer(for name: String) async -> Answer {
    let id: Int = lastID.wrappingAdd(1, ordering: .relaxed).newValue
    return await withTaskCancellationHandler {
      await withCheckedContinuation { caller in
        let refusal: NameResolutionError.Reason? = queue.withLock { queue in
          if Task.isCancelled { return .cancelled }
          if queue.count >= Self.callerLimit { return .busy }
          queue.add(caller, id: id, name: name, entry: HostLookup.entry)
          return nil
        }
        if let refusal { caller.resume(returning: .failure(refusal)) } else { startLookups() }
      }
    } onCancel: {
      queue.withLock { $0.remove(id: id) }?.resume(returning: .failure(.cancelled))
    }
  }

  private func startLookups() {
    while let name = queue.withLock({ $0.start() }) {
      do throws(Shortage) {
        try DetachedThread.start { [self] in
          finish(name, with: lookup(name))
          startLookups()
        }
      } catch {
        finish(name, with: .failure(.shortage(error)))
      }
    }
  }

  private func finish(_ name: String, with answer: Answer) {
    for caller in queue.withLock({ $0.finish(name) }) { caller.resume(returning: answer) }
  }
}
