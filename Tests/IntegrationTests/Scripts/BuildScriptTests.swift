import Foundation
import JoinTestKit
import Testing

@testable import ProgramTestKit

@Suite("The scripts that build", .realTime, .needs("bash", "git", "dpkg"))
struct BuildScriptTests {
  /// Runs commands in an empty folder, with the functions of the scripts and `commit SECONDS`. Returns their lines.
  func run(_ commands: String) async throws -> [String] {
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

  /// Runs a copy of `scripts/test` whose installation fails. Returns the stages of its summary that did not run.
  private func omittedStages(_ options: String) async throws -> [String: String] {
    let lines = try await run(
      """
      cp -r "$1/scripts" . && mkdir -p Tests/ATests && echo 'exit 1' >scripts/install
      (WARNINGS_AS_ERRORS=1 REAL_DKRON= scripts/test \(options) 2>&1 || true)
      """)
    let matches = lines.compactMap { $0.wholeMatch(of: /\s+-  (.+): not run: (.+)/) }
    return Dictionary(uniqueKeysWithValues: matches.map { (String($0.1), String($0.2)) })
  }

  @Test(
    "The summary says why a stage did not run",
    arguments: [
      ("", "tests", "install has failed"), ("", "servers", "--integration"), ("--integration", "package", "--all"),
      ("--integration", "dkron", "REAL_DKRON"), ("--all", "containers", "cgroup v1"), ("--only fuzz", "long", "--only"),
    ])
  func summary(options: String, stage: String, reason: String) async throws {
    #expect(try await omittedStages(options)[stage]?.contains(reason) == true)
  }

  @Test("A workflow runs each stage, except the one that needs cgroup v1")
  func workflows() async throws {
    let listed = try await run(#"sed -n 's/^          - //p' "$1/.github/workflows/test.yml" | tr ' ' '\n'"#)
    #expect(try await Set(omittedStages("").keys) == Set(listed + ["containers"]))
  }

  @Test("For each change, the workflow runs the stages of .ci/run")
  func workflowForChanges() async throws {
    let listed = try await run(
      #"sed -n '/^  weekly:/q; s/^          - //p' "$1/.github/workflows/test.yml" | tr ' ' '\n'"#)
    let selected = try await omittedStages("--integration").filter { $0.value.contains("install has failed") }
    #expect(Set(selected.keys) == Set(listed))
  }
}
