import JoinMembership
import JoinPrimitives

@testable import DkronAgent

// Ordinary changes of a cluster, and the versions of Dkron that differ.
extension Situation {
  static let changeMistakes = [
    Situation(
      "a worker is forgotten in an upgrade", is: (.problem, .mixedVersions),
      says: ["w2: Dkron 4.0.8", "s1, s2, s3, w1: Dkron 4.1.2", "cannot send each other jobs"]
    ) { scene in
      scene.cluster.set("w2") { $0.version = "4.0.8" }
      scene.pass(seconds: 300)
    },
    Situation("a worker is upgraded before its servers", is: (.pending, .mixedVersions), says: ["w1: Dkron 4.0.9"]) {
      $0.useDkron3()
      $0.cluster.set("w1") { $0.version = "4.0.9" }
    },
    Situation(
      "a worker is forgotten in an upgrade to a recent version", is: (.pending, .mixedVersions), says: ["5.0.0"]
    ) {
      $0.cluster.set("s1", "s2") { $0.version = "4.2.1" }
      $0.cluster.set("s3", "w2") { $0.version = "5.0.0" }
      $0.cluster.set("w1") { $0.version = "3.2.1" }
    },
    Situation(
      "all servers of Dkron 3 return at new addresses", is: (.problem, .noLeader),
      says: ["s1: it is at 10.0.0.1:6868, but Dkron 3 dials its old address 10.0.0.21:6868", "peers.json"],
      never: ["RPC port", "0.0.0.0 "]
    ) { scene in
      scene.useDkron3()
      scene.moveServers()
    },
    Situation(
      "moved servers of an unknown version elect no leader", is: (.problem, .noLeader), says: ["RPC port"],
      never: ["Dkron 3"]
    ) { scene in
      scene.cluster.set("s1", "s2", "s3") { $0.version = "devel" }
      scene.moveServers()
    },
    Situation(
      "a server of Dkron 3 crashes, and the leader listens at 0.0.0.0", entries: ["10.0.0.2"],
      is: (.problem, .deadVoter), says: ["(s3)", "force-leave s3"],
      never: ["no leader", "no job runs", "sidecars remove"]
    ) { scene in
      scene.useDkron3(listensEverywhere: true)
      scene.seen.removalDelay = .seconds(30)
      scene.later(.failed, "s3")
    },
    Situation(
      "a zone goes down before the servers of another one have their votes again", entries: ["10.0.0.11"],
      is: (.problem, .noLeader), says: ["s2, s3", "2 of 3 votes according to s1"], never: ["RPC port", "5 votes"]
    ) { scene in
      for host: UInt8 in [4, 5] {
        scene.cluster.machines["s\(host)"] = .init(host: host, isServer: true, ownVoters: (1...5).map { "s\($0)" })
      }
      scene.later(.failed, "s2", "s3")
    },
    Situation(
      "a server is started again as a worker", is: (.problem, .deadVoter),
      says: ["s3: it is alive", "remove-peer --rpc-addr 10.0.0.1:6868 --peer-id s3'"],
      never: ["force-leave", "has failed", "dead server", "dead:"]
    ) { scene in
      scene.pass(seconds: 60)
      scene.cluster.set("s3") { $0.isServer = false }
    },
    Situation(
      "the disk of the only server is full", entries: ["10.0.0.11"], is: (.problem, .noLeader),
      says: ["has stopped leading", "free space"], never: ["leader s1", "RPC port"]
    ) { scene in
      scene.useSingleServer()
      scene.pass(seconds: 60)
      scene.cluster.set("s1") { $0.isDiskFull = true }
    },
    Situation(
      "the disk of the only server of Dkron 3 is full", entries: ["10.0.0.11"], is: (.problem, .noLeader),
      says: ["has stopped leading"], never: ["unknown"]
    ) { scene in
      scene.useDkron3()
      scene.useSingleServer()
      scene.pass(seconds: 60)
      scene.cluster.set("s1") { $0.isDiskFull = true }
    },
    Situation(
      "servers of Dkron 3 that have marked a leader lose it", is: (.problem, .noLeader), says: ["has no leader"],
      never: ["unknown"]
    ) { scene in
      scene.useDkron3()
      scene.pass(seconds: 60)
      scene.cluster.isElecting = true
    },
    Situation(
      "a new server gets no vote from an unknown leader", is: (.problem, .notFollowing), says: ["s4: it has no vote"]
    ) { scene in
      scene.cluster.machines["s4"] = .init(host: 4, isServer: true, ownVoters: [])
      scene.useDkron3(listensEverywhere: true)
    },
    Situation("leaders come and go", is: (.problem, .noLeader), says: ["keeps losing its leader", "free space"]) {
      $0.cluster.isUnsteady = true
    },
    Situation(
      "the only member does not answer over UDP", is: (.problem, .udpBlocked), says: ["the member w1 answers"],
      never: ["advertise", "10.0.0.1:8946"]
    ) { scene in
      let unproven = scene.cluster.member("s1").map { Finding.Detail.unprovenAddress($0.endpoint, of: "Dkron") }
      scene.driverFindings = [.udpBlocked(to: ["w1"], of: 1, unproven: unproven, delay: .zero)].compactMap(\.self)
    },
    Situation(
      "Dkron's file is replaced", is: (.problem, .programFile), says: ["would not start again", "run setfacl"]
    ) { $0.seen.dkronFileError = Explanation("dkron.yml cannot be read", remedy: "run setfacl") },
  ]

