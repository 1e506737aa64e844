internal import GossipCore
internal import GossipMembership
internal import JoinMembership

/// The program at one moment.
struct ProgramState: Sendable {
  /// The address at which the sidecar reaches it.
  let address: PeerAddress
  /// Its own record.
  let record: NodeState
  let state: RemoteState
  /// The client that has read it.
  let client: MemberlistClient

  var product: Product { Product(of: record, in: state) }

  /// The other members that it lists as alive.
  var otherMembers: [NodeState] { state.message.nodes.filter { $0.state == .alive && $0.name != record.name } }

  /// The Lamport time of its latest intent to join or leave; 0 if it has none.
  var intentTime: UInt64 { state.serfMembers?.times[record.name] ?? 0 }

  /// Returns whether the program has restarted since an earlier moment. It then has another name or a lower
  /// incarnation, has forgotten its last intent, or has forgotten most members without listing them as failed first.
  func hasRestarted(since earlier: ProgramState) -> Bool {
    let others: [NodeState] = earlier.otherMembers
    return record.name != earlier.record.name || record.incarnation < earlier.record.incarnation
      || intentTime < earlier.intentTime || others.count { state.nodes[$0.name] == nil } * 2 > others.count
  }

  /// Returns the rank of a seed whose cluster has its servers, while that of the program has not; nil for others.
  func rankWithServers(of seed: RemoteState, on terms: JoinTerms) -> SeedRank? {
    let (own, other) = (state.message.view, seed.message.view)
    if other.formedGroups.isSubset(of: own.formedGroups) || own.serversBeforeElection(at: other) != nil { return nil }
    return SeedRank(isFamiliar: terms.recognizes(other))
  }

  /// Reads a seed with the encryption that the program itself would use, and also returns a client for that.
  ///
  /// While encryption is being turned on, a program has a key, but accepts unencrypted messages, and at first sends
  /// them too. Throws `StreamRequest.Failure`.
  func read(seed: PeerAddress) async throws -> (state: RemoteState, client: MemberlistClient) {
    var seedClient: MemberlistClient = client
    seedClient.encryption = StreamRequest.Encryption(ring: client.keys.ring, sendsPlain: !state.isEncrypted)
    do {
      return (try await seedClient.read(seed), seedClient)
    } catch StreamRequest.Failure.notEncrypted {
      // The program is only asked now, since it logs an error if it refuses.
      guard await acceptsPlain() else { throw StreamRequest.Failure.notEncrypted }
      seedClient.encryption.acceptsPlain = true
      return (try await seedClient.read(seed), seedClient)
    }
  }

  private func acceptsPlain() async -> Bool {
    var plain: MemberlistClient = client
    plain.encryption.sendsPlain = true
    return (try? await plain.identify(address, among: [record.name])) != nil
  }
}
