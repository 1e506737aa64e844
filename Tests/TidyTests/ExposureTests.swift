import Foundation
import Testing

/// Without a gossip key, whoever can reach an agent can join its cluster.
@Suite("The examples listen on all addresses only with a key")
struct ExposureTests {
  /// The lines of each file in `config` and `Examples`, of the Dockerfile, and of each block of code in a page.
  private static let examples: [[Repository.Line]] = Repository.files.flatMap { file -> [[Repository.Line]] in
    if file.path.hasSuffix(".md") {
      let parts = file.lines.split(omittingEmptySubsequences: false) { $0.text.contains("```") }
      return parts.enumerated().filter { !$0.offset.isMultiple(of: 2) }.map { Array($0.element) }
    }
    let isExample = file.isInside(["config", "Examples"]) || file.path == "Dockerfile"
    return isExample && file.path != "config/dkron.schema.json" ? [file.lines] : []
  }

  /// Returns the lines of an example without a key that bind gossip to all addresses, or publish a port on them.
  private static func exposures(in example: [Repository.Line]) -> [Repository.Line] {
    let lines = example.filter { !$0.text.trimmingCharacters(in: .whitespaces).hasPrefix("#") }
    if lines.contains(where: { $0.text.lowercased().contains("encrypt") }) { return [] }
    let binding = /(?i)bind[-_]addr\W+(?:value\W+)?(?:0\.0\.0\.0|\[::\]|:\d)/
    let publishing = /(?:ports: \[|--publish |docker .* -p )"?(?:0\.0\.0\.0:)?\d+:\d+/
    // A stub closes each connection without reading it.
    return lines.filter { !$0.text.contains("--membership stub") }
      .filter { $0.text.contains(binding) || $0.text.contains(publishing) }
  }

  @Test("No example opens a machine to everyone")
  func shipped() {
    #expect(Self.examples.contains { $0.first?.file == "docs/providers/nomad.md" })
    expectNone(Self.examples.flatMap(Self.exposures), "name an address, or set a gossip key")
  }

  @Test(
    "The check knows the ways to write an address",
    arguments: [
      (#"bind-addr: "0.0.0.0:8946""#, true), (#"DKRON_BIND_ADDR = "[::]:${PORT}""#, true),
      ("dkron agent --bind-addr :8946", true), (#"ports: ["8946:8946"]"#, true),
      ("bind-addr: 0.0.0.0\n# encrypt: KEY", true), ("bind-addr: 0.0.0.0\nencrypt: KEY", false),
      ("bind-addr: 10.0.0.0:8946", false), (#"ports: ["127.0.0.1:8080:8080"]"#, false),
    ])
  func forms(text: String, isExposed: Bool) {
    #expect(Self.exposures(in: Repository.File(path: "example", text: text).lines).isEmpty != isExposed)
  }
}
