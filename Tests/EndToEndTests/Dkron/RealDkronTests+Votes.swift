import Foundation
import JoinTestKit
import Testing

extension RealDkronTests {
  @Test("doctor names a wrong bootstrap-expect, and its remedy gives one leader", arguments: [0, 1])
  func bootstrapExpect(value: Int) async throws {
    try await withNodes { all, _ in
      func servers(expect: Int) throws -> [DkronNode] {
        try all[..<3].map { try $0.with(expect: expect) }
      }
      try await DkronNode.run(servers(expect: value)) {
        let problems = try await all[0].problems(onceStatusSays: value == 0 ? "2 other live" : "\nproblem: ")
        // Servers that have elected themselves join each other, unless each finds the two others at once.
        #expect(problems.contains { ["bootstrap_expect", "several_clusters"].contains($0.kind) })
        #expect(problems.allSatisfy { $0.message.contains("bootstrap-expect") && !$0.message.contains("dkron join") })
      }
      for server in all[1...2] where value == 1 { try server.deleteDkronData() }
      try await DkronNode.run(servers(expect: 3)) {
        let problems = try await all[0].problems(onceStatusSays: ", 3 votes (s1, s2, s3)")
        #expect(problems.isEmpty)
      }
    }
  }

  @Test("A dead server loses its vote although all programs have restarted, so that only Raft knows it")
  func voterWithoutRecord() async throws {
    try await withNodes { all, _ in
      try await DkronNode.run(Array(all[..<3])) { try await DkronNode.addJob(to: Array(all[..<3])) }
      try DkronNode.publish(Array(all[1...2]))
      try await DkronNode.run(Array(all[1...2])) {
        let before = try await all[1].problems(
          onceStatusSays: "problem: Dkron in 'global' has a dead server with a vote (s1)")
        #expect(before.map(\.kind) == ["dead_voter"])
        try DkronNode.publish(Array(all[1...3]))
        try await DkronNode.run([all[3]]) {
          let after = try await all[1].problems(onceStatusSays: ", 3 votes (s2, s3, s4)")
          #expect(after.isEmpty)
        }
      }
    }
  }

  @Test("Servers that return under new names are told the former ones, which give them a leader", arguments: [1, 3])
  func newNames(count: Int) async throws {
    try await withNodes { all, _ in
      func servers(prefix: String) throws -> [DkronNode] {
        try all[..<count].map { try $0.with(expect: count, name: prefix + $0.host.name) }
      }
      let first = try servers(prefix: "")
      try DkronNode.publish(first)
      try await DkronNode.run(first) { try await DkronNode.addJob(to: first) }
      try await DkronNode.run(servers(prefix: "new-")) {
        let problems = try await all[0].problems(onceStatusSays: "node-name")
        #expect(problems.map(\.kind) == ["no_leader"])
        #expect(problems.first?.message.contains(count == 1 ? "ran as 's1'" : "voters (s1, s2, s3)") == true)
      }
      try await DkronNode.run(servers(prefix: "")) { try await DkronNode.addJob(to: first) }
    }
  }
}
