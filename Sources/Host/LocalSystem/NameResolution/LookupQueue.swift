/// Decides which names get the threads of the system's resolver.
///
/// A name without an answer holds its thread for many seconds. So one entry gets only a fifth of the threads, or eight,
/// and the last fifth is for entries that have none.
struct LookupQueue<Caller> {
  private let threadCount: Int
  /// Those who wait for an answer, in the order of their arrival.
  private var callers: [(id: Int, name: String, entry: Int?, caller: Caller)] = []
  /// The names that have a thread, with the entry for which they got it. That outlasts a caller who gives up.
  private var running: [String: Int?] = [:]

  init(threadCount: Int) {
    self.threadCount = threadCount
  }

  /// The number of callers that wait for an answer.
  var count: Int { callers.count }

  /// Adds a caller. Without an entry, it counts as one of its own.
  mutating func add(_ caller: Caller, id: Int, name: String, entry: Int?) {
    callers.append((id, name, entry, caller))
  }

  /// Removes a caller that gives up; nil if it has its answer.
  mutating func remove(id: Int) -> Caller? {
    callers.firstIndex { $0.id == id }.map { callers.remove(at: $0).caller }
  }

  /// Returns a name that gets a thread now. The entry with the fewest threads comes first.
  mutating func start() -> String? {
    let (free, fifth) = (threadCount - running.count, max(1, threadCount / 5))
    var held: [Int?: Int] = [:]
    for case let entry? in running.values { held[entry, default: 0] += 1 }
    var limit: Int = free > fifth ? max(8, fifth) : min(1, free)
    var next: (name: String, entry: Int?)?
    for caller in callers where limit > 0 && held[caller.entry, default: 0] < limit && running[caller.name] == nil {
      (next, limit) = ((caller.name, caller.entry), held[caller.entry, default: 0])
    }
    if let next { running.updateValue(next.entry, forKey: next.name) }
    return next?.name
  }

  /// Frees the thread of a name, and returns all who wait for its answer.
  mutating func finish(_ name: String) -> [Caller] {
    running[name] = nil
    defer { callers.removeAll { $0.name == name } }
    return callers.filter { $0.name == name }.map(\.caller)
  }
}

extension LookupQueue: Sendable where Caller: Sendable {}
