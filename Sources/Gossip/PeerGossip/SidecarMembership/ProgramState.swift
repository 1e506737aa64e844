package import GossipCore
internal import JoinMembership
internal import LocalSystem

/// The program at one moment.
package struct ProgramState: Sendable {
  /// The address at which the sidecar reaches it.
  let address: PeerAddress
  /// Its own record.
  let record: NodeState
  let state: RemoteState
  /// The client that has read it.
  let client: MemberlistClient

  /// Creates the state of a program without keys that has been read.
  package init(_ state: RemoteState, of record: NodeState, transport: any RequestTransport) {
    (address, self.record, self.state) = (record.address, record, state)
    client = MemberlistClient(label: .none, keys: ProgramKeys(ring: nil, origin: .setting("")), transport: transport)
  }

  /// Reads the program. Throws `MembershipError` or `CancellationError`.
  init(
    at address: PeerAddress, label: ClusterLabel, keys: ProgramKeys, last: ProgramState?,
    transport: any RequestTransport
  ) async throws {
    self.address = address
    // A program that answers without encryption still needs the key to read the requests.
    client = MemberlistClient(label: label, keys: keys, acceptsPlain: true, transport: transport)
    let expected = last?.product ?? Product(usuallyAt: address.port)
    var name: String?
    do {
      state = try await client.read(address, last: last?.state)
      // An answer does not name its sender, and the program may have restarted under another name.
      name = try await client.identify(address, among: [last?.record.name].compactMap(\.self))
      if name == nil {
        let names: [String] = state.possibleSenders(at: address, guess: Environment.process.hostName)
        name = try await client.identify(address, among: names)
      }
    } catch let failure as StreamRequest.Failure {
      throw failure.error(of: expected, at: address, keys: keys, hasWorked: last?.address == address)
    }
    guard let name else {
      throw MembershipError(
        .rejected, "\(expected.subject) at \(address) is not among its own members",
        remedy: "restart it if it has left its cluster, or set sidecar-addr to a single program")
    }
    guard let record = state.nodes[name], !state.showsLeave(ofSender: name) else {
      throw MembershipError(
        .unavailable, "\(expected.subject) at \(address) has left its cluster", remedy: "to join it again, restart it")
    }
    self.record = record
  }

  /// The error if the program cannot work yet.
  var startError: MembershipError? {
    if !state.message.userState.isEmpty, state.message.silences == .missing {
      return MembershipError(
        .unavailable, "Alertmanager at \(address) still loads its silences",
        remedy: "if this lasts, see its log")
    }
    guard DkronTags.markStart(state.tags(of: record.name)) else { return nil }
    return MembershipError(
      .unavailable, "the node at \(address) \(JoinObstacle.startingDkronCause)",
      remedy: JoinObstacle.startingDkronRemedy)
  }

  var product: Product { Product(of: record, in: state) }

  var view: ClusterView { state.message.view(of: record.name) }

  /// Returns the obstacle if the program or a seed still has a record with the name of the other at another address.
  func formerOwner(at seed: RemoteState, named name: String?) -> JoinObstacle? {
    for (node, holder) in [(record, seed), (name.flatMap { seed.nodes[$0] }, state)] {
      guard let node, let former = holder.nodes[node.name], !former.address.hasSameEndpoint(as: node.address) else {
        continue
      }
      return .formerOwner(node.name, at: former.address.endpoint, newAddress: node.address.endpoint)
    }
    return nil
  }

  /// The other members that it lists as alive.
  var otherMembers: [NodeState] { state.message.nodes.filter { $0.state == .alive && $0.name != record.name } }

  /// The Lamport time of its latest intent to join or leave; 0 if it has none.
  var intentTime: UInt64 { state.serfMembers?.times[record.name] ?? 0 }

  /// Returns whether the program has restarted since an earlier moment. It then has another name, a lower
  /// incarnation or other tags with the same one, has forgotten its last intent, or has forgotten most members without
  /// listing them as failed first.
  func hasRestarted(since earlier: ProgramState) -> Bool {
    let others: [NodeState] = state.message.nodes == earlier.state.message.nodes ? [] : earlier.otherMembers
    return record.name != earlier.record.name || record.incarnation < earlier.record.incarnation
      || record.incarnation == earlier.record.incarnation && record.meta != earlier.record.meta
      || intentTime < earlier.intentTime || others.count { state.nodes[$0.name] == nil } * 2 > others.count
  }

  /// Sends the program a message. Throws `MembershipError` or `CancellationError`.
  func tell(_ message: StreamMessage) async throws {
    do {
      guard case .pushPull(let state) = message else { return try await client.send(message, to: address) }
      _ = try await client.pushPull(state, address)
    } catch let failure as StreamRequest.Failure {
      throw failure.error(of: product, at: address, keys: client.keys, hasWorked: true)
    }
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
