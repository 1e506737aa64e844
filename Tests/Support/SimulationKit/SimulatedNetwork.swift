internal import JoinPrimitives

/// The behavior of the network between simulated nodes.
package struct SimulatedNetwork: Sendable {
  /// The share of packets that are lost, from 0 to 1.
  package var loss = 0.0
  /// The share of packets that arrive twice.
  package var duplication = 0.0
  /// The share of a stream's segments that are lost and sent again.
  package var segmentLoss = 0.0
  /// The shortest and the longest transit time.
  package var delay = Duration.milliseconds(1)...Duration.milliseconds(20)

  /// Creates a network. By default, it loses nothing.
  package init(loss: Double = 0, duplication: Double = 0) {
    self.loss = loss
    self.duplication = duplication
  }

  /// Returns the transit times of a packet: none if it is lost, and two if it is duplicated.
  func arrivals(_ random: inout SeededGenerator) -> [Duration] {
    if random.fraction() < loss { return [] }
    let copies = random.fraction() < duplication ? 2 : 1
    return (0..<copies).map { _ in transit(&random) }
  }

  /// Returns the time until a segment of a stream arrives. A lost one is sent again after 200 ms, 400 ms and so on.
  func segmentTransit(_ random: inout SeededGenerator) -> Duration {
    transit(&random) + retransmissionDelay(firstTimeout: .milliseconds(200), loss: segmentLoss, &random)
  }

  /// Returns the time until the other machine accepts a connection. If the first segment or its answer is lost, the
  /// first segment is sent again after 1 s, 2 s and so on.
  func handshakeTransit(_ random: inout SeededGenerator) -> Duration {
    transit(&random)
      + retransmissionDelay(firstTimeout: .seconds(1), loss: 1 - (1 - segmentLoss) * (1 - segmentLoss), &random)
  }

  /// Returns the delay due to losses. After each loss, the sender waits for a timeout, which doubles each time.
  private func retransmissionDelay(firstTimeout: Duration, loss: Double, _ random: inout SeededGenerator) -> Duration {
    var timeout = firstTimeout
    var delay = Duration.zero
    while loss > 0, timeout < .seconds(60), random.fraction() < loss {
      delay += timeout
      timeout *= 2
    }
    return delay
  }

  func transit(_ random: inout SeededGenerator) -> Duration {
    random.duration(from: delay.lowerBound, to: delay.upperBound)
  }
}
