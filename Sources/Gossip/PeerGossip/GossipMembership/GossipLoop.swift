internal import GossipCore
internal import JoinDrivers
internal import JoinMembership
internal import LocalSystem

/// The objects that the channel handlers share with the task that runs the node.
struct GossipContext: Sendable {
  let inputs: GossipInputQueue
  let keys: ClusterKeys
  let limiter: StreamLimiter
  let rejections: RejectionLog
}

/// The task that runs the node: it passes the inputs to the node and carries out its effects.
///
/// It does brief work on the event loop of the UDP socket. For all other work it moves to Swift's pool of threads, and
/// the socket answers pings meanwhile.
struct GossipLoop<C: Clock>: Sendable where C.Duration == Duration {
  /// SwiftNIO reads this many packets at a time, so more may be waiting in the socket.
  private static var manyInputs: Int { 4 }
  /// The size of a cluster from which a look at all members, which any timer can cause, takes a millisecond.
  private static var manyMembers: Int { 1000 }

  let context: GossipContext
  let snapshot: MembershipSnapshot
  let clock: C
  let start: C.Instant
  /// The time limit for closing a stream, and for answering pings at the socket.
  let streamTimeout: Duration
  var node: GossipNode
  var sockets: GossipSockets
  var log: GossipLog
  var alarm: GossipAlarm<C>
  var streams = StreamTable()
  var joins: [JoinID: AsyncStream<ExchangeResult>.Continuation] = [:]
  var verdicts: [JoinID: JoinVerdict] = [:]
  /// Receives the responses to the current request about keys.
  var keyResponses: AsyncStream<[String: KeyRingResponse]>.Continuation?
  /// The async streams to finish after the node has left.
  var leaveContinuations: [AsyncStream<Never>.Continuation] = []
  var hasLeft = false
  /// The open connection of the join that begins in the current step.
  var seedConnection: (peer: PeerAddress, connection: SeedConnection)?

  /// Runs until the node has left or the task is cancelled. Then it closes everything.
  mutating func run() async {
    await withDiscardingTaskGroup { group in
      // A write that hangs must not delay the end of a leave.
      group.addTask(executorPreference: BlockingExecutor.shared) { [context] in await context.keys.applyChanges() }
      await withTaskExecutorPreference(PacketExecutor.shared) { await serve() }
      await close()
      group.cancelAll()
    }
  }

  private mutating func serve() async {
    await withDiscardingTaskGroup { group in
      group.addTask { [sockets, clock] in await sockets.keepOpen(clock: clock) }
      while !Task.isCancelled, !hasLeft {
        snapshot.updateStatistics(from: node)
        if let deadline = [node.nextDeadline, streams.nextDeadline].compactMap({ $0 }).min() {
          alarm.set(to: deadline, &group)
        }
        await context.inputs.wait()
        let inputs: [GossipLoopInput] = context.inputs.take()
        if inputs.count < Self.manyInputs, node.memberCount < Self.manyMembers, !inputs.contains(where: \.isSlow) {
          await handle(inputs, &group)
        } else {
          context.inputs.standIn = standIn
          await withTaskExecutorPreference(globalConcurrentExecutor) { await handle(inputs, &group) }
          context.inputs.standIn = nil
        }
      }
      alarm.cancel()
      group.cancelAll()
    }
  }

  private var now: GossipInstant { GossipInstant(offset: start.duration(to: clock.now)) }

  private var standIn: PingStandIn {
    let end: C.Instant = clock.now.advanced(by: streamTimeout)
    return PingStandIn(
      responder: node.pingResponder, sockets: sockets, keys: context.keys, isExpired: { [clock] in clock.now > end })
  }

  private mutating func handle(_ inputs: [GossipLoopInput], _ group: inout DiscardingTaskGroup) async {
    for input in inputs {
      if hasLeft {
        await input.discard()
        continue
      }
      handle(input, &group)
      guard input.isSlow else { continue }
      // The acks that have arrived meanwhile count before their probe can time out.
      for answer in context.inputs.takeAnswers() {
        step(answer, at: node.nextDeadline.map { min(now, $0.advanced(by: .nanoseconds(-1))) }, &group)
      }
      handleDeadlines(&group)
    }
    handleDeadlines(&group)
  }

  private mutating func handleDeadlines(_ group: inout DiscardingTaskGroup) {
    let now: GossipInstant = now
    streams.expire(at: now)
    if let deadline = node.nextDeadline, deadline <= now { step(.deadlineReached, &group) }
  }

