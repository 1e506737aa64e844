package import JoinDiscovery

/// The Markdown pages in `docs/providers`. Each provider's page consists of a generated part and of handwritten notes.
package struct ProviderPages: Sendable {
  /// The mark of a generated page. On a provider's page, it is the last line, because DocC needs the title first.
  package static let notice =
    "<!-- Written by `scripts/generate-docs` from the provider's declaration and its notes. -->"

  /// The pages by file name. `README.md` lists all providers.
  package let pages: [String: String]
  /// A message with a remedy for each provider without notes.
  package let problems: [String]

  /// Creates the pages of all providers. `notes` returns the notes of the provider with this name.
  package init(for registry: ProviderRegistry, notes: (String) -> String?) {
    var pages = ["README.md": Self.list(of: registry, notes: notes)]
    var problems: [String] = []
    for declaration in registry.providers.map({ $0.declaration }) {
      if let notes = notes(declaration.name), !notes.allSatisfy(\.isWhitespace) {
        let finalNewline = notes.hasSuffix("\n") ? "" : "\n"
        pages["\(declaration.name).md"] = "\(declaration.markdown)\n\(notes)\(finalNewline)\n\(Self.notice)\n"
      } else {
        problems.append("\(declaration.name) has no notes; write docs/providers/notes/\(declaration.name).md")
      }
    }
    self.pages = pages
    self.problems = problems
  }

  private static func list(of registry: ProviderRegistry, notes: (String) -> String?) -> String {
    let rows = registry.providers.map { provider in
      let declaration = provider.declaration
      let reference: Substring =
        notes(declaration.name)?.firstMatch(of: /(?m)^Tested against (.*)\.$/)?.1 ?? "our own fake"
      return "| [`\(declaration.name)`](\(declaration.name).md) | \(declaration.title.escapedForMarkdown) "
        + "| \(declaration.summary.escapedForMarkdown) | \(reference) |"
    }
    let head: [String] = [
      notice, "", "# Providers", "",
      "See also the [common options](../provider-options.md), and the formats of [host lists](../host-lists.md).",
      "", "| `provider=` | cloud | what it finds | tested against |", "|---|---|---|---|",
    ]
    return (head + rows).joined(separator: "\n") + "\n"
  }
}

extension ProviderDeclaration {
  /// The generated part of the provider's page: summary, example, a table of the options, and the rules.
  package var markdown: String {
    // In a shell, a single quote cannot be escaped within single quotes.
    let shellExample = example.replacing("'", with: "'\\''")
    var lines = [
      "# \(title.escapedForMarkdown)", "", summary.escapedForMarkdown, "",
      "```sh", "dkron discover '\(shellExample)'", "```", "",
      "| option | value | required | default | environment | meaning |", "|---|---|---|---|---|---|",
      "| `provider` | `\(name)` | yes | | | The name of the provider. |",
    ]
    lines += options.map(\.markdownRow)
    if !rules.isEmpty { lines += [""] + rules.map { "- \($0.sentence.escapedForMarkdown)" } }
    return lines.joined(separator: "\n") + "\n"
  }
}

extension OptionSpec {
  fileprivate var markdownRow: String {
    var meaning = [summary.escapedForMarkdown]
    if isList { meaning.append("A comma-separated list.") }
    if isSecret { meaning.append("A secret.") }
    if !aliases.isEmpty { meaning.append("Also written \(Self.inlineCode(shownKeys.dropFirst())).") }
    let defaults = [defaultValue].compactMap(\.self).filter { !$0.isEmpty }
    let cells = [
      "`\(shownKeys[0])`", choices.isEmpty ? placeholder : Self.inlineCode(choices), isRequired ? "yes" : "",
      Self.inlineCode(defaults), Self.inlineCode(environment), meaning.joined(separator: " "),
    ]
    return "|" + cells.map { $0.isEmpty ? " |" : " \($0) |" }.joined()
  }

  /// Returns the strings as inline code, separated by commas.
  private static func inlineCode(_ strings: some Sequence<String>) -> String {
    strings.map { "`\($0)`" }.joined(separator: ", ")
  }
}

extension String {
  /// The text with a backslash before each `|`, `<`, `>` and `*`, which have a special meaning in Markdown.
  package var escapedForMarkdown: String {
    map { "|<>*".contains($0) ? "\\\($0)" : String($0) }.joined()
  }
}
