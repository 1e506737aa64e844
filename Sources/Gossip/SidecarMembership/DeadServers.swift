internal import JoinMembership
internal import JoinPrimitives

/// Decides which failed Dkron server may lose its vote.
struct DeadServers: Sendable {
  /// Why the failed servers keep their votes.
  struct Objection: Error, Equatable {
    let reason: String
  }

  /// How long a server must have been failed.
  private let delay: Duration
  /// The servers of the program's region that are alive or have failed, sorted by name.
  private var servers: [Member] = []
  /// The number of failed members that may be servers, since the sidecar has never seen their tags.
  private var unknownCount: Int = 0
  private var failedSince: [String: Duration] = [:]

  init(delay: Duration) {
    self.delay = delay
  }

  /// Stores the members that the program lists at a time.
  mutating func update(_ members: [Member], region: String?, unknownCount: Int, at now: Duration) {
    servers = members.filter { $0.isDkronServer && $0.tags[DkronTags.region] == region }
    self.unknownCount = unknownCount
    failedSince = servers.filter { $0.status == .failed }.reduce(into: [:]) {
      $0[$1.name] = failedSince[$1.name] ?? now
    }
  }

  /// Returns the servers that have been failed for long enough.
  func overdue(at now: Duration) -> [Member] {
    servers.filter { failedSince[$0.name].map { now - $0 >= delay } ?? false }
  }

  /// Throws unless enough servers are alive. The others may only be cut off from these, and have the leader.
  func checkMajority() throws(Objection) {
    let live: [Member] = servers.filter(\.isLive)
    guard let expected = live.expectedServers else {
      throw Objection(reason: "no live server has the tag expect; give Dkron's servers bootstrap-expect")
    }
    guard live.count >= expected else {
      throw Objection(reason: "only \(live.count) of \(expected) expected servers are alive; start a replacement")
    }
    let total: Int = servers.count + unknownCount
    guard live.count * 2 > total else {
      let note: String = unknownCount == 0 ? "" : ", if members count that failed before the sidecar started"
      throw Objection(
        reason: "only \(live.count) of \(total) servers are alive\(note); if the others are gone, use force-leave")
    }
  }

  /// Returns the server to remove, given all addresses that the entries find; nil if none is overdue.
  func choose(at now: Duration, found: Set<HostPort>) throws(Objection) -> Member? {
    let overdue: [Member] = overdue(at: now)
    if overdue.isEmpty { return nil }
    try checkMajority()
    let live: [Member] = servers.filter(\.isLive)
    if let missed = live.first(where: { !found.contains($0.endpoint) }) {
      throw Objection(
        reason: "the entries do not find the live server '\(missed.name)' at \(missed.endpoint); make them find all "
          + "servers")
    }
    // A replacement may have the address of a dead server.
    let others: Set<HostPort> = found.subtracting(live.map(\.endpoint))
    guard let server = overdue.first(where: { !others.contains($0.endpoint) }) else {
      throw Objection(reason: "the entries still find it; remove its machine or its entry, or use force-leave")
    }
    return server
  }
}
