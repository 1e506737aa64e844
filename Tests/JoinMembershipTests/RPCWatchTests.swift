import JoinMembership
import JoinPrimitives
import Testing

@Suite("The tests of RPC ports")
struct RPCWatchTests {
  private var watch = RPCWatch()
  private var members = [Self.member("s", ["server": "true"])]

  private static func member(_ name: String, _ tags: [String: String?] = [:], status: Member.Status = .alive) -> Member
  {
    let usual: [String: String?] = ["role": "dkron", "region": "eu", "rpc_addr": "10.0.0.1:6868"]
    return Member(
      name: name, address: .loopbackV4, port: 1, tags: usual.merging(tags) { $1 }.compactMapValues(\.self),
      status: status)
  }

  /// Looks once at each time, and returns the names of the tested members.
  @discardableResult
  private mutating func look(at seconds: some Sequence<Int>, leader: String = "s", _ outcome: RPCWatch.Outcome)
    -> [[String]]
  {
    let view = ClusterView(members, of: "s")
    let voters = [Voter(name: leader, address: "", isLeader: true)]
    let leadership = Leadership(ServerGroup.all(in: view)[0], answers: ["s": .success(voters)])
    return seconds.map { second in
      watch.update(view)
      let tested = watch.advance(to: .seconds(second), in: leadership)
      for member in tested { watch.record(outcome, of: member, at: .seconds(second)) }
      return tested.map(\.name)
    }
  }

  @Test("The leader tests each started worker of its region once, and 32 at a time")
  mutating func once() {
    members += (1...70).map { Self.member("w\($0)") }
    members += [
      Self.member("far", ["region": "us"]), Self.member("starting", ["rpc_addr": nil]),
      Self.member("observer", ["rpc_addr": "none"]), Self.member("leaving", status: .leaving),
    ]
    #expect(look(at: [0], leader: "other", .open) == [[]])
    #expect(look(at: [5, 10, 15, 20, 9000], .open).map(\.count) == [32, 32, 6, 0, 0])
  }

  @Test("A worker that has been away is tested again")
  mutating func restart() {
    for (status, tested) in [(Member.Status.alive, ["w"]), (.failed, []), (.alive, ["w"])] {
      members = [members[0], Self.member("w", status: status)]
      #expect(look(at: [0, 5], .open) == [tested, []])
    }
  }

  @Test("Three failures are a finding, until the port is open, the worker has gone, or another server leads")
  mutating func failures() {
    for end in ["open", "gone", "other leader"] {
      self = RPCWatchTests()
      members.append(Self.member("w"))
      look(at: [0, 5], .closed("timed out"))
      #expect(watch.findings == [])
      #expect(look(at: [10, 15, 20, 25], .closed("timed out")) == [["w"], [], [], ["w"]])
      #expect(watch.findings.flatMap(\.details).map(\.subject) == ["w@10.0.0.1:6868"])
      if end == "gone" { members.removeLast() }
      look(at: [40], leader: end == "other leader" ? "other" : "s", end == "open" ? .open : .closed(""))
      #expect(watch.findings == [], "\(end)")
    }
  }

  @Test("Ports that have begun to fail come first, then the untested ones, and last those that are reported")
  mutating func manyFailures() {
    members += (1000..<1100).map { Self.member("w\($0)") }
    let batches = look(at: stride(from: 0, to: 15, by: 5), .closed("timed out"))
    #expect(Set(batches).count == 1)
    #expect(watch.findings.count == 32)
    let later = look(at: stride(from: 15, to: 45, by: 5), .closed("timed out"))
    #expect(Set(later.joined()).isDisjoint(with: batches[0]))
    #expect(watch.findings.count == 96)
  }

  @Test("A worker whose gossip does not answer either is no finding")
  mutating func stopped() {
    members.append(Self.member("w"))
    #expect(look(at: stride(from: 0, to: 60, by: 5), .silent).joined().count == 4)
    #expect(watch.findings == [])
  }
}
