import Foundation
import JoinDiscovery
import JoinMembership
import JoinPrimitives
import JoinTestKit
import Logging
import RetryJoin
import Testing

@testable import DkronAgent
@testable import dkron

@Suite("All views show one diagnosis")
struct ViewTests {
  private static let mistakes =
    Situation.joinMistakes + Situation.localMistakes + Situation.serverMistakes + Situation.changeMistakes

  /// What a user can look at, after the story and some more minutes.
  private struct Views {
    /// As commands and the page receive it.
    let status: JoinStatus
    let doctor: DoctorReport
    let log: String
    /// The kinds that `dkron_problems` raises.
    let metric: [String]

    init(_ situation: Situation) throws {
      var scene = situation.makeScene()
      situation.story(&scene)
      scene.pass(seconds: 330)
      status = try JSONDecoder().decode(JoinStatus.self, from: JSONEncoder().encode(scene.status))
      doctor = try JSONDecoder().decode(DoctorReport.self, from: JSONEncoder().encode(scene.doctorReport))
      log = scene.log.texts(.warning).joined(separator: "\n")
      metric = MetricFamily(problems: status.problems).samples.filter { $0.value == 1 }.map(\.labels[0].value)
    }

    /// The texts of the views that show all severities.
    var texts: [String: String] {
      let findings = status.diagnosis.findings
      return [
        "join-status": JoinStatusText(status: status).text,
        "the page": ([status.diagnosis.headline] + findings.map(\.message)).joined(separator: "\n"),
        "doctor": DoctorText(doctor).text.split(whereSeparator: \.isWhitespace).joined(separator: " "),
        "doctor --json": (doctor.problems.map(\.message) + doctor.warnings).joined(separator: "\n"),
      ]
    }

    /// The text of the view that shows only problems.
    var alarms: [String: String] { ["problems": status.problems.map(\.message).joined(separator: "\n")] }
  }

  private func expect(_ situation: Situation, in texts: [String: String]) {
    for (view, text) in texts {
      #expect(situation.cause.filter { !text.contains($0) } == [], "\(view) lacks the cause: \(text)")
      #expect(situation.falsehoods.filter(text.contains) == [], "\(view) says something false: \(text)")
    }
  }

