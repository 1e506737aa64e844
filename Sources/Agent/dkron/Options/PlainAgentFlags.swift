import AgentConfiguration

/// The arguments of `dkron agent` if they are nothing but `--config` and flags of settings, each with a value.
///
/// ArgumentParser reflects on all options several times, which takes a tenth of an agent's start. It still reads every
/// other command line, and so reports all mistakes.
struct PlainAgentFlags {
  let values: [FlagValue]
  let configFile: String?

  /// Reads arguments from `GoFlagSyntax.normalize`. Returns nil unless they are plain.
  init?(_ arguments: ArraySlice<String>) {
    var texts: [String: [String]] = [:]
    var rest: ArraySlice<String> = arguments
    while let argument = rest.popFirst() {
      guard argument.hasPrefix("--") else { return nil }
      let parts: [Substring] = argument.dropFirst(2).split(
        separator: "=", maxSplits: 1, omittingEmptySubsequences: false)
      guard let text = parts.count == 2 ? String(parts[1]) : rest.popFirst(), !text.isEmpty, !text.hasPrefix("-") else {
        return nil
      }
      texts[String(parts[0]), default: []].append(text)
    }
    configFile = QuotedText.string(in: texts.removeValue(forKey: "config")?.last)
    values = Settings.all.compactMap { setting in
      texts.removeValue(forKey: setting.flag).map { FlagValue(setting.key, setting.isRepeatable ? $0 : $0.suffix(1)) }
    }
    guard texts.isEmpty else { return nil }
  }
}
