internal import JoinPrimitives

/// Carries requests to gossip nodes.
package protocol RequestTransport: Sendable {
  /// Returns the answer. Throws `StreamRequest.Failure` or `CancellationError`.
  func send(_ request: StreamRequest) async throws -> StreamRequest.Answer
  /// Returns whether the ping was answered.
  func send(_ request: PacketRequest) async throws -> Bool
}

/// Sends each request on a socket of its own.
package struct SocketTransport: RequestTransport {
  /// The timeouts for a connection, for the answer on it, and for all tries of a ping over UDP.
  private let timeouts: (connect: Duration, answer: Duration, ping: Duration)
  /// The time after which a join gives up a connection.
  private let connectTimeout: Duration
  private let clock: any Clock<Duration>

  /// Creates a transport for the network in which a connect takes at most `connectTimeout`.
  ///
  /// - Parameter outlastsLoss: whether a connect gets as much time as an answer, so that the kernel repeats it.
  package init(connectTimeout: Duration, outlastsLoss: Bool = false, clock: any Clock<Duration>) {
    let answer: Duration = max(connectTimeout * 3, .seconds(5))
    timeouts = (outlastsLoss ? answer : connectTimeout, answer, connectTimeout * 2)
    self.connectTimeout = connectTimeout
    self.clock = clock
  }

  package func send(_ request: StreamRequest) async throws -> StreamRequest.Answer {
    let stopwatch: Stopwatch = .start(clock)
    var mayRepeat: Bool = timeouts.connect > connectTimeout
    while true {
      do {
        return try await request.send(connectTimeout: timeouts.connect, timeout: timeouts.answer, clock: clock)
      } catch StreamRequest.Failure.unreachable where stopwatch.elapsed > connectTimeout {
        // Linux reports a silent machine of its own subnet as unreachable after 3 s. A join has timed out by then.
        throw StreamRequest.Failure.timedOut
      } catch StreamRequest.Failure.unreachable where mayRepeat {
        // Those 3 s may have begun with an earlier dial of the agent. A second connection gets all of them.
        mayRepeat = false
      }
    }
  }

  package func send(_ request: PacketRequest) async throws -> Bool {
    try await request.send(timeout: timeouts.ping, clock: clock)
  }
}
