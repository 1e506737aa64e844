import DkronAgent
import JoinDiscovery
import JoinTestKit

@testable import dkron

/// The page `docs/commands.md`, which lists all commands. It leaves the settings of the agent to `OptionsPage`.
enum CommandsPage {
  /// Command lines that the page shows in addition to those in the help.
  static let examples: [String] = [
    "dkron agent --retry-join 10.0.0.5",
    "dkron agent --retry-join 'provider=aws tag_key=dkron tag_value=server'",
    "dkron agent --config dkron.yml --print-config",
    "dkron doctor",
    "dkron doctor 10.0.0.5 --encrypt @file:/etc/dkron/new.key",
    "dkron discover 'provider=aws tag_key=dkron tag_value=server'",
    "dkron discover --probe --config dkron.yml",
    "dkron validate --strict --config dkron.yml",
    "dkron providers aws",
    "dkron join-status --json",
    "dkron monitor --log-level debug",
    "dkron health --data-dir /var/lib/dkron",
    "dkron reload",
    "dkron join 10.0.0.5 10.0.0.6",
    "dkron leave",
    "dkron force-leave --prune web-3 web-4",
    "dkron ok-to-stop --wait 5m",
    "dkron keys list",
    "dkron keys install @file:/etc/dkron/new.key",
    "dkron keys use @file:/etc/dkron/new.key",
    "dkron keys remove @file:/etc/dkron/old.key",
    "dkron keygen",
    "dkron version",
    "dkron help keys install",
  ]

  /// Returns the page with an overview, a section for each command, and the exit codes.
  static func text() throws -> String {
    let root = try CommandHelp.read(Dkron.self)
    let common = try CommandHelp.read(LocalAgentOptions.self).visibleArguments
    let overview = root.visibleSubcommands.map { command in
      "| [`\(command.commandName)`](#dkron-\(command.commandName)) | \(markdown(command.abstract ?? "")) |"
    }
    let blocks =
      [
        introduction, (["| command | purpose |", "|---|---|"] + overview).joined(separator: "\n"),
        "## Common options", ManualPage.commonOptionsNote.wrapped(to: 120).joined(separator: "\n"), table(of: common),
      ] + root.descendants().flatMap { section(for: $0.command, at: $0.path, omitting: common) }
    return (blocks + ["## Exit codes", exitCodes]).joined(separator: "\n\n") + "\n"
  }

  /// Returns text from the help as Markdown. Flags, quoted commands, references and variables become inline code.
  static func markdown(_ text: String) -> String {
    text.escapedForMarkdown.replacing(
      #/'(dkron [^']*)'|--format [a-z_]+|--[a-z-]+|@(?:env|file):[\w/]*|\$HOME[\w/.]*\w|DKRON_\w+/#
    ) { match in
      // A backslash is no escape in inline code.
      "`" + String(match.1 ?? match.0).replacing("\\", with: "") + "`"
    }
  }

  private static let introduction: String = """
    <!-- Written by `scripts/generate-docs` from the declarations in Sources/Agent/dkron/Commands. -->

    # Commands

    This page lists every command of `dkron`. In a terminal, `dkron help COMMAND` and `man dkron` describe them too.
    The settings of the agent are in [Options](options.md), and the [exit codes](#exit-codes) are at the end.
    On a machine that runs the Dkron scheduler, the command is `dkron-sidecar`.
    """

  private static var exitCodes: String {
    let rows = ExitCode.allCases.flatMap { code in code.meanings.map { "| \(code.rawValue) | \($0) |" } }
    return (["| code | meaning |", "|---|---|"] + rows).joined(separator: "\n")
  }

  /// Returns the paragraphs, tables and code blocks that describe a command.
  private static func section(
    for command: CommandHelp, at path: String, omitting common: [CommandHelp.Argument]
  ) -> [String] {
    let arguments = command.visibleArguments.filter { $0.setting == nil }
    let ownArguments = arguments.filter { !common.contains($0) && $0.abstract != nil }
    let (discussion, helpExample) = splitExample(from: command.discussion ?? "")
    let level = path.split(separator: " ").count
    var blocks = [
      "\(String(repeating: "#", count: level)) \(path)", paragraph(command.abstract ?? ""),
      "```text\n\(usage(of: command, at: path))\n```",
    ]
    // The exit codes get a paragraph of their own.
    blocks += discussion.replacing(" Exit code 0", with: "\nExit code 0").split(separator: "\n").map {
      paragraph(String($0))
    }
    if !ownArguments.isEmpty { blocks.append(table(of: ownArguments)) }
    let commonArguments = arguments.filter { common.contains($0) }
    var others = commonArguments.map { "[`--\($0.names?.first?.name ?? "")`](#common-options)" }
    if command.visibleArguments.contains(where: { $0.setting != nil }) {
      others.append("all [options of the agent](options.md)")
    }
    if !others.isEmpty {
      blocks.append("It \(ownArguments.isEmpty ? "" : "also ")accepts \(others.joined(separator: " and ")).")
    }
    let lines = [helpExample].compactMap(\.self) + examples.filter { "\($0) ".hasPrefix("\(path) ") }
    if !lines.isEmpty, command.visibleSubcommands.isEmpty {
      blocks += ["For example:", "```sh\n\(lines.joined(separator: "\n"))\n```"]
    }
    return blocks
  }

  /// Separates the command line at the end of a discussion, as in "For example: dkron members", from the text before.
  private static func splitExample(from discussion: String) -> (text: String, example: String?) {
    guard let match = discussion.firstMatch(of: /\s*For \w+: (dkron .*)$/) else { return (discussion, nil) }
    return (String(discussion[..<match.range.lowerBound]), String(match.1))
  }

  private static func usage(of command: CommandHelp, at path: String) -> String {
    var words = [path]
    if command.visibleArguments.contains(where: { !$0.isPositional }) { words.append("[OPTIONS]") }
    if !command.visibleSubcommands.isEmpty {
      words.append(command.visibleSubcommands.map(\.commandName).joined(separator: "|"))
    }
    for argument in command.visibleArguments where argument.isPositional {
      let synopsis = argument.synopsis(value: { $0.uppercased() })
      words.append(argument.isOptional ? "[\(synopsis)]" : synopsis)
    }
    return words.joined(separator: " ")
  }

  private static func table(of arguments: [CommandHelp.Argument]) -> String {
    let rows = (arguments.filter(\.isPositional) + arguments.filter { !$0.isPositional }).map { argument in
      // A bar ends a cell even in inline code.
      let synopsis = argument.synopsis(value: { $0.uppercased() }).replacing("|", with: "\\|")
      return "| `\(synopsis)` | \(markdown(argument.summary)) |"
    }
    return (["| argument | meaning |", "|---|---|"] + rows).joined(separator: "\n")
  }

  private static func paragraph(_ text: String) -> String {
    markdown(text).wrapped(to: 120).joined(separator: "\n")
  }
}
