package import JoinDiscovery
package import JoinPrimitives

/// The values of all settings, with their origins.
package struct AgentConfiguration: Sendable {
  /// The path of the configuration file; nil if there is none.
  package let file: String?
  /// Keys in the file that have no effect, because a variable or a flag sets them too.
  package let overriddenKeys: [String]
  /// Warnings for the operator, without secrets.
  package internal(set) var explainedWarnings: [Explanation] = []
  /// What shows that a gossip key was meant, if a member's settings have none. It does not start then.
  package internal(set) var signsOfKey: [ConfigurationProblem] = []
  /// What shows that entries were meant, if the settings have none. The agent does not start then.
  package internal(set) var signsOfEntries: [ConfigurationProblem] = []
  /// Whether the setting `server` of Dkron's scheduler is true.
  package internal(set) var isForDkronServer = false
  /// The flags and the value of `--config` from which it was loaded.
  package internal(set) var arguments: (flags: [FlagValue], configFile: String?) = ([], nil)
  /// The file of the Dkron beside a sidecar; nil if there is none.
  package internal(set) var dkronFile: FollowedFile?
  /// The values by key, except invalid ones.
  private(set) var values: [String: SettingValue]

  /// The value of a setting; `defaultValue` if it is invalid.
  package subscript<Value>(_ setting: Setting<Value>) -> Value {
    assert(Settings.named(setting.key) != nil, "\(setting.key) is missing in Settings.all")
    guard let value = values[setting.key]?.value else { return setting.defaultValue }
    return value as? Value ?? setting.defaultValue
  }

  /// The warnings as lines, without control characters.
  package var warnings: [String] { explainedWarnings.map(\.description.escapingControls) }

  /// The entries of `retry-join`; if there are none, those of `join`.
  package var entries: [ConfiguredEntry] {
    let entries = self[Settings.retryJoin]
    return entries.isEmpty ? self[Settings.joinOnce] : entries
  }

  /// Whether the agent joins another program that is built on memberlist.
  package var isSidecar: Bool { self[Settings.membership] == .sidecar }

  /// The tags that the agent sets. A sidecar sets none, even if it shares a file with Dkron.
  package var tags: [String: String] { isSidecar ? [:] : self[Settings.tags] }

  /// Returns the place where the value for a key is given.
  package func origin(of key: String) -> SettingOrigin { values[key]?.origin ?? .default }

  /// Returns a copy with other values for some keys.
  func replacing(_ new: [String: SettingValue]) -> AgentConfiguration {
    var result = self
    result.values.merge(new) { $1 }
    return result
  }

  /// Returns the warning about secrets on the command line. `places` are flags and options of entries.
  package static func warning(aboutExposedSecrets places: [String]) -> Explanation {
    Explanation(
      "\(places.joined(separator: ", ")): every user of this machine can read secrets on the command line",
      remedy: "use @file:/path or @env:NAME instead")
  }
}

/// An entry of `retry-join` or `join`, with its origin.
package struct ConfiguredEntry: Sendable, Equatable {
  /// The entry.
  package let entry: JoinEntry
  /// The place where the entry is given.
  package let origin: SettingOrigin

  /// Creates an entry.
  init(_ entry: JoinEntry, at origin: SettingOrigin) {
    self.entry = entry
    self.origin = origin
  }

  /// Ignores the origins, because an entry that has only moved to another line is not a change.
  package static func == (left: Self, right: Self) -> Bool { left.entry == right.entry }
}

// MARK: - Reloading

extension AgentConfiguration {
  /// Returns the new configuration, but with the current values of all settings that need a restart.
  ///
  /// - Parameter inEffect: the keys of settings whose new value is already in use, and so needs no restart.
  package func reloading(_ new: AgentConfiguration, inEffect: Set<String> = []) -> AgentConfiguration {
    var result = new
    for setting in Settings.all where !setting.isReloadable && !inEffect.contains(setting.key) {
      result.values[setting.key] = values[setting.key]
    }
    if new.dkronFile?.path != dkronFile?.path { result.dkronFile = dkronFile }
    return result
  }

  /// Returns the settings that have other values in a new configuration.
  package func changes(to new: AgentConfiguration, inEffect: Set<String> = []) -> [SettingChange] {
    Settings.all.compactMap { setting in
      guard let old = values[setting.key], let new = new.values[setting.key], old.differs(from: new) else { return nil }
      let needsRestart: Bool = !setting.isReloadable && !inEffect.contains(setting.key)
      return SettingChange(key: setting.key, needsRestart: needsRestart, old: old.redacted, new: new.redacted)
    }
  }
}

/// A setting whose value has changed.
package struct SettingChange: Sendable, CustomStringConvertible {
  /// The key of the setting.
  package let key: String
  /// Whether the new value has no effect before a restart.
  package let needsRestart: Bool
  let old: RedactedValue
  let new: RedactedValue

  /// The key. The old and the new value follow, unless they are lists or mappings, or look the same without secrets.
  package var description: String {
    guard case .string(let old) = old, case .string(let new) = new, old != new else { return key }
    return "\(key) (\(old ?? "not set") → \(new ?? "not set"))".escapingControls
  }
}

// MARK: - Values

/// The value of a setting of any type, with its origin.
struct SettingValue: Sendable {
  let value: any Equatable & Sendable
  let redacted: RedactedValue
  let origin: SettingOrigin

  /// Returns whether the value has changed. Another reference to the same secret is a change too.
  func differs(from other: SettingValue) -> Bool {
    func isEqual<Value: Equatable>(_ value: Value) -> Bool { value == other.value as? Value }
    return redacted != other.redacted || !isEqual(value)
  }
}

/// The value of a setting as logs and `--print-config` show it, without secrets.
enum RedactedValue: Sendable, Equatable {
  /// A single value; nil if it is not set.
  case string(String?)
  case list([String])
  case mapping([String: String])
}
