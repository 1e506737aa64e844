extension ProviderRegistry {
  /// A table of the providers for a terminal with 100 columns: name, title and summary.
  package var table: String {
    let declarations = providers.map { $0.declaration }
    let nameWidth = declarations.map(\.name.displayWidth).max() ?? 0
    let titleWidth = declarations.map(\.title.displayWidth).max() ?? 0
    let separator = "  "
    let indent = nameWidth + titleWidth + 2 * separator.count
    let summaryWidth = max(24, 100 - indent)
    return declarations.map { declaration in
      let name = declaration.name.padded(to: nameWidth)
      let title = declaration.title.padded(to: titleWidth)
      let summary = declaration.summary.wrapped(to: summaryWidth)
        .joined(separator: "\n" + String(repeating: " ", count: indent))
      return [name, title, summary].joined(separator: separator) + "\n"
    }.joined()
  }
}

extension ProviderDeclaration {
  /// The help of the provider for a terminal with 80 columns: options, rules and an example.
  package var help: String {
    let width = 80
    var lines = ["\(name): \(title)"] + summary.wrapped(to: width)
    lines += ["", "OPTIONS:", "  provider=\(name)  (required)"]
    for option in options {
      lines.append("  \(option.usage)\(option.isRequired ? "  (required)" : "")")
      lines += option.helpSentences.flatMap { $0.wrapped(to: width - 6) }.map { "      \($0)" }
    }
    if !rules.isEmpty {
      lines += ["", "RULES:"] + rules.flatMap { $0.sentence.wrapped(to: width - 2) }.map { "  \($0)" }
    }
    lines += ["", "EXAMPLE:", "  \(example)"]
    return lines.joined(separator: "\n") + "\n"
  }
}

extension OptionSpec {
  /// The key and its aliases for help and docs. A key that is a prefix, such as `tag.`, is shown as `tag.NAME`.
  package var shownKeys: [String] { keys.map(\.shownKey) }

  fileprivate var usage: String {
    "\(shownKeys[0])=\(choices.isEmpty ? placeholder : choices.joined(separator: "|"))"
  }

  /// The sentences that explain the option in help and docs.
  var helpSentences: [String] {
    var sentences = [summary]
    if isList { sentences.append("Separate the values with commas; write \\, for a comma within a value.") }
    if let defaultValue, !defaultValue.isEmpty { sentences.append("Default: \(defaultValue).") }
    if !environment.isEmpty { sentences.append("Environment: \(environment.joined(separator: ", ")).") }
    if !aliases.isEmpty { sentences.append("Also written: \(shownKeys.dropFirst().joined(separator: ", ")).") }
    if isSecret { sentences.append("A secret: give it as @file:/path or @env:NAME.") }
    return sentences
  }
}
