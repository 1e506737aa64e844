package import NIOCore

extension NIOAsyncChannel {
  /// Wraps a channel that a server has accepted. Call it on the event loop of the channel.
  ///
  /// A server that stops drops the connections that it has not served yet, and NIO ends the process if the last
  /// reference to an open connection is released. So the result lives until the channel is closed.
  package static func accepting(_ channel: any Channel) throws -> Self {
    let connection = try Self(wrappingChannelSynchronously: channel)
    channel.closeFuture.whenComplete { _ in withExtendedLifetime(connection) {} }
    return connection
  }
}
