package import JoinDiscovery
internal import JoinPrimitives

/// The Markdown pages in `docs/providers`. Each has a generated part, then `notice`, and then handwritten text.
package struct ProviderPages: Sendable {
  package static let notice = "<!-- `scripts/generate-docs` writes the part above. -->"

  /// The pages by file name. `README.md` lists all providers.
  package let pages: [String: String]
  /// A message with a remedy for each provider's page without handwritten text.
  package let problems: [String]

  /// Renews the generated part of all pages. `current` returns the page with a file name, if it exists.
  package init(for registry: ProviderRegistry, current: (String) -> String?) {
    var pages: [String: String] = [:]
    var problems: [String] = []
    var list = ["# Providers", "", "| `provider=` | cloud | what it finds | tested against |", "|---|---|---|---|"]
    for declaration in registry.providers.map({ $0.declaration }) {
      let file = "\(declaration.name).md"
      let notes = Self.handwrittenPart(of: current(file))
      if notes.allSatisfy(\.isWhitespace) {
        problems.append("\(declaration.name) has no notes; write them at the end of docs/providers/\(file)")
      }
      pages[file] = "\(declaration.markdown)\n\(Self.notice)\(notes)"
      let reference = notes.firstMatch(of: /(?m)^Tested against (.*)\.$/)?.1 ?? "our own fake"
      list.append(
        "| [`\(declaration.name)`](\(file)) | \(declaration.title.escapedForMarkdown) "
          + "| \(declaration.summary.escapedForMarkdown) | \(reference) |")
    }
    pages["README.md"] =
      list.joined(separator: "\n") + "\n\n\(Self.notice)\(Self.handwrittenPart(of: current("README.md")))"
    self.pages = pages
    self.problems = problems
  }

  /// Returns the text after the notice. A page without the notice counts as handwritten, so that nothing is lost.
  private static func handwrittenPart(of page: String?) -> String {
    guard let page else { return "\n" }
    return page.firstRange(of: notice).map { String(page[$0.upperBound...]) } ?? "\n\n\(page)"
  }
}

extension ProviderDeclaration {
  /// The rules of the common options, which `README.md` states.
  private static let commonRules: [String] = [
    "cert and key go together", "tag_key and tag_value go together", "The value of tag_key must differ",
  ]

  /// The generated part of the provider's page: summary, example, options and rules.
  package var markdown: String {
    // In a shell, a single quote cannot be escaped within single quotes.
    let shellExample = example.replacing("'", with: "'\\''")
    var lines = [
      "# \(title.escapedForMarkdown)", "", summary.escapedForMarkdown, "",
      "```sh", "dkron discover '\(shellExample)'", "```", "",
      "On a machine that runs Dkron, the command is `dkron-sidecar`.", "",
      "| option | value | default | environment | meaning |", "|---|---|---|---|---|",
    ]
    lines += options.compactMap(\.markdownRow)
    let ownRules = rules.filter { !Self.commonRules.contains(where: $0.sentence.hasPrefix) }.summary
    if !ownRules.isEmpty { lines += [""] + ownRules.map { "- \($0.escapedForMarkdown)" } }
    let common = options.filter { $0.commonForm != nil }.map { $0.shownKeys[0] }
    lines += ["", "[Common options](README.md#common-options): \(OptionSpec.inlineCode(common))."]
    return lines.joined(separator: "\n") + "\n"
  }
}

extension [OptionRule] {
  /// The rules as sentences: what an entry must have, what its options depend on, and what it must not have. Similar
  /// dependencies share a sentence.
  fileprivate var summary: [String] {
    var required: [String] = []
    var dependencies: [(keys: [String], needs: [String])] = []
    var pairs: [String] = []
    var conflicts: [String] = []
    func addDependency(of key: String, on need: String) {
      if let index = dependencies.firstIndex(where: { $0.keys == [key] }) {
        dependencies[index].needs.append(need)
      } else if let index = dependencies.firstIndex(where: { $0.needs == [need] }) {
        dependencies[index].keys.append(key)
      } else {
        dependencies.append(([key], [need]))
      }
    }
    for rule in self {
      switch rule {
      case .requiredUnless(let key, let others):
        required.append("Every entry needs \(Self.phrase([key] + others, "or")).")
      case .together(let keys): pairs.append("\(Self.phrase(keys, "and")) must be used together.")
      case .option(let key, let other): addDependency(of: key, on: other)
      case .onlyWith(let key, let other, let value): addDependency(of: key, on: "\(other)=\(value)")
      case .distinct(let key, let prefix): conflicts.append("\(key) and \(prefix)NAME cannot name the same tag.")
      case .incompatible, .refused: conflicts.append(rule.sentence)
      }
    }
    let needs = dependencies.map { keys, needs in
      "\(Self.phrase(keys, "and")) \(keys.count == 1 ? "needs" : "need") \(Self.phrase(needs, "and"))."
    }
    return required + pairs + needs + conflicts
  }

