internal import GossipCore
internal import GossipMembership
internal import JoinMembership
internal import LocalSystem

/// The program at one moment.
struct ProgramState: Sendable {
  /// The address at which the sidecar reaches it.
  let address: PeerAddress
  /// Its own record.
  let record: NodeState
  let state: RemoteState
  /// The client that has read it.
  let client: MemberlistClient

  /// Reads the program. Throws `MembershipError` or `CancellationError`.
  init(
    at address: PeerAddress, label: ClusterLabel, keys: ProgramKeys, lastName: String?, transport: any RequestTransport
  ) async throws {
    self.address = address
    // A program that answers without encryption still needs the key to read the requests.
    client = MemberlistClient(label: label, keys: keys, acceptsPlain: true, transport: transport)
    var name: String?
    do {
      state = try await client.read(address)
      // An answer does not name its sender, and the program may have restarted under another name.
      name = try await client.identify(address, among: [lastName].compactMap(\.self))
      if name == nil {
        let names: [String] = state.possibleSenders(at: address, guess: Environment.process.hostName)
        name = try await client.identify(address, among: names)
      }
    } catch let failure as StreamRequest.Failure {
      throw failure.error(ofProgramAt: address, keys: keys)
    }
    guard let name else {
      throw MembershipError(
        .rejected, "the program at \(address) is not among its own members",
        remedy: "restart it if it has left its cluster, or set sidecar-addr to a single program")
    }
    guard let record = state.nodes[name], !state.showsLeave(ofSender: name) else {
      throw MembershipError(
        .unavailable, "the program at \(address) has left its cluster", remedy: "to join it again, restart it")
    }
    self.record = record
  }

  /// The error if the program is a Dkron that cannot work yet.
  var startError: MembershipError? {
    guard state.showsStartingDkron(named: record.name) else { return nil }
    return MembershipError(
      .unavailable, "the program at \(address) \(Obstacle.startingDkronCause)", remedy: Obstacle.startingDkronRemedy)
  }

  var product: Product { Product(of: record, in: state) }

  /// Returns why Consul refuses a member of another datacenter; nil if it is none.
  func datacenterMismatch(with tags: [String: String]) -> String? {
    guard product == .consulLAN, let own = state.tags(of: record.name)["dc"], let other = tags["dc"], own != other
    else {
      return nil
    }
    return "the seed is in the datacenter '\(other)'; use seeds in '\(own)'"
  }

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

  /// Reads a seed with the encryption that the program itself would use, and also returns a client for that. Throws
  /// `StreamRequest.Failure`.
  func read(seed: PeerAddress) async throws -> (state: RemoteState, client: MemberlistClient) {
    try await withSeedClient { (try await $0.read(seed), $0) }
  }

  /// Makes a request to a seed with the encryption that the program itself would use.
  ///
  /// While encryption is being turned on, a program has a key, but accepts unencrypted messages, and at first sends
  /// them too.
  func withSeedClient<Answer>(_ request: (MemberlistClient) async throws -> Answer) async throws -> Answer {
    var seedClient: MemberlistClient = client
    seedClient.encryption = StreamRequest.Encryption(ring: client.keys.ring, sendsPlain: !state.isEncrypted)
    do {
      return try await request(seedClient)
    } catch StreamRequest.Failure.notEncrypted {
      // The program is only asked now, since it logs an error if it refuses.
      guard await acceptsPlain() else { throw StreamRequest.Failure.notEncrypted }
      seedClient.encryption.acceptsPlain = true
      return try await request(seedClient)
    }
  }

  private func acceptsPlain() async -> Bool {
    var plain: MemberlistClient = client
    plain.encryption.sendsPlain = true
    return (try? await plain.identify(address, among: [record.name])) != nil
  }
}
