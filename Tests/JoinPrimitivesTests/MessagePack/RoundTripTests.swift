import JoinPrimitives
import Testing

@Suite("Random MessagePack values")
struct RoundTripTests {
  /// Returns a value whose numbers and lengths are often near the borders between two formats.
  private func value(depth: Int, _ random: inout SeededGenerator) -> MessagePackValue {
    let number = (UInt64(1) << Int.random(in: 0...64, using: &random)) &+ .random(in: 0...2, using: &random) &- 1
    let length = [0, 1, 15, 16, 31, 32, 255, 256][Int.random(in: 0...7, using: &random)]
    switch Int.random(in: 0...(depth > 0 ? 8 : 6), using: &random) {
    case 0: return .null
    case 1: return .bool(number % 2 == 0)
    case 2: return .unsigned(number)
    case 3: return .negative(-1 - Int64(clamping: number))
    case 4: return .double(.random(in: -1e9...1e9, using: &random))
    case 5: return .raw((0..<length).map { _ in .random(in: 0...255, using: &random) })
    case 6: return .binary((0..<length).map { _ in .random(in: 0...255, using: &random) })
    case 7: return .array((0..<min(length, 16)).map { _ in value(depth: depth - 1, &random) })
    default:
      return .map((0..<min(length, 16)).map { .init(key: .string("k\($0)"), value: value(depth: depth - 1, &random)) })
    }
  }

  @Test("An encoded value is decoded again, whole or in two pieces", arguments: UInt64(1)...4)
  func roundTrip(seed: UInt64) throws {
    var random = SeededGenerator(seed: seed)
    for round in 0..<200 {
      let value = value(depth: 2, &random)
      let bytes = value.encoded
      var reader = MessagePackReader(bytes)
      #expect(try reader.read() == value && reader.offset == bytes.count, "round \(round)")
      let cut = Int.random(in: 0..<bytes.count, using: &random)
      var stream = MessagePackStream()
      stream.append(Array(bytes[..<cut]))
      #expect(try stream.next() == nil, "round \(round)")
      stream.append(Array(bytes[cut...]))
      #expect(try stream.next() == value, "round \(round)")
    }
  }
}
