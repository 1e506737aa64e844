import JoinMembership
import JoinPrimitives
import JoinTestKit
import PeerGossip
import RetryJoin
import Testing

/// Something that happens to a cluster, and the truth about it.
struct Situation: Sendable, CustomTestStringConvertible {
  let testDescription: String
  /// The worst finding after some minutes; nil if all is well.
  let worst: (severity: Finding.Severity, kind: Finding.Kind)?
  /// The words that name the cause.
  let cause: [String]
  /// Words that would be false, or advice that cannot work.
  let falsehoods: [String]
  /// The number of different mistakes.
  let mistakeCount: Int
  let makeScene: @Sendable () -> Scene
  let story: @Sendable (inout Scene) -> Void

  init(
    _ description: String, on node: String = "s1", entries: [String] = ["10.0.0.1", "10.0.0.2"],
    configuration: RetryJoinConfiguration = .init(), is worst: (Finding.Severity, Finding.Kind)? = nil,
    says cause: [String] = [], never falsehoods: [String] = [], mistakes: Int = 1,
    story: @escaping @Sendable (inout Scene) -> Void
  ) {
    testDescription = description
    self.worst = worst
    self.cause = cause
    self.falsehoods = falsehoods
    mistakeCount = mistakes
    makeScene = { Scene(on: node, entries: entries, configuration: configuration) }
    self.story = story
  }
}

extension Scene {
  /// Lets the cluster run for a minute, and then changes the status of some machines.
  mutating func later(_ status: Member.Status, _ names: String...) {
    pass(seconds: 60)
    for name in names { cluster.set(name) { $0.status = status } }
  }

  /// Gives some seeds another key than this node has.
  mutating func changeKey(of hosts: UInt8...) {
    let explanation = Explanation("it uses another key", remedy: "set encrypt to the key of the cluster")
    for host in hosts {
      dials[host] = .otherCluster(.otherCluster(explanation.cause, remedy: explanation.remedy))
      faults[host] = SeedFault(.otherKey, "a node has another key", explanation)
    }
  }

  /// Makes the cluster a new one, of which only some machines have started.
  mutating func begin(with names: String...) {
    cluster.machines = cluster.machines.filter { names.contains($0.key) }
    cluster.voters = []
  }
}
