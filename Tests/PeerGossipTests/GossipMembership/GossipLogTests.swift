import JoinMembership
import JoinPrimitives
import JoinTestKit
import Logging
import Testing

@testable import GossipCore
@testable import PeerGossip

@Suite("Gossip log")
struct GossipLogTests {
  @Test("Each member event is logged with name and address, and updates and removals only at debug level")
  func members() throws {
    let logs = LogCapture()
    let member = Member(name: "n2", address: try #require(IPAddress("10.0.0.5")), port: 8946)
    let kinds: [MemberChange.Kind] = [.joined, .updated, .leaving, .left, .failed, .removed]
    GossipLog(logger: logs.logger).note(kinds.map { MemberChange(kind: $0, member: member) })
    #expect(
      logs.entries.map(\.text)
        == ["joined", "updated", "leaving", "left", "failed", "removed"].map {
          "member \($0) address=10.0.0.5:8946 name=n2"
        })
    #expect(logs.entries.map(\.level) == [.info, .debug, .info, .info, .info, .debug])
  }

  @Test("The log line of a refutation names its cause")
  func refutations() {
    let logs = LogCapture()
    var log = GossipLog(logger: logs.logger)
    log.note(.refuted(by: "n2", incarnation: 2), at: GossipInstant())
    log.note(.refuted(by: nil, incarnation: 8), at: GossipInstant())
    #expect(
      logs.texts(.debug) == [
        "refutation sent incarnation=2 reporter=n2",
        "refutation sent cause=members remember an earlier run of this node incarnation=8",
      ])
  }

  @Test("Only a lasting name conflict asks for another node name")
  func nameConflicts() throws {
    let logs = LogCapture()
    var log = GossipLog(logger: logs.logger)
    let known = PeerAddress(try #require(IPAddress("10.0.0.5")), port: 8946)
    let claimed = PeerAddress(try #require(IPAddress("10.0.0.6")), port: 8946)
    for isLasting in [false, true] {
      log.note(.nameConflict(name: "n2", known: known, claimed: claimed, isLasting: isLasting), at: GossipInstant())
    }
    #expect(logs.texts(.warning).map { $0.contains("another node-name") } == [false, true])
  }

  @Test("A node that answers only over TCP is logged once a minute")
  func answersOnlyOverStreams() {
    let logs = LogCapture()
    var log = GossipLog(logger: logs.logger)
    for second in 0...60 {
      let now = GossipInstant(offset: .seconds(second))
      for name in ["n2", "n3"] { log.note(.answersOnlyOverStreams(name: name), at: now) }
    }
    #expect(logs.texts(.warning).count == 4)
  }

  @Test("Invented names cause at most 256 log lines a minute")
  func inventedNames() {
    let logs = LogCapture()
    var log = GossipLog(logger: logs.logger)
    for round in 0..<2 {
      for number in 0..<1000 {
        log.note(.answersOnlyOverStreams(name: "\(round) \(number)"), at: GossipInstant(offset: .seconds(60 * round)))
      }
      #expect(logs.texts(.warning).count == 256 * (round + 1))
    }
  }

  @Test("Many log lines of one kind do not suppress other kinds")
  func kinds() {
    let logs = LogCapture()
    var log = GossipLog(logger: logs.logger)
    for incarnation in UInt32(1)...1000 {
      log.note(.refuted(by: "x", incarnation: incarnation), at: GossipInstant())
    }
    log.note(.answersOnlyOverStreams(name: "n2"), at: GossipInstant())
    #expect(logs.texts(.warning).count == 1)
  }

  @Test("A failed request about keys is logged once a minute for each kind of request")
  func failedKeyRequests() {
    let logs = LogCapture()
    var log = GossipLog(logger: logs.logger)
    for second in 0...60 {
      let answer = KeyRingResponse(succeeded: false, message: "no such key")
      for request in [KeyRingRequest.list, .remove([1])] {
        log.note(request, answer, at: GossipInstant(offset: .seconds(second)))
      }
    }
    #expect(logs.texts(.warning).count == 4)
  }
}
