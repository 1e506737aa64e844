import Foundation
import Glibc
import JoinTestKit
import Testing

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

  @Test("The worker follows if the only server is replaced by one that has run beside it")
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
            try await eventually("the worker at the new server") { try await new.members().contains("w1 alive") }
            // A new leader asks all servers before it starts its scheduler, and hangs if one has just ended.
            try await DkronNode.addJob(to: [new])
            try await workers[0].waitForRuns(6)
            programs[0].send(SIGTERM)
            try await programs[0].waitForExit()
            try DkronNode.publish([new])
            try await workers[0].waitForRuns(3)
          }
        }
      }
    }
  }
}