  @Test(
    "Each view names the cause of a mistake once, and says nothing false",
    arguments: LongTests.sample(mistakes, step: 4))
  func mistake(_ situation: Situation) throws {
    let views = try Views(situation)
    let worst = try #require(situation.worst)
    let diagnosis = views.status.diagnosis
    let finding = try #require(diagnosis.findings.first { $0.kind == worst.kind }, "\(diagnosis)")
    let isProblem = worst.severity == .problem
    expect(situation, in: views.texts.merging(isProblem ? views.alarms : [:]) { $1 })
    // A line of the log has room for the first cause only.
    #expect(!isProblem || situation.cause.prefix(1).allSatisfy(views.log.contains), "\(views.log)")
    #expect(diagnosis.severity == worst.severity)
    #expect(diagnosis.headline == finding.summary)
    #expect(views.status.headline.hasSuffix("; \(finding.summary)"))
    #expect(views.metric.first == (isProblem ? worst.kind.rawValue : nil))
    #expect(views.log.contains("kind=\(worst.kind.rawValue)") == isProblem)
    #expect(
      views.doctor.diagnosis.severity ?? .note <= worst.severity)
    #expect(views.doctor.problems.isEmpty == (!isProblem && !views.status.isOutside))
    #expect(views.texts["doctor"]?.contains("No problem found") == false)
    expectNoRepetition(of: situation, in: views)
  }

  /// Checks that doctor has one finding for each mistake, and that no view prints a remedy twice.
  private func expectNoRepetition(of situation: Situation, in views: Views) {
    let findings = views.doctor.diagnosis.findings
    let text = DoctorText(views.doctor).text
    #expect(findings.count { $0.severity != .note } == situation.mistakeCount, "\(text)")
    let all = findings + views.status.diagnosis.findings
    let remedies = Set(all.flatMap { [$0.remedy] + $0.details.map(\.remedy) }.compactMap(\.self))
    for view in ["doctor", "join-status"] {
      let text = views.texts[view] ?? ""
      #expect(remedies.filter { text.ranges(of: $0).count > 1 } == [], "\(view): \(text)")
    }
  }

  @Test(
    "A seed that is down does not displace a fault of the servers from the headline",
    arguments: LongTests.sample(Situation.serverMistakes, step: 4))
  func headline(_ situation: Situation) throws {
    let views = try Views(situation)
    #expect(views.doctor.diagnosis.headline == views.status.diagnosis.headline)
  }

  @Test("A retired address is one problem for doctor, although the agent has a note about it")
  func retiredAddress() throws {
    let views = try Views(Situation("", entries: ["10.0.0.2", "10.0.0.9"]) { _ in })
    #expect(views.doctor.diagnosis.findings.map(\.kind) == [.timedOut])
    #expect(views.texts["doctor"]?.contains("remove it from the entries") == true)
    #expect(views.doctor.problems.map(\.kind) == ["timed_out"])
    #expect(views.doctor.warnings.count == 1)
  }

  @Test("The field problems keeps the kinds of the findings that are merged")
  func unmergedProblems() throws {
    let views = try Views(Situation.joinMistakes[0])
    #expect(views.doctor.problems.map(\.kind) == ["timed_out", "not_joined"])
    #expect(views.doctor.diagnosis.findings.map(\.kind) == [.notJoined])
  }

  @Test("A cause with a semicolon stays whole, whether or not the node has joined", arguments: [[], ["10.0.0.2"]])
  func semicolon(otherEntries: [String]) throws {
    let error = DiscoveryError(.denied, in: "aws", "one; two", remedy: "three; four")
    let views = try Views(Situation("", entries: ["query"] + otherEntries) { $0.lookups["query"] = .failure(error) })
    for diagnosis in [views.status.diagnosis, views.doctor.diagnosis] {
      #expect(diagnosis.findings.flatMap(\.details).map(\.explanation) == [error.explanation])
    }
  }

  @Test("In a terminal, join-status wraps its lines, but not its commands")
  func wrapping() throws {
    let status = try Views(Situation("", entries: ["10.0.0.2"]) { $0.later(.left, "s3") }).status
    let (plain, wrapped) = (JoinStatusText(status: status).text, JoinStatusText(status: status, width: 80).text)
    #expect(plain.split(separator: "\n").contains { $0.count > 80 })
    #expect(wrapped.split(separator: "\n").allSatisfy { $0.count <= 80 })
    #expect(wrapped.split(whereSeparator: \.isWhitespace) == plain.split(whereSeparator: \.isWhitespace))
    #expect(wrapped.hasPrefix("s1: joined"))
    #expect(wrapped.contains("'dkron raft remove-peer --rpc-addr 10.0.0.1:6868 --peer-id s3'"))
  }

  @Test(
    "Each view is calm if all is well, and no alarm was raised on the way",
    arguments: LongTests.sample(Situation.healthy + Situation.harmlessChanges, step: 2))
  func healthy(_ situation: Situation) throws {
    let views = try Views(situation)
    expect(situation, in: views.texts)
    #expect(views.status.diagnosis.severity == nil)
    #expect(!views.status.headline.contains(";"))
    #expect(!views.log.contains("problem began"))
    #expect(views.metric == [])
    #expect(views.doctor.problems.map(\.message) == [])
    #expect(views.texts["doctor"]?.contains("No problem found") == true)
  }

  @Test("Before a fault has lasted, it raises no alarm, but no view is calm")
  func pending() {
    var scene = Scene(on: "s1", entries: ["10.0.0.2"], configuration: .init())
    scene.later(.failed, "s3")
    scene.pass(seconds: 10)
    #expect(scene.status.diagnosis.severity == .pending)
    #expect(scene.status.problems == [])
    #expect(scene.log.texts(.warning) == [])
    #expect(scene.doctorReport.problems.isEmpty)
    #expect(DoctorText(scene.doctorReport).text.contains("1 finding is pending."))
  }

  @Test("Each entry has a line of its own with its cause, which stands only there")
  func causes() throws {
    let situation = try #require(Situation.joinMistakes.first { $0.testDescription.hasPrefix("three entries") })
    let lines = JoinStatusText(status: try Views(situation).status).text.split(separator: "\n")
    #expect(
      lines.filter { $0.hasPrefix("  - ") }.map { line in situation.cause.count(where: line.contains) } == [1, 1, 1])
    #expect(lines.count { $0.contains("access denied") } == 1)
  }

  @Test(
    "Only a terminal gets colours, unless NO_COLOR is set",
    arguments: [
      (true, [:], true), (false, [:], false), (true, ["NO_COLOR": "1"], false), (true, ["NO_COLOR": ""], true),
      (true, ["TERM": "dumb"], false),
    ] as [(Bool, [String: String], Bool)])
  func colours(isTerminal: Bool, variables: [String: String], isColoured: Bool) throws {
    let views = try Views(Situation.joinMistakes[0])
    let palette = Palette(isTerminal: isTerminal, variables)
    let texts = [
      (JoinStatusText(status: views.status, palette: palette).text, JoinStatusText(status: views.status).text),
      (DoctorText(views.doctor, palette: palette).text, DoctorText(views.doctor).text),
    ]
    for (text, plain) in texts {
      #expect(text.contains("\u{1B}[31mproblem\u{1B}[0m: ") == isColoured)
      #expect(text.replacing(/\x1B\[\d+m/, with: "") == plain)
    }
  }
}
