internal import GossipCore
internal import JoinMembership
internal import JoinPrimitives
internal import NIOCore
internal import SeedDialing

/// Opens streams to other nodes.
struct StreamConnector: Sendable {
  let context: GossipContext
  let clock: any Clock<Duration>

  /// Connects within `limit`, and decodes the response with `envelope`. Cancellation closes the connection.
  func connect(
    _ id: StreamID, to peer: PeerAddress, in envelope: StreamEnvelope, within limit: Duration
  ) async {
    do {
      let channel = try await withTimeLimit(limit, clock: clock) {
        try await TCPConnector.connect(to: .address(peer.address), port: peer.port) { channel in
          try channel.pipeline.syncOperations.addHandler(
            StreamMessageHandler(id, peer: peer.address, envelope: envelope, context: context))
        }
      } discard: {
        $0.close(promise: nil)
      }
      guard let channel else { return fail(id, .timedOut) }
      if !context.inputs.post(.opened(id, channel)) { channel.close(promise: nil) }
    } catch is CancellationError {
      return
    } catch {
      fail(id, SocketFailure.result(of: error))
    }
  }

  private func fail(_ id: StreamID, _ result: SeedOutcome.Result) {
    context.inputs.post(.stream(id, .failed(result)))
    context.inputs.post(.ended(id))
  }
}
