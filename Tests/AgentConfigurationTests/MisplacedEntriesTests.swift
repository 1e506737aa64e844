import Testing

@testable import AgentConfiguration

@Suite("retry-join in the wrong place")
struct MisplacedEntriesTests {
  static let misplaced: [(TestMachine, String)] = [
    (.file("tags:\n  dc: east\n  retry-join: 10.1.0.1\n"), "dkron.yml:3:3: retry-join is inside 'tags'"),
    (.file("tags:\n  - dc: east\n  - retry_join: 10.1.0.1\n"), "dkron.yml:3:5: retry_join is inside 'tags'"),
    (.file("agent:\n  cluster:\n    retry-join: [10.1.0.1]\n"), "dkron.yml:3:5: retry-join is inside 'agent'"),
    (.file("server:\n  retryJoin: 10.1.0.1\n"), "dkron.yml:2:3: retryJoin is inside 'server'"),
    (.file("retry-join: []\nagent:\n  retry-join: a\n"), "dkron.yml:3:3: retry-join is inside 'agent'"),
    (
      .file(#"{"server_join": {"retry_join": ["10.1.0.1"]}}"#, at: "dkron.json"),
      "dkron.json:1:18: retry_join is inside 'server_join'"
    ),
  ]

  @Test("Without entries, a warning names the key and its line, and --strict tolerates it", arguments: misplaced)
  func warning(_ machine: TestMachine, place: String) throws {
    let expected = "\(place), so it gives no entries; move it to the top level of the file"
    let loaded = try machine.load()
    #expect(loaded.warnings.contains(expected))
    #expect(loaded.toleratedWarnings == [expected])
  }

  private static let tagged = "tags:\n  retry-join: late\n"

  static let intended: [TestMachine] = [
    .file("x-shared:\n  retry-join: 10.1.0.1\n"), .file("agent:\n  x-shared:\n    retry-join: 10.1.0.1\n"),
    .file("agent:\n  retry-join: []\n"), .file(tagged + "retry-join: 10.1.0.1\n"), .file(tagged + "join: 10.1.0.1\n"),
    TestMachine(files: ["dkron.yml": tagged], environment: ["DKRON_RETRY_JOIN": "10.1.0.1"], configFile: "dkron.yml"),
    TestMachine(files: ["dkron.yml": tagged], flags: [FlagValue("retry-join", ["10.1.0.1"])], configFile: "dkron.yml"),
  ]

  @Test("There is no warning with entries, in an x- block, or for an empty list", arguments: intended)
  func noWarning(_ machine: TestMachine) throws {
    #expect(try machine.load().warnings.filter { $0.contains("is inside") } == [])
  }

  @Test("The error for a list of entries below the tags names the key")
  func listInTags() {
    #expect(
      TestMachine.file("tags:\n  dc: east\n  retry-join:\n    - 10.1.0.1\n").errorText
        == "dkron.yml:3:3: tags: retry-join is inside the tags, and a tag cannot be a list; "
        + "move it to the top level of the file")
  }

  @Test("The remedy for a secret in the tags does not depend on indentation")
  func secretInTags() throws {
    let loaded = try TestMachine.file(#"{"tags": {"encrypt": "a"}}"#, at: "dkron.json").load()
    #expect(loaded.warnings.first?.hasSuffix("; move it out of tags, or rename the tag") == true)
  }
}
