import JoinTestKit
import LocalSystem
import Testing

@testable import JoinDiscovery

@Suite("Rules for several options")
struct OptionRuleTests {
  private enum RuleProvider: DiscoveryProvider {
    static let declaration = ProviderDeclaration(
      name: "rules", title: "Rules", summary: "Has rules.",
      options: ["file", "token", "region", "zone", "tag.", "burst", "pause", "cert", "key"].map(option)
        + [
          ProviderOption<String>.text("subnet", "An option.").allowingEmpty.spec,
          ProviderOption<String>.text("mode", "The mode.", default: "slow").spec,
        ],
      rules: [
        .requiredUnless("file", anyOf: ["token"]), .requiredUnless("region", anyOf: ["file", "zone", "tag."]),
        .option("subnet", needs: "zone"),
        .onlyWith("burst", "mode", value: "fast"), .onlyWith("pause", "mode", value: "slow"),
        .together(["cert", "key"]), .incompatible("token", with: ["file", "cert"]),
        .refused("tag.never", because: "it would mean nothing"), .distinct(valueOf: "zone", fromKeysWithPrefix: "tag."),
      ],
      example: "provider=rules token=1 region=1")

    private static func option(_ key: String) -> OptionSpec {
      var option = OptionSpec(key: key, summary: "An option.")
      option.environment = [key.uppercased()]
      return option
    }

    static func discover(
      _ options: ResolvedOptions, in context: DiscoveryContext, report: (SeedPage) async throws(DiscoveryError) -> Void
    ) async throws(DiscoveryError) {}
  }

  private func validator(_ environment: Environment = [:]) -> EntryValidator {
    EntryValidator(registry: ProviderRegistry([RuleProvider.self]), environment: environment, files: InMemoryFiles())
  }

  private func problems(_ options: String) throws -> [EntryError] {
    validator().problems(in: try JoinEntry.parse("provider=rules \(options)"))
  }

  @Test(
    "Only broken rules are reported",
    // An option with an empty value counts as not given, except subnet, which allows empty values.
    arguments: [
      ("token=1 region=1", []), ("file=1", []), ("region=1", ["file is missing"]),
      ("file=1 token=1", ["token cannot be used with file"]), ("token=1", ["region is missing"]),
      ("token=1 region=\"\"", ["region is missing"]),
      ("token=1 tag.x=y", []), ("token=1 region=1 subnet=\"\"", ["subnet is given without zone"]),
      ("token=1 zone=1 subnet=\"\"", []),
      ("token=1 region=1 burst=1", ["burst cannot be used with mode=slow"]), ("token=1 region=1 burst=1 mode=fast", []),
      ("token=1 region=1 pause=1", []), ("token=1 region=1 pause=1 mode=\"\"", []),
      ("token=1 region=1 pause=1 mode=fast", ["pause cannot be used with mode=fast"]),
      ("file=1 cert=1", ["cert is given without key"]), ("file=1 cert=1 key=1", []),
      ("token=1 file=1 cert=1 key=1", ["token cannot be used with file and cert"]),
      ("token=1 tag.never=1", ["tag.never cannot be used: it would mean nothing"]),
      ("token=1 zone=x tag.x=1", ["'x' is given twice, by zone and by tag.x"]), ("token=1 zone=x tag.y=1", []),
      ("", ["file is missing", "region is missing"]),
    ])
  func violations(options: String, messages: [String]) throws {
    let problems = try problems(options)
    #expect(problems.map(\.message) == messages)
    #expect(problems.allSatisfy { $0.code == .brokenRule && !$0.remedy.isEmpty })
  }

  @Test(
    "An environment variable is used if it satisfies the rules, and ignored if it breaks one",
    arguments: [
      ("region=1", ["TOKEN": "1"], "region, token"), ("file=1 cert=1", ["KEY": "1"], "cert, file, key"),
      ("file=1", ["CERT": "1"], "file"), ("file=1", ["CERT": "1", "KEY": "1"], "cert, file, key"),
      ("file=1", ["TOKEN": "1"], "file"), ("token=1 region=1", ["FILE": "1"], "region, token"),
      // If neither option is in the entry, the first one of the rule is used.
      ("region=1", ["FILE": "1", "TOKEN": "1"], "region, token"),
      ("file=1", ["BURST": "1"], "file"), ("file=1 mode=fast", ["BURST": "1"], "burst, file, mode"),
      // CERT is ignored because of the token, and so KEY is ignored too.
      ("token=1 region=1", ["CERT": "1", "KEY": "1"], "region, token"),
    ])
  func variables(options: String, variables: [String: String], usedKeys: String) throws {
    let entry = try JoinEntry.parse("provider=rules \(options)")
    let query = try validator(Environment(variables)).resolve(entry)
    #expect(query.options.description == "rules with \(usedKeys)")
  }

  @Test("An option whose value cannot be read breaks no rule")
  func unknownValue() throws {
    #expect(try problems("token=1 region=1 burst=1 mode=@env:NOWHERE").map(\.code) == [.badReference])
  }

  @Test("An option with a prefix, such as tag.x, needs a value")
  func emptyValue() throws {
    #expect(try problems("token=1 region=1 tag.x=\"\"").map(\.message) == ["tag.x is empty"])
  }

  @Test(
    "Help and documentation explain a rule in a sentence",
    arguments: [
      (OptionRule.together(["a", "b", "c"]), "a, b and c go together: give all of them or none."),
      (.incompatible("a", with: ["b", "tag."]), "a cannot be used with b or tag.NAME."),
      (.requiredUnless("a", anyOf: ["b", "c"]), "a is required unless b or c is given."),
      (.option("a", needs: "b"), "a needs b."), (.onlyWith("a", "b", value: "c"), "a needs b=c."),
      (.refused("a", because: "no"), "a cannot be used: no."),
      (.distinct(valueOf: "a", fromKeysWithPrefix: "tag."), "The value of a must differ from the NAME in tag.NAME."),
    ])
  func sentences(rule: OptionRule, sentence: String) {
    #expect(rule.sentence == sentence)
  }
}
