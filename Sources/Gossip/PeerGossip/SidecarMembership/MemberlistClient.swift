internal import GossipCore
internal import JoinCryptography
internal import JoinMembership
internal import JoinPrimitives

/// Sends requests to programs that are built on memberlist. Its methods throw `StreamRequest.Failure`.
struct MemberlistClient: Sendable {
  /// The maximum number of node names to try when identifying a seed. The seed logs a warning for each wrong name.
  private static let nameLimit: Int = 8

  let label: ClusterLabel
  let keys: ProgramKeys
  var encryption: StreamRequest.Encryption
  let transport: any RequestTransport

  init(label: ClusterLabel, keys: ProgramKeys, acceptsPlain: Bool = false, transport: any RequestTransport) {
    self.label = label
    self.keys = keys
    encryption = StreamRequest.Encryption(ring: keys.ring, acceptsPlain: acceptsPlain)
    self.transport = transport
  }

  /// Reads the state of a node, and changes nothing.
  func read(_ node: PeerAddress, last: RemoteState? = nil) async throws -> RemoteState {
    try await pushPull(.empty, node, last: last)
  }

  /// Sends a node the state of another one as a join, so that it applies its checks for new members.
  ///
  /// Returns the state that it had before. That does not show whether it has accepted the join.
  func join(_ node: PeerAddress, with state: RemoteState) async throws -> RemoteState {
    try await pushPull(state.message.asJoin, node)
  }

  /// Sends a message that has no answer, and returns when the node has handled it.
  func send(_ message: StreamMessage, to node: PeerAddress) async throws {
    do { _ = try await request(message, node) } catch StreamRequest.Failure.closed {}
  }

  /// Returns the first name to which a node answers; nil if there is none. It logs a warning for each other name.
  func identify(_ node: PeerAddress, among names: some Sequence<String>) async throws -> String? {
    // Anybody could answer without encryption. Only a node that has the key can repeat this number.
    let sequence: UInt32? =
      keys.ring == nil ? nil : try SecureRandom.bytes(4).reduce(0) { $0 << 8 | UInt32($1) }
    // Every node answers to the empty name.
    for name in names where !name.isEmpty {
      do {
        let (answer, isEncrypted) = try await request(.ping(Ping(to: name, sequence: sequence ?? 1)), node)
        guard case .ack(let ack) = answer else { continue }
        if let sequence, !isEncrypted, ack.sequence != sequence { throw StreamRequest.Failure.notEncrypted }
        return name
      } catch StreamRequest.Failure.closed {
        continue
      }
    }
    return nil
  }

  /// Returns the name of the seed that has sent a state; nil if it is none of the likely ones.
  func identify(_ seed: PeerAddress, in state: RemoteState, guess: String?) async throws -> String? {
    try await identify(seed, among: state.possibleSenders(at: seed, guess: guess).prefix(Self.nameLimit))
  }

  /// Pings each node by its name.
  func call(_ nodes: [KnownNode]) async -> [KnownNode: PingResult] {
    var answers: [KnownNode: PingResult] = [:]
    await nodes.concurrently(limit: 16) {
      await call($0)
    } receive: {
      answers[$0] = $1
    }
    return answers
  }

  private func call(_ node: KnownNode) async -> PingResult {
    do {
      if try await identify(PeerAddress(node), among: [node.name]) != nil { return .answered }
      // A node with another name closes the connection. But so does a proxy that cannot reach the node.
      _ = try await greet(PeerAddress(node))
      return .stopped
    } catch {
      return .silent
    }
  }

  /// Returns this client if any node answers its ping over TCP.
  func greet(_ node: PeerAddress) async throws -> MemberlistClient {
    guard case .ack = try await request(.ping(Ping(to: "", sequence: 1)), node).message else {
      throw StreamRequest.Failure.notGossip("it is no ack")
    }
    return self
  }

  /// Sends `HEAD /`, and returns how that fails; nil for a gossip message.
  func askForWebPage(_ node: PeerAddress) async -> StreamRequest.Failure? {
    do {
      _ = try await transport.send(StreamRequest(webPageOf: node))
      return nil
    } catch {
      return error as? StreamRequest.Failure
    }
  }

  /// Returns whether a node answers a UDP ping of at least this many bytes.
  func ping(_ node: PeerAddress, size: Int = 0) async throws -> Bool {
    try await transport.send(PacketRequest(to: node, size: size, label: label, encryption: encryption))
  }

  /// Returns whether a member answers the UDP ping that a node sends it on request.
  func ping(_ member: NodeState, through node: PeerAddress) async throws -> Bool {
    try await transport.send(PacketRequest(to: node, target: member, label: label, encryption: encryption))
  }

  func pushPull(_ message: PushPull, _ node: PeerAddress, last: RemoteState? = nil) async throws -> RemoteState {
    guard case (.pushPull(let state), let isEncrypted) = try await request(.pushPull(message), node) else {
      throw StreamRequest.Failure.notGossip("it is no list of members")
    }
    return RemoteState(state, isEncrypted: isEncrypted, last: last)
  }

  private func request(_ message: StreamMessage, _ node: PeerAddress) async throws -> StreamRequest.Answer {
    try await transport.send(StreamRequest(message, to: node, label: label, encryption: encryption))
  }
}
