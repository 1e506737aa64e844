import JoinMembership
import JoinPrimitives
import JoinTestKit

extension SurfaceSurvey {
  /// Records what `doctor` says about mistakes, and about seeds that are no Dkron.
  func recordDoctor() async throws {
    let (one, two) = (try serf("one", host: 5), try serf("two", host: 6))
    let seed = "\(one.seed.endpoint)"
    try program.write("# none\n", to: "empty")
    try await recordDoctor(when: "bad value", ["--retry-max", "x"])
    try await recordDoctor(when: "nothing found", ["provider=file file=./empty"])
    try await recordDoctor(when: "closed, and the lookup fails", ["\(ownAddress):1", Release.entry])
    try await withFakeHTTPServer { _ in
      .text(200, "")
    } _: { server in
      try await recordDoctor(when: "no gossip", ["127.0.0.1:\(server.port)"])
    }
    try await SerfAgent.run([one, two]) { _ in
      try await recordDoctor(when: "a seed and this node", [seed, doctorAddress])
      try await recordDoctor(when: "other key", ["--encrypt", Release.firstKey, seed])
      try await recordDoctor(when: "name conflict", as: one.name, [seed])
      try await recordDoctor(when: "two clusters", [seed, "\(two.seed.endpoint)"])
    }
  }

  /// Records what `doctor` and an agent say about Serf agents with the tags of Dkron servers.
  func recordDkron() async throws {
    try await FakeDkronServer.run { rpc in
      let voters = ["blue", "dead"].map { Voter(name: $0, address: "10.0.0.1:6868", isLeader: $0 == "blue") }
      rpc.state.change { $0.body = FakeDkronServer.body(of: voters) }
      let tags = ["role=dkron", "server=true", "region=global", "expect=1", "rpc_addr=127.0.0.1:\(rpc.port)"]
      let (blue, green) = (try serf("blue", host: 7, tags: tags), try serf("green", host: 8, tags: tags))
      let seed = "\(blue.seed.endpoint)"
      try await SerfAgent.run([blue, green]) { _ in
        try await recordDoctor(when: "two clusters with servers", [seed, "\(green.seed.endpoint)"])
        try await recordObserver(of: blue) { try await recordDoctor(when: "a dead voter", [seed]) }
      }
    }
  }

  /// The address of the node that `doctor` examines. That node does not run.
  private var doctorAddress: String { "\(IPAddress.own(9)):2" }

  /// With the profile `wan`, a busy machine causes no problem.
  private func serf(_ name: String, host: Int, tags: [String] = []) throws -> SerfAgent {
    try SerfAgent(name, at: .own(host), profile: "wan", options: tags.map { "-tag=\($0)" })
  }

  private func recordDoctor(when situation: String, as name: String = "d", _ arguments: [String]) async throws {
    let flags = ["--profile", "wan", "--data-dir", "d", "--node-name", name, "--bind-addr", doctorAddress]
    try await record("doctor --json", when: situation, config + flags + arguments)
  }
}
