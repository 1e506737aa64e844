import AgentConfiguration
import ArgumentParser
import JoinPrimitives

/// A command with the flags of `dkron agent` for its settings.
///
/// All values are strings. `ConfigurationLoader` parses them, so that errors look the same for flags, variables and
/// files. Each command declares the sections itself, because every further level of option groups makes ArgumentParser
/// four times slower in a debug build.
protocol AgentFlags {
  var join: SettingFlags<JoinSection> { get }
  var node: SettingFlags<NodeSection> { get }
  var membership: SettingFlags<MembershipSection> { get }
  var output: SettingFlags<OutputSection> { get }
  /// The names of all given flags that belong to Dkron's scheduler. `GoFlagSyntax` replaces them with this option.
  var unused: [String] { get }
}

extension AgentFlags {
  /// The values of all given flags.
  var flagValues: [FlagValue] {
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
    let options = Settings.all(in: Section.self).compactMap { setting -> Mirror.Child? in
      settingOptions[setting.key].map { (label: setting.key, value: $0) }
    }
    return Mirror(self, children: options)
  }
}

/// The option of each setting, by its key. ArgumentParser asks for the mirror many times.
private let settingOptions: [String: any Sendable] = Dictionary(
  uniqueKeysWithValues: Settings.all.map { setting -> (String, any Sendable) in
    let name: NameSpecification = .customLong(setting.flag)
    let help = ArgumentHelp(setting)
    // A Boolean flag needs a value here, and `GoFlagSyntax` adds `=true` if it is missing. ArgumentParser supports
    // optional values, but loses a value after `=` if another flag follows.
    let option: any Sendable =
      setting.isRepeatable
      ? Option<[String]>(
        wrappedValue: [], name: name, parsing: .singleValue, help: help, completion: .values(of: setting))
      : Option<String?>(name: name, help: help, completion: .values(of: setting))
    return (setting.key, option)
  })
