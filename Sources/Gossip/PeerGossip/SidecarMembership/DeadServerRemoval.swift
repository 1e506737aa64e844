package import JoinMembership
package import JoinPrimitives

/// The removal of dead servers, as a value: `step` takes an event and the time, and returns the next action.
///
/// A tick begins a round, which ends when there is no action, or one that only logs. Only the few nodes with a slot in
/// the `LookupBudget` have rounds.
package struct DeadServerRemoval: Sendable {
  package enum Event: Sendable {
    /// A second has passed. There is no evidence while the program cannot be read.
    case tick(DeadServers.Evidence?)
    /// The server beside this sidecar has joined a cluster with these voters, under a name that was never one of them.
    case joinedAsNewServer(name: String, voters: Set<String>)
    /// All addresses that the entries find.
    case found(Set<HostPort>)
    /// The present members, with the answers of the servers.
    case asked(DeadServers.Evidence?)
    case removed(DeadServers.Server)
    /// The last action has failed.
    case failed(Explanation)
  }

  package enum Action: Sendable, Equatable {
    case lookUp
    /// Ask the servers for their voters, and read the program again, since the lookup may have taken long.
    case ask(ServerGroup)
    case remove(DeadServers.Server)
    case reportRemoval(DeadServers.Server, hasCheckedVotes: Bool)
    case reportKept([String], Explanation)
  }

  /// The first wait between two lookups, and the pause after a removal.
  private static let shortestWait: Duration = .seconds(5)
  /// Each lookup without a removal doubles the wait, up to this time.
  private static let longestWait: Duration = .seconds(60)
  /// The time in which a cloud usually drops a dead machine.
  private static let listingTime: Duration = .seconds(900)
  /// The longest wait after that time, on the nodes that only stand in for the first.
  private static let longestStandbyWait: Duration = .seconds(300)

  private var servers: DeadServers
  private var lastOverdue: Set<DeadServers.Server> = []
  /// The end of the pause after a removal.
  private var pauseEnd: Duration = .zero
  /// Since when only a lookup is missing. That begins at the same time on all nodes.
  private var readySince: Duration?
  private var nextLookup: Duration = .zero
  private var wait: Duration = shortestWait
  /// What the lookup of this round has found.
  private var found: Set<HostPort> = []
  private var lastReport: Action?

  /// - Parameter delay: how long a server must have been dead.
  package init(delay: Duration) {
    servers = DeadServers(delay: delay)
  }

  /// What has last kept the overdue servers.
  var objection: Explanation? {
    if case .reportKept(_, let objection) = lastReport { objection } else { nil }
  }

  package mutating func step(_ event: Event, now: Duration) -> Action? {
    do {
      return try action(after: event, now)
    } catch {
      if case .tick = event { return report(error, now) }
      endRound(now)
      return report(error, now)
    }
  }

  private mutating func action(after event: Event, _ now: Duration) throws(Explanation) -> Action? {
    switch event {
    case .tick(let evidence):
      servers.update(evidence, at: now)
      return try beginRound(now)
    case .joinedAsNewServer(let name, let voters):
      servers.replacements.noteOwnArrival(as: name, among: voters, at: now)
      return nil
    case .found(let addresses):
      found = addresses
      if try servers.choose(at: now, found: found) != nil, let group = servers.leadership?.servers {
        return .ask(group)
      }
    case .asked(let evidence):
      servers.update(evidence, at: now)
      if let server = try servers.choose(at: now, found: found) { return .remove(server) }
    case .removed(let server):
      servers.noteRemoval(of: server)
      pauseEnd = now + Self.shortestWait
      wait = Self.shortestWait
      endRound(now)
      return .reportRemoval(server, hasCheckedVotes: servers.leadership?.isChecked == true)
    case .failed(let objection): throw objection
    }
    endRound(now)
    return nil
  }

  private mutating func beginRound(_ now: Duration) throws(Explanation) -> Action? {
    var since: Duration = readySince.take() ?? now
    let overdue = Set(servers.overdue(at: now))
    // A server that stays listed must not delay the removal of the next.
    if !overdue.isSubset(of: exchange(&lastOverdue, with: overdue)) {
      wait = Self.shortestWait
      nextLookup = now
      since = now
    }
    if overdue.isEmpty { lastReport = nil }
    guard !overdue.isEmpty, now >= pauseEnd, let slot = servers.slot else { return nil }
    _ = try servers.candidates(at: now)
    readySince = since
    return now >= max(nextLookup, since + slot.delay) ? .lookUp : nil
  }

  private mutating func endRound(_ now: Duration) {
    found = []
    nextLookup = now + wait
    let standsBy: Bool = servers.slot?.isFirst != true && now - (readySince ?? now) >= Self.listingTime
    wait = min(wait * 2, standsBy ? Self.longestStandbyWait : Self.longestWait)
  }

  /// Returns nil if it would repeat the last report.
  private mutating func report(_ objection: Explanation, _ now: Duration) -> Action? {
    let report: Action = .reportKept(servers.overdue(at: now).map(\.name), objection)
    return exchange(&lastReport, with: report) == report ? nil : report
  }
}
