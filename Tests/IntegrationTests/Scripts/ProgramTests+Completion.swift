import Foundation
import JoinTestKit
import Testing

@testable import ProgramTestKit

extension ProgramTests {
  @Suite("Shell completion")
  struct Completion {
    @Test("The script for each shell contains commands, flags and values", arguments: ["bash", "zsh", "fish"])
    func script(_ shell: String) async throws {
      try await Program.with { program in
        let result = try await program.run("completion", shell)
        #expect(result.status == .code(0))
        for word in ["join-status", "retry-join", "standalone"] { #expect(result.output.contains(word)) }
      }
    }

    /// The start of a command line, and how the shell completes its last word.
    static let lines = [
      ("dkron ag", "agent"), ("dkron agent --retry-exh", "--retry-exhausted"),
      ("dkron agent --retry-exhausted st", "standalone"), ("dkron providers aw", "aws"),
    ]

    /// Loads the completion script in a shell, runs some commands there and returns the lines of their output.
    private func run(_ shell: String, _ commands: [String]) async throws -> [String] {
      try await Program.with { program in
        let script = try program.write(try await program.run("completion", shell).output, to: "completion")
        let result = try await withProcess(
          shell, ["-c", "source \(script)\n\(commands.joined(separator: "\n"))"],
          environment: ["HOME": program.folder]
        ) { try await $0.result() }
        #expect(result.errors.isEmpty)
        return result.output.split(separator: "\n").map(String.init)
      }
    }

    @Test("bash completes commands, flags and values")
    func bash() async throws {
      let commands = Self.lines.map { line, _ in
        """
        COMP_LINE='\(line)' COMP_POINT=\(line.count) COMP_WORDS=(\(line)) COMP_CWORD=$((${#COMP_WORDS[@]} - 1))
        COMPREPLY=(); _dkron dkron "${COMP_WORDS[COMP_CWORD]}" "${COMP_WORDS[COMP_CWORD - 1]}"; echo "${COMPREPLY[*]}"
        """
      }
      #expect(try await run("bash", commands) == Self.lines.map(\.1))
    }

    @Test("fish completes commands, flags and values", .needs("fish"))
    func fish() async throws {
      // fish adds a tab and a description to each value.
      let completions = try await run("fish", Self.lines.map { line, _ in "complete -C'\(line)'" })
      #expect(completions.map { String($0.prefix { $0 != "\t" }) } == Self.lines.map(\.1))
    }

    /// The commands that start each shell without the user's settings, and that load the script there.
    static let interactiveShells = [
      ("bash", "bash --norc --noprofile", "source"),
      ("zsh", "zsh -f", "autoload -U compinit; compinit -u -D; source"),
      ("fish", "fish --no-config", "source"),
    ]

    /// Types a line in a terminal and returns the terminal's output. A tab completes the word before it.
    private func type(_ line: String, in program: Program, shell: (String, String, String)) async throws -> String {
      let script = try program.write(try await program.run("completion", shell.0).output, to: "completion")
      let input = try program.write("\(shell.2) \(script)\n\(line)\nexit\n", to: "input")
      // `script` runs a command in a pseudo-terminal.
      return try await withProcess(
        "sh", ["-c", "exec script -qec '\(shell.1) -i' /dev/null < \(input)"],
        environment: ["HOME": program.folder, "TERM": "dumb"]
      ) { try await $0.result().output }
    }

    @Test(
      "A shell completes the options of a query in open quotes", .needs("fish", "script", "zsh"),
      arguments: interactiveShells)
    func query(_ shell: (String, String, String)) async throws {
      try await Program.with { program in
        let line = "\(try Program.binary()) validate 'provider=aws tag_k\tx tag_v\ty'"
        let output = try await type(line, in: program, shell: shell)
        #expect(output.contains("valid: provider=aws tag_key=x tag_value=y"), "\(output)")
      }
    }

    @Test("bash completes the name of a member that has left", .needs("script"))
    func memberName() async throws {
      try await Program.with { program in
        let seed = "\(ownAddress):\(try FreePort.find())"
        let flags = ["--membership", "gossip", "--profile", "local", "--bind-addr"]
        try await program.withAgent(flags + [seed]) { agent in
          try await agent.waitForLine(containing: "gossip started")
          let otherFlags = [
            "\(ownAddress):\(try FreePort.find())", "--node-name", "other", "--data-dir", "other", "--retry-join", seed,
          ]
          try await program.withAgent(flags + otherFlags) { other in
            try await other.expectFirstAttempt(joins: "me")
            try await other.stop()
          }
          try await agent.waitForLine(containing: "member left name=other")
          let line = "\(try Program.binary()) force-leave --prune --data-dir \(program.folder)/data \t"
          let output = try await type(line, in: program, shell: ("bash", "bash --norc --noprofile", "source"))
          #expect(output.contains("other is removed."), "\(output)")
          try await agent.stop()
        }
      }
    }
  }
}
