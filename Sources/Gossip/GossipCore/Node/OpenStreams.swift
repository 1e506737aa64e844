internal import JoinMembership
internal import JoinPrimitives

/// A stream that this node has opened.
struct OutgoingStream: Sendable {
  enum Purpose: Sendable {
    /// Ping a member that has not answered a packet.
    case probe(sequence: UInt32, target: String)
    /// Ping a failed member at its last address, which another node may have now.
    case reconnect(name: String)
    /// Exchange the full state with a member.
    case pushPull(isJoin: Bool)
    /// Tell a member that this node has left an address where the member lists it as failed.
    case nameRelease(at: PeerAddress)
    /// Read the seed's state without announcing this node.
    case joinRead(JoinID)
    /// Ping the node that the seed's cluster lists with this node's name at another address.
    case joinNameCheck(JoinID)
    /// Ping a node for the decision about the seed.
    case joinPing(JoinID, KnownNode)
    /// Ping whichever node has that node's address, after the first ping was closed without an answer.
    case joinGreeting(JoinID, KnownNode)
    /// Exchange the full state with the seed.
    case joinAnnounce(JoinID)
    /// Read the seed's state again, to see whether it has accepted this node.
    case joinRecheck(JoinID)
    /// Read the state of a seed that has not pinged this node.
    case witnessRead
  }

  let purpose: Purpose
  let address: PeerAddress
  /// A random number in the request. If this node receives it, it has connected to itself.
  let origin: UInt64
  var isConnected = false
  var hasSentEmptyLine = false

  /// The number of the ping in a name check, by which this node recognizes its own ping.
  var nameCheckSequence: UInt32 { UInt32(truncatingIfNeeded: origin) }

  /// Whether the seed of a join has received the state of this node, and has not replied.
  var hasAnnouncedNode: Bool { if case .joinAnnounce = purpose { isConnected } else { false } }
}

/// The open streams of a node in both directions, up to their limits.
struct OpenStreams: Sendable {
  private(set) var outgoing: [StreamID: OutgoingStream] = [:]
  /// The address from which each stream comes.
  private(set) var incoming: [StreamID: PeerAddress] = [:]
  private var lastNumber: UInt64 = 0

  /// The outgoing streams and then the incoming ones, each in the order of their numbers.
  var ids: [StreamID] { [Array(outgoing.keys), Array(incoming.keys)].flatMap { $0.sorted { $0.number < $1.number } } }

  /// Adds an outgoing stream. Returns nil if there are too many.
  mutating func open(_ purpose: OutgoingStream.Purpose, to address: PeerAddress, random: inout SeededGenerator)
    -> StreamID?
  {
    guard outgoing.count < GossipLimits.outgoingStreams else { return nil }
    lastNumber += 1
    let id = StreamID(.outgoing, number: lastNumber)
    outgoing[id] = OutgoingStream(purpose: purpose, address: address, origin: random.next())
    return id
  }

  /// Adds an incoming stream. Returns false if there are too many.
  mutating func accept(_ id: StreamID, from sender: PeerAddress) -> Bool {
    guard incoming.count < GossipLimits.incomingStreams else { return false }
    incoming[id] = sender
    return true
  }

  mutating func noteConnection(of id: StreamID) { outgoing[id]?.isConnected = true }

  /// Returns true once for a stream whose seed has accepted the connection, but has not sent its state.
  mutating func claimEmptyLine(for id: StreamID) -> Bool {
    guard let stream = outgoing[id], stream.isConnected, !stream.hasSentEmptyLine, case .joinRead = stream.purpose
    else { return false }
    outgoing[id]?.hasSentEmptyLine = true
    return true
  }

  mutating func remove(_ id: StreamID) { (outgoing[id], incoming[id]) = (nil, nil) }
}