  private mutating func handle(_ input: GossipLoopInput, _ group: inout DiscardingTaskGroup) {
    switch input {
    case .node(let input): step(input, &group)
    case .accepted(let id, let peer, let channel):
      streams.add(id, channel: channel)
      step(.stream(id, .accepted(from: peer)), &group)
    case .opened(let id, let channel):
      if streams.attach(channel, to: id) { step(.stream(id, .opened), &group) }
    case .stream(let id, let event):
      if streams.isOpen(id) { step(.stream(id, event), &group) }
    case .ended(let id):
      streams.remove(id)
      context.limiter.release(id)
    case .keyRingResponse(let id, let request, let response):
      log.note(request, response, at: now)
      step(.keyRingResponse(id, response), &group)
    case .requestKeys(let request, let answer):
      keyResponses?.finish()
      keyResponses = answer
      step(.requestKeys(request), &group)
    case .alarm(let deadline): alarm.clear(deadline)
    case .ready(let completion): completion.finish()
    case .latencies(let answer):
      answer.yield(node.latencies)
      answer.finish()
    case .versions(let answer):
      answer.yield(node.memberVersions)
      answer.finish()
    case .findings(let answer):
      answer.yield(node.findings())
      answer.finish()
    case .join(let id, let seed, let connection, let terms, let answer):
      joins[id] = answer
      seedConnection = connection.map { (seed, $0) }
      step(.join(id, seed, terms), &group)
      seedConnection = nil
    case .cancelJoin(let id):
      joins.removeValue(forKey: id)?.finish()
      verdicts[id] = nil
      step(.cancelJoin(id), &group)
    case .changeAddress(let sockets, let address):
      if let sockets {
        group.addTask { [old = self.sockets] in await old.close() }
        group.addTask { [clock] in await sockets.keepOpen(clock: clock) }
        self.sockets = sockets
      }
      step(.changeAddress(address), &group)
    case .leave(let completion):
      leaveContinuations.append(completion)
      step(.leave, &group)
    }
  }

  private mutating func step(_ input: GossipInput, at time: GossipInstant? = nil, _ group: inout DiscardingTaskGroup) {
    let (wasAccepted, wasReachable) = (node.isAccepted, node.isReachable)
    let wasAlone = node.memberCount == 1
    let effects = node.step(input, now: time ?? now)
    if wasAlone, node.memberCount > 1 { context.keys.confirm() }
    // Update the snapshot first, because receivers of an event or a join result read it.
    let hasNewStanding = node.isAccepted && !wasAccepted || node.isReachable != wasReachable
    let changes: [MemberChange] = if case .membersChanged(let changes)? = effects.first { changes } else { [] }
    if !changes.isEmpty || hasNewStanding { snapshot.update(from: node, after: changes) }
    // An event without members makes its receivers check `isAccepted` and the readiness.
    if hasNewStanding { snapshot.send(.changed([])) }
    for effect in effects { perform(effect, &group) }
  }

  private mutating func perform(_ effect: GossipEffect, _ group: inout DiscardingTaskGroup) {
    switch effect {
    case .sendPacket(let packet, to: let peer): send(packet, to: peer)
    case .openStream(let id, to: let peer, deadline: let deadline):
      let envelope = context.keys.streamEnvelope
      streams.add(id, envelope: envelope)
      let limit = now.duration(to: deadline)
      let connector = StreamConnector(context: context, clock: clock)
      let open: SeedConnection? = seedConnection?.peer == peer ? seedConnection?.connection : nil
      group.addTask { await connector.connect(id, to: peer, reusing: open, in: envelope, within: limit) }
    case .sendOnStream(let id, let message): send(message, on: id)
    case .sendEmptyLine(let id): streams.write(Array("\r\n\r\n".utf8), on: id)
    case .closeStream(let id): close(id)
    case .membersChanged(let changes):
      // A removed member has left or failed before, so it has no new state.
      snapshot.send(.changed(changes.filter { $0.kind != .removed }.map(\.member)))
      log.note(changes)
    case .joinFinished(let id, let result): endJoin(id, ExchangeResult(result, verdicts.removeValue(forKey: id)))
    case .joinDecided(let id, let verdict): if joins[id] != nil { verdicts[id] = verdict }
    case .left:
      hasLeft = true
      snapshot.update(from: node)
    case .keyRingRequested(let id, let request):
      context.keys.answer(request) { [context] in context.inputs.post(.keyRingResponse(id, request, $0)) }
    case .keyRequestFinished(let responses):
      keyResponses?.yield(responses)
      keyResponses?.finish()
    case .log(let event): log.note(event, at: now)
    }
  }

  private mutating func endJoin(_ id: JoinID, _ result: ExchangeResult) {
    let answer = joins.removeValue(forKey: id)
    answer?.yield(result)
    answer?.finish()
  }

  private mutating func send(_ packet: [UInt8], to peer: PeerAddress) {
    do {
      sockets.send(try context.keys.packetEnvelope.wrap(packet), to: peer)
    } catch {
      context.rejections.noteUnsent(to: peer)
      log.noteEncryptionFailure(error, at: now)
    }
  }

  private mutating func send(_ message: [UInt8], on id: StreamID) {
    do {
      let envelope = streams.envelope(of: id) ?? context.keys.streamEnvelope
      streams.write(try envelope.wrap(message, from: StreamSide(localSideOf: id)), on: id)
    } catch {
      close(id)
      log.noteEncryptionFailure(error, at: now)
    }
  }

  private mutating func close(_ id: StreamID) { streams.close(id, by: now.advanced(by: streamTimeout)) }

  /// Closes all connections and resumes all tasks that wait for the node.
  private mutating func close() async {
    let rest = context.inputs.close()
    for answer in joins.values { answer.finish() }
    for completion in leaveContinuations { completion.finish() }
    keyResponses?.finish()
    for input in rest { await input.discard() }
    await streams.closeAll()
    await sockets.close()
  }
}
