import AgentConfiguration
import ArgumentParser
import JoinPrimitives

/// Converts flags in Go syntax, such as `-retry-join x`, `--server=true` and `--retry-max -1`, for ArgumentParser.
enum GoFlagSyntax {
  /// A hidden option of `dkron agent` that replaces each flag of Dkron's scheduler, and reports a `--config` without
  /// effect. Its value is the name of the flag, or `NAME=VALUE` if the loader needs the value.
  static let unusedFlag = "unused-flag"

  /// Options of the subcommands that need a value, except those with the name of a setting.
  private static let commandOptions: Set<String> = ["config", "timeout", "bytes", "format", "status", "name", "wait"]
  /// Options of the subcommands that have no value.
  private static let commandSwitches: Set<String> = [
    "json", "probe", "debug", "print-config", "strict", "skip-references", "prune", "check", "force", "watch", "merge",
    "allow-partial", "help", "help-hidden", "version",
  ]

  private static let booleans = Set(Settings.all.filter { $0.isBoolean }.map(\.flag))
  private static let nonBooleans = Set(Settings.all.filter { !$0.isBoolean }.map(\.flag)).union(commandOptions)

  /// Returns whether the subcommand in the arguments has the flags of the agent.
  static func acceptsSettings(_ arguments: [String]) -> Bool {
    [AgentCommand.configuration, DoctorCommand.configuration].contains { $0.commandName == arguments.first }
  }

  /// Converts the arguments that follow the name of the program. Does not change those after `--`.
  static func normalize(_ arguments: [String]) -> [String] {
    let arguments = movingSubcommandToFront(arguments)
    var result: [String] = []
    var rest = arguments[...]
    let isAgent = acceptsSettings(arguments)
    var configFiles: [String] = []
    while let argument = rest.popFirst() {
      if argument == "--" { return result + unusedFlags(forConfigFiles: configFiles) + [argument] + rest }
      let parts = splitFlags(in: argument)
      if parts.count > 1 {
        rest = (parts + rest)[...]
        continue
      }
      guard let flag = Flag(argument) else {
        // ArgumentParser would read `-help-me` as several flags with one letter, such as `-h`.
        let isLongFlag = argument.count > 2 && argument.first == "-" && argument.dropFirst().first?.isLetter == true
        result.append(isLongFlag ? "-\(argument)" : argument)
        continue
      }
      if SchedulerSettings.all.contains(flag.name) {
        guard isAgent else {
          result.append(argument)
          continue
        }
        let given =
          SchedulerSettings.nonBooleans.contains(flag.name)
          ? withValue(flag, from: &rest) : withBoolean(flag, from: &rest)
        let keepsValue = flag.name == SchedulerSettings.server && given != flag.with("true")
        let text = keepsValue ? String(given.joined(separator: "=").dropFirst(2)) : flag.name
        result.append("--\(unusedFlag)=\(text)")
      } else if nonBooleans.contains(flag.name) {
        let path = flag.value ?? rest.first
        if isAgent, flag.name == "config", let path { configFiles.append(path) }
        result += withValue(flag, from: &rest)
      } else if booleans.contains(flag.name) {
        result += withBoolean(flag, from: &rest)
      } else {
        result += commandSwitch(flag)
      }
    }
    return result + unusedFlags(forConfigFiles: configFiles)
  }

  /// Returns the hidden option for each value of `--config` that names no file, or that the last one overrides.
  private static func unusedFlags(forConfigFiles paths: [String]) -> [String] {
    paths.filter { $0 != paths.last || QuotedText.string(in: $0) == nil }.map { "--\(unusedFlag)=config=\($0)" }
  }

  /// Splits an argument that contains several flags, as with `ExecStart=dkron agent ${OPTIONS}` in a systemd unit. Also
  /// splits at unknown flags with two dashes, so that ArgumentParser reports them.
  private static func splitFlags(in argument: String) -> [String] {
    guard argument.hasPrefix("-") else { return [argument] }
    var parts: [String] = []
    for word in argument.splitOutsideQuotes(where: \.isWhitespace).map(String.init) where !word.isEmpty {
      if parts.isEmpty || word.hasPrefix("--") || Flag(word) != nil {
        parts.append(word)
      } else {
        parts[parts.count - 1] += " \(word)"
      }
    }
    return parts
  }

