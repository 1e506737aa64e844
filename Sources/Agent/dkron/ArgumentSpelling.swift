import ArgumentParser
import DkronAgent
import JoinDiscovery
import JoinPrimitives

/// Finds unknown subcommands and misspelled flags of settings. ArgumentParser's errors are less helpful: they do
/// not suggest a subcommand, and name only the first flag.
enum ArgumentSpelling {
  /// Commands that people know from other programs, and ours for the same purpose.
  private static let otherCommands: [String: String] = [
    "info": "join-status", "keyring": "keys", "logs": "monitor", "reachability": "doctor", "run": "agent",
    "start": "agent", "status": "join-status",
  ]
  /// Flags of Serf, Consul and kubectl, and ours for the same purpose.
  private static let otherFlags: [String: String] = [
    "-c": "--config", "--config-dir": "--config", "--config-file": "--config", "--format": "--json",
    "--log-json": "--log-format", "--node-meta": "--tag", "-o": "--json", "--output": "--json",
  ]

  /// Returns the error for these arguments; nil if there is none.
  static func failure(in arguments: [String]) -> CommandFailure? {
    var words = arguments.prefix { !$0.hasPrefix("-") }
    if words.first == "help" { words.removeFirst() }
    var (command, path) = (Dkron.self as any ParsableCommand.Type, ProgramName.current)
    while !command.configuration.subcommands.isEmpty, let word = words.popFirst(), word != "help" {
      let subcommands = command.configuration.subcommands
      guard let subcommand = subcommands.first(where: { $0._commandName == word }) else {
        let names: [String] = subcommands.map { $0._commandName }
        let meant: String? = names.first { $0 == otherCommands[word] } ?? nearestSpelling(of: word, among: names)
        let remedy: String = meant.map { "did you mean '\($0)'?" } ?? "'\(path) --help' lists all"
        let shown = UntrustedText.excerpt(Secret.withoutGossipKeys(word), limit: 60)
        return CommandFailure(.usage, "unknown subcommand '\(shown)'; \(remedy)")
      }
      (command, path) = (subcommand, "\(path) \(word)")
    }
    var problems: [String] = arguments.prefix { $0 != "--" }.compactMap { pointer(for: $0, of: command) }
    if GoFlagSyntax.acceptsSettings(arguments) { problems += GoFlagSyntax.misspellings(in: arguments) }
    return problems.isEmpty ? nil : CommandFailure(.usage, problems: problems)
  }

  /// Returns a message of ArgumentParser without gossip keys, since it quotes the arguments that it does not expect.
  ///
  /// Also removes its suggestion, unless that resembles the unknown flag. ArgumentParser allows three edits in a word
  /// of any length, and so would suggest `--tag` for `--wan`.
  static func corrected(_ message: String) -> String {
    Secret.withoutGossipKeys(message).replacing(/(Unknown option '-+([^']*)')\. Did you mean '-+([^']*)'\?/) { match in
      let (typed, suggested) = (String(match.2), String(match.3))
      let isSimilar = suggested.hasPrefix(typed) || nearestSpelling(of: typed, among: [suggested]) != nil
      return isSimilar ? match.0 : match.1
    }
  }

  /// Returns the error for a flag of another program; nil for any other argument, and if the command lacks our flag.
  private static func pointer(for argument: String, of command: any ParsableCommand.Type) -> String? {
    let flag = String(argument.prefix { $0 != "=" && !$0.isWhitespace })
    let subcommands = command.configuration.subcommands
    // Serf and Consul have flags for the actions, as in `serf keys -list`.
    if command == Keys.self, subcommands.contains(where: { flag == "--\($0._commandName)" }) {
      return "unknown flag \(flag); did you mean '\(ProgramName.current) keys \(flag.dropFirst(2))'?"
    }
    guard let own = otherFlags[flag] else { return nil }
    // `--config` may also stand before a subcommand.
    let help = subcommands.isEmpty ? command.helpMessage() : "  --config "
    guard help.contains("  \(own) "), !help.contains("  \(flag) ") else { return nil }
    let isFolder = flag == "--config-dir"
    return "unknown flag \(flag); "
      + (isFolder ? "this program reads one file, not a folder; name it with --config" : "did you mean \(own)?")
  }
}
