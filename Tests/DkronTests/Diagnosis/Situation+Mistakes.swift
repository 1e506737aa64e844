import JoinDiscovery
import JoinMembership
import JoinPrimitives
import JoinTestKit
import PeerGossip

@testable import DkronAgent
@testable import RetryJoin

// Each row breaks something, and so knows the truth.
extension Situation {
  private static let cloud = "provider=aws tag_key=role"
  private static let denied = DiscoveryError(.denied, in: "aws", "access denied", remedy: "allow DescribeInstances")
  private static let noFile = DiscoveryError(.configuration, in: "file", "a.txt does not exist", remedy: "create it")
  private static let address = HostPort(IPAddress(bytes: [10, 0, 0, 1]) ?? .loopbackV4, port: 8946)
  /// What a node cannot know unless all voters have answered.
  private static let certainty = ["has no leader", "no server is alive", "has no live server"]
  /// What a node that has never joined must not say about its servers.
  private static let aboutServers = certainty + ["start the servers"]

  private static var oneAttempt: RetryJoinConfiguration {
    var configuration = RetryJoinConfiguration()
    configuration.maxAttempts = 1
    configuration.onExhausted = .standalone
    return configuration
  }

  private static var oneShot: RetryJoinConfiguration {
    var configuration = oneAttempt
    configuration.isOneShot = true
    return configuration
  }

  static let joinMistakes = [
    Situation(
      "a wrong address", on: "w1", entries: ["10.0.0.9"], is: (.problem, .notJoined), says: ["10.0.0.9", "timed out"],
      never: aboutServers
    ) { _ in },
    Situation(
      "a wrong port", on: "w1", entries: ["10.0.0.1"], is: (.problem, .notJoined),
      says: ["refused", "check the port"],
      never: aboutServers + ["timed out"]
    ) { $0.dials[1] = .refused },
    Situation(
      "no route", on: "w1", entries: ["10.0.0.1"], is: (.problem, .notJoined), says: ["no route", "its firewall"],
      never: aboutServers
    ) { $0.dials[1] = .noRoute },
    Situation(
      "an HTTP port", on: "w1", entries: ["10.0.0.1"], is: (.problem, .notJoined), says: ["HTTP", "the gossip port"],
      never: aboutServers + ["firewall"]
    ) { scene in
      scene.dials[1] = .failed(.noGossip("it answers HTTP", remedy: "use the gossip port"))
      scene.faults[1] = SeedFault(.noGossip, "no gossip", Explanation("it is HTTP", remedy: "use the gossip port"))
    },
    Situation(
      "another key", on: "w1", is: (.problem, .otherCluster), says: ["another key", "set encrypt"],
      never: aboutServers + ["firewall"]
    ) { $0.changeKey(of: 1, 2) },
    Situation(
      "a server with another key", entries: ["10.0.0.2"], is: (.problem, .otherCluster), says: ["another key"],
      never: aboutServers + ["lower bootstrap-expect"]
    ) { scene in
      scene.cluster.voters = []
      scene.changeKey(of: 2)
    },
    Situation(
      "a misspelled tag", on: "w1", entries: [cloud], is: (.problem, .notJoined), says: ["no machine matched"],
      never: aboutServers
    ) { $0.lookups[cloud] = .noMachine },
    Situation(
      "an empty list", on: "w1", entries: ["the list"], is: (.problem, .notJoined), says: ["find no node"],
      never: aboutServers + ["correct for the first node"]
    ) { $0.lookups["the list"] = .hosts([]) },
    Situation(
      "a missing permission", on: "w1", entries: [cloud], is: (.problem, .lookupFailed),
      says: ["access denied", "allow DescribeInstances"], never: aboutServers
    ) { $0.lookups[cloud] = .failure(denied) },
    Situation(
      "three entries with three causes", on: "w1", entries: ["10.0.0.9", cloud, "file=a.txt"],
      is: (.problem, .lookupFailed), says: ["timed out", "access denied", "a.txt does not exist"], never: aboutServers,
      mistakes: 2
    ) { $0.lookups = [cloud: .failure(denied), "file=a.txt": .failure(noFile)] },
    Situation(
      "a cloud that lists closed ports", on: "w1", entries: [cloud], is: (.problem, .notJoined),
      says: ["10.0.0.1:8946", "refused", "10.0.0.9:8946", "timed out"], never: aboutServers, mistakes: 2
    ) { scene in
      scene.lookups[cloud] = .hosts([1, 9])
      scene.dials[1] = .refused
    },
    Situation(
      "another key, and a failing lookup", on: "w1", entries: ["10.0.0.1", cloud], is: (.problem, .otherCluster),
      says: ["another key", "access denied"], never: aboutServers, mistakes: 2
    ) { scene in
      scene.changeKey(of: 1)
      scene.lookups[cloud] = .failure(denied)
    },
    Situation(
      "retry-max is reached", on: "w1", entries: ["10.0.0.9"], configuration: oneAttempt, is: (.problem, .notJoined),
      says: ["given up", "timed out", "reload"], never: aboutServers
    ) { _ in },
    Situation(
      "the members of a node with only the setting join leave", on: "w1", configuration: oneShot,
      is: (.pending, .notJoined), says: ["lost all other members", "dkron reload"]
    ) { scene in
      scene.pass(seconds: 60)
      scene.begin(with: "w1")
    },
    Situation(
      "a failing lookup beside an entry that works", entries: ["10.0.0.2", cloud], is: (.problem, .lookupFailed),
      says: ["access denied"], never: ["has not joined"]
    ) { $0.lookups[cloud] = .failure(denied) },
    Situation(
      "an entry finds staging too", entries: ["10.0.0.2", "10.0.0.50"], is: (.problem, .otherCluster),
      says: ["10.0.0.50:8946", "two clusters"], never: ["has not joined"]
    ) { scene in
      let servers = ["s1", "s2"].compactMap(scene.cluster.member).map { [KnownNode($0)] }
      let obstacle = JoinObstacle.twoClusters(.dkron, own: servers[0], seed: servers[1], .merge)
      scene.dials[50] = obstacle.result()
      scene.faults[50] = obstacle.fault(side: "Dkron")
    },
    Situation(
      "another key, and a retired address", on: "w1", entries: ["10.0.0.1", "10.0.0.9"], is: (.problem, .otherCluster),
      says: ["another key"], mistakes: 2
    ) { $0.changeKey(of: 1) },
    Situation(
      "a worker has no entries", on: "w1", entries: [], is: (.problem, .noServers), says: ["there are no entries"],
      never: ["start the servers"]
    ) { _ in },
  ]

