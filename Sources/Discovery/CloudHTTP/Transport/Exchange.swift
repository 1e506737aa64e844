import JoinDiscovery
import LocalSystem
import Synchronization

/// Passes one response from the thread of libcurl to the task that reads it.
final class Exchange: Sendable {
  enum Event: Sendable {
    case head(status: Int, headers: [(name: String, value: String)])
    case body([UInt8])
    /// The error is nil if the response is complete.
    case end(HTTPTransportError?)
  }

  private struct State {
    /// The right to have a connection; nil after the end.
    var turn: Turns.Turn?
    var step: Transfer.Step = .connection
    var unreadBytes: Int = 0
    var isFull: Bool = false
    var isAbandoned: Bool = false
  }

  /// The number of unread bytes at which the transfer pauses.
  private static let highWatermark: Int = 512 << 10
  /// The number of unread bytes at which it goes on. The distance saves switches between the threads.
  private static let lowWatermark: Int = 128 << 10

  let route: Route
  private let events: AsyncStream<Event>.Continuation
  private let wake: @Sendable () -> Void
  private let state: Mutex<State>

  /// Creates an exchange. It is abandoned when its events are released, or when a task that awaits one is cancelled.
  /// `wake` makes the thread of libcurl look at it again.
  init(on route: Route, events: AsyncStream<Event>.Continuation, turn: Turns.Turn, wake: @escaping @Sendable () -> Void)
  {
    self.route = route
    self.events = events
    self.wake = wake
    state = Mutex(State(turn: turn))
    events.onTermination = { [weak self] reason in
      guard reason == .cancelled else { return }
      self?.state.withLock { $0.isAbandoned = true }
      wake()
    }
  }

  var isAbandoned: Bool { state.withLock { $0.isAbandoned } }

  var isFull: Bool { state.withLock { $0.isFull } }

  /// What the request is waiting for; nil after the end.
  var awaited: String? { state.withLock { $0.turn == nil ? nil : $0.step }.map(route.name) }

  func report(_ step: Transfer.Step) { state.withLock { $0.step = step } }

  func send(_ event: Event) {
    switch event {
    case .head: break
    case .body(let bytes):
      state.withLock { state in
        state.unreadBytes += bytes.count
        if state.unreadBytes >= Self.highWatermark { state.isFull = true }
      }
    case .end: _ = state.withLock { $0.turn.take() }
    }
    events.yield(event)
    if case .end = event { events.finish() }
  }

  /// Records that the task has taken bytes of the body, so that a paused transfer can go on.
  func noteRead(_ count: Int) {
    let hasMadeRoom: Bool = state.withLock { state in
      state.unreadBytes -= count
      guard state.isFull, state.unreadBytes <= Self.lowWatermark else { return false }
      state.isFull = false
      return true
    }
    if hasMadeRoom { wake() }
  }
}
