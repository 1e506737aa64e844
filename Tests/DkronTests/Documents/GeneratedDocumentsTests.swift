import Foundation
import JoinDiscovery
import JoinProviders
import JoinTestKit
import Testing

@Suite("Generated documents")
struct GeneratedDocumentsTests {
  private static let repository = URL(filePath: #filePath).deletingLastPathComponent().deletingLastPathComponent()
    .deletingLastPathComponent().deletingLastPathComponent()

  /// Calls `body` with a temporary folder that contains these files in `docs/providers`, and with the documents for it.
  private func withProviders(_ files: [String: String], _ body: (URL, GeneratedDocuments) throws -> Void) throws {
    let root = FileManager.default.temporaryDirectory.appending(path: "docs-\(UUID().uuidString)")
    defer { try? FileManager.default.removeItem(at: root) }
    let providers = root.appending(path: "docs/providers")
    try FileManager.default.createDirectory(at: providers, withIntermediateDirectories: true)
    for (name, text) in files {
      try text.write(to: providers.appending(path: name), atomically: true, encoding: .utf8)
    }
    try body(root, GeneratedDocuments(in: root.path, registry: .gullAndTern))
  }

  @Test("The generated files are up to date, and each provider has notes")
  func fresh() throws {
    let documents = try GeneratedDocuments(in: Self.repository.path, registry: BuiltinProviders.registry)
    // scripts/generate-docs sets the variable.
    let isWriting = ProcessInfo.processInfo.environment["DKRON_WRITE_DOCS"] != nil
    #expect(try (isWriting ? documents.write() : documents.problems()) == [])
  }

  @Test("If a provider has no notes, the other files are still written")
  func missingNotes() throws {
    try withProviders(["gull.md": "old\n\(ProviderPages.notice)\n\n## Mistakes\n\nNone.\n"]) { root, documents in
      #expect(try documents.write() == ["tern has no notes; write them at the end of docs/providers/tern.md"])
      func text(_ path: String) throws -> String {
        try String(contentsOf: root.appending(path: path), encoding: .utf8)
      }
      let page = try text("docs/providers/gull.md")
      #expect(page.hasPrefix("# Gull Cloud\n"))
      #expect(page.contains("| `tag` | TEXT |"))
      #expect(page.hasSuffix("\n\n\(ProviderPages.notice)\n\n## Mistakes\n\nNone.\n") && !page.contains("old"))
      #expect(try text("docs/options.md").contains("`DKRON_RETRY_JOIN`"))
      #expect(try text("docs/dkron.1").contains("\n.TP\n75\ntoo few descriptors or threads to start\n"))
      #expect(try text("config/dkron.schema.json").contains(##""$ref": "#/definitions/tern""##))
    }
  }

  @Test("Missing, outdated and unknown files are errors, and writing corrects all but the unknown one")
  func staleness() throws {
    let files = ["gull.md": "Notes.", "tern.md": "Notes.", "auk.md": "gone", "../options.md": "old"]
    try withProviders(files) { root, documents in
      let unknownPage = "docs/providers/auk.md has no provider; remove it"
      #expect(
        documents.problems() == [
          "config/dkron.schema.json is missing; run 'scripts/generate-docs'",
          "docs/api.md is missing; run 'scripts/generate-docs'",
          "docs/commands.md is missing; run 'scripts/generate-docs'",
          "docs/dkron.1 is missing; run 'scripts/generate-docs'",
          "docs/options.md is out of date; run 'scripts/generate-docs'",
          "docs/providers/README.md is missing; run 'scripts/generate-docs'",
          "docs/providers/gull.md is out of date; run 'scripts/generate-docs'",
          "docs/providers/tern.md is out of date; run 'scripts/generate-docs'", unknownPage,
        ])
      let rest = try documents.write()
      #expect(rest == [unknownPage])
      let page = try String(contentsOf: root.appending(path: "docs/providers/gull.md"), encoding: .utf8)
      #expect(page.hasSuffix("\(ProviderPages.notice)\n\nNotes."))
    }
  }

  @Test(
    "Text from the help stays text on the page of commands",
    arguments: [
      ("Use <name> or a|b, not *.", #"Use \<name\> or a\|b, not \*."#),
      ("As --format json, or 'dkron keys use'.", "As `--format json`, or `dkron keys use`."),
      ("The agent's --config, Dkron's $HOME/.dkron.", "The agent's `--config`, Dkron's `$HOME/.dkron`."),
      ("Like 'dkron join --json', or @env:NAME.", "Like `dkron join --json`, or `@env:NAME`."),
    ])
  func commandText(help: String, markdown: String) {
    #expect(CommandsPage.markdown(help) == markdown)
  }

  @Test("Rules that say the same about several options share a sentence")
  func providerRules() {
    let rules: [OptionRule] = [
      .onlyWith("a", "mode", value: "x"), .onlyWith("b.", "mode", value: "x"), .option("c", needs: "a"),
      .option("c", needs: "d"), .together(["e", "f"]), .requiredUnless("a", anyOf: ["b.", "c"]),
    ]
    let page = ProviderDeclaration(name: "a", title: "A", summary: "A.", options: [], rules: rules, example: "")
      .markdown
    #expect(
      page.split(separator: "\n").filter { $0.hasPrefix("- ") } == [
        "- Every entry needs a, b.NAME or c.", "- e and f must be used together.", "- a and b.NAME need mode=x.",
        "- c needs a and d.",
      ])
  }

  static let schemaParts = [
    ##""^retry_join$": {"$ref": "#/properties/retry-join"}"##, ##""^\\$schema$": {"##,
    "|[wW][aA][rR][nN][iI][nN][gG])$",
    ##"{"type": "string"}, {"$ref": "#/definitions/unset"}"##,
  ]

  @Test("The schema allows other spellings, the key $schema and keys without a value", arguments: schemaParts)
  func tolerantSchema(_ part: String) {
    #expect(ConfigurationSchema(registry: .gullAndTern).text.contains(part))
  }
}

private enum Gull: DiscoveryProvider {
  static let tag = ProviderOption.text("tag", "The tag.")
  static let declaration = ProviderDeclaration(
    name: "gull", title: "Gull Cloud", summary: "Finds gulls.", options: [tag.spec], example: "provider=gull tag=a")
  static func discover(
    _ options: ResolvedOptions, in context: DiscoveryContext, report: (SeedPage) async throws(DiscoveryError) -> Void
  ) async throws(DiscoveryError) {}
}

private enum Tern: DiscoveryProvider {
  static let declaration = ProviderDeclaration(
    name: "tern", title: "Tern Cloud", summary: "Finds terns.", options: [], example: "provider=tern")
  static func discover(
    _ options: ResolvedOptions, in context: DiscoveryContext, report: (SeedPage) async throws(DiscoveryError) -> Void
  ) async throws(DiscoveryError) {}
}

extension ProviderRegistry {
  fileprivate static let gullAndTern = ProviderRegistry([Gull.self, Tern.self])
}
