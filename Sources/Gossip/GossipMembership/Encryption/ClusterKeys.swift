internal import GossipCore
internal import JoinCryptography
internal import JoinPrimitives
internal import Logging
internal import Synchronization

/// The cluster label and the encryption keys in use. Operators can change the keys while the node runs.
///
/// The cluster may have changed its key while this node was off. If `encrypt` has a new key since the ring was stored,
/// each join therefore tries that key first. If a member has installed it, it becomes the primary key.
final class ClusterKeys: Sendable {
  private struct State {
    var ring: KeyRing?
    /// A new key in `encrypt`, until a member shows that it knows the key.
    var newKey: GossipKey?
    /// The seeds that are being joined with the new key.
    var trials: Set<PeerAddress> = []
    /// Whether a member has used a stored key. After that, streams that members open can no longer use the new key.
    var hasUsedStoredKey = false
  }

  /// Work that may write to the disk.
  private enum Change {
    case request(KeyRingRequest, report: @Sendable (KeyRingResponse) -> Void)
    case storedKeyInUse
    case configured(GossipKey)
    case newKeyAccepted(GossipKey)
  }

  /// The number of changes that can wait for a disk that hangs. Further requests get no answer.
  private static let changeLimit = 256

  private let label: ClusterLabel
  private let file: KeyRingFile?
  private let logger: Logger
  private let state: Mutex<State>
  /// The changes run one by one in `applyChanges`, so that the node never waits for them.
  private let changes = AsyncStream.makeStream(of: Change.self, bufferingPolicy: .bufferingOldest(changeLimit))

  /// Reads the keys from `file`. If it does not exist, `configured` is the only key; without either, encryption is off.
  init(label: ClusterLabel, configured: GossipKey?, file: KeyRingFile?, logger: Logger) throws(KeyRingFileError) {
    self.label = label
    self.file = file
    self.logger = logger
    let stored = try file?.load()
    var state = State(ring: stored ?? configured.map { KeyRing(primary: $0) })
    if let file, let stored {
      var explanation = ""
      if let configured, configured != stored.primary {
        if file.isNew(configured) { state.newKey = configured }
        explanation =
          state.newKey == nil
          ? " | encrypt has not changed since they were stored, so it is ignored"
          : " | joins try the new key in encrypt first"
      }
      logger.info("gossip keys loaded\(explanation)", metadata: ["file": "\(file.path)"])
    }
    if let configured, state.newKey == nil { file?.remember(configured) }
    self.state = Mutex(state)
  }

  /// The envelope of packets.
  var packetEnvelope: PacketEnvelope { PacketEnvelope(label: label, ring: state.withLock { $0.ring }) }

  /// The envelope of streams that other members open. They may use the new key until a member uses a stored one.
  var incomingStreamEnvelope: StreamEnvelope {
    let state = state.withLock { $0 }
    var ring = state.ring
    if let newKey = state.newKey, !state.hasUsedStoredKey { try? ring?.install(newKey) }
    return StreamEnvelope(label: label, ring: ring)
  }

  /// The envelope of a stream that this node opens.
  func streamEnvelope(to peer: PeerAddress) -> StreamEnvelope {
    let state = state.withLock { $0 }
    guard let newKey = state.newKey, state.trials.contains(peer) else {
      return StreamEnvelope(label: label, ring: state.ring)
    }
    return StreamEnvelope(label: label, ring: KeyRing([newKey] + (state.ring?.keys.prefix(KeyRing.limit - 1) ?? [])))
  }

  /// The key that encrypts.
  var primary: GossipKey? { state.withLock { $0.ring?.primary } }

  // MARK: - A new key in encrypt

  /// Records that `encrypt` now has the primary key, so that a start after the next key change does not take it for a
  /// new one. Returns false for any other key.
  func adopt(configured key: GossipKey) -> Bool {
    guard key == primary else { return false }
    changes.continuation.yield(.configured(key))
    return true
  }

  /// Makes streams to a seed use the new key until `endTrial`. Returns false if there is no new key.
  func beginTrial(with seed: PeerAddress) -> Bool {
    state.withLock { state in
      guard state.newKey != nil else { return false }
      state.trials.insert(seed)
      return true
    }
  }

  /// Makes streams to a seed use the stored keys again.
  func endTrial(with seed: PeerAddress) {
    state.withLock { _ = $0.trials.remove(seed) }
  }

  /// Whether the key is in the ring.
  ///
  /// A node that tries a key is rejected if this node has the key only in `encrypt`. Otherwise, two nodes that try the
  /// same key would confirm it to each other, or this node to itself.
  func isInstalled(_ key: GossipKey) -> Bool { state.withLock { $0.ring?.keys.contains(key) ?? false } }

  /// Records that a member has sent its state on a stream. It has encrypted with `key`, and this node with `localKey`.
  /// If either is the new key in `encrypt`, that becomes the primary key.
  func recordUse(of key: GossipKey, localKey: GossipKey?) {
    let change = state.withLock { state -> Change? in
      guard let newKey = state.newKey else { return nil }
      if key != newKey, localKey != newKey {
        if state.hasUsedStoredKey { return nil }
        state.hasUsedStoredKey = true
        return .storedKeyInUse
      }
      // Members may still use `key`. They use other stored keys only if the new one was stored with them.
      let stored = state.ring?.keys ?? []
      state.ring = KeyRing([newKey, key] + (stored.contains(newKey) ? stored : [])) ?? state.ring
      state.newKey = nil
      return .newKeyAccepted(newKey)
    }
    if let change { changes.continuation.yield(change) }
  }

  private func logStoredKeyInUse() {
    let remedy = "to use the new one, stop all members and remove this file on each"
    logger.warning(
      "new key in encrypt not used | the cluster uses a key in this file; \(remedy)",
      metadata: ["file": "\(file?.path ?? "")"])
  }

  private func store(_ newKey: GossipKey) {
    guard let file, let ring = state.withLock({ $0.ring }) else { return }
    do throws(KeyRingFileError) {
      try file.store(ring)
      file.remember(newKey)
      logger.info("new key in encrypt accepted", metadata: ["file": "\(file.path)"])
    } catch {
      let cause = "cannot store the new key in \(file.path.escapingControls): \(error.cause)"
      logger.warning("\(cause.withRemedy(error.remedy))")
    }
  }

  // MARK: - Requests

  /// Applies queued changes until the task is cancelled. It blocks its thread while it writes to the disk.
  func applyChanges() async {
    for await change in changes.stream {
      switch change {
      case .request(let request, let report): report(answer(request))
      case .configured(let key): file?.remember(key)
      case .storedKeyInUse: logStoredKeyInUse()
      case .newKeyAccepted(let key): store(key)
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
      // Every packet needs the lock, so write the file before taking it.
      if next != current { try file?.store(next) }
      let isChanged = state.withLock { state in
        // `recordUse` has changed the keys, and has queued a change that writes the file again.
        guard state.ring == current else { return false }
        state.ring = next
        return true
      }
      return KeyRingResponse(succeeded: isChanged, message: isChanged ? "" : "the keys have just changed; try again")
    } catch {
      return KeyRingResponse(succeeded: false, message: "\(error)")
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
