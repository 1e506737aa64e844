import JoinMembership
import JoinPrimitives

/// The truth about some Dkron nodes. Gossip and the answers of the servers follow from it, as they do in Dkron.
struct Cluster: Sendable {
  struct Machine: Sendable {
    let host: UInt8
    var isDkron = true
    var isServer = false
    var status = Member.Status.alive
    var region = "global"
    /// Nil without `bootstrap-expect`.
    var expect: Int? = 3
    var isRPCOpen = true
    var hasStarted = true
    /// The voters in its own data, if it does not have the leader's log.
    var ownVoters: [String]?
    var version = "4.1.2"
    /// Its host in the data of the servers, if it has moved since.
    var formerHost: UInt8?
    /// Whether it listens at 0.0.0.0, so that it does not mark itself, and Dkron 3 does not mark it either.
    var listensEverywhere = false
    var isDiskFull = false
    var restarts: UInt64 = 0
  }

  /// The machines that gossip knows, by name.
  var machines: [String: Machine] = [
    "s1": Machine(host: 1, isServer: true), "s2": Machine(host: 2, isServer: true),
    "s3": Machine(host: 3, isServer: true), "w1": Machine(host: 11), "w2": Machine(host: 12),
  ]
  /// Empty before the first election.
  var voters = ["s1", "s2", "s3"]
  var isElecting = false
  /// Whether each leader lasts only for ten seconds, and the next one follows as much later.
  var isUnsteady = false
  var time = Duration.zero

  mutating func set(_ names: String..., change: (inout Machine) -> Void) {
    for name in names {
      machines[name] = machines[name].map {
        var copy = $0; change(&copy); return copy
      }
    }
  }

  func member(_ name: String) -> Member? {
    guard let machine = machines[name], let address = IPAddress(bytes: [10, 0, 0, machine.host]) else { return nil }
    var tags = ["role": "dkron", "region": machine.region, "version": machine.version]
    if machine.isServer {
      tags["server"] = "true"
      tags["expect"] = machine.expect.map(String.init)
    }
    if machine.hasStarted { tags["rpc_addr"] = "\(address):6868" }
    return Member(name: name, address: address, port: 8946, tags: machine.isDkron ? tags : [:], status: machine.status)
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
      var leader = server.isRPCOpen ? leader(among: list) : nil
      if let machine = leader.flatMap({ machines[$0] }), machine.listensEverywhere,
        leader == name || machine.version.hasPrefix("3") || server.version.hasPrefix("3")
      {
        leader = nil
      }
      answers[name] = .success(
        list.map { voter in
          let host = machines[voter].map { $0.formerHost ?? $0.host } ?? 99
          return Voter(name: voter, address: "10.0.0.\(host):6868", isLeader: voter == leader)
        })
    }
    return answers
  }

  /// Returns the first voter that works, if most of them do.
  private func leader(among list: [String]) -> String? {
    if isElecting || isUnsteady && time.components.seconds % 20 >= 10 { return nil }
    let working = list.filter { name in
      guard let machine = machines[name], machine.isServer, machine.status == .alive else { return false }
      return machine.isRPCOpen && !machine.isDiskFull && machine.formerHost == nil
        && machine.ownVoters ?? voters == list
    }
    return working.count * 2 > list.count ? working.first : nil
  }
}
