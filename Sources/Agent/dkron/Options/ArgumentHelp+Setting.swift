import AgentConfiguration
import ArgumentParser

extension ArgumentHelp {
  /// Creates the help for the flag of a setting.
  init(_ setting: AnySetting) {
    let repetition = setting.isRepeatable ? " Can be repeated." : ""
    let defaultText = setting.defaultText.map { " (default: \($0))" } ?? ""
    self.init("\(setting.summary)\(repetition)\(defaultText)", valueName: setting.kind.placeholder)
  }
}

extension CompletionKind {
  /// Returns the completions for the value of a setting.
  static func values(of setting: AnySetting) -> CompletionKind {
    switch setting.kind {
    case .directory: .directory
    case .file: .file()
    case .entries: .entry
    case .boolean: .list(["true", "false"])
    case .choice(let words): .list(words)
    default: .list([])
    }
  }
}
