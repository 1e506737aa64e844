import JoinDiscovery
import JoinPrimitives
import JoinTestKit
import Testing

/// The result of looking up a file with hosts. In its text and in `found`, `@5` stands for 10.0.0.5, and so on.
struct ListResult {
  var pages: [SeedPage] = []
  var error: DiscoveryError?

  /// The addresses and then the names, with spaces between them.
  var found: String {
    (pages.addresses + pages.flatMap(\.hosts).map(\.description)).joined(separator: " ").replacing("10.0.0.", with: "@")
  }

  /// The cause and the remedy of the error; empty without one.
  var problem: String { error.map { "\($0.message); \($0.remedy)" } ?? "" }

  init(_ text: String, _ options: String = "", name: String = "/hosts") async {
    let lookup = ProviderLookup(files: InMemoryFiles([name: text.replacing("@", with: "10.0.0.")]))
    do throws(DiscoveryError) {
      let query = try lookup.resolve("provider=file file=\(name) \(options)")
      try await query.provider.discover(query.options, in: lookup.context(ScriptedTransport())) { pages.append($0) }
    } catch {
      self.error = error
    }
  }

  /// Expects these hosts, no warning, and an error with the text `problem`, or none if that is nil.
  func expect(_ hosts: String, problem expected: String? = nil, sourceLocation: SourceLocation = #_sourceLocation) {
    #expect(found == hosts, sourceLocation: sourceLocation)
    #expect(expected.map(problem.contains) ?? problem.isEmpty, "\(problem)", sourceLocation: sourceLocation)
    #expect(pages.flatMap(\.warnings) == [], sourceLocation: sourceLocation)
  }
}
