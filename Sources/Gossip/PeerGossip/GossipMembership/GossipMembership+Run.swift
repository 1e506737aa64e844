internal import GossipCore
internal import JoinCryptography
internal import JoinDrivers
internal import JoinMembership
package import JoinPrimitives
internal import LocalSystem
internal import Logging

extension GossipMembership {
  /// How long reading the stored keys may take.
  private static let keyRingTimeout = Duration.seconds(10)

  /// Runs the node. If the node leaves, waits until the task is cancelled.
  ///
  /// Throws `MembershipError` if the port cannot be bound or the keys cannot be read.
  package func run() async throws {
    do {
      try await serve(on: clock)
    } catch {
      // Joins and other requests wait for the node.
      for input in inputs.close() { await input.discard() }
      if !(error is CancellationError) { throw error }
    }
    let cancellation = AsyncStream<Never> { _ in }
    for await _ in cancellation {}
  }

  private func serve<C: Clock<Duration>>(on clock: C) async throws {
    let start = clock.now
    let keys = try await loadKeysInTime()
    let context = GossipContext(inputs: inputs, keys: keys, limiter: limiter, rejections: rejections)
    self.context = context
    let sockets = try await bind(configuration.bindAddress, in: context)
    let advertised = advertisedAddress(on: sockets)
    let node = GossipNode(
      configuration: nodeConfiguration(at: advertised, overhead: keys.packetEnvelope.overhead),
      seed: configuration.randomSeed,
      now: GossipInstant(offset: start.duration(to: clock.now)))
    logger.info(
      "gossip started",
      metadata: [
        "name": "\(configuration.name)", "address": "\(HostPort(sockets.address, port: sockets.port))",
        "advertised": "\(advertised)", "encryption": "\(keys.primary.map { "\($0.cipher)" } ?? "off")",
      ])
    var loop = GossipLoop(
      context: context, snapshot: snapshot, clock: clock, start: start,
      streamTimeout: configuration.timing.streamTimeout, node: node, sockets: sockets, log: GossipLog(logger: logger),
      alarm: GossipAlarm(clock: clock, start: start, inputs: inputs))
    snapshot.update(from: node)
    snapshot.send(.available)
    await loop.run()
    logger.info("gossip stopped", metadata: ["name": "\(configuration.name)"])
  }

  /// Changes the address of the running node. Throws `MembershipError` and changes nothing
  /// if the address cannot be bound.
  ///
  /// - Parameters:
  ///   - bindAddress: the address to bind; nil keeps the sockets, for example if they listen on all addresses.
  ///   - address: the address that other members use.
  ///   - port: the port that other members use, or 0 for the bound one.
  package func changeAddress(
    bind bindAddress: IPAddress?, advertise address: IPAddress, port: UInt16
  ) async throws {
    guard await waitUntilRunning(), let context else { return }
    var sockets: GossipSockets?
    if let bindAddress { sockets = try await bind(bindAddress, in: context) }
    let port = port != 0 ? port : sockets?.port ?? localMember?.port ?? port
    if !inputs.post(.changeAddress(sockets, PeerAddress(address, port: port))) { await sockets?.close() }
  }

  private func bind(_ address: IPAddress, in context: GossipContext) async throws -> GossipSockets {
    do {
      return try await GossipSockets.bind(address, port: configuration.port, context: context, logger: logger)
    } catch {
      throw MembershipError(
        .unavailable,
        """
        cannot bind the gossip port \(HostPort(address, port: configuration.port)): \
        \(SocketFailure(error).cause)
        """, remedy: SocketFailure(error).bindRemedy(port: Int(configuration.port)))
    }
  }

  private func advertisedAddress(on sockets: GossipSockets) -> PeerAddress {
    guard let advertised = configuration.advertised, case .address(let address) = advertised.host else {
      return PeerAddress(sockets.address, port: sockets.port)
    }
    return PeerAddress(address, port: advertised.port ?? sockets.port)
  }

  private func nodeConfiguration(at address: PeerAddress, overhead: Int) -> GossipConfiguration {
    var node = GossipConfiguration(name: configuration.name, address: address, tags: tags)
    node.timing = configuration.timing
    node.reconnectTimeout = configuration.reconnectTimeout
    node.packetOverhead = overhead
    node.usesCoordinates = true
    return node
  }

  private func loadKeysInTime() async throws -> ClusterKeys {
    guard let file = configuration.keyRingFile else { return try loadKeys() }
    let result = try await withTimeLimit(Self.keyRingTimeout, clock: ContinuousClock()) {
      let result: Result<ClusterKeys, any Error>?
      do throws(Shortage) {
        result = try await DetachedThread.result { Result { try self.loadKeys() } }
      } catch {
        throw MembershipError(
          .unavailable, "cannot use the key ring \(file.path.escapingControls): \(error.cause)", remedy: error.remedy)
      }
      guard let result else { throw CancellationError() }
      return try result.get()
    }
    if let result { return result }
    throw MembershipError(
      .unavailable, "cannot use the key ring \(file.path.escapingControls): it could not be read in time",
      remedy: "check the disk or network mount of data-dir")
  }

  private func loadKeys() throws -> ClusterKeys {
    do {
      return try ClusterKeys(
        label: configuration.label, configured: try configuration.key.map(KeyRing.init(parsing:)),
        file: configuration.keyRingFile, logger: logger)
    } catch let error as KeyRingFileError {
      throw MembershipError(.denied, error.problem, remedy: error.remedy)
    } catch let mistake as Explanation {
      throw MembershipError(.denied, mistake.cause, remedy: mistake.remedy)
    }
  }
}
