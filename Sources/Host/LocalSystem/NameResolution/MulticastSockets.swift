internal import Glibc
internal import JoinPrimitives
internal import NIOCore
internal import NIOPosix

/// The UDP sockets of a multicast DNS query (RFC 6762).
///
/// Questions are sent from one socket for each interface and address family. Most machines send their responses to this
/// socket. Some send them only to the multicast group, so one more socket for each family joins the group.
struct MulticastSockets: Sendable {
  /// Receives the records of a response.
  typealias ResponseHandler = @Sendable ([DNSRecord]) -> Void

  /// The port of multicast DNS.
  fileprivate static let port = 5353
  /// The maximum size of a message in bytes.
  private static let messageLimit = 9000

  private let senders: [any Channel]
  private let listeners: [any Channel]

  /// Opens the sockets. Skips interfaces that cannot be used, and throws if none can.
  static func open(
    on devices: [NIONetworkDevice], receive: @escaping ResponseHandler
  ) async throws(NameResolutionError.Reason) -> MulticastSockets {
    let senders = try await results(for: devices.compactMap(\.address)) { try await bind($0, receive: receive) }
    var listeners: [any Channel] = []
    // An IPv4 socket that is bound to the group leaves all other packets to the mDNS responder of this machine.
    for text in ["224.0.0.251", "::"] {
      // Fails if another program uses the port and does not share it.
      guard let address = try? SocketAddress(ipAddress: text, port: port),
        let listener = try? await bind(address, receive: receive)
      else { continue }
      listeners.append(listener)
      for device in devices where device.address?.protocol == address.protocol {
        try? await (listener as? any MulticastChannel)?.joinGroup(group(for: address), device: device).get()
      }
    }
    return MulticastSockets(senders: senders, listeners: listeners)
  }

  /// Sends a question through each interface. Throws if that fails for all of them.
  func send(_ question: DNSQuestion, asksForUnicast: Bool) async throws(NameResolutionError.Reason) {
    let message = DNSMessage(id: 0, flags: [], questions: [question]).encodedQuery(asksForUnicast: asksForUnicast)
    _ = try await Self.results(for: senders) { sender in
      let group = try Self.group(for: sender.localAddress)
      try await sender.writeAndFlush(AddressedEnvelope(remoteAddress: group, data: ByteBuffer(bytes: message)))
    }
  }

  /// Closes all sockets, and waits until they are closed.
  func close() async {
    for channel in senders + listeners { try? await channel.close() }
  }

  /// Returns one address of each family on each interface that supports multicast. If there is no such interface, the
  /// result contains loopback.
  static func devices() -> [NIONetworkDevice] {
    var devices = (try? System.enumerateDevices()) ?? []
    if !devices.contains(where: \.multicastSupported) {
      // The flags of the loopback interface do not contain multicast, but it works.
      for index in devices.indices { devices[index].multicastSupported = true }
    }
    var interfaces: [IPAddress.Family: Set<Int>] = [:]
    return devices.filter { device in
      guard device.multicastSupported, let address = device.address?.ipAddress.flatMap({ IPAddress($0) }),
        // A link-local address binds the socket to its interface.
        address.family == .v4 || address.isLinkLocal
      else { return false }
      return interfaces[address.family, default: []].insert(device.interfaceIndex).inserted
    }
  }

  /// Returns the multicast group in the address family of a socket.
  private static func group(for local: SocketAddress?) throws -> SocketAddress {
    try SocketAddress(ipAddress: local?.protocol == .inet6 ? "ff02::fb" : "224.0.0.251", port: port)
  }

  private static func bind(_ address: SocketAddress, receive: @escaping ResponseHandler) async throws -> any Channel {
    let isShared = address.port == port
    return try await DatagramBootstrap(group: .singletonMultiThreadedEventLoopGroup)
      .channelOption(.socketOption(.so_reuseaddr), value: isShared ? 1 : 0)
      .channelOption(.socketOption(.init(rawValue: SO_REUSEPORT)), value: isShared ? 1 : 0)
      .channelOption(.recvAllocator, value: FixedSizeRecvByteBufferAllocator(capacity: messageLimit))
      .channelInitializer { channel in
        channel.eventLoop.makeCompletedFuture {
          try channel.pipeline.syncOperations.addHandler(ResponseDecoder(receive: receive))
        }
      }
      .bind(to: address).get()
  }

  /// Calls `operation` for each element. Throws the first error if all calls fail, and otherwise ignores errors.
  private static func results<Element, Result>(
    for elements: [Element], of operation: (Element) async throws -> Result
  ) async throws(NameResolutionError.Reason) -> [Result] {
    var results: [Result] = []
    var failure: (any Error)?
    for element in elements {
      do {
        results.append(try await operation(element))
      } catch {
        failure = failure ?? error
      }
    }
    if !results.isEmpty { return results }
    guard let code = (failure as? IOError)?.errnoCode else {
      throw .notSent(failure.map { "\($0)" } ?? "no interface has an IP address", isForbidden: false)
    }
    if Shortage(errno: code) == .descriptors { throw .shortage(.descriptors) }
    throw .notSent(String(cString: strerror(code)), isForbidden: code == EPERM || code == EACCES)
  }
}

/// Decodes the responses that a socket receives.
private final class ResponseDecoder: ChannelInboundHandler {
  typealias InboundIn = AddressedEnvelope<ByteBuffer>

  private let receive: MulticastSockets.ResponseHandler

  init(receive: @escaping MulticastSockets.ResponseHandler) { self.receive = receive }

  func channelActive(context: ChannelHandlerContext) {
    // NIO supports this option only for a bound socket.
    try? context.channel.syncOptions?.setOption(.receivePacketInfo, value: true)
    context.fireChannelActive()
  }

  func channelRead(context: ChannelHandlerContext, data: NIOAny) {
    let packet = unwrapInboundIn(data)
    guard packet.remoteAddress.port == MulticastSockets.port,
      let message = DNSMessage(Array(packet.data.readableBytesView)), message.flags.contains(.response),
      message.responseCode == 0
    else { return }
    let interface = packet.metadata?.packetInfo.map { IPAddress.interfaceName(UInt32($0.interfaceIndex)) }
    receive(message.records.map { $0.onInterface(interface) })
  }
}

extension DNSRecord {
  /// Returns a copy of the record. If it contains a link-local IPv6 address, that gets the interface as its zone.
  fileprivate func onInterface(_ name: String?) -> DNSRecord {
    guard case .address(let address) = content, address.isLinkLocal,
      let address = IPAddress(bytes: address.bytes, zone: name)
    else { return self }
    return DNSRecord(self.name, .address(address))
  }
}
