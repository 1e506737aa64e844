internal import Glibc
internal import GossipCore
internal import JoinDrivers
internal import JoinPrimitives
internal import LocalSystem
internal import Logging
internal import NIOCore
internal import Synchronization

/// Counts rejected packets and streams, and packets that cannot be sent. Logs each cause at most once a minute.
final class RejectionLog: Sendable {
  private struct State {
    var throttle = LogThrottle<EnvelopeError>()
    var unsentThrottle = LogThrottle<CInt>()
    var rejected = 0
    var streamsRejected = 0
    var unsent = 0
  }

  let logger: Logger
  private let uptime: @Sendable () -> Duration
  private let state = Mutex(State())

  init(logger: Logger, uptime: @escaping @Sendable () -> Duration) {
    self.logger = logger
    self.uptime = uptime
  }

  /// Packets and streams with a wrong key, label or format; streams beyond a limit; packets that were not sent.
  var counts: (rejected: Int, streamsRejected: Int, unsent: Int) {
    state.withLock { ($0.rejected, $0.streamsRejected, $0.unsent) }
  }

  /// Counts a rejected packet or stream.
  ///
  /// - Parameter isIncoming: whether `peer` has opened the stream. Its port is then random and not logged.
  func note(_ error: EnvelopeError, from peer: PeerAddress?, isIncoming: Bool = false) {
    let now = uptime()
    let count = state.withLock { state in
      if error.isOverload { state.streamsRejected += 1 } else { state.rejected += 1 }
      return state.throttle.note(error, at: now)
    }
    guard let count else { return }
    let sender = peer.map { isIncoming ? "\($0.address)" : "\($0)" } ?? "unknown"
    let explanation = Explanation(error.message, remedy: isIncoming ? error.incomingRemedy : error.remedy)
    logger.warning("message rejected", explanation, ["from": "\(sender)", "count": "\(count)"])
  }

  /// Counts a packet that was not sent. Without an error, it is not logged.
  func noteUnsent(to peer: PeerAddress, _ error: IOError? = nil) {
    let now = uptime()
    let count = state.withLock { state -> Int? in
      state.unsent += 1
      // A full buffer is normal under load.
      guard let error, error.errnoCode != EAGAIN else { return nil }
      return state.unsentThrottle.note(error.errnoCode, at: now)
    }
    guard let error, let count else { return }
    logger.warning(
      "packet not sent",
      metadata: ["to": "\(peer)", "cause": "\(SocketFailure(error).cause)", "count": "\(count)"])
  }
}
