import AgentConfiguration
import ArgumentParser
import DkronAgent
import JoinDiscovery
import JoinPrimitives
import JoinProviders
import JoinTestKit
import LocalSystem
import Testing

@testable import dkron

@Suite("Examples in the help, the manual page and the schema")
struct HelpExampleTests {
  private static let registry = BuiltinProviders.registry
  private static let environment = Environment([:], hostName: "host-1")

  private static func commands() throws -> [CommandHelp] {
    let root = try CommandHelp.read(Dkron.self)
    return [root] + root.descendants().map(\.command)
  }

  /// Returns all three texts, with each paragraph and each command line on one line.
  private static func text() throws -> String {
    let help = try commands().flatMap { [$0.abstract, $0.discussion] + $0.visibleArguments.map(\.abstract) }
    var isExample = false
    let manual = try ManualPage.text().split(separator: "\n").map { line in
      if line.hasPrefix(".") { isExample = line == ".EX" }
      return line.hasPrefix(".") ? "\n" : line + (isExample ? "\n" : " ")
    }
    let parts =
      help.compactMap(\.self) + registry.providers.map { $0.declaration.help } + [
        manual.joined().replacing("\\-", with: "-").replacing("\\(aq", with: "'"),
        ConfigurationSchema(registry: registry).text,
      ]
    return parts.joined(separator: "\n")
  }

  /// Returns the values that follow "such as" or "for example" in the description of an option.
  private static func values(in description: String) -> [String] {
    let prose = ["the", "to", "unknown"]
    return description.matches(of: /(?:such as|[Ff]or example) ('[^']*'|\S+)/).map { match in
      String(match.1.replacing(/^'|'$|[.,;]$/, with: ""))
    }.filter { !prose.contains($0) }
  }

  private func expectValid(entry: String) {
    let validator = EntryValidator(registry: Self.registry, environment: Self.environment, files: InMemoryFiles([:]))
    #expect(validator.read(entry, checking: .values).flatMap(\.problems).map(\.description) == [], "\(entry)")
  }

  private func expectValid(flags: [FlagValue]) {
    let loader = ConfigurationLoader(environment: Self.environment, files: InMemoryFiles([:]), registry: Self.registry)
    #expect(throws: Never.self) { try loader.load(flags: flags) }
  }

  @Test("Each cloud query is valid")
  func queries() throws {
    let quoted = try Self.text().matches(of: /'(provider=[^']*)'/).map { String($0.1) }
    #expect(quoted.count >= 4)
    for query in Set(quoted + Self.registry.providers.map { $0.declaration.example }) { expectValid(entry: query) }
  }

  @Test("Each setting accepts its examples and its default")
  func settings() {
    #expect(Self.values(in: Settings.httpAllow.untyped.summary) == ["10.0.0.0/8"])
    for setting in Settings.all {
      for value in Self.values(in: setting.summary) + [setting.defaultText].compactMap(\.self) {
        expectValid(flags: [FlagValue(setting.key, [value])])
      }
    }
  }

  @Test("Each option of a provider accepts its examples and its default")
  func providerOptions() {
    var count = 0
    for provider in Self.registry.providers.map({ $0.declaration }) {
      for option in provider.options {
        var values = Self.values(in: option.summary)
        count += values.count
        if option.isPrefix {
          #expect(values.allSatisfy { $0.hasPrefix(option.key) }, "\(provider.name): \(values)")
          values = values.map { String($0.drop { $0 != "=" }.dropFirst()) }
        }
        for value in values + [option.defaultValue ?? ""].filter({ !$0.isEmpty }) {
          let parts = option.isList ? value.split(separator: ",").map(String.init) : [value]
          #expect(parts.allSatisfy { option.accepts($0) }, "\(provider.name): \(option.key)=\(value)")
        }
      }
    }
    #expect(count >= 20)
  }

  @Test("Each other option of a command accepts its examples")
  func commandOptions() throws {
    let checks: [String: (String) -> Bool] = [
      "join-status duration": { GoDuration.parse($0) != nil }, "ok-to-stop duration": { GoDuration.parse($0) != nil },
      "discover timeout": { GoDuration.parse($0) != nil }, "providers name": { Self.registry.names.contains($0) },
    ]
    var checked: Set<String> = []
    for command in try Self.commands() {
      for argument in command.visibleArguments where argument.setting == nil {
        let name = "\(command.commandName) \(argument.valueName ?? "")"
        for value in Self.values(in: argument.abstract ?? "") {
          let accepts = try #require(checks[name], "add a check for \(name)")
          #expect(accepts(value), "\(name): \(value)")
          checked.insert(name)
        }
      }
    }
    #expect(checked == Set(checks.keys))
  }

  @Test("Each flag that is named exists")
  func flags() throws {
    let known = try Self.commands().flatMap(\.visibleArguments).flatMap { $0.names ?? [] }.map(\.name)
    // The example of the provider `exec` runs another program, and so does the manual's `systemctl`.
    let text = try Self.text().replacing(/(?:provider=exec|systemctl) .*/, with: "")
    let named = Set(text.matches(of: /--([a-z][a-z-]*)/).map { String($0.1) })
    #expect(named.contains("retry-join"))
    #expect(named.subtracting(known + ["help", SchedulerSettings.server]) == [])
  }

  @Test("Each command line is valid, with its values")
  func commandLines() throws {
    let text = try Self.text()
    let whole = text.matches(of: #/(?m)(?:^|^sudo |: )dkron ([a-z][^>\n]*)/#).map(\.1)
    let quoted = text.matches(of: /'dkron ([^']*)'/).map(\.1)
    #expect(whole.count >= 10 && quoted.count >= 10)
    for line in Set(whole + quoted) {
      let words = line.matches(of: /'([^']*)'|\S+/).map { String($0.1 ?? $0.0) }
      let arguments = GoFlagSyntax.normalize(words.map { $0 == "ADDRESS" ? "10.0.0.5" : $0 })
      #expect(ArgumentSpelling.failure(in: arguments)?.message == nil)
      do {
        try checkValues(of: Dkron.parseAsRoot(arguments))
      } catch {
        // A sentence may name a command without its arguments.
        let isName = quoted.contains(line) && Dkron.message(for: error).hasPrefix("Missing expected argument")
        #expect(isName, "dkron \(line): \(error)")
      }
    }
  }

  @Test("The page of commands has an example of each command, and each one is accepted")
  func pageExamples() throws {
    let page = try CommandsPage.text()
    for (path, command) in try CommandHelp.read(Dkron.self).descendants() where command.visibleSubcommands.isEmpty {
      #expect(page.contains("```sh\n\(path)"), "add an example of \(path) to CommandsPage.examples")
    }
    for line in CommandsPage.examples {
      let words = line.matches(of: /'([^']*)'|\S+/).map { String($0.1 ?? $0.0) }
      #expect(throws: Never.self, "\(line)") { _ = try Dkron.parseAsRoot(Array(words.dropFirst())) }
      words.filter { $0.hasPrefix("provider=") }.forEach(expectValid(entry:))
    }
  }

  private func checkValues(of command: any ParsableCommand) throws {
    switch command {
    case let agent as AgentCommand:
      #expect(agent.unexpected == [])
      expectValid(flags: agent.flagValues)
    case let members as Members: _ = try MemberFilter(members.selection)
    case let template as Template: try CommandEnvironment().checkSpelling([template.template])
    case let completion as Completion: #expect(CompletionShell(rawValue: completion.shell) != nil)
    case let validate as Validate: validate.entries.forEach(expectValid(entry:))
    case is Keygen: break
    default: Issue.record("add a check for the values of \(type(of: command))")
    }
  }
}