  /// Returns the keys as a part of a sentence: `a, b or tag.NAME`.
  private static func phrase(_ keys: [String], _ conjunction: String) -> String {
    let names = keys.map { $0.hasSuffix(".") ? "\($0)NAME" : $0 }
    guard names.count > 1, let last = names.last else { return names.joined() }
    return "\(names.dropLast().joined(separator: ", ")) \(conjunction) \(last)"
  }
}

extension OptionSpec {
  /// The summaries of the options that `README.md` explains, each with the default that it states.
  private static let commonForms: [(summary: String, defaultValue: String?)] = [
    ("Which address of each machine to use.", "private_v4"), ("The kind of addresses to use. Default: all.", nil),
    ("A required tag with its accepted values, for example tag.role=server,agent. Repeat it for other tags.", nil),
    ("With tag_value, another way to write tag.NAME=VALUE: the NAME.", nil), ("The exact VALUE for tag_key.", nil),
    ("The subnets that the address must be in. Default: any.", nil), (ProviderDeclaration.port.spec.summary, nil),
    ("The number of addresses after which the lookup ends. Default: all.", nil),
    ("How long one lookup may take.", "1m"),
    ("A PEM file with the certificates of trusted issuers, instead of the system's.", nil),
    ("A folder with such files.", nil), ("A PEM file with a client certificate.", nil),
    ("A PEM file with the key of the client certificate.", nil), ("Whether to accept any certificate.", "false"),
    ("The name in the certificate of the service. Default: the host of its URL.", nil),
  ]

  fileprivate var commonForm: (summary: String, defaultValue: String?)? {
    Self.commonForms.first { summary.hasPrefix($0.summary) }
  }

  /// The row in the provider's table. A common option has only what differs here, and no row if nothing does.
  fileprivate var markdownRow: String? {
    let ownSummary = String(summary.dropFirst(commonForm?.summary.count ?? 0).drop { $0 == " " })
    let ownAliases = shownKeys.dropFirst().filter { commonForm == nil || $0 != "address_type" }
    var meaning = [isRequired ? "Required." : "", ownSummary.escapedForMarkdown].filter { !$0.isEmpty }
    if !ownAliases.isEmpty { meaning.append("Also written \(Self.inlineCode(ownAliases)).") }
    if let commonForm, meaning.isEmpty, environment.isEmpty, defaultValue == commonForm.defaultValue,
      choices.isEmpty || Set(choices).union(["hostname"]) == Set(AddressType.allCases.map(\.rawValue))
    {
      return nil
    }
    if meaning.isEmpty { meaning.append(summary.escapedForMarkdown) }
    if isSecret, placeholder != "SECRET" { meaning.append("A secret.") }
    if isList, placeholder != "LIST" { meaning.append("A comma-separated list.") }
    let cells = [
      "`\(shownKeys[0])`", choices.isEmpty ? placeholder : Self.inlineCode(choices),
      Self.inlineCode([defaultValue].compactMap(\.self).filter { !$0.isEmpty }), Self.inlineCode(environment),
      meaning.joined(separator: " "),
    ]
    return "|" + cells.map { $0.isEmpty ? " |" : " \($0) |" }.joined()
  }

  /// Returns the strings as inline code, separated by commas.
  fileprivate static func inlineCode(_ strings: some Sequence<String>) -> String {
    strings.map { "`\($0)`" }.joined(separator: ", ")
  }
}

extension String {
  /// The text with a backslash before each `|`, `<`, `>` and `*`, which have a special meaning in Markdown.
  package var escapedForMarkdown: String {
    map { "|<>*".contains($0) ? "\\\($0)" : String($0) }.joined()
  }
}
