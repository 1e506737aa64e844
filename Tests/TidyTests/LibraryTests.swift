import Foundation
import Testing

@Suite("The libraries")
struct LibraryTests {
  /// Types of packages that servers often import together with this one. A public type with such a name would be
  /// ambiguous there.
  private static let foreignNames: Set<String> = [
    "Application", "Command", "Configuration", "Environment", "FileSystem", "HTTPBody", "HTTPClient", "HTTPRequest",
    "HTTPResponse", "NameResolver", "Node", "Request", "Response", "RetryPolicy", "Service", "Version",
  ]

  private static let publicTypes = Repository.swiftFiles(in: "Sources").flatMap { $0.lines(with: "public ") }
    .compactMap { line in
      line.code.firstMatch(of: /^public (?:final )?(?:struct|class|enum|actor|protocol|typealias) (\w+)/)
        .map { (name: String($0.1), line: line) }
    }

  /// Returns the text without the indentation of its lines.
  private static func unindented(_ text: some StringProtocol) -> String {
    text.split(separator: "\n").map { $0.drop { $0 == " " } }.joined(separator: "\n")
  }

  @Test("Each public type is on the landing page of its library")
  func curatedTypes() throws {
    let pages = try ["PeerDiscovery", "PeerGossip"].map { try Repository.file("Sources/\($0)/\($0).docc/\($0).md") }
    let missing = Self.publicTypes.filter { type in !pages.contains { $0.text.contains("- ``\(type.name)``") } }
    #expect(Self.publicTypes.contains { $0.name == "Discovery" })
    expectNone(missing.map(\.line), "make it `package`, or list it on the landing page")
  }

  @Test("The documentation of the library lists the page of each provider")
  func providerPages() throws {
    let list = try Repository.file("Sources/PeerDiscovery/PeerDiscovery.docc/BuiltInProviders.md").text
    let names = Repository.files.compactMap { $0.path.wholeMatch(of: /docs\/providers\/notes\/(\w+)\.md/)?.1 }
    #expect(Set(list.matches(of: /<doc:(\w+)>/).map(\.1)) == Set(names))
  }

  @Test("No public type has the name of a common type of another package")
  func names() {
    expectNone(Self.publicTypes.filter { Self.foreignNames.contains($0.name) }.map(\.line), "choose another name")
  }

  @Test("The Swift code in the README and the articles is also in Examples, where it is compiled")
  func codeInArticles() {
    let examples = Repository.swiftFiles(in: "Examples").map { Self.unindented($0.text) }
    let articles = Repository.files.filter { $0.path == "README.md" || $0.path.contains(/\.docc\/.*\.md$/) }
    #expect(articles.count > 1)
    for article in articles {
      let blocks = article.text.matches(of: /(?s)```swift\n(.*?)```/).map { Self.unindented($0.1) }
      // Parts of a manifest cannot be compiled there.
      for block in blocks where !block.contains(".product(") && !examples.contains(where: { $0.contains(block) }) {
        Issue.record("\(article.path): this code is not in Examples:\n\(block)")
      }
    }
  }

  @Test("The provider of the article has at most 60 lines")
  func providerSize() throws {
    #expect(try Repository.file("Examples/Sources/Guides/ExampleCloud.swift").lines.count <= 60)
  }
}
