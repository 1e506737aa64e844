import JoinPrimitives
import Testing

@testable import dkron

@Suite("dkron version")
struct VersionCommandTests {
  @Test(
    "The commit follows the version only if it is known",
    arguments: [
      ("", false, "dkron V"), ("0123456789ab", false, "dkron V (0123456789ab)"), ("", true, #"{"version":"V"}"#),
      ("0123456789ab-dirty", true, #"{"version":"V","commit":"0123456789ab-dirty"}"#),
    ])
  func text(commit: String, asJSON: Bool, expected: String) {
    #expect(VersionCommand.text(commit: commit, asJSON: asJSON) == expected.replacing("V", with: Version.current))
  }
}
