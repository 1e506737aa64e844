import JoinMembership
import RetryJoin
import Synchronization

/// The latest members of a driver, and the streams that report their changes.
final class MemberList: Sendable {
  private struct State {
    var members: [Member] = []
    var readers: [Int: AsyncStream<[Member]>.Continuation] = [:]
    var lastReaderID = 0
    var isFinished = false
  }

  /// A larger cluster changes more often, and takes longer to list. So changes are collected for longer.
  private static let pausePerMember: Duration = .milliseconds(1)
  private static let longestPause: Duration = .seconds(1)

  private let clock: any Clock<Duration>
  private let state = Mutex(State())
  private let invalidations = AsyncStream.makeStream(of: Void.self, bufferingPolicy: .bufferingNewest(1))

  init(clock: any Clock<Duration>) {
    self.clock = clock
  }

  var current: [Member] { state.withLock { $0.members } }

  /// Returns a stream of the current list and each later one.
  func updates() -> AsyncStream<[Member]> {
    let (stream, reader) = AsyncStream.makeStream(of: [Member].self, bufferingPolicy: .bufferingNewest(1))
    state.withLock { state in
      reader.yield(state.members)
      if state.isFinished { return reader.finish() }
      state.lastReaderID += 1
      state.readers[state.lastReaderID] = reader
      reader.onTermination = { [weak self, id = state.lastReaderID] _ in self?.removeReader(id) }
    }
    return stream
  }

  /// Makes `follow` read the members again.
  func invalidate() {
    invalidations.continuation.yield()
  }

  /// Reads the members of a driver now and after each invalidation, until the task is cancelled.
  func follow(_ driver: any MembershipDriver) async {
    invalidate()
    for await _ in invalidations.stream {
      await read(driver)
      try? await clock.sleep(for: min(Self.pausePerMember * current.count, Self.longestPause))
    }
  }

  /// Reads the members of a driver, and reports them if they have changed.
  func read(_ driver: any MembershipDriver) async {
    // While the driver is unavailable, the last list is the best one.
    guard let members = try? await driver.members(), members != current else { return }
    let readers = state.withLock { state in
      state.members = members
      return state.readers.values
    }
    for reader in readers { reader.yield(members) }
  }

  /// Ends all streams.
  func finish() {
    let readers = state.withLock { state in
      state.isFinished = true
      return state.readers.values
    }
    for reader in readers { reader.finish() }
  }

  private func removeReader(_ id: Int) {
    _ = state.withLock { $0.readers.removeValue(forKey: id) }
  }
}

extension MemberList: NodeObserver {
  func driverDidSend(_ event: MembershipEvent) { invalidate() }
  func attemptDidEnd() {}
  func nodeWillEnd(after error: (any Error)?) {}
}
