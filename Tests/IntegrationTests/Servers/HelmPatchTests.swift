import Foundation
import JoinTestKit
import Testing

@testable import ProgramTestKit

@Suite("The patch for Dkron's Helm chart", .realTime, .needs(BuiltTool.path("kubernetes/bin/kubectl"), "python3"))
struct HelmPatchTests {
  @Test("It holds a rollout of either form of the chart, and does not block a first start")
  func patch() async throws {
    let tests = BuiltTool.root.appending(path: "Tests/Containers/test_add_sidecar.py").path
    let environment = ["PATH": "\(BuiltTool.path("kubernetes/bin")):/usr/bin:/bin"]
    await #expect(throws: Never.self) {
      try await runTool("python3", ["-B", tests], environment: environment, within: .seconds(600))
    }
  }
}
