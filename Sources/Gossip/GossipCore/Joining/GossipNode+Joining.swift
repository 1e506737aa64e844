internal import JoinMembership

/// A join that is still running.
struct JoinProgress: Sendable {
  /// The result of pinging the node that the seed's cluster lists with this node's name at another address.
  enum NameCheck: Sendable {
    /// Not done yet, or not necessary.
    case pending
    case unanswered
    /// This node has received the ping: the other address leads to it, too.
    case answeredByThisNode
  }

  /// The maximum number of names and addresses below.
  static let maximumMembers = 1024

  let id: JoinID
  let seed: PeerAddress
  let terms: JoinTerms
  /// The results of the pings that the decision has asked for.
  var answers: [KnownNode: PingResult] = [:]
  var openPings: Int = 0
  /// The seed's cluster, from the decision to join it until its state is merged.
  var seedView: ClusterView?
  /// The names of live members that the seed knows. A message from one of them shows that the cluster has accepted this
  /// node.
  var memberNames: Set<String> = []
  var memberAddresses: [PeerAddress] = []
  /// The latest record with this node's name in the seed's state.
  var record: NodeState?
  var nameCheck = NameCheck.pending
  /// The deadline for members to notice that the node at the other address has failed; nil before the name check.
  var failureDeadline: GossipInstant?
  /// Whether the join is in its last step, and waits until the cluster accepts this node.
  var isAwaitingAcceptance = false

  /// The name of the member at the seed's address.
  func seedName(in peers: PeerTable) -> String? {
    memberNames.first { peers[$0]?.address.hasSameEndpoint(as: seed) ?? false }
  }
}

/// A join has three steps:
///
/// 1. Read the seed's state without announcing this node, and check names and versions. Ask `JoinDecision`.
/// 2. Exchange the full states. The seed answers before it decides whether to accept this node.
/// 3. Wait until a member pings this node, passes on its alive message, or lists it.
extension GossipNode {
  mutating func beginJoin(_ id: JoinID, _ seed: PeerAddress, _ terms: JoinTerms) {
    joins[id] = JoinProgress(id: id, seed: seed, terms: terms)
    if !departure.isRunning {
      let reason = departure.nextAddress == nil ? "this node is leaving" : "this node is changing its address"
      finishJoin(id, .failed(.general(reason)))
    } else if joins.count > GossipLimits.joins {
      finishJoin(id, .failed(.general("too many joins are running")))
    } else if seed.hasSameEndpoint(as: configuration.address) {
      finishJoin(id, .thisNode)
    } else {
      open(.joinRead(id), to: seed, for: id)
    }
  }

  /// Opens a stream for a join. If that is not possible, the join fails.
  mutating func open(
    _ purpose: OutgoingStream.Purpose, to address: PeerAddress, timeout: Duration? = nil, for id: JoinID
  ) {
    if !open(purpose, to: address, timeout: timeout) {
      finishJoin(id, .failed(.general("too many streams are open")))
    }
  }

  mutating func finishJoin(_ id: JoinID, _ result: DialResult) {
    guard joins[id] != nil else { return }
    removeJoin(id)
    emit(.joinFinished(id, result))
  }

  /// Ends a join, unless the seed has the state of this node and has not replied. The seed then lists this node, which
  /// needs the reply to tell any member of a leave.
  mutating func cancelJoin(_ id: JoinID) {
    for stream in streams.outgoing.values where stream.hasAnnouncedNode {
      if case .joinAnnounce(id) = stream.purpose { return }
    }
    removeJoin(id)
  }

  /// Removes a join with its timers and streams.
  mutating func removeJoin(_ id: JoinID) {
    guard joins.removeValue(forKey: id) != nil else { return }
    timers.cancel(.joinRecheck(id))
    timers.cancel(.joinTimeout(id))
    for (streamID, stream) in streams.outgoing.sorted(by: { $0.key.number < $1.key.number }) {
      switch stream.purpose {
      case .joinRead(id), .joinNameCheck(id), .joinPing(id, _), .joinGreeting(id, _), .joinAnnounce(id),
        .joinRecheck(id):
        close(streamID)
      default: break
      }
    }
  }

