import JoinMembership
import JoinPrimitives

@testable import GossipCore

/// A node under test, with a virtual clock and the effects of its steps.
struct TestNode {
  static let name = "local"
  static let address = peerAddress(1)

  var node: GossipNode
  var now = GossipInstant()
  /// All effects in order. Tests clear them to see only the later ones.
  var effects: [GossipEffect] = []
  private var lastStream: UInt64 = 0

  init(tags: [String: String] = [:], configure: (inout GossipConfiguration) -> Void = { _ in }) {
    var configuration = GossipConfiguration(name: Self.name, address: Self.address, tags: tags)
    configuration.compresses = false
    configure(&configuration)
    node = GossipNode(configuration: configuration, seed: 1, now: now)
  }

  static func peerAddress(_ host: UInt8) -> PeerAddress {
    PeerAddress(IPAddress(bytes: [10, 0, 0, host]) ?? .loopbackV4, port: 8946)
  }

  mutating func step(_ input: GossipInput) {
    effects += node.step(input, now: now)
  }

  /// Receives messages in one packet.
  mutating func receive(_ messages: PacketMessage..., from host: UInt8 = 2) {
    let bytes = Packet.encode(messages.map(\.encoded), isCompressed: false, isChecksummed: true)
    step(.packet(Packet(decoding: bytes), from: Self.peerAddress(host)))
  }

  mutating func receive(_ message: SerfMessage) { receive(.user(message.encoded)) }

  /// Receives an alive message about each host. Host 2 has the name `n2`.
  mutating func addMembers(_ hosts: UInt8..., incarnation: UInt32 = 1, versions: ProtocolVersions = .serf) {
    for host in hosts { receive(.alive(Self.alive(host, incarnation: incarnation, versions: versions))) }
  }

  static func alive(
    _ host: UInt8, name: String? = nil, incarnation: UInt32 = 1, tags: [String: String] = [:],
    versions: ProtocolVersions = .serf
  ) -> Alive {
    let meta = (try? MemberTags.encode(tags)) ?? []
    return Alive(
      incarnation: incarnation, node: name ?? "n\(host)", address: peerAddress(host), meta: meta, versions: versions)
  }

  /// The entry of a host in a push/pull.
  static func record(
    _ host: UInt8, name: String? = nil, incarnation: UInt32 = 1, state: PeerState = .alive,
    versions: ProtocolVersions = .serf
  ) -> NodeState {
    NodeState(
      name: name ?? "n\(host)", address: peerAddress(host), meta: MemberTags.none, incarnation: incarnation,
      state: state, versions: versions)
  }

  /// The payload with which a member reports the address that it has for this node's name.
  static func conflictResponse(at host: UInt8) -> [UInt8] {
    let address = MessagePackValue.fields(["Addr": .raw([10, 0, 0, host]), "Port": .unsigned(8946)])
    return [SerfMessage.Kind.conflictResponse.rawValue] + address.encoded
  }

  /// Receives a response to the running query for this node's name. With a `timeOffset`, it belongs to another query.
  mutating func receiveNameResponse(from name: String, with payload: [UInt8], timeOffset: UInt64 = 0) {
    guard let query = node.queries.nameQuery?.id else { return }
    receive(
      .queryResponse(
        QueryResponse(time: query.time + timeOffset, id: query.number, from: name, flags: 0, payload: payload)))
  }

  /// Advances the clock, and stops at each deadline of the node.
  mutating func advance(by duration: Duration) {
    let end = now.advanced(by: duration)
    while let next = node.nextDeadline, next <= end {
      now = max(now, next)
      step(.deadlineReached)
    }
    now = end
  }

  /// Receives a message on a new stream, and returns the answer.
  mutating func receiveOnStream(_ message: StreamMessage) throws -> StreamMessage? {
    lastStream += 1
    let id = StreamID(.incoming, number: lastStream)
    let start = effects.count
    step(.stream(id, .accepted(from: Self.peerAddress(2))))
    step(.stream(id, .message(message)))
    for case .sendOnStream(id, let bytes) in effects[start...] { return try StreamMessage.decode(bytes) }
    return nil
  }

  /// Returns the kinds of findings of the node if a member had just pinged it.
  func findingsAfterPing() -> [Finding.Kind] {
    var copy = self
    copy.node.lastMemberPing = now
    return copy.node.findings().map(\.kind)
  }

  func status(_ name: String) -> Member.Status? { node.member(name)?.status }

  // MARK: - Effects

  /// The sent messages and their receivers.
  var sent: [(message: PacketMessage, to: PeerAddress)] {
    effects.flatMap { effect -> [(message: PacketMessage, to: PeerAddress)] in
      guard case .sendPacket(let bytes, let address) = effect else { return [] }
      return Packet(decoding: bytes).messages.map { ($0, address) }
    }
  }

  var sentMessages: [PacketMessage] { sent.map(\.message) }

  var sentPings: [Ping] { sentMessages.compactMap { if case .ping(let ping) = $0 { ping } else { nil } } }

  var sentSerfMessages: [SerfMessage] {
    sentMessages.compactMap { message in
      guard case .user(let bytes) = message else { return nil }
      return try? SerfMessage(decoding: bytes)
    }
  }

  var queryResponses: [QueryResponse] {
    sentSerfMessages.compactMap { if case .queryResponse(let response) = $0 { response } else { nil } }
  }

  /// The node's messages that it is alive, with a higher incarnation, or has left. Immediate repetitions are left out.
  func announcements(above incarnation: UInt32) -> [String] {
    var announcements: [String] = []
    for message in sentMessages {
      let text: String? =
        switch message {
        case .alive(let alive) where alive.node == Self.name && alive.incarnation > incarnation:
          "alive at \(alive.address)"
        case .dead(let dead) where dead.node == Self.name && dead.from == Self.name: "left"
        default: nil
        }
      if let text, announcements.last != text { announcements.append(text) }
    }
    return announcements
  }

  /// The changes of members in order, for example `joined n2`.
  var changes: [String] {
    effects.flatMap { effect -> [String] in
      guard case .membersChanged(let changes) = effect else { return [] }
      return changes.map { "\($0.kind.rawValue) \($0.member.name)" }
    }
  }

  var logEvents: [GossipLogEvent] {
    effects.compactMap { if case .log(let event) = $0 { event } else { nil } }
  }

  /// The streams that the node has opened.
  var openedStreams: [(id: StreamID, to: PeerAddress)] {
    effects.compactMap { effect in if case .openStream(let id, let address, _) = effect { (id, address) } else { nil } }
  }

  /// The message that the node has sent on a stream.
  func sentMessage(on id: StreamID) throws -> StreamMessage? {
    for case .sendOnStream(id, let bytes) in effects { return try StreamMessage.decode(bytes) }
    return nil
  }
}

extension StreamMessage {
  /// The state in a push/pull; nil for other messages.
  var pushPull: PushPull? { if case .pushPull(let state) = self { state } else { nil } }
}
