import JoinPrimitives
import JoinTestKit
import Testing

@Suite("MessagePack")
struct MessagePackTests {
  static let samples: [(MessagePackValue, String)] = [
    (.null, "c0"), (.bool(true), "c3"), (.bool(false), "c2"),
    (.unsigned(0), "00"), (.unsigned(127), "7f"), (.unsigned(128), "cc80"), (.unsigned(255), "ccff"),
    (.unsigned(256), "cd0100"), (.unsigned(65535), "cdffff"), (.unsigned(65536), "ce00010000"),
    (.unsigned(.max), "cfffffffffffffffff"), (.negative(-1), "ff"), (.negative(-32), "e0"), (.negative(-33), "d0df"),
    (.negative(-128), "d080"), (.negative(-129), "d1ff7f"), (.negative(-32769), "d2ffff7fff"),
    (.negative(.min), "d38000000000000000"), (.double(1.5), "ca3fc00000"), (.double(0.1), "cb3fb999999999999a"),
    (.string("a"), "a161"), (.binary([1, 2]), "c4020102"), (.array([.unsigned(1), .null]), "9201c0"),
    (.fields(["Seq": .unsigned(0)]), "81a353657100"),
    (.raw([UInt8](repeating: 0x61, count: 32)), "da0020" + String(repeating: "61", count: 32)),
  ]

  @Test("With keys, a map becomes an array in their order, and other objects stay")
  func keys() throws {
    let pairs: [(MessagePackValue, UInt64)] = [
      (.string("b"), 1), (.array([.string("a")]), 2), (.binary([97]), 3), (.string("ab"), 4), (.string("b"), 5),
    ]
    var stream = MessagePackStream()
    stream.append(MessagePackValue.map(pairs.map { .init(key: $0, value: .unsigned($1)) }).encoded + [0x91, 7])
    let keys = ["a", "b", "c"].map { Array($0.utf8) }
    #expect(try stream.next(keys: keys) == .array([.unsigned(3), .unsigned(5), .null]))
    #expect(try stream.next(keys: keys) == .array([.unsigned(7)]))
  }

  @Test("A value is encoded in the format that memberlist uses, and decoded to the same value", arguments: samples)
  func roundTrip(value: MessagePackValue, wire: String) throws {
    #expect(value.encoded == hex(wire))
    var reader = MessagePackReader(hex(wire))
    #expect(try reader.read() == value)
    #expect(reader.offset == hex(wire).count)
  }

  @Test(
    "Strings, arrays and maps of every size format are encoded and decoded",
    arguments: [0, 15, 16, 31, 32, 255, 256, 65535, 65536])
  func sizes(count: Int) throws {
    let values: [MessagePackValue] = [
      .raw([UInt8](repeating: 7, count: count)), .binary([UInt8](repeating: 7, count: count)),
      .array([MessagePackValue](repeating: .null, count: count)),
      .map((0..<count).map { .init(key: .integer($0), value: .bool(true)) }),
    ]
    for value in values {
      var reader = MessagePackReader(value.encoded)
      #expect(try reader.read() == value)
    }
  }

  @Test(
    "A value is also decoded from formats that the encoder does not choose for it",
    arguments: [
      ("d10257", MessagePackValue.unsigned(599)), ("d21dcd6500", .unsigned(500_000_000)), ("d07f", .unsigned(127)),
      ("d3ffffffffffffffff", .negative(-1)), ("d9026162", .string("ab")), ("db000000026162", .string("ab")),
      ("c500026162", .binary([0x61, 0x62])), ("c6000000026162", .binary([0x61, 0x62])),
      ("cb3ff8000000000000", .double(1.5)),
      ("dc0001c0", .array([.null])), ("dd00000001c0", .array([.null])),
      ("de000101c2", .map([.init(key: .unsigned(1), value: .bool(false))])),
      ("df0000000101c2", .map([.init(key: .unsigned(1), value: .bool(false))])),
    ]
  )
  func foreignFormats(wire: String, value: MessagePackValue) throws {
    var reader = MessagePackReader(hex(wire))
    #expect(try reader.read() == value)
  }

  static let capturedRequest = hex("82a7436f6d6d616e64a968616e647368616b65a35365710081a756657273696f6e01")

  @Test("Serf's handshake request has the same bytes as a captured one")
  func handshake() {
    let request = MessagePackValue.fields(["Command": .string("handshake"), "Seq": .unsigned(0)])
    #expect(request.encoded + MessagePackValue.fields(["Version": .unsigned(1)]).encoded == Self.capturedRequest)
  }

