import AgentAPI
import ArgumentParser
import JoinDiscovery
import JoinPrimitives
import LocalSystem

/// Finds unknown subcommands and misspelled flags of settings. ArgumentParser's errors are less helpful: they do
/// not suggest a subcommand, and name only the first flag.
enum ArgumentSpelling {
  /// Returns the error for these arguments; nil if there is none.
  static func failure(in arguments: [String]) -> CommandFailure? {
    var words = arguments.prefix { !$0.hasPrefix("-") }
    if words.first == "help" { words.removeFirst() }
    var (command, path) = (Dkron.self as any ParsableCommand.Type, ProgramName.current)
    while !command.configuration.subcommands.isEmpty, let word = words.popFirst(), word != "help" {
      let subcommands = command.configuration.subcommands
      guard let subcommand = subcommands.first(where: { $0._commandName == word }) else {
        let remedy =
          nearestSpelling(of: word, among: subcommands.map { $0._commandName }).map { "did you mean '\($0)'?" }
          ?? "'\(path) --help' lists all"
        return CommandFailure(.usage, "unknown subcommand '\(UntrustedText.excerpt(word, limit: 60))'; \(remedy)")
      }
      (command, path) = (subcommand, "\(path) \(word)")
    }
    guard GoFlagSyntax.acceptsSettings(arguments) else { return nil }
    let problems = GoFlagSyntax.misspellings(in: arguments)
    return problems.isEmpty ? nil : CommandFailure(.usage, problems: problems)
  }
}
