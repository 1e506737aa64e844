import JoinPrimitives
package import YAMLTree

/// The place where the value of a setting is given.
package enum SettingOrigin: Sendable, Hashable {
  /// The flag with this name, without the leading dashes.
  case flag(String)
  /// The environment variable with this name.
  case variable(String)
  /// A position in the configuration file with this path.
  case file(String, FilePosition)
  /// The value is not given, so the default is used.
  case `default`

  /// Whether the value is on the command line, where every user of the machine can read it.
  var isFlag: Bool { if case .flag = self { true } else { false } }

  /// Whether the value is in the configuration file.
  package var isFile: Bool { if case .file = self { true } else { false } }
}

extension SettingOrigin: CustomStringConvertible {
  /// The origin for messages: `--retry-join`, `DKRON_RETRY_JOIN`, `config/dkron.yml:4:3` or `default`.
  package var description: String {
    switch self {
    case .flag(let name): "--\(name)"
    case .variable(let name): name
    case .file(let path, let position): "\(path.escapingControls):\(position)"
    case .default: "default"
    }
  }
}

extension SettingOrigin: Comparable {
  /// The order of errors: the file from top to bottom, then variables, then flags.
  package static func < (left: Self, right: Self) -> Bool {
    switch (left, right) {
    case (.file(let leftPath, let leftPosition), .file(let rightPath, let rightPosition)):
      (leftPath, leftPosition) < (rightPath, rightPosition)
    case (.variable(let left), .variable(let right)), (.flag(let left), .flag(let right)): left < right
    default: left.rank < right.rank
    }
  }

  private var rank: Int {
    switch self {
    case .file: 0
    case .variable: 1
    case .flag: 2
    case .default: 3
    }
  }
}
