import JoinDiscovery
import JoinPrimitives
import JoinTestKit
import LocalSystem
import Testing

@Suite("Options of a cloud query")
struct ResolvedOptionsTests {
  private let files = InMemoryFiles(["/run/key": "\(canary)\n", "/run/a\nb": canary])

  private func resolve(_ text: String, _ environment: Environment = [:]) throws -> ResolvedQuery {
    let validator = EntryValidator(registry: .test, environment: environment, files: files)
    return try validator.resolve(try JoinEntry.parse(text))
  }

  @Test("Options have typed values from the entry, from environment variables or from defaults")
  func values() throws {
    // `label.` is an alias of `tag.`.
    let query = try resolve(
      #"provider=dummy tag_key=a tag_value="" address_type=public_v6 zones="a, b" tag.x=1 label.y=2 insecure=1"#,
      ["DUMMY_ACCESS_KEY_ID": "id", "DUMMY_SECRET": "s"])
    let options = query.options
    #expect(query.provider.declaration.name == "dummy")
    #expect(options[DummyProvider.tagKey] == "a")
    #expect(options[DummyProvider.tagValue] == nil)
    #expect(options.isPresent(DummyProvider.tagValue))
    #expect(!options.isPresent(DummyProvider.region))
    #expect(options[DummyProvider.addressType] == .publicV6)
    #expect(options[DummyProvider.zones] == ["a", "b"])
    #expect(options[DummyProvider.insecure] == true)
    #expect(options[DummyProvider.poll] == .seconds(2))
    #expect(options.values(withPrefix: DummyProvider.tags) == ["x": "1", "y": "2"])
    #expect(options[DummyProvider.secretKey]?.reveal() == "s")
    #expect(options.keysOfInlineSecrets.isEmpty)
  }

  @Test(
    "A single option can be read before the others are checked",
    arguments: [
      ("provider=dummy", nil), ("provider=dummy unknown=1 timeout=1.5s", .milliseconds(1500)),
      ("provider=dummy timeout=soon", nil), ("provider=dummy timeout=@env:LIMIT", .seconds(9)),
    ] as [(String, Duration?)])
  func singleOption(text: String, timeout: Duration?) throws {
    let validator = EntryValidator(registry: .test, environment: ["LIMIT": "9s"], files: files)
    #expect(validator.value(of: ProviderDeclaration.timeout, in: try JoinEntry.parse(text)) == timeout)
  }

  @Test(
    "An environment variable replaces an option that is missing or empty",
    arguments: [
      ("", ["DUMMY_REGION": "r1"], "r1"), ("region=\"\"", ["DUMMY_REGION": "r1"], "r1"),
      ("region=r0", ["DUMMY_REGION": "r1"], "r0"), ("", ["DUMMY_REGION": "", "DUMMY_DEFAULT_REGION": "r2"], "r2"),
      ("", ["DUMMY_REGION": "@env:X"], "@env:X"), ("", [:], nil),
    ] as [(String, [String: String], String?)])
  func environment(option: String, variables: [String: String], region: String?) throws {
    let query = try resolve("provider=dummy tag_key=a tag_value=b \(option)", Environment(variables))
    #expect(query.options[DummyProvider.region] == region)
  }

  @Test("require() returns the default of an option with an empty value")
  func emptyValues() throws {
    let options = try resolve("provider=dummy tag_key=a tag_value=b addr_type=\"\" poll=\"\"").options
    #expect(try options.require(DummyProvider.addressType) == .privateV4)
    #expect(try options.require(DummyProvider.poll) == .seconds(2))
  }

  @Test(
    "Only secrets written in the entry itself count as inline",
    arguments: [
      // secret_acccess_key, with three c, is an alias of secret_access_key.
      ("secret_access_key=x", ["secret_access_key"]), ("secret_acccess_key=x", ["secret_access_key"]),
      ("secret_access_key=@@x", ["secret_access_key"]), ("secret_access_key=@file:/run/key", []),
    ])
  func keysOfInlineSecrets(pair: String, keys: [String]) throws {
    let options = try resolve("provider=dummy tag_key=a tag_value=b access_key_id=k \(pair)").options
    #expect(options.keysOfInlineSecrets == keys)
  }

