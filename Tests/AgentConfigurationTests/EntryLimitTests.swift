import Testing

@testable import AgentConfiguration

@Suite("The limit of 1,000 entries")
struct EntryLimitTests {
  enum Form: CaseIterable {
    case list, commas, twoLongItems, blockString, variable, quotedFlag, repeatedFlag, join

    func machine(_ hosts: [String]) -> TestMachine {
      let commas = hosts.joined(separator: ",")
      return switch self {
      case .list: .file("retry-join: [\(commas)]")
      case .commas: .file("retry-join: \(commas)")
      case .twoLongItems:
        .file("retry-join:\n- \(hosts[..<500].joined(separator: ","))\n- \(hosts[500...].joined(separator: ","))")
      case .blockString: .file("retry-join: |\n" + hosts.map { "  - \($0)\n" }.joined())
      case .variable: TestMachine(environment: ["DKRON_RETRY_JOIN": hosts.joined(separator: "\n")])
      case .quotedFlag:
        TestMachine(flags: [FlagValue("retry-join", [hosts.map { "\"\($0)\"" }.joined(separator: ",")])])
      case .repeatedFlag: TestMachine(flags: [FlagValue("retry-join", hosts)])
      case .join: .file("join: \(commas)")
      }
    }
  }

  @Test("It holds however the entries are written", arguments: Form.allCases)
  func limit(form: Form) throws {
    let hosts = (0...1000).map { "10.0.\($0 / 250).\($0 % 250 + 1)" }
    #expect(try form.machine(hosts.dropLast()).load().entries.count == 1000)
    let error = try #require(throws: ConfigurationError.self) { try form.machine(hosts).load() }
    #expect(error.problems.map(\.message) == ["there are more than 1000 entries"])
  }

  @Test("Invalid entries count too, so that they cause one error and not thousands")
  func invalidEntries() throws {
    let machine = Form.commas.machine((0...1000).map { "host\($0):99999" })
    let error = try #require(throws: ConfigurationError.self) { try machine.load() }
    #expect(error.problems.count == 1)
  }
}
