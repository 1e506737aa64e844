import Testing

@testable import AgentAPI
@testable import DkronAgent

@Suite("Which agent a command means")
struct AgentChoiceTests {
  /// The facts, and the result for each purpose. A result is a folder, or a part of the error.
  struct Row: CustomTestStringConvertible {
    let testDescription: String
    let facts: AgentChoice
    let change: String
    let read: String

    init(_ name: String, _ facts: AgentChoice, change: String, read: String? = nil) {
      testDescription = name
      self.facts = facts
      self.change = change
      self.read = read ?? change
    }
  }

  static let here = "dkron.data"
  static let prod = "/var/lib/dkron"
  static let ended = "that of the current folder does not answer"

  static func local(hasFile: Bool? = true) -> RunningAgent {
    RunningAgent(dataDirectory: here, place: .currentFolder, processID: 1, fitsFile: hasFile, hasLostFolder: false)
  }

  static func service(hasFile: Bool = true) -> RunningAgent {
    RunningAgent(dataDirectory: prod, place: .service, processID: 2, fitsFile: hasFile, hasLostFolder: false)
  }

  static func other(_ folder: String = "/trial", hasFile: Bool = true, isLost: Bool = false) -> RunningAgent {
    RunningAgent(dataDirectory: folder, place: .elsewhere, processID: 3, fitsFile: hasFile, hasLostFolder: isLost)
  }

  /// Returns the facts on a machine that has the package.
  static func facts(
    _ agents: RunningAgent..., named: String? = nil, file: String? = nil, empty: String? = nil,
    remains: AgentRemains = .nothing, _ change: (inout AgentChoice) -> Void = { _ in }
  ) -> AgentChoice {
    var facts = AgentChoice(
      namedFolder: named, configFile: file, emptyFlag: empty, remains: remains, hasServiceFolder: true, agents: agents)
    change(&facts)
    return facts
  }

  static let namedFolders = [
    Row("a folder without an agent", facts(service(), other(), named: "/gone"), change: "/gone"),
    Row("a folder that is spelled like the default", facts(service(), named: here), change: here),
    Row("a variable beside an empty flag", facts(service(), named: prod, empty: "--data-dir"), change: prod),
    Row(
      "a default file beside another agent", facts(service(), other(), named: prod) { $0.isNamedByDefaultFile = true },
      change: prod),
    Row(
      "a default file beside an empty flag",
      facts(local(), service(), named: prod, empty: "--config") { $0.isNamedByDefaultFile = true },
      change: "--config is empty", read: prod),
  ]

  static let files = [
    Row("the agent here has it", facts(local(), service(), other(), file: "a.yml"), change: here),
    Row("another agent has it", facts(service(hasFile: false), other(), file: "a.yml"), change: "/trial"),
    Row("the agent here has another", facts(local(hasFile: false), other(), file: "a.yml"), change: "/trial"),
    Row("the service has it", facts(service(), other(hasFile: false), file: "a.yml"), change: prod),
    Row("two have it", facts(service(), other(), file: "a.yml"), change: "2 run with a.yml", read: prod),
    Row(
      "only the agent here, with another", facts(local(hasFile: false), file: "a.yml"),
      change: "no agent runs with a.yml", read: here),
    Row(
      "only the service, with another", facts(service(hasFile: false), file: "a.yml"),
      change: "no agent runs with a.yml", read: prod),
    Row("only one elsewhere, with another", facts(other(hasFile: false), file: "a.yml"), change: "no agent runs with"),
    Row("the file of the agent here is unknown", facts(local(hasFile: nil), file: "a.yml"), change: here),
    Row("an agent here has ended", facts(other(), file: "a.yml", remains: .data), change: ended),
    Row("--data-dir is empty", facts(other(), file: "a.yml", empty: "--data-dir"), change: "is empty", read: "/trial"),
    Row(
      "it sets a relative folder", facts(service(hasFile: false), file: "a.yml") { $0.localFolder = "data" },
      change: "no agent runs with a.yml"),
  ]

  static let signs = [
    Row("only the service", facts(service()), change: prod),
    Row("only one elsewhere", facts(other()), change: "/trial"),
    Row("the agent here, among others", facts(local(), service(), other()), change: here),
    Row("the agent here, and an empty flag", facts(local(), service(), empty: "--data-dir"), change: here),
    Row("the service, and an agent here has ended", facts(service(), remains: .data), change: ended, read: prod),
    Row("the service, and an agent here has crashed", facts(service(), remains: .socket), change: ended),
    Row("the service, and an empty folder", facts(service(), remains: .emptyFolder), change: prod),
    Row("one elsewhere, and an agent here has ended", facts(other(), remains: .data), change: ended),
    Row("one elsewhere, and an empty folder", facts(other(), remains: .emptyFolder), change: ended),
    Row("the service, and an empty flag", facts(service(), empty: "--config"), change: "--config is empty", read: prod),
    Row("one elsewhere, and an empty flag", facts(other(), empty: "--data-dir"), change: "is empty", read: "/trial"),
    Row("the service and another", facts(service(), other()), change: "2 are running", read: prod),
    Row("two elsewhere", facts(other("/a"), other("/b")), change: "2 are running"),
    Row("the service, and a lost one", facts(service(), other(isLost: true)), change: "2 are running", read: prod),
    Row("one elsewhere, and a lost one", facts(other("/a"), other(isLost: true)), change: "2 are running", read: "/a"),
    Row("only a lost one", facts(other(isLost: true)), change: "stop it with 'kill 3'"),
    Row("the search hangs", facts(service()) { $0.isSearchComplete = false }, change: "in time", read: prod),
    Row("nothing runs", facts(), change: prod),
    Row("nothing runs, and there is no package", facts { $0.hasServiceFolder = false }, change: here),
    Row("nothing runs, and an agent here has ended", facts(remains: .data), change: here, read: prod),
  ]

  @Test("The rule", arguments: namedFolders + files + signs)
  func rule(_ row: Row) {
    for (purpose, expected) in [(AgentChoice.Purpose.change, row.change), (.read, row.read)] {
      do throws(CommandFailure) {
        let location = try row.facts.choose(to: purpose)
        #expect(location.dataDirectory == expected, "to \(purpose)")
      } catch {
        // A refusal lists folders too, so only words may match it.
        #expect(expected.contains(" ") && error.message.contains(expected), "to \(purpose)")
        #expect(error.code == .unavailable)
      }
    }
  }

  @Test("A refusal lists the flag of each agent")
  func list() throws {
    let facts = Self.facts(
      Self.local(hasFile: false), Self.service(), Self.other("/it's"), Self.other("/gone", isLost: true), file: "a.yml")
    let failure = try #require(throws: CommandFailure.self) { try facts.choose(to: .change) }
    #expect(
      failure.message == #"""
        cannot choose an agent: 3 run with a.yml; if you mean one of these, add its option:
          --data-dir dkron.data    # the current folder
          --data-dir /var/lib/dkron    # the service
          --data-dir /it\'s    # process 3
          # the folder of --data-dir /gone was removed; stop its agent with 'kill 3'
        """#)
  }

  @Test("A refusal lists at most 20 agents")
  func longList() throws {
    let facts = AgentChoice(agents: (1...23).map { Self.other("/\($0)") })
    let failure = try #require(throws: CommandFailure.self) { try facts.choose(to: .read) }
    #expect(failure.message.hasSuffix("\n  --data-dir /20    # process 3\n  and 3 more"))
  }
}
