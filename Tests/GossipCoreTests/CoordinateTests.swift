import JoinPrimitives
import JoinTestKit
import Testing

@testable import GossipCore

@Suite("Network coordinates")
struct CoordinateTests {
  @Test("The coordinate of a Serf agent is decoded, and encoded with four bytes less for each of its eleven numbers")
  func captured() throws {
    let packet = Packet(decoding: CapturedPackets.ackWithAlive)
    guard case .ack(let ack)? = packet.messages.last else {
      Issue.record("no ack")
      return
    }
    let coordinate = try NetworkCoordinate(wire: ack.payload)
    let bytes = coordinate.encoded(NetworkCoordinate.typeByte)
    #expect(bytes.count == ack.payload.count - 44)
    let numbers = [coordinate, try NetworkCoordinate(wire: bytes)].map {
      ($0.position + [$0.error, $0.adjustment, $0.height]).map { Float($0) }
    }
    #expect(numbers[0] == numbers[1])
  }

  static let invalid: [(String, MessagePackValue)] = [
    ("seven dimensions", NetworkCoordinate(position: [Double](repeating: 0, count: 7)).body),
    ("a NaN", NetworkCoordinate(error: .nan).body),
    ("infinite numbers", NetworkCoordinate(position: [Double](repeating: .infinity, count: 8)).body),
    ("no fields", .fields([:])),
  ]

