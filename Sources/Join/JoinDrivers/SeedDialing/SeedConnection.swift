package import NIOCore
internal import Synchronization

/// A connection that a seed has accepted, and from which nothing is read yet. It is closed when the last reference to
/// it ends, unless it was resumed.
package final class SeedConnection: Sendable {
  private let channel: Mutex<(any Channel)?>

  init(_ channel: any Channel) {
    self.channel = Mutex(channel)
  }

  deinit { close() }

  /// Runs `configure` on the event loop, starts to read, and returns the channel, which the caller must close. Returns
  /// nil if the connection is closed, or was resumed before.
  package func resume(after configure: @escaping @Sendable (any Channel) throws -> Void) async -> (any Channel)? {
    guard let channel = channel.withLock({ $0.take() }) else { return nil }
    do {
      try await channel.eventLoop.submit {
        guard channel.isActive else { throw ChannelError.alreadyClosed }
        try configure(channel)
        try channel.syncOptions?.setOption(.autoRead, value: true)
      }.get()
      return channel
    } catch {
      channel.close(promise: nil)
      return nil
    }
  }

  package func close() { channel.withLock { $0.take() }?.close(promise: nil) }
}
