import Foundation
import Testing

@Suite("Documents")
struct DocumentTests {
  private static let pages = Repository.files.filter { $0.path.hasSuffix(".md") }

  /// Returns whether a path below the root exists, and has the heading after its `#`, if there is one.
  private static func exists(_ link: String) -> Bool {
    let parts = link.split(separator: "#")
    let file = Repository.root.appending(path: String(parts[0])).standardized
    guard parts.count > 1 else { return FileManager.default.fileExists(atPath: file.path) }
    let text = (try? String(contentsOf: file, encoding: .utf8)) ?? ""
    return text.replacing(/(?s)```.*?```/, with: "").matches(of: /(?m)^#+ (.*)$/).contains { heading in
      heading.1.lowercased().replacing(/[^\w -]/.asciiOnlyWordCharacters(), with: "").replacing(" ", with: "-")
        == parts[1]
    }
  }

  @Test("Each link in a page leads to a file, and to one of its headings")
  func links() {
    #expect(Self.pages.contains { $0.path == "README.md" })
    let dead = Self.pages.flatMap { $0.lines(with: "](") }.filter { line in
      line.text.matches(of: /\]\(([^:)]+)\)/).map(\.1).contains { link in
        !Self.exists(link.hasPrefix("#") ? line.file + link : "\(line.file)/../\(link)")
      }
    }
    expectNone(dead, "correct the link")
  }

  @Test("Each page that the sources, scripts and configuration files name exists")
  func mentions() {
    let files = Repository.files.filter { $0.isInside(["Sources", "scripts", "config", "Benchmarks"]) }
    let dead = files.flatMap { $0.lines(with: "docs/") }.filter { line in
      line.text.matches(of: /[ `"](docs\/[\w\/-]+\.md)/).contains { !Self.exists(String($0.1)) }
    }
    expectNone(dead, "name a page that exists")
  }
}
