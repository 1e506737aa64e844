internal import Glibc
package import NIOCore

/// Stops a listening socket for a moment after it could not accept a connection, usually for lack of a descriptor.
///
/// The socket stays readable while the connection waits, so its event loop would spin. SwiftNIO's
/// `AcceptBackoffHandler` does not prevent that: it delays the next read, but the failed one is still pending.
package final class AcceptPause: ChannelInboundHandler {
  package typealias InboundIn = any Channel

  private static let duration: TimeAmount = .milliseconds(250)

  private let onFailure: (IOError) -> Void

  /// Creates a handler, which must be the first one of its channel.
  package init(onFailure: @escaping (IOError) -> Void = { _ in }) {
    self.onFailure = onFailure
  }

  package func errorCaught(context: ChannelHandlerContext, error: any Error) {
    guard let error = error as? IOError, [EMFILE, ENFILE, ENOBUFS, ENOMEM].contains(error.errnoCode) else {
      return context.fireErrorCaught(error)
    }
    onFailure(error)
    let channel: any Channel = context.channel
    _ = channel.setOption(.autoRead, value: false)
    context.eventLoop.scheduleTask(in: Self.duration) { _ = channel.setOption(.autoRead, value: true) }
  }
}
