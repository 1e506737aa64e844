/// The states of all entries. For each `Condition`, the table keeps the set of entries that meet it, so that handling
/// an event need not scan all entries.
struct EntryTable<Instant: InstantProtocol>: Sendable where Instant.Duration == Duration {
  enum Condition: Int, Sendable, CaseIterable {
    case isRunning, isRetry, hasAnswered, hasFailed, hasSeeds, hasUnreadPages
    // The following conditions are false while the entry is being looked up, because that lookup may end the outage.
    case remembersFailure, hasOutageForSentinels, needsRetry

    fileprivate func isMet(by state: EntryState<Instant>) -> Bool {
      switch self {
      case .isRunning: state.isRunning
      case .isRetry: state.isRetry
      case .hasAnswered: state.hasAnswered
      case .hasFailed: state.hasFailed
      case .hasSeeds: state.hasSeeds
      case .hasUnreadPages: state.hasUnreadPages
      case .remembersFailure: !state.isRunning && state.retry.remembersFailure
      case .hasOutageForSentinels: !state.isRunning && state.retry.isForSentinels
      case .needsRetry: !state.isRunning && state.retry.needsPlan
      }
    }
  }

  private(set) var states: [EntryState<Instant>]
  /// The indices of the entries that meet each condition. The array is indexed by the raw value of the condition.
  private var matches: [Set<Int>] = Condition.allCases.map { _ in [] }

  init(_ states: [EntryState<Instant>]) {
    self.states = states
    for index in states.indices { updateMatches(of: index) }
  }

  subscript(index: Int) -> EntryState<Instant> {
    get { states[index] }
    set {
      states[index] = newValue
      updateMatches(of: index)
    }
  }

  func indices(where condition: Condition) -> Set<Int> { matches[condition.rawValue] }

  private mutating func updateMatches(of index: Int) {
    let state = states[index]
    for condition in Condition.allCases {
      if condition.isMet(by: state) {
        matches[condition.rawValue].insert(index)
      } else {
        matches[condition.rawValue].remove(index)
      }
    }
  }
}
