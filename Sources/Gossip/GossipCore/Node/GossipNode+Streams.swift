internal import JoinMembership

extension GossipNode {
  /// Opens a stream. Returns false if too many are open.
  ///
  /// - Parameter timeout: the limit for the whole exchange; `streamTimeout` by default.
  @discardableResult
  mutating func open(
    _ purpose: OutgoingStream.Purpose, to address: PeerAddress, timeout: Duration? = nil
  ) -> Bool {
    guard let id = streams.open(purpose, to: address, random: &random) else {
      counters.dropped += 1
      return false
    }
    let deadline = now + (timeout ?? configuration.timing.streamTimeout)
    timers.schedule(.stream(id), at: deadline)
    emit(.openStream(id, to: address, deadline: deadline))
    return true
  }

  /// Handles an event of a stream. Events of a closed or unknown stream are ignored.
  mutating func handle(_ event: StreamEvent, of id: StreamID) {
    if case .accepted(let sender) = event { return accept(id, from: sender) }
    if case .message(.pushPull(let state)) = event { counters.malformed += state.malformedNodes }
    if let sender = streams.incoming[id] { return handle(event, ofIncoming: id, from: sender) }
    guard let stream = streams.outgoing[id] else { return }
    switch event {
    case .accepted: break
    case .opened:
      streams.noteConnection(of: id)
      write(request(on: stream), on: id)
    case .message(let message):
      close(id)
      handle(message, on: stream)
    case .malformed(let error):
      counters.malformed += 1
      close(id)
      fail(stream, .notGossip("the answer is not a gossip message (\(error))", at: port(of: stream)))
    case .otherProtocol(let name):
      close(id, isOpen: false)
      fail(stream, .notGossip("it answers \(name)", at: port(of: stream)))
    case .failed(let result):
      close(id, isOpen: false)
      fail(stream, result)
    case .closed:
      close(id, isOpen: false)
      if case .joinPing(let join, let node) = stream.purpose { return greet(node, for: join) }
      fail(stream, .failed(.closed(at: port(of: stream))))
    }
  }

  private func port(of stream: OutgoingStream) -> GossipPort {
    GossipPort(stream.address.port, own: configuration.address.port)
  }

  /// The only message that this node sends on a stream.
  private func request(on stream: OutgoingStream) -> StreamMessage {
    switch stream.purpose {
    case .probe(let sequence, let target): .ping(ping(target, sequence))
    case .reconnect(let name): .ping(ping(name, 0))
    case .joinPing(_, let node): .ping(Ping(to: node.name, sequence: 0))
    case .joinGreeting: .ping(Ping(to: "", sequence: 0))
    case .joinNameCheck: .ping(ping(configuration.name, stream.nameCheckSequence))
    case .pushPull(let isJoin): .pushPull(localState(isJoin: isJoin, origin: stream.origin))
    case .nameRelease(let address): .pushPull(nameReleaseState(at: address, origin: stream.origin))
    case .joinRead, .joinRecheck, .witnessRead: .pushPull(PushPull(isJoin: false, origin: stream.origin))
    case .joinAnnounce(let id): .pushPull(announcement(for: id, origin: stream.origin))
    }
  }

  private mutating func handle(_ message: StreamMessage, on stream: OutgoingStream) {
    switch (stream.purpose, message) {
    case (.probe(let sequence, target: _), .ack(let ack)):
      if ack.sequence == sequence { prober.noteStreamAck(sequence) }
    case (.reconnect, .ack): if departure.isRunning { open(.pushPull(isJoin: true), to: stream.address) }
    case (.joinNameCheck(let id), .ack): endNameCheck(of: id, isAnswered: true)
    case (.joinPing(let id, let node), .ack): endPing(of: node, for: id, with: .answered)
    case (.joinGreeting(let id, let node), .ack): endPing(of: node, for: id, with: .stopped)
    case (.pushPull, .pushPull(let state)): merge(state, from: stream.address)
    case (.nameRelease, .pushPull): break
    case (.joinRead(let id), .pushPull(let state)): handleSeedState(state, of: id)
    case (.joinAnnounce(let id), .pushPull(let state)):
      handleJoinReply(state, of: id)
      if departure.isLeavePending { beginLeave() }
    case (.joinRecheck(let id), .pushPull(let state)): handleRecheck(state, of: id)
    case (.witnessRead, .pushPull(let state)): handleWitnessState(state)
    case (_, .error(let text)): fail(stream, DialResult(errorMessage: text))
    default:
      counters.malformed += 1
      fail(stream, .notGossip("unexpected gossip message", at: port(of: stream)))
    }
  }

