internal import AgentConfiguration
internal import JoinPrimitives
internal import LocalSystem
internal import Logging
internal import ServiceLifecycle
internal import Synchronization

/// Throws `CommandFailure` when a sidecar has lost its network for good.
struct NetworkLossService: Service {
  private static let interval: Duration = .seconds(5)

  let node: NodeService
  /// What the sidecar saw before its start. A program that crashes at once takes the network with it.
  let firstEvent: NetworkLoss.Event
  let onFailure: @Sendable (CommandFailure) -> Void

  func run() async throws {
    try await cancelWhenGracefulShutdown { try await watch() }
  }

  private func watch() async throws {
    let clock = ContinuousClock()
    let stopwatch: Stopwatch = .start(clock)
    var loss = NetworkLoss()
    _ = loss.handle(firstEvent, now: .zero)
    while (try? await clock.sleep(for: Self.interval)) != nil {
      let isAnswering: Bool = node.state.withLock { $0.seen.membershipError == nil }
      // Listing the interfaces of a machine with many containers takes time.
      let event: NetworkLoss.Event =
        isAnswering && loss.hasHadInterface
        ? .programFound : await .current(for: node.configuration, isAnswering: isAnswering)
      switch loss.handle(event, now: stopwatch.elapsed) {
      case nil: break
      case .warn:
        let wait: String = GoDuration.format(NetworkLoss.gracePeriod)
        node.logger.warning("network lost", metadata: ["exit_after": "\(wait)"])
      case .exit:
        let failure = CommandFailure(.temporary, "\(NetworkLoss.explanation)")
        onFailure(failure)
        throw failure
      }
    }
  }
}

extension NetworkLoss.Event {
  /// Returns what a sidecar sees now. An open port shows a program that cannot be read, as one whose address is gone.
  static func current(for configuration: AgentConfiguration, isAnswering: Bool = false) async -> Self {
    let port: UInt16 = NodeAddresses.gossipPort(in: configuration) ?? NodeAddresses.defaultPort
    return await BlockingExecutor.run {
      Self(
        interfaces: try? NetworkInterface.list(),
        isProgramPresent: isAnswering || !ListeningSockets.addresses(port: port).isEmpty)
    }
  }
}
