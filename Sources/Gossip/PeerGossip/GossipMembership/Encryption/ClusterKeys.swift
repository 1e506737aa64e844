internal import GossipCore
internal import JoinPrimitives
internal import Logging
internal import Synchronization

/// The cluster label and the encryption keys in use. Operators can change the keys while the node runs.
final class ClusterKeys: Sendable {
  private struct State {
    var ring: KeyRing?
    /// Nil if the node has no data folder.
    var stored: StoredKeys?
  }

  /// Work that may write to the disk.
  private enum Change {
    case request(KeyRingRequest, report: @Sendable (KeyRingResponse) -> Void)
    case confirmation
  }

  /// The number of changes that can wait for a disk that hangs. Further requests get no answer.
  private static let changeLimit = 256

  private let label: ClusterLabel
  private let logger: Logger
  private let state: Mutex<State>
  /// The changes run one by one in `applyChanges`, so that the node never waits for them.
  private let changes = AsyncStream.makeStream(of: Change.self, bufferingPolicy: .bufferingOldest(changeLimit))

  /// Chooses between the keys in `file` and `configured`. Without either, encryption is off.
  ///
  /// Throws `KeyRingFileError`, or `MembershipError` if the node has no other keys than removed ones.
  init(label: ClusterLabel, configured: KeyRing?, file: KeyRingFile?, logger: Logger) throws {
    self.label = label
    self.logger = logger
    state = Mutex(try file.map { try Self.load($0, configured, logger) } ?? State(ring: configured))
  }

  private static func load(_ file: KeyRingFile, _ configured: KeyRing?, _ logger: Logger) throws -> State {
    var stored = try StoredKeys(reading: file, configured: configured)
    let ring = stored.keys(for: configured)
    if ring == nil, let objection = stored.objection { throw objection }
    for key in configured?.keys ?? [] where stored.hasRemoved(key) {
      logger.warning("removed gossip key ignored", metadata: ["id": "\(key.id)", "hint": "take it out of encrypt"])
    }
    if let ring, let former = stored.ring {
      // The history of an earlier format depends on today's `encrypt`.
      try? stored.saveHistory()
      if former.includes(ring) {
        logger.info("gossip keys loaded", metadata: ["file": "\(file.path)"])
      } else {
        logger.info("stored gossip keys ignored", metadata: ["file": "\(file.path)", "cause": "encrypt has a new key"])
      }
    }
    return State(ring: ring, stored: stored)
  }

  /// The envelope of packets.
  var packetEnvelope: PacketEnvelope { PacketEnvelope(label: label, ring: state.withLock { $0.ring }) }

  /// The envelope of streams.
  var streamEnvelope: StreamEnvelope { StreamEnvelope(label: label, ring: state.withLock { $0.ring }) }

  /// The key that encrypts.
  var primary: GossipKey? { state.withLock { $0.ring?.primary } }

  /// Returns whether a start with this value of `encrypt` would lead to the keys in use.
  func isInEffect(_ configured: KeyRing) -> Bool {
    let state = state.withLock { $0 }
    return state.ring == (state.stored.map { $0.keys(for: configured) } ?? configured)
  }

  /// Makes the keys final, because they have reached another member. Until then, a mistyped `encrypt` can be undone.
  func confirm() { changes.continuation.yield(.confirmation) }

  // MARK: - Requests

  /// Applies queued changes until the task is cancelled. It blocks its thread while it writes to the disk.
  func applyChanges() async {
    for await change in changes.stream {
      switch change {
      case .request(let request, let report): report(answer(request))
      case .confirmation: storeConfirmation()
      }
    }
  }

  /// Carries out a request about keys, which an operator has sent to all members.
  func answer(_ request: KeyRingRequest, report: @escaping @Sendable (KeyRingResponse) -> Void) {
    changes.continuation.yield(.request(request, report: report))
  }

  private func answer(_ request: KeyRingRequest) -> KeyRingResponse {
    guard let current = state.withLock({ $0.ring }) else {
      return KeyRingResponse(succeeded: false, message: "encryption is off on this node")
    }
    if request == .list {
      return KeyRingResponse(succeeded: true, keys: current.keys.map { $0.base64.reveal() })
    }
    do {
      let next = try Self.apply(request, to: current)
      if next == current { return KeyRingResponse(succeeded: true) }
      // Every packet needs the lock, so write the files without it.
      var stored = state.withLock { $0.stored }
      try stored?.replace(current, with: next, isStored: true)
      state.withLock { $0 = State(ring: next, stored: stored) }
      return KeyRingResponse(succeeded: true)
    } catch {
      return KeyRingResponse(succeeded: false, message: "\(error)")
    }
  }

  private func storeConfirmation() {
    let old = state.withLock { $0 }
    guard let ring = old.ring, var stored = old.stored else { return }
    let hadRing = stored.ring != nil
    do {
      try stored.confirm(ring)
      state.withLock { $0.stored = stored }
      if hadRing, stored.ring == nil {
        logger.info("stored gossip keys deleted", metadata: ["file": "\(stored.file.path)"])
      }
    } catch {
      // A node without stored keys may well have a read-only folder.
      if hadRing { logger.warning("stored gossip keys not updated", metadata: ["cause": "\(error)"]) }
    }
  }

  private static func apply(_ request: KeyRingRequest, to ring: KeyRing) throws -> KeyRing {
    var ring = ring
    switch request {
    case .install(let bytes): try ring.install(try GossipKey(bytes: bytes))
    case .use(let bytes): try ring.use(try GossipKey(bytes: bytes))
    case .remove(let bytes): try ring.remove(try GossipKey(bytes: bytes))
    case .list: break
    }
    return ring
  }
}
