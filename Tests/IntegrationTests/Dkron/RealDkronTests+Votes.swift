import Foundation
import Glibc
import JoinTestKit
import Testing

@testable import ProgramTestKit

extension RealDkronTests {
  @Test("doctor names a wrong bootstrap-expect, and its remedy gives one leader", arguments: [0, 1])
  func bootstrapExpect(value: Int) async throws {
    try await withNodes { all, _ in
      func servers(expect: Int) throws -> [DkronNode] {
        try all[..<3].map { try $0.with(expect: expect) }
      }
      try await DkronNode.run(servers(expect: value)) {
        let problems = try await all[0].problems(onceStatusSays: value == 0 ? "2 other live" : "\nproblem: ")
        // Servers that have elected themselves stay apart.
        #expect(problems.contains { ["bootstrap_expect", "other_cluster"].contains($0.kind) })
        #expect(problems.allSatisfy { $0.message.contains("bootstrap-expect") && !$0.message.contains("dkron join") })
      }
      for server in all[1...2] where value == 1 { try server.deleteDkronData() }
      let others = try await DkronNode.isVersion3 && value == 1 ? 0 : 3
      try await DkronNode.run([all[0].with(expect: 3)] + all[1...2].map { try $0.with(expect: others) }) {
        let problems = try await all[0].problems(onceStatusSays: ", 3 votes (s1, s2, s3)")
        #expect(problems.isEmpty)
      }
    }
  }

  @Test("A stopped server keeps its vote, although enough others are alive and the entry no longer finds it")
  func maintenance() async throws {
    try await withNodes { all, _ in
      let servers = all[..<4].map { $0.with(flags: "--sidecar-remove-dead-servers", "1s") }
      try DkronNode.publish(servers)
      try await DkronNode.runDkron(on: servers) { programs in
        try await DkronNode.runSidecars(on: servers) { try await servers[0].waitForStatus("4 votes (s1, s2, s3, s4)") }
        // To these sidecars, no server is new.
        try await DkronNode.runSidecars(on: Array(servers[..<3])) {
          programs[3].send(SIGKILL)
          try DkronNode.publish(Array(servers[..<3]))
          for server in servers[..<3] { try await server.waitForStatus("has not seen a server with a new name") }
          #expect(try await servers[0].members().contains("s4 failed"))
          #expect(try await servers[0].files.ask("force-leave", "s4").status == .code(0))
          try await servers[0].waitForStatus("3 votes (s1, s2, s3)")
        }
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

  @Test("Servers that all return at new addresses have a leader, with Dkron 3 once its remedy is followed")
  func newAddresses() async throws {
    try await withNodes { all, _ in
      let old = Array(all[..<3])
      try await DkronNode.run(old) { try await DkronNode.addJob(to: old) }
      let new = try zip(old, all[3...]).map { old, new in
        try FileManager.default.moveItem(atPath: "\(old.files.folder)/dkron", toPath: "\(new.files.folder)/dkron")
        return try new.with(expect: 3, name: old.host.name)
      }
      try DkronNode.publish(new)
      if try await DkronNode.isVersion3 {
        try await DkronNode.run(new) {
          let problems = try await new[0].problems(onceStatusSays: "Dkron 3 dials its old address")
          #expect(problems.map { $0.message.contains("raft/peers.json") } == [true])
        }
        let peers = zip(old, new).map { #"{"id": "\#($0.host.name)", "address": "\#($1.host.address):6868"}"# }
        for server in new { try server.files.write("[\(peers.joined(separator: ","))]", to: "dkron/raft/peers.json") }
      }
      try await DkronNode.run(new) { try await DkronNode.addJob(to: new) }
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
