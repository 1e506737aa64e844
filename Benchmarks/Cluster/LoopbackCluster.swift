import Glibc
import GossipCore
import JoinMembership
import JoinPrimitives

/// Gossip nodes in one process, each with its own sockets. `scripts/cost` measures agents that join them.
struct LoopbackCluster {
  /// Identifies a socket by the index of its member.
  private enum SocketID {
    case packets(of: Int)
    case listener(of: Int)
    case stream(StreamID, of: Int)
  }

  private struct Stream {
    let socket: Socket
    var decoder = StreamMessageDecoder()
    var isOpening: Bool
  }

  private struct Member {
    var node: GossipNode
    let packets: Socket
    let listener: Socket
    var streams: [StreamID: Stream] = [:]
  }

  private var members: [Member] = []
  private var lastStream: UInt64 = 0
  private var buffer = [UInt8](repeating: 0, count: 65536)
  private let start = ContinuousClock.now

  /// Creates nodes that already know each other, and binds their sockets.
  init(count: Int, port: UInt16) throws(SocketError) {
    var random = SeededGenerator(seed: 1)
    let addresses = (1...count).map { IPAddress(bytes: [127, 0, 1, UInt8($0)]) ?? .loopbackV4 }
    let configurations = addresses.enumerated().map { index, address in
      GossipConfiguration(
        name: "member-\(index)", address: PeerAddress(address, port: port), tags: ["role": "dkron", "dc": "dc1"])
    }
    let nodes = GossipNode.cluster(configurations, random: &random, now: GossipInstant())
    for (node, address) in zip(nodes, addresses) {
      members.append(
        Member(
          node: node, packets: try Socket.bound(SOCK_DGRAM, to: address, port: port),
          listener: try Socket.bound(SOCK_STREAM, to: address, port: port)))
    }
  }

  /// Runs the nodes until the process is terminated.
  mutating func run() -> Never {
    while true {
      var sockets: [SocketID] = []
      var polled: [pollfd] = []
      for (index, member) in members.enumerated() {
        polled.append(pollfd(fd: member.packets.descriptor, events: Int16(POLLIN), revents: 0))
        sockets.append(.packets(of: index))
        polled.append(pollfd(fd: member.listener.descriptor, events: Int16(POLLIN), revents: 0))
        sockets.append(.listener(of: index))
        for (id, stream) in member.streams {
          polled.append(
            pollfd(fd: stream.socket.descriptor, events: Int16(stream.isOpening ? POLLOUT : POLLIN), revents: 0))
          sockets.append(.stream(id, of: index))
        }
      }
      let deadline = members.compactMap(\.node.nextDeadline).min()
      let wait = deadline.map { now.duration(to: $0) / .milliseconds(1) } ?? 1000
      poll(&polled, nfds_t(polled.count), Int32(max(0, wait.rounded(.up))))
      for (entry, socket) in zip(polled, sockets) where entry.revents != 0 { handleInput(on: socket) }
      for index in members.indices where members[index].node.nextDeadline.map({ $0 <= now }) ?? false {
        step(index, .deadlineReached)
      }
    }
  }

  private var now: GossipInstant { GossipInstant(offset: start.duration(to: .now)) }

  private mutating func handleInput(on socket: SocketID) {
    switch socket {
    case .packets(let index):
      while let (bytes, address, port) = members[index].packets.receive(into: &buffer) {
        step(index, .packet(Packet(decoding: bytes), from: PeerAddress(address, port: port)))
      }
    case .listener(let index):
      while let (socket, address, port) = members[index].listener.accept() {
        lastStream += 1
        let id = StreamID(.incoming, number: lastStream)
        members[index].streams[id] = Stream(socket: socket, isOpening: false)
        step(index, .stream(id, .accepted(from: PeerAddress(address, port: port))))
      }
    case .stream(let id, let index): handleInput(on: id, of: index)
    }
  }

  private mutating func handleInput(on id: StreamID, of index: Int) {
    guard let stream = members[index].streams[id] else { return }
    if stream.isOpening {
      members[index].streams[id]?.isOpening = false
      return stream.socket.isConnected ? step(index, .stream(id, .opened)) : end(id, of: index, .failed(.refused))
    }
    guard let bytes = stream.socket.read(into: &buffer) else { return }
    if bytes.isEmpty { return end(id, of: index, .closed) }
    do {
      if let message = try members[index].streams[id]?.decoder.append(bytes) {
        step(index, .stream(id, .message(message)))
      }
    } catch {
      step(index, .stream(id, .malformed(error)))
    }
  }

  private mutating func end(_ id: StreamID, of index: Int, _ event: StreamEvent) {
    members[index].streams.removeValue(forKey: id)?.socket.close()
    step(index, .stream(id, event))
  }

  private mutating func step(_ index: Int, _ input: GossipInput) {
    for effect in members[index].node.step(input, now: now) {
      switch effect {
      case .sendPacket(let bytes, let address):
        members[index].packets.send(bytes, to: address.address, port: address.port)
      case .openStream(let id, let address, _):
        do {
          let socket = try Socket.connecting(to: address.address, port: address.port)
          members[index].streams[id] = Stream(socket: socket, isOpening: true)
        } catch {
          step(index, .stream(id, .failed(.refused)))
        }
      case .sendOnStream(let id, let bytes):
        if members[index].streams[id]?.socket.write(bytes) == false { end(id, of: index, .closed) }
      case .closeStream(let id): members[index].streams.removeValue(forKey: id)?.socket.close()
      default: break
      }
    }
  }
}
