/// The declaration of a setting without the type of its value, for help, completion and the loader.
package struct AnySetting: Sendable {
  /// The key in a file, for example `retry-join`.
  package let key: String
  /// The name of the flag, without the leading dashes. It is the same as the key, except for `tags`.
  package var flag: String
  /// Other valid keys.
  package internal(set) var aliases: [String] = []
  /// Names in early versions of Dkron or in other programs. They are invalid; a message suggests the current name.
  var formerNames: [String] = []
  /// A few sentences for the help.
  package let summary: String
  /// The default as a user would write it; nil if there is no fixed one.
  package let defaultText: String?
  /// The kind of value.
  package let kind: ValueKind
  /// Other words for the values of a choice, such as `warning` for `warn`.
  var valueAliases: [String] = []
  /// Whether a reload applies a new value. Otherwise, it needs a restart.
  package internal(set) var isReloadable = false
  /// The values of `membership` with which the setting has an effect.
  var memberships = Set(MembershipChoice.allCases)
  /// The meaning of an empty string.
  var emptyValue = EmptyValue.unset
  /// Reads a value, or returns the default for nil.
  let evaluate: @Sendable (ConfigNode?, inout ConfigurationContext) throws(ValueError) -> SettingValue

  /// The name of the environment variable, for example `DKRON_RETRY_JOIN`.
  package var variable: String { "DKRON_\(key.uppercased().replacing("-", with: "_"))" }

  /// Whether the value is a Boolean, so that the flag works without one.
  package var isBoolean: Bool { kind == .boolean }
  /// Whether the flag can be repeated to give several values.
  package var isRepeatable: Bool { [.tags, .networks, .entries].contains(kind) }

  /// All valid keys. In a file, letter case, `-` and `_` do not matter.
  var names: [String] { [key] + aliases }
}

/// The meaning of an empty string as the value of a setting.
enum EmptyValue: Sendable {
  /// The setting is not given. Scripts and Helm charts often pass empty variables.
  case unset
  /// In a file, the feature is off. Otherwise, the setting is not given.
  case off
  /// The value is invalid. Only a variable without any character is not set, as in Dkron.
  case invalid
}

/// A section of `dkron agent --help`. Each section is a type, because ArgumentParser prints the flags of one type under
/// one title.
package protocol HelpSection: Sendable {
  /// The heading in the help.
  static var title: String { get }
}

/// The settings for joining the cluster.
package enum JoinSection: HelpSection {
  package static let title: String = "Joining"
}

/// The settings of this node, such as its name and its addresses.
package enum NodeSection: HelpSection {
  package static let title: String = "This node"
}

/// The settings for gossip, for a Serf agent and for a sidecar.
package enum MembershipSection: HelpSection {
  package static let title: String = "Membership"
}

/// The settings for logs, files and metrics.
package enum OutputSection: HelpSection {
  package static let title: String = "Logs, files and metrics"
}
