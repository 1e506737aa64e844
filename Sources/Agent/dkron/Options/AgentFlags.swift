import AgentConfiguration
import ArgumentParser
import JoinPrimitives

/// The flags of `dkron agent` for its settings.
///
/// All values are strings. `ConfigurationLoader` parses them, so that errors look the same for flags, variables and
/// files.
struct AgentFlags: ParsableArguments {
  @OptionGroup(title: "Joining") var join: SettingFlags<JoinSection>
  @OptionGroup(title: "This node") var node: SettingFlags<NodeSection>
  @OptionGroup(title: "Membership") var membership: SettingFlags<MembershipSection>
  @OptionGroup(title: "Logs, files and metrics") var output: SettingFlags<OutputSection>
  /// The names of all given flags that belong to Dkron's scheduler. `GoFlagSyntax` replaces them with this option.
  @Option(name: .customLong(GoFlagSyntax.unusedFlag), parsing: .singleValue, help: .private) var unused: [String] = []

  /// The values of all given flags.
  var values: [FlagValue] {
    let unused = unused.map { text in
      let parts = text.split(separator: "=", maxSplits: 1, omittingEmptySubsequences: false).map(String.init)
      return FlagValue(parts[0], Array(parts.dropFirst()))
    }
    return join.values + node.values + membership.values + output.values + unused
  }
}

/// The flags for the settings in one section of the help.
///
/// ArgumentParser finds options through a mirror of the type, and passes their values to `init(from:)`. The compiler
/// generates both for `@Option` properties. This type creates them from `Settings`, so that each setting has a flag.
struct SettingFlags<Section: HelpSection>: ParsableArguments, CustomReflectable {
  private(set) var values: [FlagValue] = []

  init() {}

  init(from decoder: any Decoder) throws {
    let options = try decoder.container(keyedBy: StringKey.self)
    for setting in Settings.all(in: Section.self) {
      let key = StringKey(stringValue: setting.key)
      let texts =
        setting.isRepeatable
        ? try options.decode(Option<[String]>.self, forKey: key).wrappedValue
        : try options.decode(Option<String?>.self, forKey: key).wrappedValue.map { [$0] } ?? []
      if !texts.isEmpty { values.append(FlagValue(setting.key, texts)) }
    }
  }

  var customMirror: Mirror {
    let options = Settings.all(in: Section.self).map { setting -> Mirror.Child in
      let name: NameSpecification = .customLong(setting.flag)
      let help = ArgumentHelp(setting)
      // A Boolean flag needs a value here, and `GoFlagSyntax` adds `=true` if it is missing. ArgumentParser supports
      // optional values, but loses a value after `=` if another flag follows.
      let option: Any =
        setting.isRepeatable
        ? Option<[String]>(
          wrappedValue: [], name: name, parsing: .singleValue, help: help, completion: .values(of: setting))
        : Option<String?>(name: name, help: help, completion: .values(of: setting))
      return (label: setting.key, value: option)
    }
    return Mirror(self, children: options)
  }
}