  /// Handles the result of the first step: the seed's state.
  mutating func handleSeedState(_ state: PushPull, of id: JoinID) {
    guard var join = joins[id] else { return }
    let record = state.nodes.first { $0.name == configuration.name }
    if let record, record.state != .left, join.nameCheck == .pending, !isCurrent(record.address),
      !acceptance.isFormer(record.address)
    {
      // A namesake in another cluster must not hide that cluster from the loop.
      guard mayBeOwnCluster(state, for: join) else { return }
      joins[id]?.record = record
      joins[id]?.answers = [:]
      if join.failureDeadline == nil {
        joins[id]?.failureDeadline = now + configuration.timing.failureTimeout(for: state.nodes.count)
      }
      return open(.joinNameCheck(id), to: address(of: record), timeout: configuration.timing.probeInterval, for: id)
    }
    let others = state.nodes.filter { !$0.state.isDeadOrLeft && $0.name != configuration.name }
    if others.isEmpty, state.nodes.count == 1, record?.state.isDeadOrLeft == false { return finishJoin(id, .thisNode) }
    // A node that stops still answers for a moment, and then refuses connections.
    if others.isEmpty || isLeaving(join.seed, according: state) { return finishJoin(id, .refused) }
    if let conflict = versionConflict(with: state.nodes) {
      return finishJoin(id, .otherCluster(.otherCluster(conflict)))
    }
    guard admit(state, to: &join) else { return }
    let members = others.prefix(JoinProgress.maximumMembers)
    join.memberNames = Set(members.map(\.name))
    join.memberAddresses = members.map { address(of: $0) }
    join.record = record
    joins[id] = join
    noteDkronMembers(in: state)
    open(.joinAnnounce(id), to: join.seed, for: id)
  }

  /// Returns whether the member at the address of a seed is leaving or has left, according to the seed's own state.
  private func isLeaving(_ seed: PeerAddress, according state: PushPull) -> Bool {
    let members = state.nodes.filter { address(of: $0).hasSameEndpoint(as: seed) }
    let leftMembers: Set<String> = state.serfMembers?.left ?? []
    return !members.isEmpty && members.allSatisfy { $0.state == .left || leftMembers.contains($0.name) }
  }

  /// Continues a join after the name check. If another node has answered, two live nodes have one name. Otherwise the
  /// join waits until members notice that the node at that address, usually an earlier run of this one, has failed.
  mutating func endNameCheck(of id: JoinID, isAnswered: Bool) {
    guard let join = joins[id], let record = join.record else { return }
    if isAnswered {
      lastNameConflict = NameConflict(
        name: record.name, listed: configuration.address, other: address(of: record), seenAt: now)
      finishJoin(id, .nameTaken(record.name, by: address(of: record), thisNode: configuration.address))
    } else if record.state == .dead {
      restartJoin(id, nameCheck: .unanswered)
    } else if let deadline = join.failureDeadline, now < deadline {
      timers.schedule(.joinRecheck(id), at: now + configuration.timing.probeInterval * 2)
    } else {
      finishJoin(id, .nameNotFree(record.name, at: address(of: record)))
    }
  }

  /// Continues a join after this node has received the ping of its own name check.
  mutating func handleOwnNameCheck(of id: JoinID) { restartJoin(id, nameCheck: .answeredByThisNode) }

  private mutating func restartJoin(_ id: JoinID, nameCheck: JoinProgress.NameCheck) {
    guard let seed = joins[id]?.seed else { return }
    joins[id]?.nameCheck = nameCheck
    open(.joinRead(id), to: seed, for: id)
  }

  /// Handles the result of the second step: the state that the seed has sent in exchange for that of this node.
  mutating func handleJoinReply(_ state: PushPull, of id: JoinID) {
    guard let join = joins[id] else { return }
    if let record = join.record, !isCurrent(record.address),
      join.nameCheck == .answeredByThisNode || join.nameCheck == .unanswered && record.state.isDeadOrLeft
    {
      acceptance.addFormer(address(of: record))
    }
    joins[id]?.seedView = nil
    if let conflict = merge(state, from: join.seed, isOwnJoin: true) {
      return finishJoin(id, .otherCluster(.otherCluster(conflict)))
    }
    // Another seed may have brought these members after the announcement, and this node has not passed them on.
    if departure.isRunning, hasManyMembers(missingIn: state) { open(.pushPull(isJoin: true), to: join.seed) }
    // Every member passes each intent on, so the seeds of one attempt share one.
    if !isAnnouncingJoin { announceJoin() }
    scheduleCatchUp(after: configuration.timing.probeInterval)
    if !isReached, witness == nil, let name = join.seedName(in: peers) {
      witness = Witness(name: name, incarnation: peers.local.incarnation, lastRead: now)
    }
    joins[id]?.isAwaitingAcceptance = true
    awaitAcceptance(of: id)
    checkAcceptance(of: id, in: state)
    guard let record = state.nodes.first(where: { $0.name == configuration.name }), record.state != .left else {
      return pingSeed(of: id)
    }
    let oldAddress = address(of: record)
    guard acceptance.isFormer(oldAddress) else { return }
    if join.nameCheck == .answeredByThisNode {
      leaveAddress(oldAddress)
    } else if record.state == .dead {
      releaseName(at: oldAddress)
    }
  }

