import JoinDiscovery
import JoinTestKit
import Testing

/// Tests what every provider says about a lookup that finds nothing.
@Suite struct EmptyResultConformanceTests {
  /// The cases whose source may list a node only once it runs or is ready, or is not built in.
  private static let listingNodes: Set<String> = [
    "aws-ecs", "consul", "example", "http", "k8s", "k8s-service", "nomad",
  ]

  /// Looks up a case, by default in an empty list. `tags` replaces the tags of its entry.
  private func report(
    of testCase: ConformanceCase, tags: String? = nil, isListEmpty: Bool = true
  ) async throws -> EntryReport {
    let others = testCase.entry.replacing(/\s(tag|tag_key|tag_name|tag_value|tag\.[\w-]+)=\S+/, with: "")
    let service = isListEmpty ? FakeService(testCase, listBody: testCase.emptyList) : FakeService(testCase)
    return try await ProviderLookup(environment: testCase.environment, files: InMemoryFiles(testCase.files))
      .report(tags.map { "\(others) \($0)" } ?? testCase.entry, service.transport)
  }

  private func testCase(named name: String) throws -> ConformanceCase {
    try #require(ConformanceCase.all.first { $0.name == name })
  }

  @Test("Only a query for a cloud's machines lists machines", arguments: ConformanceCase.all)
  func listsMachines(_ testCase: ConformanceCase) async throws {
    let report = try await report(of: testCase)
    #expect(report.found == 0 && report.error == nil)
    #expect(report.listsMachines == !Self.listingNodes.contains(testCase.name))
  }

  @Test("Only clouds, ECS and Kubernetes show that a machine has stopped", arguments: ConformanceCase.all)
  func coverage(_ testCase: ConformanceCase) async throws {
    let isRegistry = ["consul", "example", "http", "nomad"].contains(testCase.name)
    #expect(try await report(of: testCase).coverage == (isRegistry ? nil : .complete))
    var limited = testCase
    limited.entry += " max=1"
    #expect(try await report(of: limited, isListEmpty: false).coverage == (isRegistry ? nil : .partial))
  }

  @Test("No source without HTTP lists machines", arguments: LocalSourceCase.all)
  func localSource(_ testCase: LocalSourceCase) async throws {
    let lookup = ProviderLookup(files: InMemoryFiles(testCase.files), commands: testCase.commands, dns: testCase.dns)
    let report = try await lookup.report(testCase.entry)
    #expect(report.found > 0 && !report.listsMachines && report.coverage == nil)
  }

  @Test("Neither an address nor an invalid query lists machines", arguments: ["10.0.0.1", "provider=aws"])
  func otherEntry(entry: String) async throws {
    #expect(try await !ProviderLookup().report(entry).listsMachines)
  }

  @Test("An empty list says what to check, and not in a warning", arguments: ConformanceCase.all)
  func advice(_ testCase: ConformanceCase) async throws {
    let report = try await report(of: testCase)
    #expect(report.summary.contains(/^nothing found: .*\b(check|give)\b/), "\(report.summary)")
    #expect(!report.summary.contains("canary"))
    let usualWarnings = try await self.report(of: testCase, isListEmpty: false).warnings
    #expect(report.warnings.allSatisfy { usualWarnings.contains($0) && !report.summary.contains($0) })
  }

  @Test("A result with seeds has no advice", arguments: ConformanceCase.all)
  func found(_ testCase: ConformanceCase) async throws {
    let summary = try await report(of: testCase, isListEmpty: false).summary
    #expect(summary.hasPrefix("1 found") && !summary.contains("check "), "\(summary)")
  }

  @Test(
    "If the machines lack the tag, the result says which kind of tag is meant",
    arguments: [
      ("os", "tag.team=a", "as metadata (a property), not as a tag of Nova"),
      ("gce", "tag_value=other", "tag_value means a network tag"),
      ("gce", "tag.team=a", "the entry means a label"),
      ("gce", "tag_key=team tag_value=a", "the entry means a label"),
      ("azure", "tag.team=a", "the spelling and case of the tag"),
      ("oci", "tag.team=a", "defined tag as NAMESPACE.KEY"),
      ("triton", "tag.team=a", "a tag, not metadata"),
      ("aws-ecs", "tag.team=a", "propagateTags"),
      ("k8s", "tag.team=a", "not their annotations"),
      ("consul", "tag=other", "not its meta"),
      ("proxmox", "tag.team=a", "need the tag NAME-VALUE"),
      ("digitalocean", "tag_key=team tag_value=a", "need the tag NAME:VALUE or NAME=VALUE"),
      ("digitalocean", "tag_name=other", "the entry; check the spelling of the tag"),
      ("aws", "tag_key=dkron tag_value=server,agent", "tag_value is no list"),
      ("aws", "tag_key=Name tag_value=jobs-*", "write filter.tag:NAME=PATTERN"),
      ("aws", "asg=jobs-*", "write filter.tag:aws:autoscaling:groupName=PATTERN"),
      ("aws-ecs", "tag.Name=jobs-*", "give the members a common tag"),
    ])
  func kindOfTag(name: String, tags: String, advice: String) async throws {
    let summary = try await report(of: try testCase(named: name), tags: tags, isListEmpty: false).summary
    #expect(summary.hasPrefix("nothing found") && summary.contains(advice), "\(summary)")
  }

  @Test(
    "A tag with a wildcard is explained or refused, without its value",
    arguments: ConformanceCase.all.filter { $0.name != "example" }, ["canary-*", "canary-?"])
  func pattern(_ testCase: ConformanceCase, value: String) async throws {
    let declaration = try #require(ProviderLookup.registry.provider(named: testCase.provider)).declaration
    guard let key = ["tag.team", "tag", "tag_name"].first(where: { declaration.option(for: $0) != nil }) else { return }
    let report = try await report(of: testCase, tags: "\(key)=\(value)")
    #expect(
      report.error?.code == .configuration || report.summary.contains("\(key) is no pattern"), "\(report.summary)")
    #expect(report.error != nil || !report.summary.contains("canary"))
  }

  @Test("If a machine has the tag but no suitable address, the tag is not blamed")
  func skipped() async throws {
    var testCase = try testCase(named: "digitalocean")
    testCase.entry += " addr_type=public_v6"
    let summary = try await report(of: testCase, isListEmpty: false).summary
    #expect(summary.contains("1 without a public IPv6 address") && !summary.contains("spelling"), "\(summary)")
  }
}
