import Testing

@testable import AgentConfiguration

@Suite("Search for the configuration file")
struct SearchTests {
  static let places = [
    "/etc/dkron/dkron.json", "/etc/dkron/dkron.yaml", "/etc/dkron/dkron.yml", "/srv/ann/.dkron/dkron.json",
    "/srv/ann/.dkron/dkron.yaml", "/srv/ann/.dkron/dkron.yml", "config/dkron.json", "config/dkron.yaml",
    "config/dkron.yml",
  ]

  @Test("The first existing file is used", arguments: places.indices)
  func first(_ index: Int) throws {
    let content = Dictionary(uniqueKeysWithValues: Self.places[index...].map { ($0, "{}") })
    let machine = TestMachine(files: content, environment: ["HOME": "/srv/ann"])
    #expect(try machine.load().file == Self.places[index])
  }

  @Test(
    "An unused file causes a warning only if it is in the folder of the used one",
    arguments: ["config/dkron.json", "config/dkron.yaml"])
  func shadowed(by used: String) throws {
    var machine = TestMachine(files: [used: "{}", "config/dkron.yml": "{}"])
    #expect(
      try machine.load().warnings == [
        "ignored config/dkron.yml, because \(used) was found first; remove one of the two"
      ])
    machine.files["/etc/dkron/dkron.yml"] = "retry-max: 1"
    #expect(try machine.load().warnings.isEmpty)
  }

  @Test("A default file without settings causes a warning", arguments: ["", "# nothing\n", "null\n"])
  func empty(_ text: String) throws {
    #expect(
      try TestMachine(files: ["config/dkron.yml": text]).load().warnings == ["config/dkron.yml contains no settings"])
  }

  @Test("With --config, no other file is used")
  func named() throws {
    let machine = TestMachine(
      files: ["config/dkron.json": #"{"retry-max": 1}"#, "my.yaml": "retry-max: 2"], configFile: "my.yaml")
    let loaded = try machine.load()
    #expect(loaded.file == "my.yaml" && loaded[Settings.retryMax] == 2)
  }
}
