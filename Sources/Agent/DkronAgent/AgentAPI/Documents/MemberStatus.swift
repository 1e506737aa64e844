internal import JoinCryptography
package import JoinMembership

/// A member in the response to `GET /v1/members`: the JSON keys of Dkron, and the latency if it is known.
package struct MemberStatus: Encodable, Sendable, Equatable {
  /// A network coordinate in milliseconds. The distance between two positions, plus both heights, is the estimated
  /// round trip.
  struct Coordinate: Encodable, Sendable, Equatable {
    private let position: [Double]
    private let height: Double

    /// Creates a coordinate from numbers in seconds.
    init(position: [Double], height: Double) {
      self.position = position.map(MemberStatus.milliseconds)
      self.height = MemberStatus.milliseconds(height)
    }
  }

  private enum CodingKeys: String, CodingKey {
    case roundTrip = "roundTripMs"
    case status = "Status"
    case coordinate, id
  }

  package let member: Member
  private let versions: MemberVersions
  private let roundTrip: Double?
  private let coordinate: Coordinate?

  /// Creates a status. `roundTrip` is the time in which the member answers this node.
  init(
    _ member: Member, versions: MemberVersions = .unknown, roundTrip: Duration? = nil, coordinate: Coordinate? = nil
  ) {
    self.member = member
    self.versions = versions
    self.roundTrip = roundTrip.map { Self.milliseconds($0 / .seconds(1)) }
    self.coordinate = coordinate
  }

  /// Encodes the member, its versions and its latency as one object.
  package func encode(to encoder: any Encoder) throws {
    try member.encode(to: encoder)
    try versions.encode(to: encoder)
    var fields = encoder.container(keyedBy: CodingKeys.self)
    try fields.encode(id, forKey: .id)
    try fields.encode(statusNumber, forKey: .status)
    try fields.encodeIfPresent(roundTrip, forKey: .roundTrip)
    try fields.encodeIfPresent(coordinate, forKey: .coordinate)
  }

  /// An ID in the format of a UUID. Dkron makes up a new one for each response; this one follows from the name.
  private var id: String {
    let digest = Digest.sha256(Array(member.name.utf8))
    return [0..<4, 4..<6, 6..<8, 8..<10, 10..<16].map { Hex.encode(Array(digest[$0])) }.joined(separator: "-")
  }

  /// Serf's number for the status.
  private var statusNumber: Int {
    switch member.status {
    case .alive: 1
    case .leaving: 2
    case .left: 3
    case .failed: 4
    }
  }

  /// Converts seconds to milliseconds with at most three decimals.
  private static func milliseconds(_ seconds: Double) -> Double { (seconds * 1_000_000).rounded() / 1000 }
}
