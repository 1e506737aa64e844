import Foundation
import JoinTestKit
import Testing

@testable import ProgramTestKit

extension ProgramTests {
  @Suite("Errors of an agent that cannot start have the format of its log")
  struct EarlyErrors {
    /// An agent that cannot start, and a part of each of its errors.
    struct Case: Sendable, CustomTestStringConvertible {
      let testDescription: String
      var flags: [String] = []
      var variables: [String: String] = [:]
      /// A file in the folder `config`, where the agent looks for its configuration.
      var file: (name: String, text: String)?
      let errors: [String]
      var code: Int32 = 78
      var isJSON = true
    }

    static let cases = [
      Case(
        testDescription: "an unknown flag", flags: ["--log-format", "json", "--jsn"],
        errors: ["Unknown option '--jsn'"], code: 64),
      Case(
        testDescription: "a value without a flag", flags: ["10.0.0.5"], variables: ["DKRON_LOG_FORMAT": "json"],
        errors: ["'10.0.0.5'"], code: 64),
      Case(
        testDescription: "two invalid values", flags: ["-log-format=JSON", "--retry-max", "x", "--profile", "wna"],
        errors: ["--profile", "--retry-max"]),
      Case(
        testDescription: "an invalid value in a YAML file",
        file: ("dkron.yml", "retry-max: x\nlog_format: 'json' # for the collector\n"), errors: ["dkron.yml:1"]),
      Case(
        testDescription: "an invalid value in a JSON file",
        file: ("dkron.json", #"{"retry-max": "x", "log-format": "json"}"#), errors: ["dkron.json:1"]),
      Case(
        testDescription: "a seed that a node on loopback cannot reach",
        flags: ["--log-format", "json", "--bind-addr", "127.0.0.1", "--retry-join", "10.0.0.5"], errors: ["10.0.0.5"]),
      Case(
        testDescription: "a flag that overrides the variable", flags: ["--log-format", "text", "--retry-max", "x"],
        variables: ["DKRON_LOG_FORMAT": "json"], errors: ["dkron: --retry-max"], isJSON: false),
      Case(
        testDescription: "--print-config, which does not log",
        flags: ["--print-config", "--retry-max", "x", "--log-format", "json"], errors: ["dkron: --retry-max"],
        isJSON: false),
    ]

    private struct LogLine: Decodable {
      let time: String
      let level: String
      let message: String
    }

    @Test(
      "An error about the arguments does not repeat a gossip key",
      arguments: [["keys"], ["keys", "list"], ["members"]])
    func gossipKey(arguments: [String]) async throws {
      try await Program.with { program in
        let result = try await program.run(arguments + [Release.firstKey])
        #expect(result.status == .code(64))
        #expect(result.errors.contains("<secret>") && !result.errors.contains(Release.firstKey), "\(result)")
      }
    }

    @Test("Each error is a line of text or a JSON object", arguments: cases)
    func format(_ example: Case) async throws {
      try await Program.with { program in
        if let file = example.file { try program.write(file.text, to: "config/\(file.name)") }
        let result = try await program.run(["agent"] + example.flags, variables: example.variables)
        #expect(result.status == .code(example.code))
        guard example.isJSON else {
          #expect(example.errors.allSatisfy(result.errors.contains))
          return
        }
        let lines = try result.errors.split(whereSeparator: \.isNewline)
          .map { try JSONDecoder().decode(LogLine.self, from: Data($0.utf8)) }
        let errors = lines.filter { $0.level == "fatal" }
        #expect(errors.count == example.errors.count)
        for (error, expected) in zip(errors, example.errors) { #expect(error.message.contains(expected)) }
      }
    }
  }
}