  static let localMistakes = [
    Situation(
      "Dkron does not run", is: (.problem, .program), says: ["cannot read Dkron at 10.0.0.1", "start it"],
      never: aboutServers + ["has not joined"]
    ) { scene in
      scene.seen.membershipError = Explanation(
        "cannot read Dkron at 10.0.0.1:8946: connection refused", remedy: "start it")
      scene.ownFaults = [
        Finding(.program, "cannot read Dkron at 127.0.0.1:8946", remedy: "start it", about: [.program])
      ]
    },
    Situation(
      "Dkron waits for its own retry-join", is: (.problem, .programStarting), says: ["remove Dkron's own retry-join"],
      never: aboutServers + ["has not joined"]
    ) { scene in
      let (cause, remedy) = (JoinObstacle.startingDkronCause, JoinObstacle.startingDkronRemedy)
      scene.seen.membershipError = Explanation(cause, remedy: remedy)
      scene.driverFindings = [Finding(.programStarting, cause, remedy: remedy, about: [.program])]
      scene.ownFaults = [Finding(.program, cause, remedy: remedy, about: [.program])]
    },
    Situation(
      "advertise-addr is copied from the seed", entries: ["10.0.0.1"], is: (.problem, .address),
      says: ["another node answers", "advertise-addr"], never: aboutServers + ["first node", "NAT", "UDP"]
    ) { scene in
      scene.cluster.voters = []
      scene.driverFindings = [.addressInUse(address, by: "n1", advertiser: "this node"), .foreignAddress(.loopbackV4)]
      scene.driverFindings.append(.unreachable("this node", at: address, hasWorked: false))
    },
    Situation("the machine loses its address", is: (.problem, .address), says: ["no longer has"]) {
      $0.seen.addressError = Explanation("this machine no longer has 10.0.0.1", remedy: "set bind-addr")
    },
    Situation(
      "a wrong advertised address", is: (.problem, .unreachable), says: ["10.0.0.1:8946", "check the address"],
      never: ["has worked"]
    ) { $0.driverFindings = [.unreachable("Dkron", at: address, hasWorked: false)] },
    Situation(
      "Dkron listens only on loopback", is: (.problem, .unreachable), says: ["only at 127.0.0.1:8946", "bind-addr"],
      never: ["check the address", "open its port"]
    ) { scene in
      let finding = Finding.unreachable("Dkron", at: address, hasWorked: false)
      scene.driverFindings = [scene.cluster.member("s1")].compactMap { program in
        program.map { finding.blamingLoopback(of: $0, listeningAt: [.loopbackV4]) }
      }
    },
    Situation(
      "a network that comes and goes", is: (.problem, .unreachable), says: ["check the network"],
      never: ["check the address", "the program"]
    ) { $0.driverFindings = [.unreachable("Dkron", at: address, hasWorked: true)] },
    Situation("UDP is closed later", is: (.problem, .udpBlocked), says: ["s2, s3", "UDP"], never: ["advertise"]) {
      $0.driverFindings = [.udpBlocked(to: ["s2", "s3"], of: 4, unproven: nil, delay: .zero)].compactMap(\.self)
    },
    Situation("UDP is closed on this machine", is: (.problem, .udpBlocked), says: ["UDP"]) { scene in
      scene.pass(seconds: 60)
      scene.driverFindings = [.udpBlocked(to: ["s2", "w1"], of: 4, unproven: nil, delay: .zero)].compactMap(\.self)
      scene.faults[2] = SeedFault(.udpBlocked, "UDP is blocked", Explanation("no UDP", remedy: "open the port for UDP"))
    },
    Situation(
      "a copied node-name", entries: ["10.0.0.2"], is: (.problem, .nameConflict),
      says: ["both named 's1'", "node-name"],
      never: aboutServers
    ) { scene in
      scene.cluster.voters = []
      scene.dials[2] = .failed(reason: "name conflict")
      scene.driverFindings = [.nameConflict("s1", at: address, and: HostPort(.loopbackV4, port: 1))]
      scene.ownFaults = [Finding(.nameConflict, "name 's1' is in use", about: [.sharedName("s1")])]
    },
    Situation("a reload with a syntax error", is: (.problem, .reloadFailed), says: ["refused its new configuration"]) {
      $0.seen.hasReloadFailed = true
    },
    Situation("a new key without a restart", is: (.pending, .notApplied), says: ["encrypt", "restart it"]) {
      $0.seen.keysForRestart = ["encrypt"]
    },
  ]

