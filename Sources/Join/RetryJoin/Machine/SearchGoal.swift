/// The current purpose of the lookups and dials.
///
/// The goal is all that `Search` knows about the state of `RetryLoop` and `JoinedNode`.
enum SearchGoal: Sendable, Equatable {
  /// No seeds are needed, because the loop is idle, exhausted or stopped.
  case nothing
  case attempt
  case betweenAttempts
  /// A joined node is looking for members that it does not know yet. Later checks may reuse the results of the dials
  /// for `resultLifetime`. If that value is nil, the results are not reused.
  case rejoinCheck(resultLifetime: Duration?)
  case betweenChecks

  var isJoined: Bool {
    switch self {
    case .rejoinCheck, .betweenChecks: true
    case .nothing, .attempt, .betweenAttempts: false
    }
  }

  var wantedSeeds: WantedSeeds {
    switch self {
    case .nothing: .none
    case .attempt, .betweenAttempts: .all
    case .rejoinCheck: .ofAllEntries
    case .betweenChecks: .ofEntriesWithoutPeer
    }
  }
}

/// Selects which seeds are dialed, based on where they come from.
enum WantedSeeds: Sendable, Equatable {
  case none
  /// The seeds of all entries, and the saved peers.
  case all
  case ofAllEntries
  /// The seeds of each entry that has not led to a member yet. Such an entry may know another part of the cluster.
  case ofEntriesWithoutPeer
  case ofEntries(Set<Int>)
}
