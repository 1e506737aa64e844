import AgentConfiguration
import DkronAgent
import JoinDiscovery

@testable import dkron

/// The manual page `docs/dkron.1`, in the syntax of man(7).
enum ManualPage {
  static func text() throws -> String {
    let exitCodes = ExitCode.allCases.flatMap { code in
      code.meanings.map { item("\(code.rawValue)", paragraph($0.replacing(/\[(.*?)\]\(.*?\)/) { $0.output.1 })) }
    }
    let root = try CommandHelp.read(Dkron.self)
    let common = try CommandHelp.read(LocalAgentOptions.self).visibleArguments
    let commands = root.descendants().map { section(for: $0.command, at: $0.path, omitting: common) }
    let parts =
      [introduction, paragraph(root.discussion ?? ""), ".SH COMMANDS"] + commands
      + [".SH COMMON OPTIONS", paragraph(commonOptionsNote)] + common.map(item)
      + [files, ".SH EXIT STATUS"] + exitCodes + [examples]
    return parts.joined(separator: "\n") + "\n"
  }

  private static let introduction = #"""
    .\" Written by `scripts/generate-docs` from the declarations of the commands and settings.
    .TH DKRON 1
    .nh
    .ad l
    .SH NAME
    dkron \- join machines into a cluster
    .SH SYNOPSIS
    .B dkron agent
    .RI [ option ...]
    .br
    .B dkron
    .IR command " [" option "...] [" argument ...]
    .SH DESCRIPTION
    .B dkron
    finds the other nodes of a cluster by address, DNS name or cloud API.
    It joins them and stays in contact.
    .PP
    """#

  static let commonOptionsNote = """
    Commands that read the configuration have the option `--config`. Those that talk to the agent on this machine also \
    have `--data-dir`. All commands have `--help`.
    """

  private static let files = #"""
    .SH FILES
    .TP
    .I /etc/dkron/dkron.yml
    The configuration file.
    It has the same options as
    .BR "dkron agent" .
    .TP
    .I /var/lib/dkron
    The data directory of the systemd service.
    .TP
    .I /usr/share/dkron/dkron.schema.json
    A JSON schema with which editors check the configuration file.
    """#

  private static let examples = #"""
    .SH EXAMPLES
    Join a node that has a fixed address:
    .PP
    .EX
    dkron agent \-\-retry\-join 10.0.0.5
    .EE
    .PP
    Join all machines that have a tag:
    .PP
    .EX
    dkron agent \-\-retry\-join \(aqprovider=aws tag_key=dkron tag_value=server\(aq
    .EE
    .PP
    Check the configuration, start the service, and list the cluster:
    .PP
    .EX
    sudo dkron validate
    sudo systemctl enable \-\-now dkron
    sudo dkron members
    .EE
    .SH SEE ALSO
    .BR journalctl (1),
    .BR systemctl (1)
    """#

  private static func section(
    for command: CommandHelp, at path: String, omitting common: [CommandHelp.Argument]
  ) -> String {
    var parts = [".SS \(escaped(path))", paragraph(command.abstract ?? "")]
    if let discussion = command.discussion { parts += [".PP", paragraph(discussion)] }
    var title: String?
    // `doctor` has the options of the agent too, and says so.
    let arguments = command.visibleArguments.filter { $0.setting == nil || command.commandName == "agent" }
    for argument in arguments where !common.contains(argument) {
      if let section = argument.sectionTitle, section != title {
        parts += [".PP", ".I \(section):"]
        title = section
      }
      parts.append(item(argument))
    }
    return parts.joined(separator: "\n")
  }

  private static func item(_ argument: CommandHelp.Argument) -> String {
    let tag = argument.synopsis(flag: { "\\fB\(escaped($0))\\fP" }, value: { "\\fI\(escaped($0))\\fP" })
    let variable = argument.setting.map { "\n.TQ\n.B \($0.variable)" } ?? ""
    return item(tag + variable, paragraph(argument.summary))
  }

  private static func item(_ tag: String, _ text: String) -> String { ".TP\n\(tag)\n\(text)" }

  /// Returns a paragraph with each sentence on its own lines. Text in backticks becomes bold.
  private static func paragraph(_ text: String) -> String {
    text.replacing(". ", with: ".\n").split(separator: "\n").flatMap { sentence in
      escaped(String(sentence)).replacing(/`([^`]*)`/) { "\\fB\($0.output.1)\\fP" }.wrapped(to: 80)
    }.map { $0.hasPrefix(".") ? "\\&\($0)" : $0 }.joined(separator: "\n")
  }

  /// Returns the text with escapes for the characters that troff would interpret or replace.
  private static func escaped(_ text: String) -> String {
    let escapes: [Character: String] = ["\\": "\\e", "-": "\\-", "'": "\\(aq", "^": "\\(ha", "~": "\\(ti"]
    return text.map { escapes[$0] ?? "\($0)" }.joined()
  }
}
