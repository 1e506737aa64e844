internal import JoinPrimitives

/// The coordinate of this node. Each measured round trip moves it a little, by the Vivaldi algorithm with the constants
/// of Serf.
struct CoordinateEstimate: Sendable {
  /// The greatest influence of one measurement on the position and its error.
  private static let maximumWeight = 0.25
  /// Smaller numbers are not used as divisors.
  private static let zeroThreshold = 1e-6
  /// Longer round trips are ignored, in seconds.
  private static let longestRoundTrip = 10.0
  /// A pull towards the origin keeps all coordinates from drifting away. A greater value makes it weaker.
  private static let gravity = 150.0
  /// The number of latest round trips to a member. Their median counts.
  private static let medianWindow = 3
  /// The number of measurements for the adjustment.
  private static let adjustmentWindow = 20

  private(set) var coordinate = NetworkCoordinate()
  /// The latest round trips to each member, in seconds.
  private(set) var roundTrips: [String: [Double]] = [:]
  /// The last coordinate of each member in `roundTrips`.
  private(set) var memberCoordinates: [String: NetworkCoordinate] = [:]
  /// How much longer the latest round trips were than estimated, in seconds. The oldest is replaced first.
  private var adjustmentSamples: [Double] = []
  private var nextSample = 0

  /// Adds a round trip to a member. Returns false if it or the member's coordinate is invalid.
  ///
  /// If the result exceeds the limits, the coordinate starts again at the origin.
  mutating func update(
    _ roundTrip: Duration, to name: String, at other: NetworkCoordinate, random: inout SeededGenerator
  ) -> Bool {
    let seconds = roundTrip / .seconds(1)
    guard (0...Self.longestRoundTrip).contains(seconds), other.isWithinLimits, other.error >= 0, other.height >= 0
    else { return false }
    memberCoordinates[name] = other
    let median = addRoundTrip(seconds, to: name)
    updatePosition(max(median, Self.zeroThreshold), to: other, &random)
    updateAdjustment(median, to: other)
    let origin = NetworkCoordinate()
    let pull = coordinate.distance(to: origin) / Self.gravity
    applyForce(-pull * pull, from: origin, &random)
    if !coordinate.isWithinLimits {
      coordinate = NetworkCoordinate()
      adjustmentSamples = []
      nextSample = 0
    }
    return true
  }

  /// Removes the round trips to a member, and its coordinate.
  mutating func forget(_ name: String) {
    roundTrips[name] = nil
    memberCoordinates[name] = nil
  }

  /// The latencies of the members in `roundTrips`, by name.
  var latencies: [String: MemberLatency] {
    memberCoordinates.reduce(into: [:]) { latencies, member in
      let median = roundTrips[member.key].map(Self.median)
      latencies[member.key] = MemberLatency(roundTrip: median.map { .seconds($0) }, coordinate: member.value)
    }
  }

  private static func median(_ values: [Double]) -> Double { values.sorted()[values.count / 2] }

  /// Adds a round trip, and returns the median of the latest ones.
  private mutating func addRoundTrip(_ seconds: Double, to name: String) -> Double {
    let latest = Array((roundTrips[name, default: []] + [seconds]).suffix(Self.medianWindow))
    roundTrips[name] = latest
    return Self.median(latest)
  }

  /// Moves towards the other node if it is nearer than estimated, and away from it otherwise. The node with the greater
  /// error moves farther. Also updates the error.
  private mutating func updatePosition(
    _ seconds: Double, to other: NetworkCoordinate, _ random: inout SeededGenerator
  ) {
    let distance = coordinate.distance(to: other)
    let weight = Self.maximumWeight * coordinate.error / max(coordinate.error + other.error, Self.zeroThreshold)
    let relativeError = abs(distance - seconds) / seconds
    coordinate.error = min(
      NetworkCoordinate.maximumError, weight * relativeError + coordinate.error * (1 - weight))
    applyForce(weight * (seconds - distance), from: other, &random)
  }

  private mutating func updateAdjustment(_ seconds: Double, to other: NetworkCoordinate) {
    let sample = seconds - coordinate.rawDistance(to: other)
    if adjustmentSamples.count < Self.adjustmentWindow {
      adjustmentSamples.append(sample)
    } else {
      adjustmentSamples[nextSample] = sample
      nextSample = (nextSample + 1) % Self.adjustmentWindow
    }
    // Each of the two nodes adds half of the difference.
    coordinate.adjustment = adjustmentSamples.reduce(0, +) / Double(2 * Self.adjustmentWindow)
  }

  private mutating func applyForce(
    _ force: Double, from other: NetworkCoordinate, _ random: inout SeededGenerator
  ) {
    var direction = zip(coordinate.position, other.position).map { $0 - $1 }
    let distance = direction.length
    if distance > Self.zeroThreshold {
      coordinate.height = max(
        NetworkCoordinate.minimumHeight, (coordinate.height + other.height) * force / distance + coordinate.height)
    } else {
      // The positions are the same, so the direction is random.
      direction = direction.map { _ in random.fraction() - 0.5 }
    }
    let length = direction.length
    for (dimension, part) in direction.enumerated() { coordinate.position[dimension] += part / length * force }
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
