import JoinPrimitives
import JoinTestKit
import Testing

@testable import ProgramTestKit

@Suite(
  "dkron doctor and a sidecar's pings, with real programs", .realTime, .ownAddresses, .needsNetworkNamespaces,
  .needs("serf", MemberlistProgram.consulPath, MemberlistProgram.nomadPath, "prometheus-alertmanager", "curl", "jq"))
struct RealDoctorTests {
  private static let products: [MemberlistProgram: String] = [
    .serf: "Serf", .consul: "Consul", .nomad: "Nomad", .alertmanager: "memberlist",
  ]

  @Test("It counts the clusters, and no list of members changes", arguments: MemberlistProgram.allCases)
  func doctor(_ kind: MemberlistProgram) async throws {
    try await NetworkNamespaces.with("a", "b", "me") { network in
      let (a, b, me) = (network["a"], network["b"], network["me"])
      @Sendable func areListsUnchanged() async throws -> Bool {
        let lists = [
          try await kind.liveMembers(on: a), try await kind.liveMembers(on: b), try await kind.liveMembers(on: me),
        ]
        return lists == [[a, b], [a, b], [me]].map { $0.map { "\($0.address)" } }
      }
      try await kind.run("a", on: a) { _ in
        try await kind.run("b", on: b, options: kind.ownJoinOptions(seed: a)) { _ in
          try await kind.run("me", on: me) { _ in
            try await kind.join(a, from: b)
            try await eventually("the join", within: Program.convergence, areListsUnchanged)
            try await Program.with { program in
              let arguments = kind.sidecarFlags + ["\(a.address)", "\(b.address)"]
              let one = try await DoctorResult.of(arguments, in: program, on: me)
              // The program here is alone, and has no sidecar.
              #expect(one.problems.map(\.kind) == ["agent"] && one.clusters.map { $0["members"]?.count } == [2])
              #expect(one.seeds.allSatisfy { $0.result == "ok" && $0.name != nil && $0.product == Self.products[kind] })
              #expect(one.clusters.first?["servers"]?.count == ([.consul, .nomad].contains(kind) ? 2 : 0))
              let two = try await DoctorResult.of(arguments + ["\(me.address)"], in: program, on: me)
              #expect(two.problems.map(\.kind) == ["several_clusters"])
            }
            #expect(try await areListsUnchanged())
          }
        }
      }
    }
  }

  @Test(
    "A sidecar notices that UDP to its program is blocked, and that it is open again",
    arguments: MemberlistProgram.allCases)
  func blockedUDP(_ kind: MemberlistProgram) async throws {
    try await NetworkNamespaces.with("peer", "me") { network in
      try await network.drop("iifname eth0 udp dport \(kind.port)", at: network["me"])
      try await kind.run("peer", on: network["peer"]) { _ in
        try await kind.run("me", on: network["me"]) { _ in
          try await Program.with { program in
            let flags = kind.sidecarFlags + ["--retry-join", "\(network["peer"].address)"]
            try await program.withAgent(flags, on: network["me"]) { sidecar in
              // On a busy machine, the pings over TCP can be late too, so that members suspect the program.
              @Sendable func hasProblem() async throws -> Bool {
                try await program.ask("join-status").output.split(separator: "\n").contains {
                  $0.hasPrefix("problem: ") && $0.contains(" UDP ")
                }
              }
              try await eventually("the problem", within: .seconds(400), seen: { sidecar.errors }, hasProblem)
              try await network.heal()
              try await eventually("its end", within: .seconds(400), seen: { sidecar.errors }) {
                try await !hasProblem()
              }
              #expect(try await kind.liveMembers(on: network["me"]).count == 2)
            }
          }
        }
      }
    }
  }
}