  static let serverMistakes = [
    Situation(
      "two of three servers crash", entries: ["10.0.0.11"], is: (.problem, .noServers),
      says: ["s2@10.0.0.2:8946", "only 1 of 3"], never: certainty + ["force-leave"]
    ) { $0.later(.failed, "s2", "s3") },
    Situation(
      "two servers and a worker crash", on: "w2", entries: ["10.0.0.1"], is: (.problem, .noServers),
      says: ["only 1 of 3"], never: certainty + ["force-leave"]
    ) { $0.later(.failed, "s2", "s3", "w1") },
    Situation(
      "this server is cut off", is: (.problem, .noServers), says: ["cut off from this node"],
      never: certainty + ["force-leave", "no job runs"]
    ) { $0.later(.failed, "s2", "s3", "w1", "w2") },
    Situation(
      "all servers crash", on: "w1", entries: ["10.0.0.12"], is: (.problem, .noServers), says: ["sees no live server"],
      never: certainty + ["force-leave"]
    ) { $0.later(.failed, "s1", "s2", "s3") },
    Situation(
      "two servers stop at the same time", on: "w2", entries: ["10.0.0.1"], is: (.problem, .noServers),
      says: ["s2@10.0.0.2:8946", "left"], never: ["force-leave"]
    ) { $0.later(.left, "s2", "s3") },
    Situation(
      "a server crashes", entries: ["10.0.0.2"], is: (.problem, .deadVoter),
      says: ["(s3)", "the next failure", "start a replacement"], never: certainty + ["no leader"]
    ) { $0.later(.failed, "s3") },
    Situation(
      "a server that is a seed is switched off", entries: ["10.0.0.2", "10.0.0.3"], is: (.problem, .deadVoter),
      says: ["(s3)", "the next failure"]
    ) { scene in
      scene.later(.failed, "s3")
      scene.dials[3] = .noRoute
    },
    Situation(
      "a server crashes, and an entry has a retired address", entries: ["10.0.0.2", "10.0.0.3", "10.0.0.9"],
      is: (.problem, .deadVoter), says: ["the next failure"], mistakes: 2
    ) { scene in
      scene.later(.failed, "s3")
      scene.dials[9] = .noRoute
    },
    Situation(
      "the sidecars will remove a crashed server", entries: ["10.0.0.2"], is: (.problem, .deadVoter),
      says: ["the sidecars remove it once it has been dead for 10m, if a server with a new name"],
      never: ["force-leave"]
    ) { scene in
      scene.seen.removalDelay = .seconds(600)
      scene.later(.failed, "s3")
    },
    Situation(
      "the sidecars keep a crashed server", entries: ["10.0.0.2"], is: (.problem, .deadVoter),
      says: ["keeps it, since the entries still find it", "remove its entry, or run", "force-leave s3'"],
      never: ["once it has been"]
    ) { scene in
      scene.seen.removalDelay = .seconds(60)
      scene.seen.removalObjection = Explanation("the entries still find it", remedy: "remove its entry")
      scene.later(.failed, "s3")
      scene.cluster.machines["s4"] = .init(host: 4, isServer: true)
      scene.cluster.voters.append("s4")
    },
    Situation(
      "one of five servers is stopped", entries: ["10.0.0.2"], is: (.problem, .deadVoter),
      says: ["keeps it, since this node has seen no replacement", "gone for good, run 'dkron force-leave s3'"]
    ) { scene in
      scene.seen.removalDelay = .seconds(30)
      scene.seen.removalObjection = Explanation("this node has seen no replacement", remedy: "")
      for host: UInt8 in [4, 5] { scene.cluster.machines["s\(host)"] = .init(host: host, isServer: true) }
      scene.cluster.voters += ["s4", "s5"]
      scene.later(.failed, "s3")
    },
    Situation(
      "a crashed server is replaced", entries: ["10.0.0.2"], is: (.problem, .deadVoter),
      says: ["(s3)", "force-leave s3'"],
      never: ["start a replacement"]
    ) { scene in
      scene.later(.failed, "s3")
      scene.cluster.machines["s4"] = .init(host: 4, isServer: true)
      scene.cluster.voters.append("s4")
    },
    Situation(
      "a server that has left keeps its vote", entries: ["10.0.0.2"], is: (.problem, .deadVoter),
      says: ["remove-peer --rpc-addr 10.0.0.1:6868 --peer-id s3'"], never: ["force-leave"]
    ) { $0.later(.left, "s3") },
    Situation(
      "replacements come after the majority is lost", entries: ["10.0.0.11"], is: (.problem, .noLeader),
      says: ["s2, s3", "only a leader can give"], never: certainty + ["force-leave", "start a replacement"]
    ) { scene in
      scene.later(.failed, "s2", "s3")
      scene.cluster.machines["s4"] = .init(host: 4, isServer: true, ownVoters: [])
      scene.cluster.machines["s5"] = .init(host: 5, isServer: true, ownVoters: [])
    },
    Situation(
      "port 6868 is closed on all servers", is: (.problem, .noLeader), says: ["s2", "s3", "RPC port"],
      never: certainty
    ) { $0.cluster.set("s1", "s2", "s3") { $0.isRPCOpen = false } },
    Situation(
      "port 6868 is closed on this follower", on: "s3", is: (.problem, .notFollowing),
      says: ["s3: it knows no leader", "10.0.0.3:6868"], never: certainty
    ) { $0.cluster.set("s3") { $0.isRPCOpen = false } },
    Situation(
      "port 6868 of a follower is closed later", is: (.problem, .rpcBlocked), says: ["s3@10.0.0.3:6868"],
      never: certainty + ["worker"]
    ) { scene in
      scene.pass(seconds: 60)
      scene.cluster.set("s3") { $0.isRPCOpen = false }
    },
    Situation(
      "port 6868 is closed on a worker", is: (.problem, .rpcBlocked), says: ["w2@10.0.0.12:6868", "jobs"],
      never: certainty + ["w1@"]
    ) { $0.cluster.set("w2") { $0.isRPCOpen = false } },
    Situation("a follower loses its data", is: (.problem, .notFollowing), says: ["s2: it lists no voters"]) {
      $0.cluster.set("s2") { $0.ownVoters = [] }
    },
    Situation("a new server gets no vote", is: (.problem, .notFollowing), says: ["s4: it has no vote", "leader's log"])
    {
      $0.cluster.machines["s4"] = .init(host: 4, isServer: true, ownVoters: [])
    },
    Situation(
      "a worker has a misspelled region", on: "w1", is: (.problem, .noServers),
      says: ["its region is 'global', not 'globl'"], never: certainty + ["gossip port"]
    ) { $0.cluster.set("w1") { $0.region = "globl" } },
    Situation(
      "a new server has another region", is: (.problem, .noServers), says: ["s2, s3", "the same region"],
      never: ["lower bootstrap-expect"]
    ) { scene in
      scene.cluster.voters = []
      scene.cluster.set("s1") { $0.region = "eu" }
    },
    Situation(
      "no node is started as a server", on: "w1", entries: ["10.0.0.12"], is: (.problem, .noServers),
      says: ["no server is among the seeds"], never: certainty + ["gossip port"]
    ) { $0.begin(with: "w1", "w2") },
    Situation(
      "a third server never starts", is: (.problem, .noLeader),
      says: ["has no leader, so no job runs", "bootstrap-expect is 3"], never: ["force-leave"]
    ) { $0.begin(with: "s1", "s2") },
    Situation(
      "bootstrap-expect differs", is: (.problem, .bootstrapExpect), says: ["no leader", "s3: bootstrap-expect 2"]
    ) { scene in
      scene.cluster.voters = []
      scene.cluster.set("s3") { $0.expect = 2 }
    },
    Situation("bootstrap-expect is missing", is: (.problem, .bootstrapExpect), says: ["no bootstrap-expect"]) { scene in
      scene.cluster.voters = []
      scene.cluster.set("s1", "s2", "s3") { $0.expect = nil }
    },
    Situation(
      "each server has bootstrap-expect 1", is: (.problem, .bootstrapExpect), says: ["3 leaders", "elects itself"],
      never: certainty
    ) { scene in
      for name in ["s1", "s2", "s3"] {
        scene.cluster.set(name) { $0.expect = 1 }
        scene.cluster.set(name) { $0.ownVoters = [name] }
      }
    },
    Situation(
      "servers return under new names", is: (.problem, .noLeader), says: ["old1, old2, old3", "node-name"],
      never: ["force-leave"]
    ) { $0.cluster.voters = ["old1", "old2", "old3"] },
    Situation("two clusters are merged", is: (.problem, .severalLeaders), says: ["s1, t1", "twice"], never: certainty) {
      for host: UInt8 in 1...3 {
        $0.cluster.machines["t\(host)"] = .init(host: 20 + host, isServer: true, ownVoters: ["t1", "t2", "t3"])
      }
    },
  ]
}
