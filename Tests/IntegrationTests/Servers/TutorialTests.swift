import Foundation
import JoinTestKit
import Testing

@testable import ProgramTestKit

/// A command of the tutorial, and the output that the page shows for it.
private struct Step {
  let command: String
  let output: String

  /// Returns the steps in all `console` blocks. A command goes on after a backslash, and to the end of a here-document.
  static func all(in page: String) -> [Step] {
    page.matches(of: /(?s)```console\n(.*?)```/).flatMap { block in
      block.1.matches(of: /\$ (.*<<'END'\n(?:.*\n)*?END\n|(?:.*\\\n)*.*\n)((?:(?!\$ ).*\n)*)/).map {
        Step(command: String($0.1), output: String($0.2))
      }
    }
  }

  /// Whether the command only looks at something, so that a reader may repeat it.
  var isRepeatable: Bool {
    command.starts(with: /grep |curl |serf members\b|dkron (members|join-status|doctor|discover)\b/)
  }

  /// Returns whether a text is the shown output, in which `…` stands for a part of a line, or alone for whole lines.
  func shows(_ text: String) throws -> Bool {
    // The terminal of this test also prints an exit code other than 0.
    let screen = output.contains("1 problem found") ? output + "exit code 1\n" : output
    let pattern = screen.split(separator: "\n", omittingEmptySubsequences: false).map { line in
      line == "…" ? "(?s:.*)" : NSRegularExpression.escapedPattern(for: String(line)).replacing("…", with: ".*")
    }
    return try text.wholeMatch(of: Regex(pattern.joined(separator: "\n"))) != nil
  }
}

/// A Bash that runs each command that is written into its folder, so that variables and jobs stay as in a terminal.
/// It runs on a simulated host, whose mounts are its own, and hides this machine's configuration there.
private struct Terminal {
  static let script = """
    [ ! -d /etc/dkron ] || mount -t tmpfs none /etc/dkron
    cd "$TMPDIR"
    while :; do
      until [ -e "$TMPDIR/typed" ]; do sleep 0.05; done
      source "$TMPDIR/typed" >>"$TMPDIR/screen" 2>&1 || echo "exit code $?" >>"$TMPDIR/screen"
      rm "$TMPDIR/typed"
    done
    """

  let folder: String

  /// What the last command has printed so far, and any job since then.
  var screen: String {
    get throws { try String(contentsOfFile: "\(folder)/screen", encoding: .utf8) }
  }

  func type(_ command: String) async throws {
    try "".write(toFile: "\(folder)/screen", atomically: false, encoding: .utf8)
    try command.write(toFile: "\(folder)/typed", atomically: true, encoding: .utf8)
    try await eventually("the end of \(command)", within: Program.convergence) {
      !FileManager.default.fileExists(atPath: "\(folder)/typed")
    }
  }

  func follow(_ step: Step) async throws {
    try await type(step.command)
    let purpose = "this output of \(step.command)\(step.output)"
    try await eventually(purpose, within: Program.convergence, seen: { (try? screen) ?? "" }) {
      if try step.shows(screen) { return true }
      if step.isRepeatable { try await type(step.command) }
      return false
    }
  }
}

@Suite("The tutorial", .realTime, .needsNetworkNamespaces, .needs("curl", "serf", Moto.python))
struct TutorialTests {
  @Test("Each command prints what the page shows")
  func steps() async throws {
    let page = try String(contentsOf: BuiltTool.root.appending(path: "docs/tutorial.md"), encoding: .utf8)
    let steps = Step.all(in: page)
    #expect(!steps.isEmpty)
    #expect(steps.count == page.split(separator: "\n").count { $0.hasPrefix("$ ") })

    try await withTemporaryFolder { clone in
      let files = FileManager.default
      try files.createDirectory(atPath: "\(clone)/.build/debug", withIntermediateDirectories: true)
      try files.createSymbolicLink(atPath: "\(clone)/.build/debug/dkron", withDestinationPath: Program.binary())
      for name in ["scripts", ".build-tools"] {
        try files.createSymbolicLink(atPath: "\(clone)/\(name)", withDestinationPath: "\(BuiltTool.root.path)/\(name)")
      }
      try await NetworkNamespaces.with("laptop") { network in
        let variables = ["HOME": clone, "TMPDIR": clone]
        try await withProcess("bash", ["-c", Terminal.script], on: network["laptop"], environment: variables) { _ in
          for step in steps { try await Terminal(folder: clone).follow(step) }
        }
      }
    }
  }
}
