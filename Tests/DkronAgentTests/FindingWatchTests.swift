import JoinMembership
import Testing

@testable import DkronAgent

@Suite("When a fault becomes a problem")
struct FindingWatchTests {
  private static let servers = Finding(.noServers, "no server", delay: .seconds(30))

  private func problems(_ watch: FindingWatch, _ findings: [Finding], at second: Int) -> [JoinStatus.Problem] {
    JoinStatus.Problem.all(in: watch.diagnosis(of: findings, calmHeadline: "", at: .seconds(second)))
  }

  @Test("A problem begins once, after it has lasted without a break, and ends once")
  func lifetime() {
    var watch = FindingWatch()
    let seen = [0: true, 25: true, 30: false, 35: true, 60: true, 65: true, 70: true, 75: false, 80: false]
    let changes = seen.sorted { $0.key < $1.key }.flatMap {
      watch.update(with: $0.value ? [Self.servers] : [], at: .seconds($0.key))
    }
    func problem(after seconds: Int) -> Finding {
      var finding = Self.servers
      finding.seconds = seconds
      return finding
    }
    #expect(changes == [.began(problem(after: 30)), .ended(problem(after: 35))])
    #expect(problems(watch, [Self.servers], at: 80) == [])
  }

  @Test("Servers that restart one after the other do not add up", arguments: [("aabbcc", 0), ("aabbbc", 1)])
  func topics(servers: String, changes: Int) {
    var watch = FindingWatch()
    let all = servers.enumerated().flatMap {
      watch.update(with: [Finding(.deadVoter, "", delay: .seconds(60), topic: ["\($1)"])], at: .seconds($0 * 30))
    }
    #expect(all.count == changes)
  }

  @Test("Replacements that bring no leader change the problem without a gap", arguments: [true, false])
  func changedCause(isUpdated: Bool) {
    var watch = FindingWatch()
    for second in [0, 30] { _ = watch.update(with: [Self.servers], at: .seconds(second)) }
    let findings = [Finding(.noLeader, "", delay: .seconds(30))]
    if isUpdated { _ = watch.update(with: findings, at: .seconds(35)) }
    #expect(problems(watch, findings, at: 35) == [.init(kind: "no_leader", message: "", seconds: 35)])
  }

  @Test("A problem ends with its cause, before the next update")
  func solved() {
    var watch = FindingWatch()
    let findings = [Finding(.notJoined, ""), Finding(.noLeader, "")]
    _ = watch.update(with: findings, at: .zero)
    #expect(problems(watch, findings, at: 1).map(\.kind) == ["no_leader", "not_joined"])
    #expect(problems(watch, [findings[1]], at: 1).map(\.kind) == ["no_leader"])
  }

  @Test(
    "What is supplied as pending or as a note never becomes a problem", arguments: [.pending, Finding.Severity.note])
  func neverRaised(severity: Finding.Severity) {
    var watch = FindingWatch()
    for second in [0, 9000] {
      #expect(watch.update(with: [Finding(.noLeader, "", severity: severity)], at: .seconds(second)) == [])
    }
  }

  @Test("The most severe problem comes first, with its latest message as plain text")
  func content() {
    var watch = FindingWatch()
    _ = watch.update(with: [Finding(.udpBlocked, "old"), Self.servers], at: .zero)
    let findings = [Finding(.udpBlocked, "a\u{1B}\nb", delay: .seconds(99)), Self.servers]
    #expect(watch.update(with: findings, at: .seconds(30)).count == 1)
    #expect(problems(watch, findings, at: 30).map(\.message) == ["no server", "a b"])
  }
}
