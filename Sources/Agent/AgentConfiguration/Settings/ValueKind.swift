/// The kind of value that a setting has. The help, shell completion and the JSON schema are derived from it.
package enum ValueKind: Sendable, Hashable {
  /// Any text, such as the name of the node.
  case name
  /// An address, possibly with a port, or an address template.
  case address
  /// The path of a directory.
  case directory
  /// The path of a file.
  case file
  /// A secret, or a reference to one.
  case secret
  /// One or more gossip keys, or references to them.
  case keys
  /// `true` or `false`.
  case boolean
  /// A whole number in this range.
  case number(ClosedRange<Int>)
  /// A port from 1 to 65535.
  case port
  /// A duration such as `1m30s`.
  case duration
  /// One of these words.
  case choice([String])
  /// The tags of the node, with their names.
  case tags
  /// Any number of subnets.
  case networks
  /// Any number of addresses, DNS names and cloud queries.
  case entries

  /// The placeholder for a value in the help, for example `duration`.
  package var placeholder: String {
    switch self {
    case .name: "name"
    case .address: "address"
    case .directory: "directory"
    case .file: "file"
    case .secret, .keys: "secret"
    case .boolean: "true|false"
    case .number: "number"
    case .port: "port"
    case .duration: "duration"
    case .choice(let words): words.joined(separator: "|")
    case .tags: "name=value"
    case .networks: "network"
    case .entries: "entry"
    }
  }
}
