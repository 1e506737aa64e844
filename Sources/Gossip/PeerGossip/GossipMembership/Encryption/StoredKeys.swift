internal import FoundationEssentials
package import JoinMembership
internal import JoinPrimitives
internal import LocalSystem

/// What a member keeps about its keys across restarts, and the choice between that and `encrypt`.
///
/// A key that the node has had, and no longer has, counts as removed. `encrypt` cannot bring it back.
package struct StoredKeys: Sendable {
  /// The digests of the node's keys.
  private struct History: Codable, Equatable {
    /// The keys that the node has. If there is a key ring file, that counts instead.
    var current: [String]
    /// The keys that were removed or have stopped encrypting, the latest last.
    var retired: [String]
  }

  /// The maximum number of retired keys. Their digests fit into `KeyRingFile.sizeLimit`.
  static let retiredLimit: Int = 200

  let file: KeyRingFile
  /// The keys in `file`; nil unless a request has changed the keys since `encrypt` last replaced them.
  private(set) var ring: KeyRing?
  private let configured: KeyRing?
  private let historyFile: KeyRingFile
  private var history: History = .init(current: [], retired: [])
  /// The content of `historyFile`.
  private var savedHistory: History?

  /// Reads the files of a node with this value of `encrypt`. Writes nothing.
  package init(reading file: KeyRingFile, configured: KeyRing?) throws(KeyRingFileError) {
    self.file = file
    self.configured = configured
    ring = try file.load()
    historyFile = KeyRingFile(path: "\(file.path).history")
    if let bytes = try historyFile.readBytes() {
      savedHistory = try? JSONDecoder().decode(History.self, from: Data(bytes))
      guard let savedHistory else { throw historyFile.damage("it is not a history of keys") }
      history = savedHistory
    } else if let ring {
      // Earlier formats have one digest, of the whole `encrypt` that the ring has superseded. The first has none.
      let bytes = (try? PrivateFile.read("\(file.path).encrypt-sha256", limit: 256)) ?? []
      let superseded = bytes.isEmpty ? configured?.digest : String(decoding: bytes, as: UTF8.self)
      history = History(current: ring.digests, retired: [superseded].compactMap(\.self))
    }
    if let configured, history.retired.contains(configured.digest) { retire(configured.digests) }
  }

  // MARK: - The choice

  /// Returns the keys that a node with this value of `encrypt` uses; nil if there are none.
  func keys(for configured: KeyRing?) -> KeyRing? {
    guard let usable = KeyRing(configured?.keys.filter { !hasRemoved($0) } ?? []) else { return ring }
    guard let ring, ring.includes(usable) else { return usable }
    // A node that has missed `keys use` gets that step from `encrypt`, but never goes back to a former key.
    guard let first = configured?.primary, !history.retired.contains(first.digest), !hasRemoved(first) else {
      return ring
    }
    return KeyRing([first] + ring.keys)
  }

  func hasRemoved(_ key: GossipKey) -> Bool {
    (history.current + history.retired).contains(key.digest) && !(ring?.digests ?? history.current).contains(key.digest)
  }

  /// Why a new node with this `encrypt` could not join; nil if nothing speaks against it.
  package var objection: MembershipError? {
    var remedy = "set encrypt to the cluster's current key"
    let hasNoKey = keys(for: configured) == nil
    if hasNoKey { remedy += ", or delete \(historyFile.path.escapingControls) to forget the earlier keys" }
    if let first = configured?.primary, hasRemoved(first) {
      let cause = "the key \(first.id) in encrypt was removed or replaced, so new nodes with it are locked out"
      return MembershipError(.denied, cause, remedy: remedy)
    }
    guard hasNoKey, !history.retired.isEmpty else { return nil }
    return MembershipError(
      .denied, "encrypt is not set, but this node has changed its gossip key before", remedy: remedy)
  }

  // MARK: - Changes

  /// Makes the keys in use final, after they have reached another member.
  mutating func confirm(_ keys: KeyRing) throws(KeyRingFileError) {
    let isStored = ring?.includes(keys) ?? false
    // An exchange under a stored key does not show that the further keys in `encrypt` are right.
    if !isStored, ring?.keys.contains(keys.primary) == true { return }
    try replace(keys, with: keys, isStored: isStored)
  }

  /// Records that `next` follows the keys in use. Unless `isStored`, it comes from `encrypt`, and no key stays on disk.
  ///
  /// The history comes first, so that a key is either still there or counts as removed, whenever the node crashes.
  mutating func replace(_ keys: KeyRing, with next: KeyRing, isStored: Bool) throws(KeyRingFileError) {
    let kept = next.digests
    retire((history.current + (ring?.digests ?? []) + keys.digests).filter { !kept.contains($0) })
    retire([ring?.primary, keys.primary].compactMap { $0 == next.primary ? nil : $0?.digest })
    history.current.removeAll { !kept.contains($0) }
    try saveHistory()
    if isStored, ring != next { try file.store(next) }
    if !isStored, ring != nil { try file.delete() }
    ring = isStored ? next : nil
    history.current = kept
    // A key that is installed again counts as new, unless an outdated `encrypt` would then make it encrypt.
    history.retired.removeAll { [configured] in
      kept.contains($0) && !keys.digests.contains($0) && $0 != configured?.primary.digest
    }
    try? saveHistory()
  }

  mutating func saveHistory() throws(KeyRingFileError) {
    if history != savedHistory { try historyFile.write(history) }
    savedHistory = history
  }

  /// Adds retired keys, and forgets the oldest ones that `encrypt` does not name.
  private mutating func retire(_ digests: [String]) {
    for digest in digests where !history.retired.contains(digest) { history.retired.append(digest) }
    let named = configured?.digests ?? []
    while history.retired.count > Self.retiredLimit {
      history.retired.remove(at: history.retired.firstIndex { !named.contains($0) } ?? 0)
    }
  }
}
