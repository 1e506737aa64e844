import Testing

@testable import GossipCore

@Suite("Requests about keys to all members")
struct KeyRequestTests {
  private static let key = [UInt8](repeating: 7, count: 16)

  /// A node that has sent a request to itself, `n2` and `n3`.
  private static func requesting(_ request: KeyRingRequest = .list) -> TestNode {
    var test = TestNode()
    test.addMembers(2, 3, 4)
    test.receive(.dead(Accusation(incarnation: 1, node: "n4", from: "n2")))
    test.step(.requestKeys(request))
    return test
  }

  /// Passes the response of a member to the node. The node's own agent answers an effect instead.
  private static func respond(_ name: String, _ response: KeyRingResponse, to test: inout TestNode) {
    guard let id = test.node.queries.sentKeyRequest?.id else { return }
    if name == TestNode.name { return test.step(.keyRingResponse(id, response)) }
    test.receive(
      .queryResponse(
        QueryResponse(time: id.time, id: id.number, from: name, flags: 0, payload: response.encoded)))
  }

  private static func results(_ test: TestNode) -> [[String: KeyRingResponse]] {
    test.effects.compactMap { if case .keyRequestFinished(let responses) = $0 { responses } else { nil } }
  }

  @Test(
    "Other members can decode a request that this node sends",
    arguments: [KeyRingRequest.list, .install(key), .use(key), .remove(key)])
  func encoding(_ request: KeyRingRequest) throws {
    var test = Self.requesting(request)
    test.advance(by: .milliseconds(300))
    let queries = test.sentSerfMessages.compactMap { if case .query(let query) = $0 { query } else { nil } }
    #expect(KeyRingRequest(try #require(queries.first)) == request)
    #expect(test.effects.contains { if case .keyRingRequested(_, request) = $0 { true } else { false } })
  }

  @Test("A request ends as soon as all live members have answered, and only the first answer of each one counts")
  func allAnswer() {
    var test = Self.requesting()
    let answers = ["n2": ["a", "b"], "n3": ["b"], TestNode.name: ["a"]].mapValues {
      KeyRingResponse(succeeded: true, keys: $0)
    }
    for name in ["n4", "unknown", "n2", "n3"] {
      Self.respond(name, answers[name] ?? KeyRingResponse(succeeded: false), to: &test)
    }
    Self.respond("n2", KeyRingResponse(succeeded: false, message: "late"), to: &test)
    #expect(Self.results(test).isEmpty)
    Self.respond(TestNode.name, answers["local"] ?? KeyRingResponse(succeeded: false), to: &test)
    #expect(Self.results(test) == [answers])
  }

  @Test("A member that does not answer is asked three times, and is then missing in the result")
  func silentMember() {
    var test = Self.requesting()
    var queries: Set<QueryID> = []
    let answer = KeyRingResponse(succeeded: false, message: "encryption is off")
    for name in [TestNode.name, "n2"] { Self.respond(name, answer, to: &test) }
    while let id = test.node.queries.sentKeyRequest?.id {
      queries.insert(id)
      test.advance(by: .seconds(1))
    }
    #expect(queries.count == 3)
    #expect(Self.results(test) == [[TestNode.name: answer, "n2": answer]])
  }
}
