import FoundationEssentials
import JoinDiscovery
import JoinTestKit

/// The files in `docs` and `config` that are generated from the settings, commands, JSON types and providers.
struct GeneratedDocuments {
  private static let providerFolder = "docs/providers"

  private let root: URL
  /// The content of each file by its path in the repository.
  private let files: [String: String]
  /// A message for each handwritten text that a file needs, but that is missing.
  private let missingTexts: [String]
  /// The names of all files that may be in the folder of the providers' pages.
  private let pageNames: Set<String>

  /// Generates the files from the declarations and the handwritten texts in the repository at `root`.
  init(in root: String, registry: ProviderRegistry) throws {
    let root = URL(filePath: root)
    self.root = root
    pageNames = Set(registry.names.map { "\($0).md" } + ["README.md"])
    let pages = ProviderPages(for: registry) { name in
      Self.text(at: root.appending(path: "\(Self.providerFolder)/\(name)"))
    }
    let api = try APIPage()
    missingTexts = pages.problems + api.problems
    var files = [
      "docs/api.md": api.text,
      "docs/commands.md": try CommandsPage.text(),
      "docs/options.md": try OptionsPage.text(),
      "docs/dkron.1": try ManualPage.text(),
      "config/dkron.schema.json": ConfigurationSchema(registry: registry).text,
    ]
    for (name, page) in pages.pages { files["\(Self.providerFolder)/\(name)"] = page }
    self.files = files
  }

  /// Returns an error for each missing text, and for each file that is missing, out of date or without a provider.
  func problems() -> [String] {
    let stale = files.sorted { $0.key < $1.key }.compactMap { path, content -> String? in
      guard let found = Self.text(at: root.appending(path: path)) else {
        return "\(path) is missing; run 'scripts/generate-docs'"
      }
      return found == content ? nil : "\(path) is out of date; run 'scripts/generate-docs'"
    }
    return missingTexts + stale + unknownPages.map { "\($0) has no provider; remove it" }
  }

  /// Writes all files. Returns the errors that remain, such as missing notes.
  func write() throws -> [String] {
    for (path, content) in files {
      let file = root.appending(path: path)
      try FileManager.default.createDirectory(at: file.deletingLastPathComponent(), withIntermediateDirectories: true)
      try Data(content.utf8).write(to: file, options: .atomic)
    }
    return problems()
  }

  private var unknownPages: [String] {
    let folder = root.appending(path: Self.providerFolder)
    let names = (try? FileManager.default.contentsOfDirectory(atPath: folder.path)) ?? []
    return names.filter { $0.hasSuffix(".md") && !pageNames.contains($0) }.sorted()
      .map { "\(Self.providerFolder)/\($0)" }
  }

  private static func text(at url: URL) -> String? {
    (try? Data(contentsOf: url)).map { String(decoding: $0, as: UTF8.self) }
  }
}