  @Test("An invalid coordinate is rejected")
  func invalidCoordinates() {
    for (name, value) in Self.invalid { #expect(throws: WireError.self, "\(name)") { try NetworkCoordinate(value) } }
  }

  @Test("An ack contains this node's coordinate; an ack with an invalid one still ends the probe")
  func answers() throws {
    var test = TestNode { $0.usesCoordinates = true }
    test.addMembers(2)
    test.receive(.ping(Ping(sequence: 7, node: "local")))
    let payload = NetworkCoordinate().encoded(NetworkCoordinate.typeByte)
    #expect(test.sentMessages.contains(.ack(Ack(sequence: 7, payload: payload))))
    while test.node.prober.probe == nil { test.advance(by: .milliseconds(10)) }
    let probe = try #require(test.node.prober.probe)
    test.receive(.ack(Ack(sequence: probe.sequence, payload: [NetworkCoordinate.typeByte])))
    #expect(test.node.prober.probe == nil)
    #expect(test.node.statistics.malformed == 1)
    #expect(test.node.coordinateEstimate.coordinate == NetworkCoordinate())
  }

  @Test("The estimated distances between three sites come close to the round trips")
  func sites() {
    let roundTrips: [[Double]] = [[0.002, 0.030, 0.080], [0.030, 0.002, 0.060], [0.080, 0.060, 0.002]]
    var random = SeededGenerator(seed: 11)
    // Two nodes for each site.
    var estimates = [CoordinateEstimate](repeating: CoordinateEstimate(), count: 6)
    for _ in 0..<3000 {
      let (one, other) = (random.index(below: 6), random.index(below: 6))
      if one == other { continue }
      let seconds = roundTrips[one / 2][other / 2] * (0.95 + 0.1 * random.fraction())
      let coordinate = estimates[other].coordinate
      #expect(estimates[one].update(.seconds(seconds), to: "n\(other)", at: coordinate, random: &random))
    }
    for (one, other) in [(0, 2), (0, 4), (2, 4)] {
      let expected = roundTrips[one / 2][other / 2]
      let found = estimates[one].coordinate.distance(to: estimates[other].coordinate)
      #expect(abs(found - expected) < expected * 0.25, "estimated \(found) s instead of \(expected) s")
    }
    #expect(estimates.allSatisfy { $0.coordinate.error < 0.5 })
  }

  @Test("A negative round trip and one of more than ten seconds are ignored")
  func invalidRoundTrips() {
    var estimate = CoordinateEstimate()
    var random = SeededGenerator(seed: 1)
    for seconds in [-1.0, 11] {
      #expect(!estimate.update(.seconds(seconds), to: "a", at: NetworkCoordinate(), random: &random))
    }
    #expect(estimate.coordinate == NetworkCoordinate())
  }

  @Test("A coordinate that is out of range is ignored")
  func outOfRange() {
    var estimate = CoordinateEstimate()
    var random = SeededGenerator(seed: 1)
    let changes: [(String, (inout NetworkCoordinate) -> Void)] = [
      ("position", { $0.position[3] = -101 }), ("error", { $0.error = 101 }),
      ("adjustment", { $0.adjustment = -1e300 }),
      ("height", { $0.height = 1.7e308 }), ("NaN", { $0.height = .nan }), ("negative error", { $0.error = -1 }),
    ]
    for (name, change) in changes {
      var far = NetworkCoordinate()
      change(&far)
      #expect(!estimate.update(.milliseconds(10), to: "far", at: far, random: &random), "\(name)")
      #expect(estimate.coordinate == NetworkCoordinate(), "\(name)")
    }
    #expect(estimate.neighbors.isEmpty)
    var farthest = NetworkCoordinate()
    farthest.position[0] = 100
    #expect(estimate.update(.milliseconds(10), to: "far", at: farthest, random: &random))
  }

  @Test("A coordinate that would exceed the limits starts again at the origin")
  func reset() {
    var estimate = CoordinateEstimate()
    var random = SeededGenerator(seed: 1)
    // The other node is so near and so high that the height of the estimate would exceed its limit.
    var near = NetworkCoordinate()
    near.position[0] = 1e-5
    near.height = 1
    #expect(estimate.update(.seconds(9), to: "near", at: near, random: &random))
    #expect(estimate.coordinate == NetworkCoordinate())
    #expect(estimate.update(.milliseconds(10), to: "other", at: NetworkCoordinate(), random: &random))
    #expect(estimate.coordinate.isWithinLimits)
  }

  @Test("A member's latency is the median of the latest three round trips, with its last coordinate")
  func latencies() {
    var test = TestNode { $0.usesCoordinates = true }
    var random = SeededGenerator(seed: 1)
    var coordinate = NetworkCoordinate()
    for milliseconds in [1, 9, 3, 4] {
      coordinate.height = Double(milliseconds) / 1000
      #expect(
        test.node.coordinateEstimate.update(.milliseconds(milliseconds), to: "n2", at: coordinate, random: &random))
    }
    let local = MemberLatency(roundTrip: nil, coordinate: test.node.coordinateEstimate.coordinate)
    #expect(
      test.node.latencies == [
        "n2": MemberLatency(roundTrip: .seconds(0.004), coordinate: coordinate), TestNode.name: local,
      ])
  }

  @Test("The round trips to a removed member and its coordinate are deleted")
  func removedMember() {
    var test = TestNode()
    test.addMembers(2, 3)
    var random = SeededGenerator(seed: 1)
    for name in ["n2", "n3"] {
      #expect(
        test.node.coordinateEstimate.update(.milliseconds(10), to: name, at: NetworkCoordinate(), random: &random))
    }
    test.receive(.dead(Accusation(incarnation: 1, node: "n2", from: "n3")))
    test.step(.forceLeave(name: "n2", prune: true))
    #expect(test.status("n2") == nil)
    #expect(test.node.coordinateEstimate.neighbors.keys.sorted() == ["n3"])
  }

  @Test("The latest three round trips to each of 2000 members are stored")
  func manyMembers() {
    var estimate = CoordinateEstimate()
    var random = SeededGenerator(seed: 1)
    for milliseconds in 1...4 {
      for member in 0..<2000 {
        _ = estimate.update(.milliseconds(milliseconds), to: "n\(member)", at: NetworkCoordinate(), random: &random)
      }
    }
    #expect(estimate.neighbors.count == 2000)
    #expect(estimate.neighbors.values.allSatisfy { $0.roundTrips == [0.002, 0.003, 0.004] })
  }
}
