internal import GossipCore
internal import JoinDrivers
internal import JoinMembership
internal import JoinPrimitives
internal import NIOCore

/// Opens streams to other nodes.
struct StreamConnector: Sendable {
  let context: GossipContext
  let clock: any Clock<Duration>

  /// Connects within `limit`, and decodes the response with `envelope`. Cancellation closes the connection.
  ///
  /// - Parameter connection: takes the place of a new connection, if it is still open.
  func connect(
    _ id: StreamID, to peer: PeerAddress, reusing connection: SeedConnection?, in envelope: StreamEnvelope,
    within limit: Duration
  ) async {
    let addHandler: @Sendable (any Channel) throws -> Void = { channel in
      try channel.pipeline.syncOperations.addHandler(
        StreamMessageHandler(id, peer: peer.address, envelope: envelope, context: context))
    }
    do {
      let channel = try await withTimeLimit(limit, clock: clock) {
        if let channel = await connection?.resume(after: addHandler) { return channel }
        return try await TCPConnector.connect(to: .address(peer.address), port: peer.port, configure: addHandler)
      } discard: {
        $0.close(promise: nil)
      }
      guard let channel else { return fail(id, .timedOut) }
      if !context.inputs.post(.opened(id, channel)) { channel.close(promise: nil) }
    } catch is CancellationError {
      return
    } catch {
      fail(id, SocketFailure(error).result)
    }
  }

  private func fail(_ id: StreamID, _ result: DialResult) {
    context.inputs.post(.stream(id, .failed(result)))
    context.inputs.post(.ended(id))
  }
}
