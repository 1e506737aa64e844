import Dispatch
import JoinMembership
import JoinPrimitives
import JoinTestKit
import NIOCore
import Testing

@testable import DkronAgent

@Suite("The lists of members")
struct MemberListsTests {
  /// A cache for texts such as `a=1`, whose first letter is the name.
  private struct Texts {
    var cache = JSONArrayCache<String>()

    /// Returns the JSON, or nil if the work was stopped, and the elements that were encoded.
    mutating func write(_ elements: String..., limit: Int = .max) -> (json: String?, encoded: [String]) {
      var encoded: [String] = []
      let json = try? cache.array(of: elements, name: { String($0.prefix(1)) }, while: { encoded.count < limit }) {
        encoded.append($0)
        return $0
      }
      return (json.map(String.init(buffer:)), encoded)
    }
  }

  private static let members = [
    Member(name: "a", address: .own(1), port: 1, tags: ["note": "\u{202E}/\""]),
    Member(name: "b", address: IPAddress(#"fe80::1%a"b"#) ?? .own(2), port: 1, status: .failed),
    Member(name: "c", address: .own(3), port: 1, status: .left),
  ]

  @Test("Only new and changed elements are encoded")
  func changes() {
    var texts = Texts()
    #expect(texts.write() == ("[]", []))
    #expect(texts.write("a=1", "b=1") == (#"["a=1","b=1"]"#, ["a=1", "b=1"]))
    #expect(texts.write("a=1", "b=1") == (#"["a=1","b=1"]"#, []))
    #expect(texts.write("a=1", "c=1", "b=2") == (#"["a=1","c=1","b=2"]"#, ["c=1", "b=2"]))
    #expect(texts.write("b=2") == (#"["b=2"]"#, []))
  }

  @Test("Elements that have gone do not pile up")
  func churn() {
    var texts = Texts()
    for name in "abcdefghij" { _ = texts.write("\(name)=1", "z=1") }
    #expect(texts.cache.count <= 4)
  }

  @Test("The work stops when nobody wants it, and the next request continues it")
  func stop() {
    var texts = Texts()
    #expect(texts.write("a=1", "b=1", "c=1", limit: 2) == (nil, ["a=1", "b=1"]))
    #expect(texts.write("a=1", "b=1", "c=1") == (#"["a=1","b=1","c=1"]"#, ["c=1"]))
  }

  @Test("Each list is the same as if it were encoded in one piece, whatever the port")
  func sameText() async throws {
    let all = Self.members.map { MemberStatus($0) }
    let lists = MemberLists { all }
    for port in [1, 9100, 1] as [UInt16] {
      let list = try await lists.members { true }
      #expect(try String(buffer: list.json) == StatusServer.jsonText(all) && list.count == 3)
      for (states, count) in [([.alive], 1), ([.alive, .failed], 2)] as [(Set<Member.Status>, Int)] {
        let targets = try await lists.targets(at: port, in: states) { true }
        let expected = Self.members.prefix(count).map { TargetGroup($0, port: port) }
        #expect(try String(buffer: targets.json) == StatusServer.jsonText(expected))
      }
    }
  }

  @Test("The members are not read for a client that has gone")
  func abandoned() async {
    let lists = MemberLists {
      Issue.record("the members were read")
      return []
    }
    await #expect(throws: CancellationError.self) { try await lists.members { false } }
  }

  @Test("The health checks are answered while many clients wait for a list", .realTime, .ownAddresses)
  func healthChecks() async throws {
    let (isReading, gate) = (AwaitableValue(false), DispatchSemaphore(value: 0))
    // Like a long encoding, this occupies its thread.
    let source = FakeStatusSource {
      isReading.change { $0 = true }
      gate.wait()
      gate.signal()
      return []
    }
    let port = AwaitableValue<Int?>(nil)
    let server = StatusServer(
      address: .tcp(host: "\(ownAddress)", port: 0), source: source,
      allowedNetworks: [try #require(Subnet("127.0.0.0/8"))],
      onListening: { bound in port.change { $0 = bound } })
    @Sendable func get(_ path: String) async throws -> String {
      let request = "GET \(path) HTTP/1.1\r\nHost: localhost\r\nConnection: close\r\n\r\n"
      let response = try await exchange(Array(request.utf8), withPort: UInt16(try await port.first { $0 }))
      return String(decoding: response.prefix(12), as: UTF8.self)
    }
    try await withThrowingTaskGroup(of: Void.self) { servers in
      servers.addTask { try await server.run() }
      defer { servers.cancelAll() }
      try await withThrowingTaskGroup(of: String.self) { lists in
        for path in (1...16).flatMap({ _ in ["/v1/members", "/v1/sd"] }) { lists.addTask { try await get(path) } }
        do {
          defer { gate.signal() }
          try await isReading.waitUntil { $0 }
          for path in ["/health", "/ready"] { #expect(try await get(path) == "HTTP/1.1 200") }
        }
        for try await status in lists { #expect(status == "HTTP/1.1 200") }
      }
    }
  }
}