  @Test("A stream decodes objects that arrive in pieces of any size", arguments: 1...capturedRequest.count)
  func pieces(size: Int) throws {
    var stream = MessagePackStream()
    var found: [MessagePackValue] = []
    for start in stride(from: 0, to: Self.capturedRequest.count, by: size) {
      stream.append(Self.capturedRequest[start..<min(start + size, Self.capturedRequest.count)])
      while let value = try stream.next() { found.append(value) }
    }
    #expect(found.map { $0["Command"]?.string } == ["handshake", nil])
    #expect(found.last?["Version"]?.integer(Int32.self) == 1)
    #expect(stream.take(1) == nil)
  }

  @Test("An incomplete object is not decoded, wherever it ends")
  func truncation() throws {
    for (value, _) in Self.samples {
      let bytes = MessagePackValue.array([value, .fields(["k": value])]).encoded
      for length in 0..<bytes.count {
        var reader = MessagePackReader(Array(bytes[..<length]))
        #expect(throws: MessagePackError.truncated) { try reader.read() }
        var stream = MessagePackStream()
        stream.append(bytes[..<length])
        #expect(try stream.next() == nil)
      }
    }
  }

  @Test(
    "An object that is invalid or exceeds a limit is rejected after its first bytes",
    arguments: [
      ("dbffffffff", MessagePackError.tooLong(limit: 1000)), ("c6ffffffff", .tooLong(limit: 1000)),
      ("ddffffffff", .tooManyValues(limit: 100)), ("dfffffffff", .tooManyValues(limit: 100)),
      ("919191919191", .tooDeep(limit: 4)), ("c1", .unsupportedFormat(0xC1)), ("d401ff", .unsupportedFormat(0xD4)),
      ("c70101ff", .unsupportedFormat(0xC7)),
    ]
  )
  func hostile(wire: String, error: MessagePackError) {
    var stream = MessagePackStream(limits: MessagePackLimits(bytes: 1000, depth: 4, values: 100))
    stream.append(hex(wire))
    #expect(throws: error) { try stream.next() }
  }

  @Test("Random bytes do not crash the reader")
  func noise() {
    var state: UInt64 = 42
    for _ in 0..<3000 {
      let bytes = (0..<24).map { _ -> UInt8 in
        state = state &* 6_364_136_223_846_793_005 &+ 1_442_695_040_888_963_407
        return UInt8(state >> 56)
      }
      var reader = MessagePackReader(bytes)
      while reader.offset < bytes.count, (try? reader.read()) != nil {}
      #expect(reader.offset <= bytes.count)
    }
  }

  @Test("A number that does not fit into an integer type gives nil")
  func overflow() {
    #expect(MessagePackValue.unsigned(1 << 33).integer(UInt32.self) == nil)
    #expect(MessagePackValue.negative(-1).integer(UInt16.self) == nil)
    #expect(MessagePackValue.unsigned(65535).integer(UInt16.self) == 65535)
    #expect(MessagePackValue.double(1).integer(Int.self) == nil)
  }

  @Test("Nil counts as empty, and the last of repeated keys counts")
  func access() {
    #expect(MessagePackValue.null.string == "")
    #expect(MessagePackValue.null.array == [])
    #expect(MessagePackValue.null.stringMap == [:])
    #expect(MessagePackValue.fields(["a": .unsigned(1), "a": .unsigned(2)])["a"] == .unsigned(2))
    #expect(MessagePackValue.fields(["a": .string("x")]).stringMap == ["a": "x"])
  }

  @Test(
    "A byte that is not UTF-8 becomes one character, and is encoded as it came",
    arguments: [
      ([0x4D, 0xFC, 0x6E], 3), ([0xFF], 1), ([0x80], 1), ([0xC3, 0xBC, 0xC3], 2), ([0xE2, 0x82, 0x41], 3),
      ([0xED, 0xA0, 0x80], 3), ([0xF0, 0x9F, 0x98, 0x80], 1), ([0xF4, 0x8F, 0xBB, 0xBC], 4),
    ] as [([UInt8], Int)])
  func invalidUTF8(bytes: [UInt8], count: Int) throws {
    let string = try #require(MessagePackValue.raw(bytes).string)
    #expect(string.unicodeScalars.count == count)
    #expect(MessagePackValue.string(string) == .raw(bytes))
  }

  @Test("A stream returns raw bytes between two objects when all have arrived")
  func rawBytes() throws {
    var stream = MessagePackStream()
    stream.append([0x05, 1, 2])
    #expect(try stream.next() == .unsigned(5))
    #expect(stream.take(3) == nil)
    stream.append([3, 0x06])
    #expect(stream.take(3) == [1, 2, 3])
    #expect(try stream.next() == .unsigned(6))
    #expect(stream.take(0) == [])
  }
}