  /// Moves `--config FILE` after the subcommand. Dkron accepts it in both places.
  private static func movingSubcommandToFront(_ arguments: [String]) -> [String] {
    var rest = arguments[...]
    guard let flag = rest.popFirst().flatMap(Flag.init), flag.name == "config" else { return arguments }
    let option = withValue(flag, from: &rest)
    guard let subcommand = rest.popFirst() else { return arguments }
    return [subcommand] + option + rest
  }

  /// Returns an error for each misspelled flag of `dkron agent`, and for each flag that now has another name.
  static func misspellings(in arguments: [String]) -> [String] {
    arguments.prefix { $0 != "--" }.filter { $0.hasPrefix("-") }.compactMap { argument in
      let name = String(argument.drop { $0 == "-" }.prefix { $0 != "=" })
      let isKnown =
        nonBooleans.contains(name) || booleans.contains(name)
        || ["help", "help-hidden", "json", unusedFlag].contains(name)
      guard !isKnown, let setting = Settings.suggestion(for: name).flatMap(Settings.named) else { return nil }
      return "unknown flag --\(name.escapingControls); did you mean --\(setting.flag)?"
    }
  }

  /// Returns a flag with its value, which may be the next argument. If the next argument is a flag itself, the value is
  /// missing, and ArgumentParser reports that.
  private static func withValue(_ flag: Flag, from rest: inout ArraySlice<String>) -> [String] {
    if let value = flag.value { return flag.with(value) }
    guard let next = rest.first, next != "--", Flag(next) == nil else { return ["--\(flag.name)"] }
    rest.removeFirst()
    // ArgumentParser would read a value such as `-1` as a flag.
    return next.hasPrefix("-") && next != "-" ? ["--\(flag.name)=\(next)"] : ["--\(flag.name)", next]
  }

  /// Returns a Boolean flag with its value, which may be the next argument. Without a value, it is true.
  private static func withBoolean(_ flag: Flag, from rest: inout ArraySlice<String>) -> [String] {
    if let value = flag.value { return flag.with(value) }
    return flag.with(rest.first == "true" || rest.first == "false" ? rest.removeFirst() : "true")
  }

  /// Returns an option that has no value in ArgumentParser: `--json=true` becomes `--json`, and `--json=false` is
  /// removed.
  private static func commandSwitch(_ flag: Flag) -> [String] {
    switch flag.value {
    case nil, "true": ["--\(flag.name)"]
    case "false": []
    case let value?: ["--\(flag.name)=\(value)"]
    }
  }

  /// A known flag with one or two dashes.
  ///
  /// The same argument may contain its value after `=` or a space, and may have quotes around it. Both are common in
  /// the `args` of containers.
  private struct Flag {
    let name: String
    let value: String?

    init?(_ argument: String) {
      let isQuoted = argument.hasPrefix("\"-") && argument.hasSuffix("\"")
      let argument = isQuoted ? String(argument.dropFirst().dropLast()) : argument
      guard argument.hasPrefix("-") else { return nil }
      let parts = argument.drop { $0 == "-" }.split(maxSplits: 1, omittingEmptySubsequences: false) {
        $0 == "=" || $0.isWhitespace
      }
      guard argument.prefix(3) != "---", let name = parts.first.map(String.init), Self.isKnown(name) else { return nil }
      self.name = name
      value = parts.count == 2 ? String(parts[1]) : nil
    }

    /// Returns the flag with a value. After `=`, ArgumentParser does not accept an empty value.
    func with(_ value: String) -> [String] { value.isEmpty ? ["--\(name)", ""] : ["--\(name)=\(value)"] }

    private static func isKnown(_ name: String) -> Bool {
      [nonBooleans, booleans, commandSwitches, SchedulerSettings.all].contains { $0.contains(name) }
    }
  }
}
