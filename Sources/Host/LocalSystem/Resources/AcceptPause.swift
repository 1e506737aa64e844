internal import Glibc
internal import JoinPrimitives
package import Logging
package import NIOCore

/// Stops a listening socket for a moment after it could not accept a connection, usually for lack of a descriptor.
///
/// The socket stays readable while the connection waits, so its event loop would spin. SwiftNIO's
/// `AcceptBackoffHandler` does not prevent that: it delays the next read, but the failed one is still pending.
package final class AcceptPause: ChannelInboundHandler {
  package typealias InboundIn = any Channel

  private static let duration: TimeAmount = .milliseconds(250)

  private let logger: Logger?
  private var nextWarning: NIODeadline = .distantPast

  /// Creates a handler, which must be the first one of its channel. It warns at most once a minute.
  package init(logger: Logger?) {
    self.logger = logger
  }

  package func errorCaught(context: ChannelHandlerContext, error: any Error) {
    guard let error = error as? IOError, [EMFILE, ENFILE, ENOBUFS, ENOMEM].contains(error.errnoCode) else {
      return context.fireErrorCaught(error)
    }
    if nextWarning <= context.eventLoop.now {
      nextWarning = context.eventLoop.now + .minutes(1)
      let shortage = Shortage(errno: error.errnoCode) ?? Shortage("no memory is free", remedy: "free some")
      let explanation = Explanation(shortage.cause, remedy: shortage.remedy)
      let address = context.localAddress.map { $0.pathname ?? "\($0.ipAddress ?? ""):\($0.port ?? 0)" }
      logger?.warning("connection not accepted", explanation, ["address": "\(address ?? "")"])
    }
    let channel: any Channel = context.channel
    _ = channel.setOption(.autoRead, value: false)
    context.eventLoop.scheduleTask(in: Self.duration) { _ = channel.setOption(.autoRead, value: true) }
  }
}
