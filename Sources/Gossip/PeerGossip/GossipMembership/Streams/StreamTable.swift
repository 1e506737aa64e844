internal import GossipCore
internal import NIOCore

/// The open streams of the node, and the closed ones whose connection is still open.
struct StreamTable {
  private struct Entry {
    var channel: (any Channel)?
    /// The envelope of a stream that this node has opened; nil for incoming streams, which use the current keys.
    let envelope: StreamEnvelope?
    var lastWrite: EventLoopFuture<Void>?
    /// The deadline for closing the connection; nil until the node closes the stream.
    var closeDeadline: GossipInstant?
  }

  private var entries: [StreamID: Entry] = [:]

  /// The earliest deadline for closing a connection.
  var nextDeadline: GossipInstant? { entries.values.compactMap(\.closeDeadline).min() }

  /// Whether the stream exists and the node has not closed it.
  func isOpen(_ id: StreamID) -> Bool { entries[id].map { $0.closeDeadline == nil } ?? false }

  /// Adds a stream. A stream that this node opens gets its channel later, with `attach`.
  mutating func add(_ id: StreamID, channel: (any Channel)? = nil, envelope: StreamEnvelope? = nil) {
    entries[id] = Entry(channel: channel, envelope: envelope)
  }

  /// The envelope of a stream that this node has opened.
  func envelope(of id: StreamID) -> StreamEnvelope? { entries[id]?.envelope }

  /// Sets the channel of a stream. If the node has closed the stream, closes the channel and returns false.
  mutating func attach(_ channel: any Channel, to id: StreamID) -> Bool {
    guard isOpen(id) else {
      channel.close(promise: nil)
      return false
    }
    entries[id]?.channel = channel
    return true
  }

  mutating func write(_ bytes: [UInt8], on id: StreamID) {
    guard let channel = entries[id]?.channel else { return }
    entries[id]?.lastWrite = channel.writeAndFlush(ByteBuffer(bytes: bytes))
  }

  /// Closes a stream after everything is written, or at the deadline.
  mutating func close(_ id: StreamID, by deadline: GossipInstant) {
    guard isOpen(id) else { return }
    guard let channel = entries[id]?.channel else { return remove(id) }
    entries[id]?.closeDeadline = deadline
    if let lastWrite = entries[id]?.lastWrite {
      lastWrite.whenComplete { _ in channel.close(promise: nil) }
    } else {
      channel.close(promise: nil)
    }
  }

  /// Removes a stream. This does not close its connection.
  mutating func remove(_ id: StreamID) {
    entries[id] = nil
  }

  /// Closes the connections whose deadline has passed.
  mutating func expire(at now: GossipInstant) {
    for (id, entry) in entries {
      guard let deadline = entry.closeDeadline, deadline <= now else { continue }
      remove(id)
      entry.channel?.close(promise: nil)
    }
  }

  /// Closes all connections and waits until they are closed.
  mutating func closeAll() async {
    let channels = entries.values.compactMap(\.channel)
    entries = [:]
    for channel in channels { channel.close(promise: nil) }
    for channel in channels { try? await channel.closeFuture.get() }
  }
}
