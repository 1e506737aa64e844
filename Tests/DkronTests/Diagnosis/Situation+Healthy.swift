import JoinMembership
import JoinPrimitives

@testable import DkronAgent

// Nothing is wrong here, although some of it deserves a note.
extension Situation {
  static let healthy = [
    Situation("a quiet server") { _ in },
    Situation("a quiet worker", on: "w2") { _ in },
    Situation("a first start, with a minute between the servers", entries: ["10.0.0.1", "10.0.0.2"]) { scene in
      let all = scene.cluster
      scene.begin(with: "s1")
      scene.pass(seconds: 45)
      scene.cluster.machines["s2"] = all.machines["s2"]
      scene.hasJoined = true
      scene.pass(seconds: 90)
      scene.cluster = all
    },
    Situation("a worker starts before its servers", on: "w2", entries: ["10.0.0.11"]) { scene in
      let all = scene.cluster
      scene.begin(with: "w1", "w2")
      scene.pass(seconds: 120)
      scene.cluster = all
    },
    Situation("a rolling restart", on: "w1") { scene in
      for name in ["s1", "s2", "s3"] {
        scene.later(.left, name)
        scene.pass(seconds: 25)
        scene.cluster.set(name) { $0.status = .alive }
      }
    },
    Situation("the machines of the other servers reboot in turn") { scene in
      for name in ["s2", "s3"] {
        scene.later(.failed, name)
        scene.pass(seconds: 50)
        scene.cluster.set(name) { $0.status = .alive }
      }
    },
    Situation("workers scale in", never: ["w1", "w2"]) { $0.later(.left, "w1", "w2") },
    Situation("a worker is switched off", says: ["failed members: w2", "force-leave w2'"]) { $0.later(.failed, "w2") },
    Situation("a new worker opens its port a moment late") { scene in
      scene.pass(seconds: 60)
      scene.cluster.machines["w3"] = .init(host: 13, isRPCOpen: false)
      scene.pass(seconds: 10)
      scene.cluster.set("w3") { $0.isRPCOpen = true }
    },
    Situation("a new server waits for its vote") { scene in
      scene.pass(seconds: 60)
      scene.cluster.machines["s4"] = .init(host: 4, isServer: true, ownVoters: [])
      scene.pass(seconds: 60)
      scene.cluster.set("s4") { $0.ownVoters = nil }
      scene.cluster.voters.append("s4")
    },
    Situation("two servers are retired", on: "w2", entries: ["10.0.0.1"], never: ["no leader", "expected"]) { scene in
      for name in ["s3", "s2"] {
        scene.later(.left, name)
        scene.cluster.voters.removeLast()
      }
    },
    Situation("two of four servers are retired, and their votes go a little later", on: "w2") { scene in
      scene.cluster.machines["s4"] = .init(host: 4, isServer: true)
      scene.cluster.set("s1", "s2", "s3", "s4") { $0.expect = 4 }
      scene.cluster.voters = ["s1", "s2", "s3"]
      scene.cluster.set("s4") { $0.status = .left }
      scene.later(.left, "s3")
      scene.pass(seconds: 30)
      scene.cluster.voters.removeLast()
    },
    Situation("all workers of a single server are switched off", entries: ["10.0.0.1"], says: ["w1, w2"]) { scene in
      scene.begin(with: "s1", "w1", "w2")
      scene.cluster.set("s1") { $0.expect = 1 }
      scene.cluster.voters = ["s1"]
      scene.hasJoined = true
      scene.later(.failed, "w1", "w2")
    },
    Situation("a worker joins after servers were retired", on: "w2", entries: ["10.0.0.1"], never: ["no leader"]) {
      scene in
      scene.begin(with: "s1", "w1", "w2")
      scene.cluster.voters = ["s1"]
    },
    Situation("a single server finds only itself", entries: ["10.0.0.1"], says: ["first node"]) { scene in
      scene.begin(with: "s1")
      scene.cluster.set("s1") { $0.expect = 1 }
      scene.cluster.voters = ["s1"]
    },
    Situation("Dkron restarts") { scene in
      scene.pass(seconds: 60)
      scene.seen.membershipError = Explanation(
        "cannot read Dkron at 10.0.0.1:8946: connection refused", remedy: "start it")
      scene.pass(seconds: 60)
      scene.seen.membershipError = nil
    },
    Situation("an ignored key", says: ["ignored: mail-host"]) {
      $0.driverFindings = [Finding(.configuration, "ignored: mail-host", severity: .note)]
    },
    Situation("a NAT", says: ["NAT"]) { $0.driverFindings = [.foreignAddress(.loopbackV4)] },
  ]
}
