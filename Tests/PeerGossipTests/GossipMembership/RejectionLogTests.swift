import GossipCore
import JoinPrimitives
import JoinTestKit
import Logging
import Testing

@testable import PeerGossip

@Suite("Rejection log")
struct RejectionLogTests {
  @Test("Each cause is logged at once, then once a minute with the number of rejections")
  func rate() {
    let logs = LogCapture()
    let clock = ManualClock()
    let log = RejectionLog(logger: logs.logger) { clock.now.offset }
    let peer = PeerAddress(.loopbackV4, port: 8946)
    for _ in 0..<5 { log.note(.unknownEncryptionKey, from: peer) }
    log.note(.noKey, from: nil)
    #expect(logs.texts(.warning).count == 2)
    clock.advance(by: .seconds(59))
    log.note(.unknownEncryptionKey, from: peer)
    #expect(logs.texts(.warning).count == 2)
    clock.advance(by: .seconds(1))
    log.note(.unknownEncryptionKey, from: peer)
    #expect(logs.texts(.warning).count == 3)
    #expect(logs.texts(.warning).last?.contains("127.0.0.1:8946") == true)
    #expect(logs.texts(.warning).last?.contains("count=7 ") == true)
    #expect(log.counts.rejected == 8)
    log.note(.tooManyStreams, from: peer)
    #expect(log.counts == (8, 1, 0))
  }

  @Test("If the other side has connected, the log has its host, but not its port")
  func caller() {
    let logs = LogCapture()
    let log = RejectionLog(logger: logs.logger) { .zero }
    log.note(.noKey, from: PeerAddress(.loopbackV4, port: 49152), isIncoming: true)
    #expect(logs.texts(.warning).first?.contains(" from=127.0.0.1 ") == true)
  }

  @Test("Every cause has a message and a remedy", arguments: EnvelopeError.allCases)
  func messages(error: EnvelopeError) {
    #expect(!error.message.isEmpty && !error.remedy.isEmpty)
  }
}