  @Test(
    "An entry that is not a valid query is a configuration error, unless its only problem is an unreadable reference",
    arguments: [
      ("provider=dummy tag_vlaue=b tag_key=a", DiscoveryError.Code.configuration, "dummy has no key 'tag_vlaue'"),
      // The message counts one more problem: tag_key is missing.
      (
        "provider=dummy tag_value=b addr_type=x", .configuration,
        "addr_type=x is not one of private_v4, public_v4, private_v6, public_v6, hostname (and 1 more problem in this entry)"
      ),
      // For an unreadable reference, the code depends on whether the option is secret.
      ("provider=basic token=@env:NOWHERE", .noCredentials, "token: the variable NOWHERE is unset or empty"),
      (
        "provider=dummy tag_key=@env:NOWHERE tag_value=b", .unreachable,
        "tag_key: the variable NOWHERE is unset or empty"
      ),
      ("provider=unknown-cloud", .configuration, "there is no provider 'unknown-cloud'"),
      ("10.0.0.5", .configuration, "10.0.0.5 is not a cloud query"),
    ])
  func errors(text: String, code: DiscoveryError.Code, message: String) throws {
    let error = try #require(throws: DiscoveryError.self) { try resolve(text) }
    #expect(error.code == code)
    #expect(error.message == message)
    #expect(!error.remedy.isEmpty)
  }

  @Test("The file of a reference is read again for each lookup")
  func rotation() throws {
    let text = "provider=basic token=@file:/run/key"
    #expect(try resolve(text).options[BasicProvider.token]?.reveal() == canary)
    files.set("/run/key", to: "other")
    #expect(try resolve(text).options[BasicProvider.token]?.reveal() == "other")
  }

  @Test("Printing a query and its options shows no secret")
  func printing() throws {
    let query = try resolve("provider=dummy tag_key=a tag_value=b access_key_id=k secret_access_key=\(canary)")
    var output = "\(query) \(query.options) \(String(reflecting: query)) \(String(reflecting: query.options))"
    dump(query, to: &output)
    dump(query.options, to: &output)
    #expect(!output.contains(canary))
  }

  @Test("Options report the source of their values, and the key or alias of each non-empty value in the entry")
  func origins() throws {
    let options = try resolve(
      "provider=dummy tag_key=a tag_value=\"\" region=\"\" secret_acccess_key=\(canary)",
      ["DUMMY_REGION": "r1", "DUMMY_ACCESS_KEY_ID": "a"]
    ).options
    #expect(options.keyInEntry(of: DummyProvider.secretKey) == "secret_acccess_key")
    #expect(options.keyInEntry(of: DummyProvider.tagKey) == "tag_key")
    #expect(options.keyInEntry(of: DummyProvider.region) == nil)
    #expect(options.keyInEntry(of: DummyProvider.accessKey) == nil)
    #expect(options.origin(of: DummyProvider.secretKey) == .entry)
    #expect(options.origin(of: DummyProvider.tagValue) == .entry)
    #expect(options.origin(of: DummyProvider.region) == .variable("DUMMY_REGION"))
    #expect(options.origin(of: DummyProvider.poll) == .defaultValue)
    #expect(!options.origin(of: DummyProvider.poll).isFromEntry)
  }

  @Test(
    "The description of a source names the variable or file, but not the value",
    arguments: [
      (canary, "the entry", true), ("@@\(canary)", "the entry", true),
      ("@env:TOKEN", "@env:TOKEN in the entry", true), ("@file:/run/key", "@file:/run/key in the entry", true),
      ("\"@file:/run/a\\nb\"", "@file:/run/a b in the entry", true), ("\"\"", "DUMMY_SECRET", false),
    ])
  func originDescriptions(value: String, description: String, isFromEntry: Bool) throws {
    let options = try resolve(
      "provider=dummy tag_key=a tag_value=b access_key_id=k secret_access_key=\(value)",
      ["TOKEN": canary, "DUMMY_SECRET": canary]
    ).options
    let origin = options.origin(of: DummyProvider.secretKey)
    #expect(origin.description == description)
    #expect(origin.isFromEntry == isFromEntry)
  }
}
