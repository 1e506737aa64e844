internal import HashTreeCollections
package import JoinMembership

/// A member, and the times that the Serf layer records for it.
struct MemberRecord: Sendable {
  var member: Member
  var versions: ProtocolVersions
  /// The Lamport time of the latest intent about it.
  var statusTime: UInt64 = 0
  /// When the member left or failed; nil if it is alive or leaving.
  var inactiveSince: GossipInstant?

  /// Creates the record of a live member.
  init(_ peer: Peer) {
    member = Member(peer)
    versions = peer.versions
  }
}

/// The members of a node at one moment. It shares its memory with the node, so creating it copies nothing.
package struct MemberDirectory: Sendable {
  var records: TreeDictionary<String, MemberRecord> = [:]

  /// Creates a directory without members.
  package init() {}

  package subscript(name: String) -> Member? { records[name]?.member }

  /// All members, sorted by name.
  package var sorted: [Member] { records.values.map(\.member).sorted { $0.name < $1.name } }
}

/// The members of the Serf layer with their tags and status, and the intents to join and to leave.
struct MemberTable: Sendable {
  /// The members by name. Failed and left ones stay here longer than in the failure detector.
  private(set) var records: TreeDictionary<String, MemberRecord>
  private(set) var intents: IntentBuffer = .init(limit: GossipLimits.intents)
  private(set) var clock: LamportClock = .init()
  /// The changes since `takeChanges`.
  private(set) var changes: [MemberChange] = []
  private let localName: String

  init(local: Peer, records: TreeDictionary<String, MemberRecord>? = nil) {
    localName = local.name
    self.records = records ?? [local.name: MemberRecord(local)]
  }

  subscript(name: String) -> MemberRecord? { records[name] }

  var directory: MemberDirectory {
    var directory = MemberDirectory()
    directory.records = records
    return directory
  }

  /// The failed members, sorted by name.
  var failed: [Member] {
    records.values.filter { $0.member.status == .failed }.map(\.member).sorted { $0.name < $1.name }
  }

  /// The number of live members, including this node.
  var liveCount: Int { records.values.count { $0.member.status == .alive } }

  var count: Int { records.count }

  mutating func takeChanges() -> [MemberChange] { exchange(&changes, with: []) }

  /// Handles a node that is new to the failure detector, or alive again.
  mutating func add(_ peer: Peer) {
    var record = MemberRecord(peer)
    if let known = records[peer.name] {
      record.statusTime = known.statusTime
    } else if let intent = intents.remove(peer.name) {
      record.statusTime = intent.time
      if intent.kind == .leave { record.member.status = .leaving }
    }
    records[peer.name] = record
    changes.append(MemberChange(kind: .joined, member: record.member))
  }

  /// Handles new tags or a new address of a live node.
  mutating func update(_ peer: Peer) {
    guard let known = records[peer.name]?.member else { return }
    var member = Member(peer)
    member.status = known.status
    records[peer.name]?.member = member
    records[peer.name]?.versions = peer.versions
    if member != known { changes.append(MemberChange(kind: .updated, member: member)) }
  }

  /// Handles a dead node. It has left if it has announced that or says so itself, and has failed otherwise.
  mutating func noteDeath(of name: String, hasLeft: Bool, now: GossipInstant) {
    switch records[name]?.member.status {
    case .leaving: setStatus(.left, of: name, now: now)
    case .alive: setStatus(hasLeft ? .left : .failed, of: name, now: now)
    case .left, .failed, nil: break
    }
  }

  mutating func setStatus(_ status: Member.Status, of name: String, now: GossipInstant) {
    guard var record = records[name] else { return }
    record.member.status = status
    let kind: MemberChange.Kind =
      switch status {
      case .alive: .updated
      case .leaving: .leaving
      case .left: .left
      case .failed: .failed
      }
    record.inactiveSince = status == .left || status == .failed ? now : nil
    records[name] = record
    changes.append(MemberChange(kind: kind, member: record.member))
  }

  /// Lists this node as alive again, at its new address.
  mutating func restore(_ local: Peer, now: GossipInstant) {
    records[localName]?.member = Member(local)
    setStatus(.alive, of: localName, now: now)
  }

  mutating func noteLocalLeave() { records[localName]?.member.status = .left }

  /// Removes old intents, and members that left or failed long ago.
  mutating func reap(now: GossipInstant, reconnectTimeout: Duration) {
    intents.expire(before: GossipInstant(offset: now.offset - GossipTiming.intentTimeout))
    let expired = records.values.filter { record in
      let timeout = record.member.status == .failed ? reconnectTimeout : GossipTiming.tombstoneTimeout
      return record.inactiveSince.map { now - $0 > timeout } ?? false
    }
    for name in expired.map(\.member.name).sorted() { remove(name) }
  }

  private mutating func remove(_ name: String) {
    guard let record = records.removeValue(forKey: name) else { return }
    changes.append(MemberChange(kind: .removed, member: record.member))
  }

  // MARK: - Intents

  mutating func witness(_ time: UInt64) { clock.witness(time) }

  /// Returns the time for an intent about another member.
  mutating func tick() -> UInt64 { clock.tick() }

  /// Returns the time for an intent about this node, and records it.
  mutating func advanceLocalTime() -> UInt64 {
    let time: UInt64 = clock.tick()
    records[localName]?.statusTime = time
    return time
  }

  /// Handles an intent. Returns whether it is new.
  ///
  /// Its time is stored even if it changes nothing. Otherwise two nodes would pass it on to each other forever.
  mutating func apply(
    _ kind: IntentBuffer.Kind, _ time: UInt64, of name: String, prune: Bool = false, now: GossipInstant
  ) -> Bool {
    clock.witness(time)
    guard let record = records[name] else { return intents.insert(kind, time, of: name, now: now) }
    guard time > record.statusTime else { return false }
    records[name]?.statusTime = time
    if name == localName { return true }
    switch (kind, record.member.status) {
    case (.leave, .alive): setStatus(.leaving, of: name, now: now)
    case (.leave, .failed): setStatus(.left, of: name, now: now)
    case (.join, .leaving): setStatus(.alive, of: name, now: now)
    default: break
    }
    // A live member is not removed from the list, since it would remain in the cluster.
    if prune, records[name]?.member.status == .left { remove(name) }
    return true
  }
}
