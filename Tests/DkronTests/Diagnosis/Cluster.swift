import JoinMembership
import JoinPrimitives

/// The truth about some Dkron nodes. Gossip and the answers of the servers follow from it, as they do in Dkron.
struct Cluster: Sendable {
  struct Machine: Sendable {
    let host: UInt8
    var isServer = false
    var status = Member.Status.alive
    var region = "global"
    /// Nil without `bootstrap-expect`.
    var expect: Int? = 3
    var isRPCOpen = true
    var hasStarted = true
    /// The voters in its own data, if it does not have the leader's log.
    var ownVoters: [String]?
  }

  /// The machines that gossip knows, by name.
  var machines: [String: Machine] = [
    "s1": Machine(host: 1, isServer: true), "s2": Machine(host: 2, isServer: true),
    "s3": Machine(host: 3, isServer: true), "w1": Machine(host: 11), "w2": Machine(host: 12),
  ]
  /// Empty before the first election.
  var voters = ["s1", "s2", "s3"]

  mutating func set(_ names: String..., change: (inout Machine) -> Void) {
    for name in names {
      machines[name] = machines[name].map {
        var copy = $0; change(&copy); return copy
      }
    }
  }

  func member(_ name: String) -> Member? {
    guard let machine = machines[name], let address = IPAddress(bytes: [10, 0, 0, machine.host]) else { return nil }
    var tags = ["role": "dkron", "region": machine.region]
    if machine.isServer {
      tags["server"] = "true"
      tags["expect"] = machine.expect.map(String.init)
    }
    if machine.hasStarted { tags["rpc_addr"] = "\(address):6868" }
    return Member(name: name, address: address, port: 8946, tags: tags, status: machine.status)
  }

  /// Returns what the live servers of a group answer a node.
  func answers(of group: ServerGroup, to node: String) -> VoteAnswers {
    var answers: VoteAnswers = [:]
    for name in group.live.map(\.name) {
      guard let server = machines[name], server.isRPCOpen || name == node else {
        answers[name] = .failure(VoteFailure("no answer in time"))
        continue
      }
      let list = server.ownVoters ?? voters
      let leader = server.isRPCOpen ? leader(among: list) : nil
      answers[name] = .success(
        list.map { Voter(name: $0, address: "10.0.0.\(machines[$0]?.host ?? 99):6868", isLeader: $0 == leader) })
    }
    return answers
  }

  /// Returns the first voter that works, if most of them do.
  private func leader(among list: [String]) -> String? {
    let working = list.filter { name in
      machines[name].map { $0.status == .alive && $0.isRPCOpen && $0.ownVoters ?? voters == list } ?? false
    }
    return working.count * 2 > list.count ? working.first : nil
  }
}
