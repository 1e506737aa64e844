import Foundation
import Testing

/// The name of each gossip conformance test begins with the numbers of its items, for example `Item 9:`.
@Suite("Gossip conformance")
struct ConformanceTests {
  private struct ItemTest {
    let items: [Int]
    let description: String
    let isLong: Bool
    /// The name of the file without `.swift`.
    let file: String
  }

  private static let tests: [ItemTest] = {
    let name = /"Items? ([0-9, and]+): ([^"]+)"/
    return Repository.swiftFiles(in: "Tests").flatMap { file in
      file.text.matches(of: name).map { match in
        // The traits of the test are between its name and the body of its function.
        let traits = file.text[match.range.upperBound...].prefix { $0 != "{" }
        return ItemTest(
          items: match.1.split { !$0.isNumber }.compactMap { Int($0) }, description: String(match.2),
          isLong: traits.contains(".long"),
          file: URL(filePath: file.path).deletingPathExtension().lastPathComponent)
      }
    }
  }()

  @Test("The table in docs/gossip-conformance.md lists the tests of each item")
  func table() throws {
    let expected = Set(Self.tests.flatMap(\.items)).sorted().flatMap { item in
      Self.tests.filter { $0.items.contains(item) }.map { test in
        "| \(item) | \(test.description)\(test.isLong ? " (long)" : "") | `\(test.file)` |"
      }
    }
    let document = try Repository.file("docs/gossip-conformance.md")
    let rows = document.lines.map(\.text).filter { $0.firstMatch(of: /^\| [0-9]+ \|.*`[A-Za-z+]+` \|$/) != nil }
    #expect(rows == expected, "the table must be:\n\(expected.joined(separator: "\n"))")
  }
}
