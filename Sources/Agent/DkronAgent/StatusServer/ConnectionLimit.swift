internal import NIOCore
internal import NIOHTTPTypes
internal import Synchronization

/// The open connections of one server, which accepts no more than `limit`.
final class ConnectionTable: Sendable {
  /// Tells a connection that the server is full.
  fileprivate struct FullEvent: Sendable {}

  /// Counts a response without an end for as long as it exists.
  final class Stream: Sendable {
    private let table: ConnectionTable

    /// Returns nil if half of the connections already have such a response. The others remain for short requests.
    init?(in table: ConnectionTable) {
      let hasRoom = table.streamCount.withLock { count in
        guard count < table.limit / 2 else { return false }
        count += 1
        return true
      }
      guard hasRoom else { return nil }
      self.table = table
    }

    deinit { table.streamCount.withLock { $0 -= 1 } }
  }

  private struct Connection {
    let channel: any Channel
    /// When the client closed its side; nil while it is open.
    var endOfInput: NIODeadline?
  }

  /// How long a client that has closed its side may still wait for a response. Some tools, such as socat, close it
  /// right after their request. A server cannot tell them from a client that has gone away.
  static let halfCloseTimeout: TimeAmount = .seconds(1)

  let limit: Int
  private let streamCount = Mutex(0)
  private let connections: Mutex<[ObjectIdentifier: Connection]> = .init([:])

  init(limit: Int) {
    self.limit = limit
  }

  /// Returns whether the client of a connection may still wait for a response.
  func hasClient(_ channel: any Channel) -> Bool {
    guard let connection = connections.withLock({ $0[ObjectIdentifier(channel)] }) else { return false }
    return connection.endOfInput.map { channel.eventLoop.now < $0 + Self.halfCloseTimeout } ?? true
  }

  fileprivate var count: Int { connections.withLock { $0.count } }

  fileprivate func add(_ channel: any Channel) {
    let crowd = connections.withLock { connections in
      connections[ObjectIdentifier(channel)] = Connection(channel: channel)
      return connections.count >= limit ? connections.values.map(\.channel) : []
    }
    for channel in crowd { channel.pipeline.fireUserInboundEventTriggered(FullEvent()) }
  }

  fileprivate func noteEndOfInput(of channel: any Channel) {
    let now = channel.eventLoop.now
    connections.withLock { $0[ObjectIdentifier(channel)]?.endOfInput = now }
  }

  fileprivate func remove(_ channel: any Channel) {
    connections.withLock { $0[ObjectIdentifier(channel)] = nil }
  }
}

/// Closes a connection whose client does not send a complete request in time.
///
/// While the server is full, that time is short, and also applies to a client that does not read its response. So idle
/// connections cannot keep out a health check.
final class IdleConnectionHandler: ChannelDuplexHandler, RemovableChannelHandler {
  typealias InboundIn = HTTPRequestPart
  typealias OutboundIn = HTTPResponsePart

  static let timeout = TimeAmount.seconds(10)
  static let timeoutWhenFull = TimeAmount.milliseconds(250)

  private let table: ConnectionTable
  /// The number of complete requests without a complete response.
  private var pendingRequests = 0
  /// When the connection was opened, its last response ended, or its client stopped or resumed reading.
  private var lastProgress = NIODeadline.distantPast
  private var timer: (deadline: NIODeadline, task: Scheduled<Void>)?
  private var isOpen = false

  init(table: ConnectionTable) {
    self.table = table
  }

  func handlerAdded(context: ChannelHandlerContext) {
    isOpen = true
    noteProgress(context)
    table.add(context.channel)
  }

  func handlerRemoved(context: ChannelHandlerContext) {
    isOpen = false
    timer?.task.cancel()
    timer = nil
    table.remove(context.channel)
  }

  func channelRead(context: ChannelHandlerContext, data: NIOAny) {
    if case .end = unwrapInboundIn(data) { pendingRequests += 1 }
    context.fireChannelRead(data)
  }

  func write(context: ChannelHandlerContext, data: NIOAny, promise: EventLoopPromise<Void>?) {
    if case .end = unwrapOutboundIn(data) {
      pendingRequests -= 1
      noteProgress(context)
    }
    context.write(data, promise: promise)
  }

  func channelWritabilityChanged(context: ChannelHandlerContext) {
    noteProgress(context)
    context.fireChannelWritabilityChanged()
  }

  func userInboundEventTriggered(context: ChannelHandlerContext, event: Any) {
    if case ChannelEvent.inputClosed = event { table.noteEndOfInput(of: context.channel) }
    guard event is ConnectionTable.FullEvent else { return context.fireUserInboundEventTriggered(event) }
    check(context)
  }

  private func noteProgress(_ context: ChannelHandlerContext) {
    lastProgress = context.eventLoop.now
    check(context)
  }

  /// Closes the connection if its time is over. Otherwise, makes sure that it is checked again in time.
  private func check(_ context: ChannelHandlerContext) {
    let isFull = table.count >= table.limit
    let isWaitingForClient = context.channel.isWritable ? pendingRequests <= 0 : isFull
    guard isOpen, isWaitingForClient else { return }
    let deadline = lastProgress + (isFull ? Self.timeoutWhenFull : Self.timeout)
    if deadline <= context.eventLoop.now { return context.close(promise: nil) }
    if let timer, timer.deadline <= deadline { return }
    timer?.task.cancel()
    let task = context.eventLoop.assumeIsolated().scheduleTask(deadline: deadline) {
      self.timer = nil
      self.check(context)
    }
    timer = (deadline, task)
  }
}
