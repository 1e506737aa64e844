internal import GossipCore
internal import JoinPrimitives
internal import Logging
internal import Synchronization

/// The cluster label and the encryption keys in use. Operators can change the keys while the node runs.
final class ClusterKeys: Sendable {
  private struct State {
    var ring: KeyRing?
    /// Whether the file has the keys of `ring`. Otherwise, they are those of `encrypt`.
    var isStored: Bool = false
    /// The value of `encrypt`.
    var configured: KeyRing?
  }

  /// Work that may write to the disk.
  private enum Change {
    case request(KeyRingRequest, report: @Sendable (KeyRingResponse) -> Void)
    case configured(KeyRing)
  }

  /// The number of changes that can wait for a disk that hangs. Further requests get no answer.
  private static let changeLimit = 256

  private let label: ClusterLabel
  private let file: KeyRingFile?
  private let state: Mutex<State>
  /// The changes run one by one in `applyChanges`, so that the node never waits for them.
  private let changes = AsyncStream.makeStream(of: Change.self, bufferingPolicy: .bufferingOldest(changeLimit))

  /// Takes the keys from `file` or from `configured`, whichever is newer. Without either, encryption is off.
  init(label: ClusterLabel, configured: KeyRing?, file: KeyRingFile?, logger: Logger) throws(KeyRingFileError) {
    self.label = label
    self.file = file
    var state = State(ring: configured, configured: configured)
    if let file, let stored = try file.load() {
      if let ring = file.ring(stored, for: configured) {
        state.ring = ring
        state.isStored = ring == stored || (try? file.store(ring)) != nil
        if configured != nil, state.isStored { file.remember(configured) }
        let isOutdated = configured.map { $0.primary != ring.primary } ?? false
        let explanation = isOutdated ? " | encrypt has not changed since they were stored, so it is ignored" : ""
        logger.info("gossip keys loaded\(explanation)", metadata: ["file": "\(file.path)"])
      } else {
        // The file stays as it is, so that a typing mistake in `encrypt` can be undone.
        logger.info(
          "stored gossip keys ignored | encrypt has changed since they were stored", metadata: ["file": "\(file.path)"])
      }
    }
    self.state = Mutex(state)
  }

  /// The envelope of packets.
  var packetEnvelope: PacketEnvelope { PacketEnvelope(label: label, ring: state.withLock { $0.ring }) }

  /// The envelope of streams.
  var streamEnvelope: StreamEnvelope { StreamEnvelope(label: label, ring: state.withLock { $0.ring }) }

  /// The key that encrypts.
  var primary: GossipKey? { state.withLock { $0.ring?.primary } }

  /// Returns whether a start with this value of `encrypt` would lead to the keys in use.
  func isInEffect(_ configured: KeyRing) -> Bool {
    state.withLock { state in
      guard state.isStored, let ring = state.ring else { return configured == state.ring }
      return configured.primary == ring.primary && ring.includes(configured)
    }
  }

  /// Records a value of `encrypt` that is in effect, so that a start after the next key change does not take it for a
  /// new one. Returns false for any other value.
  func adopt(_ configured: KeyRing) -> Bool {
    guard isInEffect(configured) else { return false }
    changes.continuation.yield(.configured(configured))
    return true
  }

  // MARK: - Requests

  /// Applies queued changes until the task is cancelled. It blocks its thread while it writes to the disk.
  func applyChanges() async {
    for await change in changes.stream {
      switch change {
      case .request(let request, let report): report(answer(request))
      case .configured(let configured): update { $0.configured = configured }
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
      // Every packet needs the lock, so write the file before taking it.
      try file?.store(next)
      update { state in
        state.ring = next
        state.isStored = true
      }
      return KeyRingResponse(succeeded: true)
    } catch {
      return KeyRingResponse(succeeded: false, message: "\(error)")
    }
  }

  /// Changes the state, and records in the file which value of `encrypt` its keys belong to.
  private func update(_ change: (inout State) -> Void) {
    let new = state.withLock { state in
      change(&state)
      return state
    }
    if new.isStored { file?.remember(new.configured) }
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
