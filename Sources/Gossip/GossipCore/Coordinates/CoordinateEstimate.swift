internal import JoinPrimitives

/// The coordinate of this node, by the Vivaldi algorithm (https://doi.org/10.1145/1015467.1015471).
///
/// Each measurement is a spring between two nodes, whose length at rest is their round trip. The constants are those of
/// Serf, because all members of a cluster share one space.
struct CoordinateEstimate: Sendable {
  /// What was last measured of a member.
  struct Neighbor: Sendable {
    var coordinate: NetworkCoordinate
    /// The latest three round trips, in seconds.
    var roundTrips: [Double]

    /// The median, which a single slow answer does not change.
    var roundTrip: Double { roundTrips.sorted()[roundTrips.count / 2] }
  }

  /// The round trips that count, in seconds.
  private static let validRoundTrips: ClosedRange<Double> = 0...10
  /// The greatest part of its tension that a spring loses in one measurement.
  private static let damping: Double = 0.25
  /// At this distance from the origin, a node is pulled back by 1 s in each measurement. So clusters do not drift.
  private static let gravityRadius: Double = 150
  private static let residualCount: Int = 20

  private(set) var coordinate = NetworkCoordinate()
  private(set) var neighbors: [String: Neighbor] = [:]
  /// The parts of the latest round trips that positions and heights do not explain.
  private var residuals: [Double] = []

  /// The latencies of the neighbors, by name.
  var latencies: [String: MemberLatency] {
    neighbors.mapValues { MemberLatency(roundTrip: .seconds($0.roundTrip), coordinate: $0.coordinate) }
  }

  /// Adds a round trip to a member. Returns false if it or the member's coordinate is invalid.
  ///
  /// If the result exceeds the limits, the coordinate starts again at the origin.
  mutating func update(
    _ roundTrip: Duration, to name: String, at other: NetworkCoordinate, random: inout SeededGenerator
  ) -> Bool {
    let seconds: Double = roundTrip / .seconds(1)
    guard Self.validRoundTrips.contains(seconds), other.isWithinLimits, other.error >= 0, other.height >= 0
    else { return false }
    let neighbor = Neighbor(coordinate: other, roundTrips: (neighbors[name]?.roundTrips ?? []).suffix(2) + [seconds])
    neighbors[name] = neighbor

    let restLength: Double = max(neighbor.roundTrip, NetworkCoordinate.resolution)
    let compression: Double = restLength - coordinate.distance(to: other)
    // Of two nodes, the one that is less sure of its position gives way.
    let share: Double =
      Self.damping * coordinate.error / max(coordinate.error + other.error, NetworkCoordinate.resolution)
    var next: NetworkCoordinate = coordinate.moved(by: share * compression, awayFrom: other, random: &random)
    next.error = min(next.error + share * (abs(compression) / restLength - next.error), NetworkCoordinate.maximumError)

    residuals = residuals.suffix(Self.residualCount - 1) + [neighbor.roundTrip - next.geometricDistance(to: other)]
    // The other half belongs to the neighbors.
    next.adjustment = residuals.reduce(0, +) / Double(Self.residualCount) / 2

    let origin = NetworkCoordinate()
    let drift: Double = next.distance(to: origin) / Self.gravityRadius
    next = next.moved(by: -drift * drift, awayFrom: origin, random: &random)
    (coordinate, residuals) = next.isWithinLimits ? (next, residuals) : (origin, [])
    return true
  }

  /// Removes the round trips to a member, and its coordinate.
  mutating func forget(_ name: String) {
    neighbors[name] = nil
  }
}

/// The latency between this node and a member.
package struct MemberLatency: Sendable, Equatable {
  /// The median of the latest round trips; nil for this node.
  package let roundTrip: Duration?
  /// The last known coordinate of the member.
  package let coordinate: NetworkCoordinate
}

extension GossipNode {
  /// The latencies of this node and of all members whose acks contained a coordinate, by name.
  package var latencies: [String: MemberLatency] {
    guard configuration.usesCoordinates else { return [:] }
    var latencies = coordinateEstimate.latencies
    latencies[configuration.name] = MemberLatency(roundTrip: nil, coordinate: coordinateEstimate.coordinate)
    return latencies
  }

  /// The payload of an ack.
  var coordinatePayload: [UInt8] {
    configuration.usesCoordinates ? coordinateEstimate.coordinate.encoded(NetworkCoordinate.typeByte) : []
  }

  /// Updates the coordinate of this node from an ack. An ack without a coordinate is valid, too.
  mutating func updateCoordinate(by ack: Ack, of probe: Probe) {
    guard configuration.usesCoordinates, ack.payload.first == NetworkCoordinate.typeByte else { return }
    if let coordinate = try? NetworkCoordinate(wire: ack.payload),
      coordinateEstimate.update(now - probe.startedAt, to: probe.target, at: coordinate, random: &random)
    {
      return
    }
    counters.malformed += 1
  }
}
