internal import GossipCore
internal import JoinDrivers
package import JoinMembership
package import JoinPrimitives
internal import LocalSystem

/// Tests seeds as this node or a sidecar's program would meet them. It sends no member and no intent.
package struct SeedExaminer: Sendable {
  /// The client with the keys; nil if a sidecar cannot read them.
  let client: MemberlistClient?
  /// The program of a sidecar; nil for another node, and if it cannot be read.
  let program: ProgramState?
  /// The settings of the sidecar or of the node.
  let configuration: SidecarConfiguration
  /// Why the keys or the program cannot be read or used.
  package let error: MembershipError?
  /// What a node that is a member itself knows; nil if no join of it is predicted.
  package var ownView: ClusterView?
  /// The gossip port of a node that is a member itself; nil if its settings name none.
  package var ownPort: UInt16?
  /// The terms on which the agent would dial the seeds.
  package var terms: JoinTerms = .init()

  /// Reads the keys and the state of a sidecar's program. Throws only `CancellationError`.
  package init(beside configuration: SidecarConfiguration, transport: any RequestTransport) async throws {
    self.configuration = configuration
    var client: MemberlistClient?
    do {
      let keys: ProgramKeys = try await configuration.readKeys()
      client = MemberlistClient(label: configuration.label, keys: keys, transport: transport)
      let program = try await ProgramState(
        at: configuration.find(last: nil), label: configuration.label, keys: keys, last: nil, transport: transport)
      (self.program, error) = (program, program.startError)
    } catch let failure as MembershipError {
      (program, error) = (nil, failure)
    }
    self.client = client
  }

  /// Creates the examiner for a node that is a member itself. Like that node, it chooses between the keys in its
  /// `file` and the configured ones.
  package init(for configuration: SidecarConfiguration, file: KeyRingFile?, transport: any RequestTransport) async {
    self.configuration = configuration
    let configured: ProgramKeys = configuration.configuredKeys
    var (keys, error) = await BlockingExecutor.run { () -> (ProgramKeys, MembershipError?) in
      do throws(KeyRingFileError) {
        guard let file else { return (configured, nil) }
        let stored = try StoredKeys(reading: file, configured: configured.ring)
        guard let ring = stored.keys(for: configured.ring) else { return (configured, nil) }
        let isStored = stored.ring?.includes(ring) ?? false
        return (ProgramKeys(ring: ring, origin: isStored ? .keyRingFile(file.path) : configured.origin), nil)
      } catch {
        let remedy = error.isDenied ? ProcessUser.remedy(granting: error.remedy) : error.remedy
        return (configured, MembershipError(.denied, error.problem, remedy: remedy))
      }
    }
    keys.name = "the key"
    client = MemberlistClient(label: configuration.label, keys: keys, transport: transport)
    (program, self.error) = (nil, error)
  }

  /// The run that an agent would see if it started now.
  package var runOfNewAgent: ProgramRun { ProgramRun(number: (program?.view ?? ownView)?.isFresh == false ? 0 : 1) }

  /// Whether seeds can be tested.
  package var hasKeys: Bool { client != nil }
  package var isEncrypted: Bool { client?.keys.ring != nil }

  /// The program of a sidecar, with the address that it advertises.
  package var programNode: (member: Member, product: Product)? {
    program.map { (Member($0.record, in: $0.state), $0.product) }
  }

  /// The address at which the sidecar reaches its program.
  package var programAddress: HostPort? { program?.address.endpoint }

  /// Returns a finding if the program does not answer at the port of this machine that it advertises.
  package func wrongPort() async -> Finding? { await program?.wrongPort() }

  /// The result of pinging a seed: the client to which it answers over TCP, and what is wrong.
  typealias Contact = (client: MemberlistClient?, fault: SeedFault?)

  /// Tests TCP, the protocol, the key and the label, then UDP, then the MTU. Throws only `CancellationError`.
  func contact(_ seed: PeerAddress, isRepeated: Bool = false) async throws -> Contact {
    do {
      let client: MemberlistClient = try await answeredClient(at: seed)
      guard try await client.ping(seed) else { return (client, .udpBlocked) }
      return (client, try await client.ping(seed, size: PacketRequest.largestSize) ? nil : .wrongMTU)
    } catch var failure as StreamRequest.Failure {
      guard let client else { return (nil, nil) }
      // A web server waits for the end of a line, or closes the connection.
      if [.silent, .closed].contains(failure), !isRepeated {
        switch await client.askForWebPage(seed) {
        case .notGossip(let detail): failure = .notGossip(detail)
        case .silent, .timedOut: break
        // The port is not deaf, so the ping may have been lost.
        default: if failure == .silent { return try await contact(seed, isRepeated: true) }
        }
      }
      let port = GossipPort(
        seed.port, own: program?.record.address.port ?? ownPort, product: program?.product ?? .dkron)
      return (nil, failure.fault(at: port, keys: client.keys, beside: program))
    } catch {
      try Task.checkCancellation()
      return (nil, SocketFailure(error).fault)
    }
  }

  func answeredClient(at seed: PeerAddress) async throws -> MemberlistClient {
    if let program { return try await program.withSeedClient { try await $0.greet(seed) } }
    guard let client else { throw StreamRequest.Failure.encrypted }
    return try await client.greet(seed)
  }
}
