internal import Glibc
internal import JoinPrimitives
internal import NIOCore
internal import NIOPosix

/// One question to one name server.
struct DNSExchange: Sendable {
  /// A message with its size in bytes.
  private typealias Response = (message: DNSMessage, size: Int)

  /// The maximum size of a response over UDP, in bytes. Networks may drop larger packets
  /// (https://www.dnsflagday.net/2020/).
  private static let datagramLimit: UInt16 = 1232
  /// The same limit without EDNS (RFC 1035, section 2.3.4).
  private static let plainDatagramLimit: Int = 512
  /// The names of some response codes (RFC 1035, section 4.1.1).
  private static let codeNames: [UInt8: String] = [1: "FORMERR", 2: "SERVFAIL", 4: "NOTIMP", 5: "REFUSED"]

  private let question: DNSQuestion
  private let query: DNSMessage
  private let server: HostPort
  private let deadline: NIODeadline
  private let usesEDNS: Bool

  /// Creates an exchange that ends at `deadline`. With EDNS, a response over UDP can be longer than 512 bytes.
  init(_ question: DNSQuestion, server: HostPort, deadline: NIODeadline, usesEDNS: Bool) {
    self.question = question
    // An attacker who cannot guess the ID and the port of the socket cannot forge a response.
    var generator = SeededGenerator(seed: .random(in: .min ... .max))
    query = DNSMessage(
      id: UInt16(truncatingIfNeeded: generator.next()), flags: .recursionDesired, questions: [question])
    self.server = server
    self.deadline = deadline
    self.usesEDNS = usesEDNS
  }

  /// Returns the answer. Throws `notFound` if it is complete, and none of its records has the type of the question.
  func answer() async throws(NameResolutionError.Reason) -> DNSAnswer {
    let datagram: Response = try await responseOverUDP()
    var response: DNSMessage = datagram.message
    let isLong: Bool = datagram.size > Self.plainDatagramLimit || response.flags.contains(.truncated)
    if response.flags.contains(.truncated) {
      do throws(NameResolutionError.Reason) {
        response = try await responseOverTCP().message
      } catch {
        if error == .cancelled { throw error }
      }
    }
    let isTruncated: Bool = response.flags.contains(.truncated)
    let records: [DNSRecord] = response.records.contains(where: isAnswer) ? response.records : []
    let nameError: UInt8 = 3
    switch response.responseCode {
    case 0 where isTruncated || !records.isEmpty:
      return DNSAnswer(name: question.name, server: server, records: records, isLong: isLong, isTruncated: isTruncated)
    case 0, nameError: throw .notFound
    case let code: throw .rejected(by: server, code: Self.codeNames[code] ?? "code \(code)")
    }
  }

  private func isAnswer(_ record: DNSRecord) -> Bool {
    switch (question.type, record.content) {
    case (.a, .address(let address)): address.family == .v4
    case (.aaaa, .address(let address)): address.family == .v6
    case (.ptr, .pointer), (.srv, .service): true
    default: false
    }
  }

  // MARK: - Sockets

  private func responseOverUDP() async throws(NameResolutionError.Reason) -> Response {
    // The system drops packets from other addresses, because the socket is connected.
    try await response { address, eventLoop, end in
      let connection: NIOAsyncChannel<AddressedEnvelope<ByteBuffer>, ByteBuffer> =
        try await DatagramBootstrap(group: eventLoop).connect(to: address) { Self.wrap($0, until: end) }
      return try await connection.executeThenClose { inbound, outbound in
        try await outbound.write(
          ByteBuffer(bytes: query.encodedQuery(responseLimit: usesEDNS ? Self.datagramLimit : nil)))
        for try await datagram in inbound {
          if let response = decode(datagram.data) { return response }
        }
        return nil
      }
    }
  }

  private func responseOverTCP() async throws(NameResolutionError.Reason) -> Response {
    try await response { address, eventLoop, end in
      let connection: NIOAsyncChannel<ByteBuffer, ByteBuffer> =
        try await ClientBootstrap(group: eventLoop).connect(to: address) { Self.wrap($0, until: end) }
      return try await connection.executeThenClose { inbound, outbound in
        let message = query.encodedQuery()
        var request = ByteBuffer(integer: UInt16(message.count))
        request.writeBytes(message)
        try await outbound.write(request)
        var received = ByteBuffer()
        for try await chunk in inbound {
          received.writeImmutableBuffer(chunk)
          if let message = received.getLengthPrefixedSlice(at: 0, as: UInt16.self) { return decode(message) }
        }
        return nil
      }
    }
  }

  /// Runs `body`, which opens a socket and returns the response, or nil if the socket is closed first. The future that
  /// `body` gets is fulfilled at the deadline and on cancellation, and then closes the socket.
  private func response(
    _ body: (SocketAddress, any EventLoop, EventLoopFuture<Void>) async throws -> Response?
  ) async throws(NameResolutionError.Reason) -> Response {
    guard case .address(let address) = server.host else { throw .failed("\(server) is not an IP address") }
    let eventLoop = MultiThreadedEventLoopGroup.singleton.any()
    let end = eventLoop.makePromise(of: Void.self)
    let timer = eventLoop.scheduleTask(deadline: deadline) { end.succeed() }
    defer {
      timer.cancel()
      end.succeed()
    }
    do {
      // This function also accepts an IPv6 address with a zone. It does not ask the network for a literal address.
      let target = try SocketAddress.makeAddressResolvingHost("\(address)", port: Int(server.port ?? 53))
      let response = try await withTaskCancellationHandler {
        try await body(target, eventLoop, end.futureResult)
      } onCancel: {
        end.succeed()
      }
      if let response { return response }
    } catch {
      if let error = error as? IOError, !Task.isCancelled {
        if Shortage(errno: error.errnoCode) == .descriptors { Shortage.descriptors.note() }
        throw .failed("the name server \(server) cannot be reached: \(String(cString: strerror(error.errnoCode)))")
      }
    }
    throw Task.isCancelled ? .cancelled : .timedOut
  }

  /// Wraps a new channel, and closes it when `end` is fulfilled, even while it is still connecting.
  private static func wrap<Inbound: Sendable>(
    _ channel: any Channel, until end: EventLoopFuture<Void>
  ) -> EventLoopFuture<NIOAsyncChannel<Inbound, ByteBuffer>> {
    channel.eventLoop.makeCompletedFuture {
      let connection = try NIOAsyncChannel<Inbound, ByteBuffer>(wrappingChannelSynchronously: channel)
      end.whenComplete { _ in channel.close(promise: nil) }
      return connection
    }
  }

  /// Decodes a packet; nil if it is not the response to the query.
  private func decode(_ packet: ByteBuffer) -> Response? {
    guard let message = DNSMessage(Array(packet.readableBytesView), includesZeroTTL: true), message.id == query.id,
      message.flags.contains(.response),
      // Some servers do not repeat the question in an error response.
      message.questions == query.questions || message.questions.isEmpty && message.responseCode != 0
    else { return nil }
    return (message, packet.readableBytes)
  }
}
