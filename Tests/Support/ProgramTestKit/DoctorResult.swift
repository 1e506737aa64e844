import Foundation
import JoinMembership
import JoinTestKit
import Testing

/// The JSON of `dkron doctor`.
struct DoctorResult: Decodable {
  struct Seed: Decodable {
    let name: String?
    let product: String?
    let result: String
  }

  struct Problem: Decodable {
    let kind: String
    let message: String
    let affected: [String]
  }

  let settings: String
  let seeds: [Seed]
  let clusters: [[String: [String]]]
  let problems: [Problem]
  let warnings: [String]
  let diagnosis: Diagnosis

  /// Runs the command, and checks its exit code. With the profile `wan`, a busy machine causes no problem.
  static func of(_ arguments: [String], in program: Program, on host: NetworkNamespaces.Host) async throws -> Self {
    // Without a folder, the command would find the agents of other tests.
    let folder = arguments.contains("--data-dir") ? [] : ["--data-dir", "dkron.data"]
    let process = try await program.start(["doctor", "--json", "--profile", "wan"] + folder + arguments, on: host) {
      process in
      try await eventually("the end of doctor", within: Program.convergence) { process.status != nil }
      return try await process.result()
    }
    let result = try JSONDecoder().decode(Self.self, from: Data(process.output.utf8))
    #expect(process.status == .code(result.problems.isEmpty ? 0 : 1) && process.errors.isEmpty)
    #expect(!process.output.contains(Program.gossipKey))
    return result
  }
}
