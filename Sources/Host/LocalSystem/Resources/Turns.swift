internal import DequeModule
internal import Synchronization

/// Lets as many tasks work as a share allows. The others wait, in the order of their arrival.
package final class Turns: Sendable {
  /// The right to work, which ends when the object is released.
  package final class Turn: Sendable {
    private let turns: Turns

    fileprivate init(of turns: Turns) {
      self.turns = turns
    }

    deinit { turns.admit { $0.takenCount -= 1 } }
  }

  private struct State {
    var takenCount: Int = 0
    var lastID: Int = 0
    /// A task gets true for its turn, or false if it is cancelled.
    var waiting: Deque<(id: Int, task: CheckedContinuation<Bool, Never>)> = []
  }

  private let share: Share
  private let noun: String?
  private let state = Mutex(State())

  /// Creates the turns for a share. `noun` names the work in errors, in the plural.
  package init(_ share: Share, of noun: String) {
    self.share = share
    self.noun = noun
  }

  /// Creates turns for work that must not overlap. Waiting for these is no shortage.
  package init() {
    (share, noun) = (Share(1...1), nil)
  }

  /// Whether any task has a turn.
  package var isTaken: Bool { state.withLock { $0.takenCount > 0 } }

  /// Waits for a turn. If the task is cancelled meanwhile, as at its deadline, notes a `Shortage` and returns nil.
  package func take() async -> Turn? {
    let limit: Int = share.limit
    let id: Int? = state.withLock { state in
      if state.waiting.isEmpty, state.takenCount < limit {
        state.takenCount += 1
        return nil
      }
      state.lastID += 1
      return state.lastID
    }
    guard let id else { return Turn(of: self) }
    let isAdmitted: Bool = await withTaskCancellationHandler {
      await withCheckedContinuation { task in
        admit { $0.waiting.append((id, task)) }
        if Task.isCancelled { cancel(id) }
      }
    } onCancel: {
      cancel(id)
    }
    if isAdmitted { return Turn(of: self) }
    guard let noun else { return nil }
    Shortage("the limit of \(noun) at a time, \(limit), was reached", remedy: share.remedy).note()
    return nil
  }

  /// Changes the state, and then gives the free turns to waiting tasks.
  private func admit(after change: (inout State) -> Void) {
    let admitted: [CheckedContinuation<Bool, Never>] = state.withLock { state in
      change(&state)
      guard !state.waiting.isEmpty else { return [] }
      let count: Int = min(state.waiting.count, max(0, share.limit - state.takenCount))
      defer { state.waiting.removeFirst(count) }
      state.takenCount += count
      return state.waiting.prefix(count).map(\.task)
    }
    for task in admitted { task.resume(returning: true) }
  }

  private func cancel(_ id: Int) {
    state.withLock { state in
      state.waiting.firstIndex { $0.id == id }.map { state.waiting.remove(at: $0).task }
    }?.resume(returning: false)
  }
}
