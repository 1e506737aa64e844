import JoinMembership

// What the node remembers, and when that is saved. The times in the memory count from the creation of the loop.
extension RetryJoinStateMachine {
  /// The least time between two saves after a change of the servers or strangers, and after one of the members.
  private static var savePauses: (servers: Duration, members: Duration) { (.seconds(1), .seconds(10)) }
  /// Unchanged members are saved again after this time, because the age of the file counts from its last write.
  private static var saveInterval: Duration { .seconds(600) }
  /// How long after `dkron join` a merge is taken for its result, of which the driver has warned.
  private static var manualJoinTime: Duration { .seconds(60) }

  mutating func observe(_ new: Census, _ now: Instant) {
    // The members of the last census have lived until now.
    if seconds(at: now) - memory.peersTime > 60 { refreshMemory(now) }
    census = new
    refreshMemory(now)
  }

  mutating func refreshMemory(_ now: Instant) {
    var warning: String?
    changeMemory(now) { [census] in warning = $0.observe(census, at: $1) }
    guard let warning, lastManualJoin.map({ $0.duration(to: now) > Self.manualJoinTime }) != false else { return }
    send(.warn(warning))
  }

  mutating func changeMemory(_ now: Instant, _ change: (inout ClusterMemory, _ seconds: Int64) -> Void) {
    let old: ClusterMemory = memory
    change(&memory, seconds(at: now))
    guard hasPeersFile else { return }
    let isUrgent: Bool = [\ClusterMemory.servers, \.strangers, \.strangeWorkers].contains {
      old[keyPath: $0].times.keys != memory[keyPath: $0].times.keys
    }
    let hasNewMembers: Bool = old.peers != memory.peers || old.names.times.keys != memory.names.times.keys
    guard
      isUrgent || hasNewMembers && !memory.peers.isEmpty
        || lastSave == nil && census.others.count > 0
    else { return }
    // Only the first members are worth a write of their own.
    let pause: Duration = isUrgent || old.peers.isEmpty ? Self.savePauses.servers : Self.savePauses.members
    let due: Instant = max(lastSave?.advanced(by: pause) ?? now, now)
    timers[.save] = min(timers[.save] ?? due, due)
  }

  mutating func save(_ now: Instant) {
    refreshMemory(now)
    lastSave = now
    timers[.save] = now.advanced(by: Self.saveInterval)
    send(.save(memory, at: seconds(at: now)))
  }

  private func seconds(at now: Instant) -> Int64 { createdAt.duration(to: now).components.seconds }
}
