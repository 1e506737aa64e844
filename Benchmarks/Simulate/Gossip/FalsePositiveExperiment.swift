import GossipCore
import SimulationKit

/// Measures how often running members count as failed if packets are lost.
struct FalsePositiveExperiment {
  /// The parts of the failure detector that the nodes use.
  enum Detector: String, CaseIterable {
    case complete
    case withoutAwareness = "without awareness and nacks"
    case onlyUDPPings = "only UDP pings"

    /// The position in the tables.
    var rank: Int { Self.allCases.firstIndex(of: self) ?? 0 }

    func configure(_ configuration: inout GossipConfiguration) {
      // Version 3 of memberlist's protocol added TCP pings, and version 4 added nacks.
      switch self {
      case .complete: break
      case .withoutAwareness:
        configuration.timing.awarenessLevels = 1
        configuration.versions.memberlist.max = 3
      case .onlyUDPPings:
        configuration.timing.awarenessLevels = 1
        configuration.versions.memberlist.max = 2
      }
    }
  }

  let size: Int
  let detector: Detector
  let loss: Double
  let seconds: Int

  struct Result {
    let size: Int
    let detector: Detector
    let loss: Double
    /// The share of running members that a member wrongly sees as failed, per minute.
    let share: Double
  }

  func run() -> Result {
    // TCP segments are lost as often as UDP packets, and are sent again.
    var network = SimulatedNetwork(loss: loss)
    network.segmentLoss = loss
    var simulation = GossipSimulation(seed: UInt64(size) + UInt64(loss * 1000), network: network)
    simulation.startCluster(of: size) { configuration in
      detector.configure(&configuration)
      configuration.limitPushPulls(in: size)
    }
    simulation.run(for: .seconds(30))
    let before = simulation.falseFailures
    simulation.run(for: .seconds(seconds))
    let failures = Double(simulation.falseFailures - before)
    let pairs = Double(size) * Double(size - 1)
    return Result(size: size, detector: detector, loss: loss, share: failures / pairs * 60 / Double(seconds))
  }
}
