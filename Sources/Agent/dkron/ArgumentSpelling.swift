import AgentAPI
import ArgumentParser
import JoinDiscovery
import JoinPrimitives
import LocalSystem

/// Finds unknown subcommands and misspelled flags of settings. ArgumentParser's errors are less helpful: they do
/// not suggest a subcommand, and name only the first flag.
enum ArgumentSpelling {
  /// Commands that people know from other programs, and ours for the same purpose.
  private static let otherCommands: [String: String] = ["status": "join-status"]
  /// Flags of Serf and Consul, and what to use instead.
  private static let otherFlags: [String: String] = [
    "config-file": "did you mean --config?",
    "config-dir": "this program reads one file, not a folder; name it with --config",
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

  /// Returns the error for a flag of another program; nil for any other argument, and if the command has no `--config`.
  private static func pointer(for argument: String, of command: any ParsableCommand.Type) -> String? {
    guard argument.hasPrefix("--") else { return nil }
    let name = String(argument.dropFirst(2).prefix { $0 != "=" && !$0.isWhitespace })
    guard let remedy = otherFlags[name] else { return nil }
    // `--config` may also stand before a subcommand.
    let hasConfig = !command.configuration.subcommands.isEmpty || command.helpMessage().contains("--config ")
    return hasConfig ? "unknown flag --\(name); \(remedy)" : nil
  }
}
