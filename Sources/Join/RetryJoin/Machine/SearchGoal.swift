/// What the lookups and dials are for at the moment. It is all that they know of the loop and of a joined node.
enum SearchGoal: Sendable, Equatable {
  /// The loop is idle or exhausted.
  case nothing
  case attempt
  case betweenAttempts
  /// A joined node looks for the members that it misses. Later checks may reuse its results for `resultLifetime`.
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

/// The seeds that are dialed.
enum WantedSeeds: Sendable, Equatable {
  case none
  /// Also the saved peers.
  case all
  case ofAllEntries
  /// An entry through which no member was joined may know another part of the cluster.
  case ofEntriesWithoutPeer
  case ofEntries(Set<Int>)
}
