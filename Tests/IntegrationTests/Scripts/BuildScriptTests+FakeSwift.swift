import JoinTestKit
import Testing

@testable import ProgramTestKit

extension BuildScriptTests {
  /// Runs commands beside a copy of the scripts, which install nothing. Returns their output and their errors.
  ///
  /// The program `swift` adds its arguments to the file `calls`, and then runs the script `swift`. In that script,
  /// `finish TEXT` writes the last event of a test run. The built tests call it as `swift built-tests`.
  private func runScripts(_ commands: String, swift: String = "") async throws -> [String] {
    try await run(
      #"""
      cp -r "$1/scripts" . && echo : >scripts/install
      mkdir -p bin tmp Sources Examples Benchmarks Fuzz
      mkdir -p .build/debug Tests/{A,EndToEnd,Z}Tests
      mkdir -p Tests/IntegrationTests/{Clusters,Dkron,Examples,Networks,PackageScripts,Release,Scripts,Servers}
      mkdir -p Tests/IntegrationTests/{Upgrade,WithoutClouds}
      printf '#!/bin/sh\nexec swift built-tests "$@"\n' >.build/debug/dkronPackageTests.xctest
      touch Package.swift Package.resolved
      cat >bin/swift <<'END'
      #!/bin/bash
      call=$*
      echo "$call" >>calls
      finish() {
        [[ $call =~ --event-stream-output-path\ ([^ ]+) ]] || return 0
        echo '{"payload":{"kind":"runEnded","messages":[{"text":"'"$1"'"}]}}' >"${BASH_REMATCH[1]}"
      }
      \#(swift)
      END
      chmod +x bin/swift .build/debug/*
      export PATH=$PWD/bin:$PATH TMPDIR=$PWD/tmp WARNINGS_AS_ERRORS=1
      exec 2>&1
      \#(commands)
      """#)
  }

  @Test(
    "All scripts build with the same options, which are the lean ones unless LEAN_BUILD is 0", .needs("jq"),
    arguments: [("", true), ("1", true), ("0", false)])
  func sharedBuild(variable: String, isLean: Bool) async throws {
    let calls = try await runScripts(
      """
      export LEAN_BUILD=\(variable)
      scripts/test --only tests servers examples benchmarks >/dev/null
      for script in demo docs generate-docs conformance 'simulate joins'; do
        echo "script $script" >>calls
        STATUS=1 scripts/$script &>/dev/null || true
      done
      scripts/swift build --product dkron
      cat calls
      """, swift: "finish 'Test run with 1 test passed'; exit ${STATUS:-0}")
    let builds = calls.filter { $0.hasPrefix("build ") }
    let options = Set(builds.map { $0.replacing(/\s--(explicit-target|product).*/, with: "") })
    #expect(options.map { $0.contains("-wmo") } == [isLean], "\(options)")
    #expect(calls.filter { $0.hasPrefix("test ") } == [])
    for (index, call) in calls.enumerated() where call.hasPrefix("script ") {
      #expect(calls.dropFirst(index + 1).first?.hasPrefix("build ") == true, "\(call)")
    }
  }

  @Test(
    "Warnings are errors only in CI and on request, so that the scripts share one build", .needs("jq"),
    arguments: [
      ("scripts/release", false), ("scripts/package", false), ("scripts/demo", false), ("scripts/test", false),
      ("scripts/docs", false), ("scripts/generate-docs", false), ("scripts/conformance", false),
      ("scripts/simulate joins", false), (".ci/run", true), ("WARNINGS_AS_ERRORS=1 scripts/test", true),
    ])
  func warningsByScript(command: String, areErrors: Bool) async throws {
    let settings = try await runScripts(
      """
      cp -r "$1/.ci" . && echo : >bin/clang && chmod +x bin/clang
      unset WARNINGS_AS_ERRORS
      \(command) &>/dev/null || true
      cat settings
      """,
      swift: """
        case $1 in
          --version) echo 'Swift version 6.3.3 (swift-6.3.3-RELEASE)' ;;
          build) echo "${WARNINGS_AS_ERRORS:-0}" >>settings && exit 1 ;;
        esac
        """)
    #expect(settings == [areErrors ? "1" : "0"])
  }

  @Test(
    "The formatter of another Swift than the tested one runs only on request",
    arguments: [("6.3.1", "", true), ("6.3", "", true), ("6.4", "", false), ("6.30.0", "", false), ("6.4", "1", true)])
  func formatter(compiler: String, variable: String, runs: Bool) async throws {
    let calls = try await runScripts(
      "WARNINGS_AS_ERRORS=\(variable) scripts/test --only format >/dev/null && cat calls",
      swift: "echo 'Swift version \(compiler) (swift-\(compiler)-RELEASE)'")
    #expect(calls.contains { $0.hasPrefix("format lint --strict") } == runs)
  }

  @Test("Each build names the build system", .needs("jq"))
  func buildSystem() async throws {
    let calls = try await runScripts(
      "scripts/test --only tests examples >/dev/null && grep ^build calls",
      swift: "finish 'Test run with 1 test passed'")
    #expect(Set(calls.map { $0.split(separator: " ").dropFirst().prefix(2) }) == [["--build-system", "native"]])
  }

  @Test("The release build is never lean")
  func releaseBuild() async throws {
    let calls = try await runScripts(
      "echo : >bin/clang && chmod +x bin/clang && LEAN_BUILD=1 scripts/release && cat calls")
    #expect(calls.map { $0.contains("-c release") && !$0.contains("-wmo") } == [true])
  }

  @Test(
    "Only the tests that run are built, and the targets run one after the other", .needs("jq"),
    arguments: [
      ("", "ATests ZTests EndToEndTests", [#"^ATests\."#, #"^ZTests\."#, #"^EndToEndTests\."#]),
      ("ZTests", "ZTests", [#"^ZTests\."#]),
      ("ATests.Herd ZTests", "ATests ZTests", [#"^ATests\..*(Herd)"#, #"^ZTests\."#]),
      ("--only servers", "IntegrationTests", [#"^IntegrationTests\.()(/|$)"#]),
    ])
  func selection(options: String, built: String, filters: [String]) async throws {
    let lines = try await runScripts(
      "scripts/test \(options) >/dev/null && cat seen",
      swift: """
        case $1 in
          build) echo "$DKRON_TEST_TARGETS" >>seen ;;
          built-tests) echo "$5" >>seen && finish 'Test run with 1 test passed' ;;
        esac
        """)
    #expect(lines == [built] + filters)
  }

  @Test("A failed target does not run again, the others still run, and each result is shown", .needs("jq"))
  func noSecondTry() async throws {
    let lines = try await runScripts(
      #"scripts/test --only tests || echo "status $?"; grep -c ^built-tests calls"#,
      swift: """
        [[ $call != *ATests* || $1 != built-tests ]] || { finish 'Test run with 2 tests failed'; exit 1; }
        finish 'Test run with 1 test passed'
        """)
    #expect(
      lines.filter { $0.contains("Tests: ") }.map { $0.drop { $0 == " " } }
        == ["ATests: 2 tests failed", "ZTests: 1 test passed", "EndToEndTests: 1 test passed"])
    #expect(lines.contains("tests: failed: ATests") && lines.suffix(2) == ["status 1", "3"], "\(lines)")
  }

  @Test(
    "An unknown target is refused, and so is a target beside stages",
    arguments: [
      ("BTests", "use one of ATests EndToEndTests IntegrationTests ZTests"), ("--all ATests", "cannot combine"),
      ("ATests --only tests", "cannot combine"),
    ])
  func wrongSelection(options: String, message: String) async throws {
    let lines = try await runScripts("scripts/test \(options) || echo refused")
    #expect(lines.count == 2 && lines[0].contains(message) && lines[1] == "refused", "\(lines)")
  }

  @Test("LEAN_BUILD with another value than 0 or 1 is refused")
  func unknownBuild() async throws {
    let lines = try await runScripts("LEAN_BUILD=false scripts/swift build || echo refused")
    #expect(lines.count == 2 && lines[0].contains("cannot use LEAN_BUILD=false") && lines[1] == "refused")
  }

  @Test("A run that passes prints its summary, and names the file with the rest of this run", .needs("jq"))
  func quietRun() async throws {
    let lines = try await runScripts(
      """
      scripts/test >/dev/null
      scripts/test | tee output
      echo "kept: $(grep -c chatter "$(sed -n '$s/^The whole output is in //p' output)")"
      """, swift: "echo chatter; echo chatter >&2; finish 'Test run with 7 tests passed'")
    #expect(lines.filter { $0 == "chatter" } == [])
    #expect(lines.contains("tests: 21 tests passed"))
    #expect(lines.last == "kept: 10")
  }

  @Test(
    "A failure is printed with all its lines, and without the steps that went well", .needs("jq"),
    arguments: [
      ("scripts/test", "build", ["a.swift:3:9: error: cannot find 'b' in scope", "3 | let a = b"]),
      ("scripts/demo", "build", ["a.swift:3:9: error: cannot find 'b' in scope", "3 | let a = b"]),
      ("scripts/test", "format", ["a.swift:1:1: warning: [LineLength] line is too long"]),
      (
        "scripts/test ATests", "built-tests",
        ["✘ Test a() recorded an issue at a.swift:1:2: Issue recorded", "↳ its log:", "WARN b"]
      ),
      ("scripts/test ATests", "built-tests", ["*** Program crashed: Illegal instruction ***", "0 a() at a.swift:1"]),
    ])
  func failure(script: String, step: String, message: [String]) async throws {
    let lines = try await runScripts(
      "\(script) || echo \"status $?\"",
      swift: """
        [ "$1" = \(step) ] || exit 0
        printf '%s\\n' '[1/2] Compiling fine' 'remark: fine' '◇ Test case passing 1 argument a → "fine' 'fine" started.'
        printf '%s\\n' "\(message.joined(separator: "\" \""))" '✔ Test fine() passed after 1.0 seconds.'
        exit 1
        """)
    #expect(lines.contains(message), "\(lines)")
    #expect(lines.filter { $0.contains("fine") } == [])
    #expect(lines.last == "status 1")
  }

  @Test("Of a long failure, the beginning, the end and the errors between them are printed")
  func longFailure() async throws {
    let lines = try await run(
      """
      source "$lib/progress.sh"
      (seq 1000 && echo 'error: between' && seq 1001 2000) >log
      print_failures log
      """)
    #expect(lines.prefix(200) + lines.suffix(200) == ArraySlice((Array(1...200) + Array(1801...2000)).map { "\($0)" }))
    #expect(lines.dropFirst(200).dropLast(200) == ["[lines left out: 800]", "error: between", "[lines left out: 800]"])
  }

  @Test("An interrupted run prints the failures so far", .needs("setsid"))
  func interruption() async throws {
    let lines = try await runScripts(
      "setsid --wait scripts/test --only tests || echo \"status $?\"",
      swift: """
        [ "$1" = built-tests ] || exit 0
        echo '✘ Test a() recorded an issue'
        until grep -q recorded "$TMPDIR"/*/tests; do sleep 0.05; done
        kill -TERM 0
        """)
    #expect(lines.contains("✘ Test a() recorded an issue") && lines.last == "status 143", "\(lines)")
  }

  @Test(
    "While a command runs, its last step is printed",
    arguments: [
      (["[7/9] Compiling A", "remark: b"], "[7/9] Compiling A"),
      (
        [
          "◇ Test run started.", "◇ Test a() started.", "◇ Test b(_:) started.", "◇ Test c() started.",
          "◇ Test case passing 1 argument to b(_:) started.", "✔ Test a() passed after 0.1 seconds.",
          "✘ Test b(_:) with 2 test cases failed after 0.2 seconds with 1 issue.",
        ], "2 of 3 tests have ended, 1 failed; c() runs"
      ),
      (
        [
          "◇ Target ATests", "◇ Test run started.", "◇ Test a(_:) started.", "◇ Test b() started.",
          "◇ Test c() started.",
          "◇ Test d() started.", "◇ Test case passing 1 argument n → 1 to a(_:) started.",
          "◇ Test case passing 1 argument n → 2 to a(_:) started.",
        ], "ATests: 0 of 4 tests have ended, 0 failed; 2 cases began"
      ),
    ])
  func progress(output: [String], expected: String) async throws {
    let lines = try await run(
      """
      source "$lib/progress.sh"
      progress_interval=0.05
      work() {
        printf '%s\\n' '\(output.joined(separator: "' '"))'
        until grep -qF '\(expected)' shown; do sleep 0.05; done
        return 3
      }
      with_progress log work >shown || echo "status $?"
      tail -n 1 shown
      """)
    #expect(lines.count == 2 && lines[0] == "status 3" && lines[1].hasSuffix("  \(expected)"), "\(lines)")
  }
}
