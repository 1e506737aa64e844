import JoinMembership
import JoinTestKit
import RetryJoin
import Testing

@testable import DkronAgent
@testable import dkron

@Suite("The diagnosis while a cluster changes")
struct ChangeTests {
  private var scene = Scene(on: "s1", entries: ["10.0.0.2"], configuration: .init())

  @Test(
    "A new or returning server waits for its vote, which is pending for two minutes",
    arguments: [[], ["s1", "s2", "s3", "s4"]])
  mutating func newServer(ownVoters: [String]) {
    scene.pass(seconds: 60)
    scene.cluster.machines["s4"] = .init(host: 4, isServer: true, ownVoters: ownVoters)
    scene.pass(seconds: 115)
    for diagnosis in [scene.status.diagnosis, scene.doctorReport.diagnosis] {
      #expect(diagnosis.severity == .pending)
      #expect(diagnosis.headline == "Dkron in 'global' has a server that waits for its vote")
      #expect(diagnosis.findings.first?.remedy?.hasPrefix("do not stop another server") == true)
    }
    scene.pass(seconds: 10)
    #expect(scene.status.problems.map(\.kind) == ["not_following"])
  }

  @Test("Changing leaders are one problem for as long as they change, and it ends a minute later")
  mutating func changingLeaders() {
    scene.cluster.isUnsteady = true
    scene.pass(seconds: 900)
    #expect(scene.log.text.ranges(of: "problem began").count == 1)
    #expect(!scene.log.text.contains("problem ended"))
    scene.cluster.isUnsteady = false
    scene.pass(seconds: 70)
    #expect(scene.status.diagnosis.findings == [])
  }

  @Test("Seeds that fail long after many workers were retired suggest no partition")
  func lateSeeds() {
    var failed = FailedMembers()
    var cluster = Cluster()
    cluster.set("s3", "w1", "w2") { $0.status = .failed }
    failed.update(ClusterView(cluster.machines.keys.compactMap(cluster.member)), at: .zero)
    for (second, haveAllSeedsFailed, expected) in [
      (5, true, true), (700, true, true), (705, false, false), (710, true, false),
    ] {
      failed.advance(to: .seconds(second), haveAllSeedsFailed: haveAllSeedsFailed)
      #expect(failed.suggestPartition == expected, "\(second)")
    }
  }

  @Test("An unknown leader is not a missing one, even if a server is down", arguments: [false, true])
  mutating func unknownLeader(isServerDown: Bool) {
    scene.useDkron3(listensEverywhere: true)
    if isServerDown { scene.cluster.set("s3") { $0.status = .failed } }
    scene.pass(seconds: 120)
    let kinds = Set(scene.status.diagnosis.findings.map(\.kind))
    #expect(kinds == (isServerDown ? [.deadVoter, .leaderUnknown] : [.leaderUnknown]))
    let names = VoteMetrics.families(of: scene.status.votes, node: "s1").map(\.name)
    #expect(names == ["dkron_votes_checked", "dkron_votes"])
    #expect(!ForceLeave.keepsVote(nil, in: scene.status))
  }

  @Test(
    "A node that loses half of the members at once, and all seeds, may be cut off",
    arguments: [
      (["10.0.0.21", "10.0.0.22"], ["w1", "w2"], 0, true), (["10.0.0.21", "10.0.0.22"], ["w1", "w2"], 660, false),
      (["10.0.0.21", "10.0.0.24"], ["w1", "w2"], 0, false), (["10.0.0.21", "10.0.0.23"], ["w1", "w2"], 0, false),
      (["10.0.0.21"], ["w1"], 0, false), ([], ["w1", "w2"], 0, false),
    ] as [([String], [String], Int, Bool)])
  mutating func partition(entries: [String], lost: [String], secondsBetween: Int, isCutOff: Bool) {
    scene = Scene(on: "w3", entries: entries, configuration: .init())
    scene.cluster.machines = Dictionary(
      uniqueKeysWithValues: (1...4).map { ("w\($0)", .init(host: 20 + $0, isDkron: false)) })
    scene.hasJoined = true
    scene.pass(seconds: 60)
    for name in lost {
      scene.cluster.set(name) { $0.status = .failed }
      scene.pass(seconds: secondsBetween)
    }
    for seconds in [60, 3600] {
      scene.pass(seconds: seconds)
      let text = JoinStatusText(status: scene.status).text
      #expect(scene.status.diagnosis.severity == (isCutOff ? .pending : nil), "\(text)")
      #expect(text.contains("may be cut off") == isCutOff)
      #expect(text.contains("force-leave") != isCutOff)
      #expect(!isCutOff || !DoctorText(scene.doctorReport).text.contains("force-leave"))
    }
  }
}