  private func address(of node: NodeState) -> PeerAddress {
    node.address.withPort(ifMissing: configuration.address.port)
  }

  private func isCurrent(_ address: PeerAddress) -> Bool {
    address.withPort(ifMissing: configuration.address.port).hasSameEndpoint(as: configuration.address)
  }
}

// MARK: - Acceptance by the cluster

extension GossipNode {
  /// Starts the timers of a join that waits until the cluster accepts this node.
  mutating func awaitAcceptance(of id: JoinID) {
    // A node that leaves its old address waits again after it has returned.
    guard departure.isRunning else { return }
    let interval = configuration.timing.probeInterval
    timers.schedule(.joinRecheck(id), at: now + interval)
    timers.schedule(.joinTimeout(id), at: now + interval * 2)
  }

  /// Pings the seed. Its ack carries its newest gossip, and so shows at once whether it has accepted this node.
  private mutating func pingSeed(of id: JoinID) {
    guard departure.isRunning, let join = joins[id], let name = join.seedName(in: peers) else { return }
    // No probe has the number 0.
    send([.ping(ping(name, 0))], to: join.seed, named: name)
  }

  /// Reads the seed's state again.
  mutating func recheckJoin(_ id: JoinID) {
    guard let join = joins[id] else { return }
    if !join.isAwaitingAcceptance { return restartJoin(id, nameCheck: .pending) }
    open(.joinRecheck(id), to: join.seed)
  }

  /// Handles the state of a seed that has had time to accept this node.
  mutating func handleRecheck(_ state: PushPull, of id: JoinID) {
    checkAcceptance(of: id, in: state)
    guard let join = joins[id], let record = join.record, record.state == .dead else { return }
    if acceptance.isFormer(address(of: record)) { releaseName(at: address(of: record), listedBy: join.seed) }
  }

  /// Stores the record of this node in the seed's state, and confirms the join if that record is current.
  private mutating func checkAcceptance(of id: JoinID, in state: PushPull) {
    let record = state.nodes.first { $0.name == configuration.name }
    joins[id]?.record = record
    if let record, record.state == .alive, isCurrent(record.address), record.incarnation == peers.local.incarnation {
      confirmJoin(id)
    }
  }

  /// Sets `isAccepted` and confirms joins after a node has pinged this one or passed on its alive message. Only members
  /// of the cluster count.
  mutating func handleContact(from sender: PeerAddress, name: String) {
    // Until this node has left its old address, members may have accepted it only there.
    guard departure.isRunning else { return }
    let isSender: (Peer) -> Bool = { $0.name == name || $0.address.hasSameEndpoint(as: sender) }
    if !isAccepted, peers.others.contains(where: { !$0.state.isDeadOrLeft && isSender($0) }) {
      acceptance.confirm()
      requestPing()
    }
    let confirmed = joins.values.filter { join in
      join.isAwaitingAcceptance
        && (join.memberNames.contains(name) || join.memberAddresses.contains { $0.hasSameEndpoint(as: sender) })
    }
    for id in confirmed.map(\.id).sorted(by: { $0.number < $1.number }) { confirmJoin(id) }
  }

  private mutating func confirmJoin(_ id: JoinID) {
    guard let join = joins[id], join.isAwaitingAcceptance else { return }
    acceptance.confirm()
    logLimiter.noteJoin()
    if lastNameConflict?.name == configuration.name { lastNameConflict = nil }
    finishJoin(id, .joined(name: join.seedName(in: peers)))
    requestPing()
  }

  /// Ends a join because the cluster has not accepted this node in time.
  mutating func timeOutJoin(_ id: JoinID) {
    guard let join = joins[id] else { return }
    counters.joinsIgnored += 1
    guard let record = join.record else {
      if logLimiter.noteUnreachable(from: join.seed) { log(.unreachableFrom(seed: join.seed)) }
      return finishJoin(id, .notPinged(at: configuration.address))
    }
    let result: DialResult =
      isCurrent(record.address)
      ? .notAlive(at: configuration.address) : .listedElsewhere(record.name, at: address(of: record))
    finishJoin(id, result)
  }
}