  private mutating func fail(_ stream: OutgoingStream, _ result: DialResult) {
    switch stream.purpose {
    case .joinRead(let id), .joinAnnounce(let id): finishJoin(id, result)
    case .joinNameCheck(let id): endNameCheck(of: id, isAnswered: false)
    case .joinPing(let id, let node), .joinGreeting(let id, let node): endPing(of: node, for: id, with: .silent)
    case .joinRecheck(let id):
      if joins[id] != nil { timers.schedule(.joinRecheck(id), at: now + configuration.timing.gossipInterval) }
    case .probe, .reconnect, .pushPull, .nameRelease, .witnessRead: break
    }
  }

  /// Removes a stream.
  ///
  /// - Parameter isOpen: whether the connection must still be closed.
  mutating func close(_ id: StreamID, isOpen: Bool = true) {
    streams.remove(id)
    timers.cancel(.stream(id))
    if isOpen { emit(.closeStream(id)) }
  }

  mutating func timeOut(_ id: StreamID) {
    let stream = streams.outgoing[id]
    if streams.claimEmptyLine(for: id) {
      // Web servers written in Go, such as Dkron's, answer only after they have read a whole line. A gossip node would
      // close the connection because of an empty line, so the line is sent only at the end.
      emit(.sendEmptyLine(id))
      return timers.schedule(.stream(id), at: now + .seconds(1))
    }
    close(id)
    if let stream { fail(stream, stream.isConnected ? .failed(.silent(at: port(of: stream))) : .timedOut) }
  }

  private mutating func write(_ message: StreamMessage, on id: StreamID) {
    emit(.sendOnStream(id, message.encoded(isCompressed: configuration.compresses)))
  }
}

// MARK: - Streams that other members open

extension GossipNode {
  private mutating func accept(_ id: StreamID, from sender: PeerAddress) {
    guard streams.accept(id, from: sender) else {
      counters.dropped += 1
      return emit(.closeStream(id))
    }
    timers.schedule(.stream(id), at: now + configuration.timing.streamTimeout)
  }

  private mutating func handle(_ event: StreamEvent, ofIncoming id: StreamID, from sender: PeerAddress) {
    switch event {
    case .accepted, .opened: break
    case .failed, .otherProtocol, .closed: close(id, isOpen: false)
    case .message(.ping(let ping)):
      if let check = streams.outgoing.first(where: { $0.value.nameCheckSequence == ping.sequence }),
        case .joinNameCheck(let join) = check.value.purpose
      {
        close(id)
        close(check.key)
        return handleOwnNameCheck(of: join)
      }
      guard ping.isFor(configuration.name) else { return close(id) }
      write(.ack(Ack(sequence: ping.sequence)), on: id)
      close(id)
      // A ping without a sender is a test, and does not show that a member lists this node.
      if !ping.sourceName.isEmpty || ping.source != nil {
        notePing(ping, from: ping.source ?? sender)
        handleContact(from: ping.source ?? sender, name: ping.sourceName)
      }
    case .message(.pushPull(let state)):
      if let outgoing = streams.outgoing.first(where: { $0.value.origin == state.origin }) {
        // This node has connected to itself by another address.
        close(id)
        close(outgoing.key)
        return fail(outgoing.value, .thisNode)
      }
      if state.isJoin { noteDkronMembers(in: state) }
      write(.pushPull(reply(to: state)), on: id)
      close(id)
      // In the first step of a join, the other node only reads the state.
      if !state.nodes.isEmpty || !state.userState.isEmpty { merge(state, from: sender) }
    case .message(.user(let message)):
      close(id)
      handleSerfMessage(message)
    case .message, .malformed:
      counters.malformed += 1
      close(id)
    }
  }
}
