internal import JoinPrimitives

/// The position of a node in a space where distances are round trips, in seconds. Acks contain it.
package struct NetworkCoordinate: Sendable, Hashable {
  /// All nodes of a cluster must have the same number of dimensions.
  static let dimensions = 8
  static let minimumHeight = 1e-5
  /// Points that are closer count as one.
  static let resolution: Double = 1e-6
  /// The error of a node without measurements.
  static let maximumError = 1.5
  /// The limit for each part of a coordinate: ten times the longest round trip that is measured. It keeps invalid
  /// coordinates from moving this node far away, and prevents overflows.
  static let maximumPart = 100.0

  /// The point in this space.
  package internal(set) var position = [Double](repeating: 0, count: dimensions)
  /// The estimated error of the position; 0 is exact.
  var error = maximumError
  /// The part of the round trips that position and height do not explain.
  var adjustment = 0.0
  /// The latency between the node and its network, which is a part of every round trip.
  package internal(set) var height = minimumHeight

  /// Whether all parts are within the limit.
  var isWithinLimits: Bool { (position + [error, adjustment, height]).allSatisfy { abs($0) <= Self.maximumPart } }

  /// The way down from one node, across to the other, and up to it.
  func geometricDistance(to other: NetworkCoordinate) -> Double {
    height + position.distance(to: other.position) + other.height
  }

  /// The estimated round trip between two nodes. Adjustments that would leave nothing of it do not count.
  func distance(to other: NetworkCoordinate) -> Double {
    let (way, offset) = (geometricDistance(to: other), adjustment + other.adjustment)
    return way + (offset > -way ? offset : 0)
  }

  /// Returns this coordinate after a step on the line through another one, or in any direction if they are one point.
  func moved(by step: Double, awayFrom other: NetworkCoordinate, random: inout SeededGenerator) -> NetworkCoordinate {
    var moved: NetworkCoordinate = self
    let gap: Double = position.distance(to: other.position)
    let isApart: Bool = gap > Self.resolution
    let anchor: [Double] = isApart ? other.position : position.map { $0 + random.fraction() - 0.5 }
    let stretch: Double = step / position.distance(to: anchor)
    moved.position = zip(position, anchor).map { own, anchor in own + (own - anchor) * stretch }
    if isApart { moved.height = max(height + (height + other.height) * stretch, Self.minimumHeight) }
    return moved
  }
}

extension NetworkCoordinate: WireMessage {
  /// The first byte of an ack's payload that contains a coordinate.
  static let typeByte: UInt8 = 1

  static let arrayOrder = ["Vec", "Error", "Adjustment", "Height"]

  init(_ fields: WireFields) throws(WireError) {
    let numbers = try fields.list("Vec")
    position = numbers.compactMap(Self.number)
    guard position.count == Self.dimensions, position.count == numbers.count else { throw .badField("Vec") }
    error = try Self.number(fields, "Error")
    adjustment = try Self.number(fields, "Adjustment")
    height = try Self.number(fields, "Height")
  }

  /// Seven digits are far more than a round trip has. They fit into 32 bits, which saves an eighth of idle traffic.
  var body: MessagePackValue {
    func rounded(_ number: Double) -> MessagePackValue { .double(Double(Float(number))) }
    return .fields([
      "Adjustment": rounded(adjustment), "Error": rounded(error), "Height": rounded(height),
      "Vec": .array(position.map(rounded)),
    ])
  }

  private static func number(_ fields: WireFields, _ name: String) throws(WireError) -> Double {
    guard let number = fields[name].flatMap(Self.number) else { throw .badField(name) }
    return number
  }

  private static func number(_ value: MessagePackValue) -> Double? {
    switch value {
    case .double(let number) where number.isFinite: number
    // Go also accepts an integer.
    default: value.integer(Int32.self).map(Double.init)
    }
  }
}

extension [Double] {
  func distance(to other: [Double]) -> Double {
    zip(self, other).reduce(0.0) { $0 + ($1.0 - $1.1) * ($1.0 - $1.1) }.squareRoot()
  }
}
