import Foundation
import Glibc
import JoinTestKit
import Testing

@testable import ProgramTestKit

extension RealDkronTests {
  @Test("A machine that has first run with the file of Dkron's package joins once that is corrected")
  func packageFile() async throws {
    try await withNodes { all, _ in
      try await DkronNode.run(Array(all[..<3])) {
        try await DkronNode.addJob(to: Array(all[..<3]))
        try DkronNode.publish(Array(all[...3]))
        try await DkronNode.run([all[3].with(expect: 1)]) {
          let problems = try await all[3].problems(onceStatusSays: "\nproblem: ")
          #expect(problems.contains { $0.kind == "other_cluster" })
        }
        try all[3].deleteDkronData()
        try await DkronNode.run([all[3].with(expect: 3)]) {
          let problems = try await all[3].problems(onceStatusSays: ", 4 votes (s1, s2, s3, s4)")
          #expect(problems.isEmpty)
        }
      }
    }
  }

  @Test("A new server that has elected itself stays apart from the only old one, and the worker moves on request")
  func replaceSingle() async throws {
    try await withNodes { all, workers in
      let old = try all[0].with(expect: 1)
      let new = try all[1].with(expect: 1)
      try DkronNode.publish([old])
      try await DkronNode.runDkron(on: [old, workers[0]]) { programs in
        try await DkronNode.runSidecars(on: [old, workers[0]]) {
          try await DkronNode.addJob(to: [old])
          try await workers[0].waitForRuns(3)
          try DkronNode.publish([old, new])
          try await DkronNode.run([new]) {
            let problems = try await new.problems(onceStatusSays: "two clusters: ")
            #expect(problems.contains { $0.message.contains("bootstrap-expect") })
            #expect(try await new.members() == ["s2 alive"])
            programs[0].send(SIGTERM)
            try await programs[0].waitForExit()
            try DkronNode.publish([new])
            _ = try await workers[0].files.ask("join", "\(new.host.address)")
            try await DkronNode.addJob(to: [new])
            try await workers[0].waitForRuns(6)
          }
        }
      }
    }
  }

  @Test("Old servers that boot after a migration stay apart from the new ones, until one of them is wiped")
  func oldServersBoot() async throws {
    try await withNodes { all, _ in
      let (old, new) = (Array(all[..<3]), Array(all[3...]))
      try await DkronNode.run(old) { try await DkronNode.addJob(to: old) }
      try DkronNode.publish(new)
      try await DkronNode.run(new) {
        try await DkronNode.addJob(to: new)
        try await DkronNode.run(old) {
          for server in old {
            let problems = try await server.problems(onceStatusSays: "two clusters: ")
            #expect(problems.contains { $0.kind == "other_cluster" })
          }
          #expect(try await new[0].members() == ["s4", "s5", "s6"].map { "\($0) alive" })
        }
        try old[0].deleteDkronData()
        try await DkronNode.run([old[0]]) {
          try await eventually("the wiped server", within: Program.convergence) {
            try await new[0].members().contains("s1 alive")
          }
        }
      }
    }
  }
}
