import Testing

@testable import DkronAgent

@Suite("Which agent a command means")
struct AgentChoiceTests {
  /// The agents, and the result: a folder, or a part of the error.
  struct Row: CustomTestStringConvertible {
    let testDescription: String
    let choice: AgentChoice
    let result: String

    init(_ name: String, _ agents: FoundAgent..., file: String? = nil, isNamed: Bool = false, is result: String) {
      testDescription = name
      choice = AgentChoice(agents: agents, expectedFolder: "/expected", isFolderNamed: isNamed, configFile: file)
      self.result = result
    }
  }

  static let here = FoundAgent(folder: "dkron.data", place: .currentFolder, processID: 1)
  static let service = FoundAgent(folder: "/var/lib/dkron", place: .service, processID: 2)
  static let other = FoundAgent(folder: "/trial", processID: 3)
  static let foreign = FoundAgent(folder: "/colleague", processID: 4, isForeign: true)
  static let foreignHere = FoundAgent(folder: ".", place: .currentFolder, processID: 5, isForeign: true)
  static let closed = FoundAgent(folder: "/var/lib/dkron", place: .service, state: .denied)

  static let unnamed = [
    Row("no agent", is: "/expected"),
    Row("only the service", service, is: "/var/lib/dkron"),
    Row("only one elsewhere", other, is: "/trial"),
    Row("only one that has ended", service.ended, is: "/var/lib/dkron"),
    Row("only one of another user", foreign, is: "belongs to another user"),
    Row("the agent here is another user's", foreignHere, service, is: "belongs to another user"),
    Row("the agent here, among others", here, service, other, foreign, is: "dkron.data"),
    Row("the agent here has ended", here.ended, service, is: "the agent of the current folder has ended"),
    Row("the service and another", service, other, is: "this machine has 2"),
    Row("the service is down", service.ended, other, is: "this machine has 2"),
    Row("another has ended", service, other.ended, is: "this machine has 2"),
    Row("another user has one", other, foreign, is: "this machine has 2"),
  ]

  static let named = [
    Row("another than that here has the file", here, other.withFile, file: "a.yml", is: "/trial"),
    Row("the agent here has ended", here.ended, service.withFile, file: "a.yml", is: "/var/lib/dkron"),
    Row("two have it", here.withFile, other.withFile, file: "a.yml", is: "2 agents have the file a.yml"),
    Row(
      "the service has it too, and is down", service.withFile.ended, other.withFile, file: "a.yml",
      is: "2 agents have the"),
    Row("its agent is down", service.withFile.ended, other, file: "a.yml", is: "the agent of a.yml has ended"),
    Row("the only agent has another", here, file: "a.yml", is: "no agent runs with a.yml"),
    Row("a hidden agent may have it", closed, file: "a.yml", is: "no agent is known to run with a.yml"),
    Row("another user's agent has it", foreign.withFile, file: "a.yml", is: "belongs to another user"),
    Row("the folder of another user's agent", foreign, isNamed: true, is: "/colleague"),
    Row("a folder and a file that agree", other.withFile, file: "a.yml", isNamed: true, is: "/trial"),
    Row("a folder and a file that do not", other, file: "a.yml", isNamed: true, is: "leave out --config"),
    Row("a folder with an unknown file", FoundAgent(folder: "/trial"), file: "a.yml", isNamed: true, is: "/trial"),
  ]

  @Test("The rule", arguments: unnamed + named)
  func rule(_ row: Row) {
    do throws(CommandFailure) {
      let folder = try row.choice.folder()
      #expect(folder == row.result)
    } catch {
      // A refusal lists folders too, so only words may match it.
      #expect(row.result.contains(" ") && error.message.contains(row.result))
      #expect(error.code == .unavailable)
    }
  }

  @Test("A refusal says how to reach each agent, and what to delete")
  func list() throws {
    let agents = [Self.here.ended, Self.closed, FoundAgent(folder: "/it's", processID: 3), Self.foreign]
    let failure = try #require(throws: CommandFailure.self) {
      try AgentChoice(agents: agents, expectedFolder: "").folder()
    }
    let lines = failure.message.replacing("with sudo or ", with: "").split(separator: "\n").dropFirst()
    #expect(
      lines == [
        "  --data-dir dkron.data    # the current folder, ended; if it is gone for good, delete dkron.data",
        "  --data-dir /var/lib/dkron    # the service, closed to this user; run the command as the agent's user",
        #"  --data-dir /it\'s    # process 3"#,
        "  --data-dir /colleague    # process 4, of another user",
      ])
  }

  @Test("A command may wait for an agent that is starting, but not for one of several")
  func waiting() {
    let machines = [[], [Self.service.ended], [Self.service.ended, Self.other], [Self.closed]]
    #expect(machines.map { AgentChoice(agents: $0, expectedFolder: "").mayAwaitAgent } == [true, true, false, false])
  }

  @Test("A refusal lists at most 20 agents")
  func longList() throws {
    let choice = AgentChoice(agents: (1...23).map { FoundAgent(folder: "/\($0)", processID: 3) }, expectedFolder: "")
    let failure = try #require(throws: CommandFailure.self) { try choice.folder() }
    #expect(failure.message.hasSuffix("\n  --data-dir /20    # process 3\n  and 3 more"))
  }
}

extension FoundAgent {
  fileprivate var ended: FoundAgent {
    FoundAgent(folder: folder, place: place, state: .ended(remains: folder), runsWithFile: runsWithFile)
  }

  fileprivate var withFile: FoundAgent {
    FoundAgent(folder: folder, place: place, processID: processID, isForeign: isForeign, runsWithFile: true)
  }
}
