package import JoinPrimitives
package import NIOCore
internal import NIOPosix
internal import Synchronization

/// Opens TCP connections. A connect can be cancelled at any time, even while a name is being resolved.
package enum TCPConnector {
  /// Opens a connection. `configure` runs on the channel's event loop before the connect. If the task is cancelled, the
  /// function throws `CancellationError` at once, and closes the channel. After `timeout`, it throws
  /// `ChannelError.connectTimeout`. If a name has `knownAddresses`, it is not looked up.
  package static func connect(
    to host: HostPort.Host, port: UInt16, knownAddresses: [IPAddress] = [], timeout: Duration = .seconds(60),
    configure: @escaping @Sendable (any Channel) throws -> Void = { _ in }
  ) async throws -> any Channel {
    let attempt = ConnectAttempt()
    return try await withTaskCancellationHandler {
      try await withCheckedThrowingContinuation { continuation in
        guard attempt.begin(continuation) else { return }
        let bootstrap = ClientBootstrap(group: EventLoops.connections)
          .connectTimeout(TimeAmount(timeout))
          .resolver(knownAddresses.isEmpty ? nil : KnownAddresses(addresses: knownAddresses))
          .channelInitializer { channel in
            attempt.adopt(channel)
            return channel.eventLoop.makeCompletedFuture { try configure(channel) }
          }
        start(bootstrap, host: host, port: port).whenComplete { attempt.end($0) }
      }
    } onCancel: {
      attempt.cancel()
    }
  }

  private static func start(
    _ bootstrap: ClientBootstrap, host: HostPort.Host, port: UInt16
  ) -> EventLoopFuture<any Channel> {
    switch host {
    case .name(let name):
      return bootstrap.connect(host: name, port: Int(port))
    case .address(let address) where address.zone != nil:
      // Only the system's resolver knows the number of a zone; it does not ask the network for a literal address.
      return bootstrap.connect(host: "\(address)", port: Int(port))
    case .address(let address):
      do {
        let target = try SocketAddress(packedIPAddress: ByteBuffer(bytes: address.bytes), port: Int(port))
        return bootstrap.connect(to: target)
      } catch {
        return EventLoops.connections.makeFailedFuture(error)
      }
    }
  }
}

/// Gives SwiftNIO the addresses of a name, so that it still races the two families.
private struct KnownAddresses: Resolver, Sendable {
  let addresses: [IPAddress]

  func initiateAQuery(host: String, port: Int) -> EventLoopFuture<[SocketAddress]> { targets(.v4, port: port) }
  func initiateAAAAQuery(host: String, port: Int) -> EventLoopFuture<[SocketAddress]> { targets(.v6, port: port) }
  func cancelQueries() {}

  private func targets(_ family: IPAddress.Family, port: Int) -> EventLoopFuture<[SocketAddress]> {
    EventLoops.connections.makeCompletedFuture {
      try addresses.filter { $0.family == family }.map { try SocketAddress(ipAddress: "\($0)", port: port) }
    }
  }
}

/// The state of one connect, shared by the waiting task and the event loop.
private final class ConnectAttempt: Sendable {
  private struct State {
    var continuation: CheckedContinuation<any Channel, any Error>?
    var channels: [any Channel] = []
    var isCancelled = false
  }

  private let state = Mutex(State())

  /// Stores the continuation of the waiting task. If the task is already cancelled, resumes it and returns false.
  func begin(_ continuation: CheckedContinuation<any Channel, any Error>) -> Bool {
    let isCancelled = state.withLock { state in
      if !state.isCancelled { state.continuation = continuation }
      return state.isCancelled
    }
    if isCancelled { continuation.resume(throwing: CancellationError()) }
    return !isCancelled
  }

  /// Stores a channel that is about to connect, so that `cancel` can close it.
  func adopt(_ channel: any Channel) {
    let isCancelled = state.withLock { state in
      if !state.isCancelled { state.channels.append(channel) }
      return state.isCancelled
    }
    if isCancelled { channel.close(promise: nil) }
  }

  func end(_ result: Result<any Channel, any Error>) {
    let continuation = state.withLock { state in
      state.channels = []
      return state.continuation.take()
    }
    if let continuation {
      continuation.resume(with: result)
    } else if case .success(let channel) = result {
      channel.close(promise: nil)
    }
  }

  func cancel() {
    let (continuation, channels) = state.withLock { state in
      state.isCancelled = true
      return (state.continuation.take(), exchange(&state.channels, with: []))
    }
    continuation?.resume(throwing: CancellationError())
    for channel in channels { channel.close(promise: nil) }
  }
}
