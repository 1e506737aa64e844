package import GossipCore
internal import JoinMembership

extension GossipMembership {
  /// Whether the node has a gossip key; nil before its start, for which this does not wait.
  package var hasKey: Bool? { keys.map { $0.primary != nil } }

  /// Returns whether a start with this value of `encrypt` would lead to the keys in use.
  package func uses(configured ring: KeyRing) -> Bool { keys?.isInEffect(ring) ?? false }

  /// Sends a request about encryption keys to all members, this node included. Returns the responses by name. Members
  /// that do not respond are missing, and are asked three times, which takes about ten seconds in a small cluster.
  ///
  /// Throws `MembershipError` if this node does not encrypt, if it stops, or if another request replaces this one.
  package func requestKeys(_ request: KeyRingRequest) async throws -> [String: KeyRingResponse] {
    // Otherwise, the request would send the key itself without encryption.
    guard await waitUntilRunning(), keys?.primary != nil else {
      throw MembershipError(.rejected, "encryption is off on this node", remedy: "set encrypt on all members")
    }
    let (responses, answer) = AsyncStream.makeStream(of: [String: KeyRingResponse].self)
    if !inputs.post(.requestKeys(request, answer)) { answer.finish() }
    guard let result = await responses.first(where: { _ in true }) else {
      throw MembershipError(
        .unavailable, "another request about keys has begun, or this node has stopped", remedy: "try again")
    }
    return result
  }
}
