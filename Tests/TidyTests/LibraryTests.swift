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

  private static let landingPages = [
    "Sources/Join/PeerDiscovery/PeerDiscovery.docc/PeerDiscovery.md",
    "Sources/Gossip/PeerGossip/PeerGossip.docc/PeerGossip.md",
  ]

  private static let publicTypes: [(kind: String, name: String, line: Repository.Line)] = {
    let declaration = /^public (?:final )?(struct|class|enum|actor|protocol|typealias) (\w+)/
    return Repository.swiftFiles(in: "Sources").flatMap { $0.lines(with: "public ") }.compactMap { line in
      line.code.firstMatch(of: declaration).map { (kind: String($0.1), name: String($0.2), line: line) }
    }
  }()

  /// Returns the text without comments, and without the indentation of its lines.
  private static func unindented(_ text: some StringProtocol) -> String {
    Repository.File(path: "", text: String(text)).lines.map { $0.code.trimmingCharacters(in: .whitespaces) }
      .filter { !$0.isEmpty }.joined(separator: "\n")
  }

  @Test("Each public type is on the landing page of its library")
  func curatedTypes() throws {
    let pages = try Self.landingPages.map(Repository.file)
    let missing = Self.publicTypes.filter { type in !pages.contains { $0.text.contains("- ``\(type.name)``") } }
    #expect(Self.publicTypes.contains { $0.name == "Discovery" })
    expectNone(missing.map(\.line), "make it `package`, or list it on the landing page")
  }

  @Test("PeerDiscovery exports the modules below it that have public types")
  func exports() throws {
    let exported = try Repository.file("Sources/Join/PeerDiscovery/Exports.swift").lines(with: "@_exported")
      .compactMap { $0.text.split(separator: " ").last }
    let modules = Self.publicTypes.map { $0.line.file.split(separator: "/")[2] }
    #expect(Set(modules).symmetricDifference(exported) == ["PeerDiscovery", "PeerGossip"])
  }

  @Test("There is no new public enumeration, because no release could add a case to it")
  func enumerations() {
    let enumeration = #/(?m)^ *public enum (\w+).*\n(?: *\/\/.*\n)* *case /#
    let files = Repository.swiftFiles(in: "Sources").filter { !$0.lines(with: "public enum ").isEmpty }
    let names = files.flatMap { $0.text.matches(of: enumeration) }.map(\.1)
    #expect(
      names.sorted() == [
        "AddressType", "Code", "Code", "Family", "Host", "HostPortError", "MembershipEvent", "OptionRule", "Phase",
        "Profile", "Result", "RowResult", "Status", "ValueOrigin",
      ], "use a struct with static members")
  }

  @Test("The documentation of the library lists the page of each provider")
  func providerPages() throws {
    let list = try Repository.file("Sources/Join/PeerDiscovery/PeerDiscovery.docc/BuiltInProviders.md").text
    let names = Repository.files.compactMap { $0.path.wholeMatch(of: /docs\/providers\/([a-z0-9]+)\.md/)?.1 }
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
      for block in blocks
      where !block.contains(/\.product\(|\.package\(/) && !examples.contains(where: { $0.contains(block) }) {
        Issue.record("\(article.path): this code is not in Examples:\n\(block)")
      }
    }
  }
}
