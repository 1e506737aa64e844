internal import JoinDrivers
internal import JoinMembership
internal import JoinPrimitives
internal import NIOCore
internal import NIOHTTP1
internal import NIOHTTP2

/// Asks Dkron servers for their voters with the gRPC method `RaftGetConfiguration`, which changes nothing.
struct VoteClient: Sendable {
  /// The maximum number of servers to ask in each group.
  private static let serverLimit: Int = 16
  /// The names of the service in Dkron 4.0.9 and later, and in earlier versions.
  private static let services: [String] = ["types.v1.Dkron", "types.Dkron"]
  /// The maximum number of bytes to read from a connection. Each server listed in an answer takes about 60 bytes.
  private static let sizeLimit: Int = 64 << 10

  private typealias Stream = NIOAsyncChannel<HTTPClientResponsePart, HTTPClientRequestPart>

  private let timeout: Duration
  private let clock: any Clock<Duration>

  /// Creates a client for the network in which a connect takes at most `connectTimeout`.
  init(connectTimeout: Duration, clock: any Clock<Duration> = ContinuousClock()) {
    timeout = connectTimeout + .seconds(2)
    self.clock = clock
  }

  /// Asks the live servers of a group at the same time. Servers of Consul and Nomad are not asked.
  @Sendable func ask(_ group: ServerGroup) async -> VoteAnswers { await ask(servers: group.live) }

  /// Asks those of the members that are Dkron servers, at the same time.
  @Sendable func ask(servers: [Member]) async -> VoteAnswers {
    var answers: VoteAnswers = [:]
    await servers.filter(\.isDkronServer).prefix(Self.serverLimit).concurrently(answer) { answers[$0.name] = $1 }
    return answers
  }

  @Sendable private func answer(of server: Member) async -> Result<[Voter], VoteFailure> {
    guard let endpoint = server.rpcEndpoint else { return .failure(VoteFailure("its tag rpc_addr is no IP address")) }
    let reason: String
    do {
      if let voters = try await withTimeLimit(timeout, clock: clock, { try await Self.voters(at: endpoint) }) {
        return .success(voters)
      }
      reason = "no answer in time"
    } catch {
      reason = (error as? VoteFailure)?.reason ?? SocketFailure(error).cause
    }
    return .failure(VoteFailure("\(reason) at \(endpoint)"))
  }

  private static func voters(at endpoint: HostPort) async throws -> [Voter] {
    let channel: any Channel = try await TCPConnector.connect(to: endpoint.host, port: endpoint.port ?? 0) { channel in
      let pipeline: ChannelPipeline.SynchronousOperations = channel.pipeline.syncOperations
      var connection = NIOHTTP2Handler.ConnectionConfiguration()
      connection.initialSettings.append(HTTP2Setting(parameter: .enablePush, value: 0))
      try pipeline.addHandler(ReadLimit(bytes: sizeLimit))
      _ = try pipeline.configureHTTP2Pipeline(
        mode: .client, connectionConfiguration: connection, streamConfiguration: .init()
      ) { $0.close() }
      try pipeline.addHandler(NIOCloseOnErrorHandler())
    }
    defer { channel.close(promise: nil) }
    // A stream ends only with its connection if the server does not read.
    return try await withTaskCancellationHandler {
      do {
        for service in services {
          if let body = try await call(service, at: endpoint, on: channel) { return try [Voter](grpcBody: body) }
        }
      } catch {
        throw error as? VoteFailure ?? VoteFailure.invalid
      }
      throw VoteFailure("no Dkron server")
    } onCancel: {
      channel.close(promise: nil)
    }
  }

  /// Returns the body of the answer; nil if the server has no such service.
  private static func call(_ service: String, at endpoint: HostPort, on channel: any Channel) async throws -> [UInt8]? {
    let headers: HTTPHeaders = ["host": "\(endpoint)", "content-type": "application/grpc", "te": "trailers"]
    let head = HTTPRequestHead(
      version: .http2, method: .POST, uri: "/\(service)/RaftGetConfiguration", headers: headers)
    let emptyMessage = ByteBuffer(repeating: 0, count: 5)
    return try await openStream(on: channel).executeThenClose { parts, writer in
      try await writer.write(contentsOf: [.head(head), .body(.byteBuffer(emptyMessage)), .end(nil)])
      var (body, status): ([UInt8], String?) = ([], nil)
      for try await part in parts {
        switch part {
        case .head(let head): status = head.headers.first(name: "grpc-status")
        case .body(let bytes): body += bytes.readableBytesView
        case .end(let trailers):
          switch (trailers?.first(name: "grpc-status") ?? status).flatMap({ Int($0) }) {
          case 0?: return body
          case 12?: return nil
          case let code?: throw VoteFailure("gRPC status \(code)")
          case nil: throw VoteFailure.invalid
          }
        }
      }
      throw VoteFailure.invalid
    }
  }

  private static func openStream(on channel: any Channel) async throws -> Stream {
    try await channel.eventLoop.flatSubmit {
      channel.eventLoop.makeCompletedFuture {
        try channel.pipeline.syncOperations.handler(type: NIOHTTP2Handler.self).syncMultiplexer()
      }.flatMap { multiplexer in
        multiplexer.createStreamChannel { $0.eventLoop.makeSucceededVoidFuture() }
      }.flatMapThrowing { stream in
        try stream.pipeline.syncOperations.addHandler(HTTP2FramePayloadToHTTP1ClientCodec(httpProtocol: .http))
        return try Stream(wrappingChannelSynchronously: stream)
      }
    }.get()
  }
}

/// Closes a connection that has received too many bytes.
private final class ReadLimit: ChannelInboundHandler {
  typealias InboundIn = ByteBuffer

  private var bytes: Int

  init(bytes: Int) {
    self.bytes = bytes
  }

  func channelRead(context: ChannelHandlerContext, data: NIOAny) {
    bytes -= Self.unwrapInboundIn(data).readableBytes
    if bytes < 0 { context.close(promise: nil) } else { context.fireChannelRead(data) }
  }
}
