import Foundation
import JoinTestKit
import Testing

@Suite("The scripts that build", .realTime, .needs("bash", "git", "dpkg"))
struct BuildScriptTests {
  /// Runs commands in an empty folder, with the functions of the scripts and `commit SECONDS`. Returns their lines.
  private func run(_ commands: String) async throws -> [String] {
    try await withTemporaryFolder { folder in
      let script = """
        lib=$1/scripts/lib
        source "$lib/version.sh"
        commit() {
          GIT_COMMITTER_DATE="@$1 +0000" git -c user.name=a -c user.email=a@example.com commit -q --allow-empty -m "$1"
        }
        cd "$2"
        \(commands)
        """
      let output = try await runTool("bash", ["-euo", "pipefail", "-c", script, "bash", BuiltTool.root.path, folder])
      return output.split(separator: "\n").map(String.init)
    }
  }

  @Test("A later commit has a later package: in the same second, with a wrong clock, and without the history")
  func packageVersions() async throws {
    let versions = try await run(
      """
      echo 0.1.0
      git init -q && touch Package.swift && git add Package.swift
      for time in 1800000000 1800000000 1800000000 1800000000 1700000000 1800000001; do
        commit $time
        package_version 0.2.0
      done
      commit 1800000002
      git clone -q --depth 1 "file://$PWD" shallow
      (cd shallow && package_version 0.2.0)
      commit 1800000003
      git archive --prefix=archive/ HEAD | tar -x
      (cd archive && package_version 0.2.0)
      """)
    #expect(versions.count == 9)
    #expect(versions.last == "0.2.0+20270115080003")
    #expect(versions[1].wholeMatch(of: /0\.2\.0\+20270115080000\.1\.g[0-9a-f]{7}/) != nil)
    for (earlier, later) in zip(versions, versions.dropFirst()) {
      try await runTool("dpkg", ["--compare-versions", earlier, "lt", later])
    }
  }

  @Test("The commit is marked after a change, and is not that of a repository above the folder")
  func commit() async throws {
    let lines = try await run(
      """
      git init -q && touch file && git add file && commit 1800000000 && git tag v1
      git rev-parse HEAD
      source_commit
      echo changed >file
      source_commit
      mkdir archive && cd archive
      echo "none$(source_commit)"
      """)
    let id = String(try #require(lines.first).prefix(12))
    #expect(Array(lines.dropFirst()) == [id, "\(id)-dirty", "none"])
  }

  @Test(
    "Warnings are errors with the tested compiler, and not with a newer one, unless the variable decides",
    arguments: [
      ("6.3.1", "", "1"), ("6.3", "", "1"), ("6.4", "", "off"), ("6.30.0", "", "off"), ("7.0-dev", "", "off"),
      ("6.3.1", "0", "0"), ("6.4", "1", "1"),
    ])
  func warnings(compiler: String, variable: String, expected: String) async throws {
    let lines = try await run(
      """
      swift() { echo 'Swift version \(compiler) (swift-\(compiler)-RELEASE)'; }
      export WARNINGS_AS_ERRORS=\(variable)
      source "$lib/common.sh"
      sh -c 'echo "${WARNINGS_AS_ERRORS:-off}"'
      """)
    #expect(lines == [expected])
  }
}
