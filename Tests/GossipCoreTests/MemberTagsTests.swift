import GossipCore
import Testing

@Suite("Tags")
struct MemberTagsTests {
  @Test("Encoded tags can have 512 bytes, but not 513")
  func limit() throws {
    // The marker, the headers of the map and its strings, and the key take seven bytes.
    #expect(try MemberTags.encode(["k": String(repeating: "v", count: 505)]).count == 512)
    let error = #expect(throws: MemberTags.SizeError.self) {
      try MemberTags.encode(["k": String(repeating: "v", count: 506)])
    }
    #expect(error?.bytes == 513)
  }

  @Test("A byte that is not UTF-8 costs one character, and no tag")
  func latin1() throws {
    let meta = try MemberTags.encode(["role": "web", "site": "M?nchen"]).map { $0 == UInt8(ascii: "?") ? 0xFC : $0 }
    #expect(MemberTags.decode(meta) == ["role": "web", "site": "M\u{FFFD}nchen"])
  }
}
