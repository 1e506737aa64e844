import JoinDiscovery
import JoinMembership
import JoinPrimitives
import Testing

@testable import RetryJoin

@Suite("Causes in the results of entries")
struct StatedCausesTests {
  private static let key = "unknown encryption key; set encrypt to the cluster's current key"
  private static let denied = "the key was refused; check the key"
  private static let empty = "nothing found: no machine matched; region eu-west-1"

  private func results(stated: [String] = []) -> [String] {
    var loop = TestLoop.started(["10.0.0.2", "10.0.0.3", "db.example", "denied", "empty"])
    for (index, host) in zip(0..<3, UInt8(2)...) { loop.answer(index, [.host(host)]) }
    loop.finish((2...4).map { .host($0, port: 8946) }, .failed(reason: Self.key))
    loop.fail(3, .denied)
    loop.send(.lookupFinished(4, EntryReport(entry: "", found: 0, rowCount: 0, origin: "region eu-west-1")))
    // The hold after the refusal ends.
    loop.advance(by: .seconds(3600))
    var causes = StatedCauses(in: Diagnosis(stated.map { Finding(.notJoined, $0) }, calmHeadline: ""))
    return loop.status.entries.map { causes.describe($0) }
  }

  @Test("Of several entries with one cause, only the first states it")
  func repeated() {
    #expect(
      results() == [
        "failed: \(Self.key)", "failed: same cause as for 10.0.0.2",
        "1 found: 1 failed (10.0.0.4:8946): same cause as for 10.0.0.2", "lookup failed: \(Self.denied)", Self.empty,
      ])
  }

  @Test("An entry leaves out a cause that a finding states")
  func stated() {
    #expect(
      results(stated: ["denied: \(Self.denied) | empty: \(Self.empty)", Self.key]) == [
        "failed", "failed", "1 found: 1 failed (10.0.0.4:8946)", "lookup failed", "nothing found",
      ])
  }

  @Test("A cause that a finding has cut off is stated in full")
  func cutOff() {
    #expect(results(stated: ["not joined: \(Self.key.prefix(40))…"]) == results())
  }

  @Test("A cause that is shorter than a reference to it stays")
  func short() {
    var loop = TestLoop.started(["a", "b"])
    for index in 0..<2 { loop.answer(index) }
    var causes = StatedCauses(in: Diagnosis([], calmHeadline: ""))
    #expect(loop.status.entries.map { causes.describe($0) } == ["nothing found", "nothing found"])
  }
}
