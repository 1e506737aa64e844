internal import GossipCore
internal import JoinDrivers
internal import JoinMembership
internal import NIOCore
internal import Synchronization

/// An input for the task that runs the node.
enum GossipLoopInput: Sendable {
  /// An input that goes to the node unchanged: a packet, or a command without a response.
  case node(GossipInput)
  /// The timer for this deadline has fired.
  case alarm(GossipInstant)
  /// Another node has connected.
  case accepted(StreamID, from: PeerAddress, any Channel)
  /// A connection that the node has requested is open.
  case opened(StreamID, any Channel)
  /// The only message of the other side of a stream, or the reason why none will come.
  case stream(StreamID, StreamEvent)
  /// A connection is closed, or could not be opened.
  case ended(StreamID)
  /// The response to a request about keys.
  case keyRingResponse(QueryID, KeyRingRequest, KeyRingResponse)
  /// Send a request about keys to all members. The async stream yields their responses by name, and finishes.
  case requestKeys(KeyRingRequest, AsyncStream<[String: KeyRingResponse]>.Continuation)
  /// Finish this async stream as soon as the node runs.
  case ready(AsyncStream<Never>.Continuation)
  /// Yield the latency of each member, then finish this async stream.
  case latencies(AsyncStream<[String: MemberLatency]>.Continuation)
  /// Yield the protocol versions of each member, then finish this async stream.
  case versions(AsyncStream<[String: MemberVersions]>.Continuation)
  /// Yield the problems of the node, then finish this async stream.
  case findings(AsyncStream<[Finding]>.Continuation)
  /// Join the cluster of a seed, first over this connection. The async stream yields the result and finishes.
  case join(JoinID, PeerAddress, SeedConnection?, JoinTerms, AsyncStream<ExchangeResult>.Continuation)
  /// End a join without a result.
  case cancelJoin(JoinID)
  /// Use these sockets, or keep the current ones if nil, and announce this address.
  case changeAddress(GossipSockets?, PeerAddress)
  /// Leave the cluster, then finish this async stream.
  case leave(AsyncStream<Never>.Continuation)

  /// Whether the node may write or merge a state for this input, or it is a packet that may take as long.
  var isSlow: Bool {
    switch self {
    case .opened, .stream(_, .message): true
    case .node(.packet(let packet, from: _)): packet.memorySize > 16 << 10
    default: false
    }
  }

  /// Closes the connections of an input that the node will not handle, and resumes the tasks that wait for it.
  func discard() async {
    switch self {
    case .accepted(_, from: _, let channel), .opened(_, let channel): channel.close(promise: nil)
    case .join(_, _, _, _, let answer): answer.finish()
    case .requestKeys(_, let answer): answer.finish()
    case .latencies(let answer): answer.finish()
    case .versions(let answer): answer.finish()
    case .findings(let answer): answer.finish()
    case .leave(let completion), .ready(let completion): completion.finish()
    case .changeAddress(let sockets, _): await sockets?.close()
    case .node, .alarm, .stream, .ended, .keyRingResponse, .cancelJoin: break
    }
  }
}

/// The inputs from the sockets and the agent that wait for the node.
///
/// Pings and acks have their own queue, so that a flood of gossip does not delay them. If too many packets are waiting,
/// the oldest are dropped. The inputs of streams and of the agent are never dropped, since other limits keep them few.
final class GossipInputQueue: Sendable {
  /// The maximum number of packets that `take` returns from each queue.
  private static let packetBatch = 64
  /// The maximum number of stream inputs that `take` returns, since gossip and requests wait for them.
  private static let streamBatch = 4

  private struct State {
    var probes = PacketQueue()
    var requests: [GossipLoopInput] = []
    var streams = CircularBuffer<GossipLoopInput>(initialCapacity: 16)
    var gossip = PacketQueue()
    var standIn: PingStandIn?
    var isClosed = false
    var reader: CheckedContinuation<Void, Never>?

    var isEmpty: Bool { probes.isEmpty && requests.isEmpty && streams.isEmpty && gossip.isEmpty }
  }

  private let state = Mutex(State())

  /// Answers pings before they are posted; nil unless the node is busy.
  var standIn: PingStandIn? {
    get { state.withLock { $0.standIn } }
    set { state.withLock { $0.standIn = newValue } }
  }

