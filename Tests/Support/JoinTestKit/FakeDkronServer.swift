package import JoinMembership
internal import NIOCore
internal import NIOHTTP1
internal import NIOHTTP2
internal import NIOPosix

/// The RPC port of a Dkron server, on 127.0.0.1. It knows only `RaftGetConfiguration`.
package struct FakeDkronServer: Sendable {
  package struct State: Sendable {
    package var service: String = "types.v1.Dkron"
    /// The body of each answer; with nil, there is no answer.
    package var body: [UInt8]? = FakeDkronServer.body(of: [])
    package var status: Int = 0
    package var calls: Int = 0
    package var openConnections: Int = 0
  }

  package let port: Int
  package let state: AwaitableValue<State>

  /// Runs a server for as long as `body` runs.
  package static func run(_ body: (FakeDkronServer) async throws -> Void) async throws {
    let state = AwaitableValue(State())
    let listener: any Channel = try await ServerBootstrap(group: .singletonMultiThreadedEventLoopGroup)
      .childChannelInitializer { channel in
        state.change { $0.openConnections += 1 }
        channel.closeFuture.whenComplete { _ in state.change { $0.openConnections -= 1 } }
        return channel.configureHTTP2Pipeline(
          mode: .server, connectionConfiguration: .init(), streamConfiguration: .init()
        ) { stream in
          stream.eventLoop.makeCompletedFuture {
            try stream.pipeline.syncOperations.addHandlers(HTTP2FramePayloadToHTTP1ServerCodec(), Call(state))
          }
        }.map { _ in }
      }.bind(host: "127.0.0.1", port: 0).get()
    defer { listener.close(promise: nil) }
    try await body(FakeDkronServer(port: listener.localAddress?.port ?? 0, state: state))
  }

  /// Returns the answer that lists some voters, each in fewer than 128 bytes.
  package static func body(of voters: [Voter]) -> [UInt8] {
    func field(_ number: UInt8, _ bytes: some Collection<UInt8>) -> [UInt8] {
      [number << 3 | 2, UInt8(bytes.count)] + bytes
    }
    let message: [UInt8] = voters.flatMap { voter in
      let flags: [UInt8] = voter.isLeader ? [0x20, 1, 0x28, 1] : [0x28, 1]
      return field(1, field(1, voter.name.utf8) + field(2, "(unknown)".utf8) + field(3, voter.address.utf8) + flags)
    }
    return [32, 24, 16, 8, 0].map { UInt8(truncatingIfNeeded: message.count >> $0) } + message
  }

  private final class Call: ChannelInboundHandler {
    typealias InboundIn = HTTPServerRequestPart
    typealias OutboundOut = HTTPServerResponsePart

    private let state: AwaitableValue<State>
    private var path: String = ""

    init(_ state: AwaitableValue<State>) {
      self.state = state
    }

    func channelRead(context: ChannelHandlerContext, data: NIOAny) {
      if case .head(let head) = Self.unwrapInboundIn(data), head.headers["content-type"] == ["application/grpc"] {
        path = head.uri
      }
      guard case .end = Self.unwrapInboundIn(data) else { return }
      state.change { $0.calls += 1 }
      let state: State = state.current
      guard let body = state.body else { return }
      let parts: [HTTPServerResponsePart] =
        path == "/\(state.service)/RaftGetConfiguration"
        ? [
          .head(.init(version: .http2, status: .ok)), .body(.byteBuffer(ByteBuffer(bytes: body))),
          .end(["grpc-status": "\(state.status)"]),
        ] : [.head(.init(version: .http2, status: .ok, headers: ["grpc-status": "12"])), .end(nil)]
      for part in parts { context.writeAndFlush(Self.wrapOutboundOut(part), promise: nil) }
    }
  }
}
