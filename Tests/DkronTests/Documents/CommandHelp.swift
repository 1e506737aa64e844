import AgentConfiguration
import ArgumentParser
import FoundationEssentials

/// ArgumentParser's description of a command.
struct CommandHelp: Decodable {
  let commandName: String
  let abstract: String?
  let discussion: String?
  let shouldDisplay: Bool
  private let arguments: [Argument]?
  private let subcommands: [CommandHelp]?

  struct Argument: Decodable, Equatable {
    struct Name: Decodable, Equatable {
      let name: String
    }

    let kind: String
    /// The names of the flag, without dashes; nil for a positional argument.
    let names: [Name]?
    let valueName: String?
    let abstract: String?
    let sectionTitle: String?
    let shouldDisplay: Bool
    let isRepeating: Bool
    let isOptional: Bool
    let defaultValue: String?

    var isPositional: Bool { kind == "positional" }

    /// The text of the help, with the default value.
    var summary: String {
      [abstract, defaultValue.map { "Default: \($0)." }].compactMap(\.self).joined(separator: " ")
    }

    /// The setting that belongs to a flag of `dkron agent`; nil for other flags. Only those of settings are in titled
    /// sections.
    var setting: AnySetting? { sectionTitle == nil ? nil : names?.first.flatMap { Settings.named($0.name) } }

    /// Returns the argument as it is typed, such as `--timeout duration`. The closures add the markup.
    func synopsis(flag: (String) -> String = { $0 }, value: (String) -> String) -> String {
      let flags = (names ?? []).map { flag("--\($0.name)") }.joined(separator: ", ")
      let placeholder = value(valueName ?? "")
      if isPositional { return placeholder + (isRepeating ? "..." : "") }
      return kind == "flag" ? flags : "\(flags) \(placeholder)"
    }
  }

  /// The arguments that the help lists, except `--help` and `--version`.
  var visibleArguments: [Argument] {
    (arguments ?? []).filter { $0.shouldDisplay && !["help", "version"].contains($0.valueName) }
  }

  /// The names of the flags that this command or a subcommand accepts, but leaves out of its help and completions.
  var hiddenFlags: Set<String> {
    let own = (arguments ?? []).filter { !$0.shouldDisplay }.flatMap { $0.names ?? [] }.map(\.name)
    return Set(own).union((subcommands ?? []).flatMap(\.hiddenFlags))
  }

  /// The subcommands that the help lists.
  var visibleSubcommands: [CommandHelp] { (subcommands ?? []).filter(\.shouldDisplay) }

  /// Returns the visible subcommands at all levels, in the order of the help, with paths such as `dkron keys list`.
  func descendants(below parent: String = "dkron") -> [(path: String, command: CommandHelp)] {
    visibleSubcommands.flatMap { command in
      let path = "\(parent) \(command.commandName)"
      return [(path, command)] + command.descendants(below: path)
    }
  }

  /// Returns the description of a command or of a group of options.
  static func read(_ type: any ParsableArguments.Type) throws -> CommandHelp {
    struct Dump: Decodable { let command: CommandHelp }
    return try JSONDecoder().decode(Dump.self, from: Data(type._dumpHelp().utf8)).command
  }
}