  /// Adds an input; false if the queue is closed.
  @discardableResult
  func post(_ input: GossipLoopInput) -> Bool {
    let (isQueued, reader) = state.withLock { state in
      if state.isClosed { return (false, nil as CheckedContinuation<Void, Never>?) }
      switch input {
      case .node(.packet(let packet, let sender)) where packet.isProbe: state.probes.append(packet, from: sender)
      case .node(.packet(let packet, let sender)): state.gossip.append(packet, from: sender)
      case .accepted, .opened, .stream, .ended: state.streams.append(input)
      case .node, .alarm, .keyRingResponse, .requestKeys, .ready, .latencies, .versions, .findings, .join,
        .cancelJoin, .changeAddress, .leave:
        state.requests.append(input)
      }
      return (true, state.reader.take())
    }
    reader?.resume()
    return isQueued
  }

  /// Removes and returns the next inputs: some pings and acks, all requests, some stream inputs, then some gossip.
  func take() -> [GossipLoopInput] {
    state.withLock { state in
      let requests = state.requests
      state.requests = []
      let streams = Array(state.streams.prefix(Self.streamBatch))
      state.streams.removeFirst(streams.count)
      return state.probes.take(Self.packetBatch) + requests + streams + state.gossip.take(Self.packetBatch)
    }
  }

  /// Removes and returns all acks and nacks.
  func takeAnswers() -> [GossipInput] { state.withLock { $0.probes.takeAnswers() } }

  /// Waits until there is an input, the task is cancelled, or the queue is closed.
  func wait() async {
    await withTaskCancellationHandler {
      await withCheckedContinuation { continuation in
        let isReady = state.withLock { state in
          if !state.isEmpty || state.isClosed || Task.isCancelled { return true }
          state.reader = continuation
          return false
        }
        if isReady { continuation.resume() }
      }
    } onCancel: {
      state.withLock { $0.reader.take() }?.resume()
    }
  }

  /// Accepts no more inputs. Returns the waiting ones, except for packets.
  func close() -> [GossipLoopInput] {
    let (rest, reader) = state.withLock { state in
      state.isClosed = true
      defer {
        state.requests = []
        state.streams = []
      }
      return (state.requests + Array(state.streams), state.reader.take())
    }
    reader?.resume()
    return rest
  }

  /// Whether the node has ended, or could not start.
  var isClosed: Bool { state.withLock { $0.isClosed } }

  /// The number of packets that were dropped because too many were waiting.
  var dropped: (probes: Int, gossip: Int) { state.withLock { ($0.probes.dropped, $0.gossip.dropped) } }

  /// The number of packets that wait for the node.
  var waiting: (probes: Int, gossip: Int) { state.withLock { ($0.probes.count, $0.gossip.count) } }
}

/// Packets that wait for the node. If there are too many, the oldest are dropped and counted.
struct PacketQueue {
  /// The maximum number of packets, as in memberlist.
  static let limit = 1024
  /// The maximum memory in bytes. It matters for compressed packets, which can become very large.
  static let byteLimit = 16 << 20

  private var packets = CircularBuffer<(packet: Packet, sender: PeerAddress)>(initialCapacity: 16)
  private var bytes = 0
  private(set) var dropped = 0

  var count: Int { packets.count }
  var isEmpty: Bool { packets.isEmpty }

  mutating func append(_ packet: Packet, from sender: PeerAddress) {
    packets.append((packet, sender))
    bytes += packet.memorySize
    while packets.count > Self.limit || bytes > Self.byteLimit {
      bytes -= packets.removeFirst().packet.memorySize
      dropped += 1
    }
  }

  /// Removes and returns the packets with acks or nacks.
  mutating func takeAnswers() -> [GossipInput] {
    let taken: [(packet: Packet, sender: PeerAddress)] = packets.filter { $0.packet.isAnswer }
    packets.removeAll { $0.packet.isAnswer }
    bytes -= taken.reduce(0) { $0 + $1.packet.memorySize }
    return taken.map { .packet($0.packet, from: $0.sender) }
  }

  /// Removes and returns the oldest packets, up to `maximumCount`.
  mutating func take(_ maximumCount: Int) -> [GossipLoopInput] {
    if packets.isEmpty { return [] }
    let taken = Array(packets.prefix(maximumCount))
    packets.removeFirst(taken.count)
    bytes -= taken.reduce(0) { $0 + $1.packet.memorySize }
    return taken.map { .node(.packet($0.packet, from: $0.sender)) }
  }
}