  static let harmlessChanges = [
    Situation(
      "Dkron 3 listens at 0.0.0.0", says: ["do not show whether", "/v1/isleader"], never: ["no leader", "no job"]
    ) { $0.useDkron3(listensEverywhere: true) },
    Situation("an upgrade from a Dkron 3 that listens at 0.0.0.0", never: ["no leader"]) { scene in
      scene.useDkron3(listensEverywhere: true)
      scene.cluster.set("s2") { $0.version = "4.0.8" }
    },
    Situation("versions on one side of the renaming", never: ["versions"]) { scene in
      scene.useDkron3()
      scene.cluster.set("w1") { $0.version = "4.0.8" }
    },
    Situation("versions of which nothing is known", never: ["versions"]) { scene in
      scene.useDkron3()
      for (name, version) in ["s2": "devel", "s3": "4.0.9-rc1", "w1": "", "w2": "4.1"] {
        scene.cluster.set(name) { $0.version = version }
      }
    },
    Situation("only workers differ, and the servers' version is unknown", never: ["versions"]) { scene in
      scene.cluster.set("s1", "s2", "s3") { $0.version = "devel" }
      scene.cluster.set("w1") { $0.version = "3.2.1" }
    },
    Situation("another region has another version", never: ["versions"]) { scene in
      scene.cluster.machines["t1"] = .init(host: 21, isServer: true, region: "far", expect: 1, version: "3.2.1")
    },
    Situation("a single server cannot mark itself", entries: ["10.0.0.11"], never: ["no leader"]) { scene in
      scene.useSingleServer()
      scene.cluster.set("s1") { $0.listensEverywhere = true }
    },
    Situation("a single server restarts, and can no longer mark itself", entries: ["10.0.0.11"]) { scene in
      scene.useSingleServer()
      scene.pass(seconds: 60)
      scene.cluster.set("s1") { ($0.listensEverywhere, $0.restarts) = (true, 1) }
    },
    Situation("the leaders restart too quickly for gossip to notice") { scene in
      scene.pass(seconds: 60)
      for name in ["s1", "s2", "s3", "s1", "s2"] {
        scene.cluster.set(name) { $0.restarts += 1 }
        scene.cluster.isElecting = true
        scene.pass(seconds: 15)
        scene.cluster.isElecting = false
        scene.pass(seconds: 5)
      }
    },
    Situation("an election every two minutes") { scene in
      for _ in 1...5 {
        scene.pass(seconds: 105)
        scene.cluster.isElecting = true
        scene.pass(seconds: 15)
        scene.cluster.isElecting = false
      }
    },
  ]
}

extension Scene {
  mutating func useDkron3(listensEverywhere: Bool = false) {
    for name in cluster.machines.keys {
      cluster.set(name) { ($0.version, $0.listensEverywhere) = ("3.2.1", listensEverywhere) }
    }
  }

  fileprivate mutating func moveServers() { cluster.set("s1", "s2", "s3") { $0.formerHost = $0.host + 20 } }

  fileprivate mutating func useSingleServer() {
    begin(with: "s1", "w1", "w2")
    cluster.set("s1") { $0.expect = 1 }
    cluster.voters = ["s1"]
  }
}
