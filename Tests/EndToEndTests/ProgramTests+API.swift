import Foundation
import JoinTestKit
import Testing

@testable import ProgramTestKit

extension ProgramTests {
  /// Compares the program with the recording, which `APIPageTests` compares with `docs/api.md`.
  @Suite("The routes and the JSON output", .needs("curl"), .needsSerf)
  struct API {
    @Test("The program shows each status code and field of the recording")
    func recording() async throws {
      let file = BuiltTool.root.appending(path: "Tests/Support/api-recording.txt")
      let shown = try await Program.with { program in
        let survey = try APISurvey(program)
        try await survey.run()
        return survey.recording.lines
      }
      if APIRecording.isForStorage { try Data(shown.sorted().map { "\($0)\n" }.joined().utf8).write(to: file) }
      let recorded = try String(contentsOf: file, encoding: .utf8).split(separator: "\n").map(String.init)
      try #require(!recorded.isEmpty)
      let missing = recorded.filter { !shown.contains($0) }
      #expect(missing == [], "restore these, or record again with DKRON_RECORD=1 and add an upgrade step")
    }
  }
}
