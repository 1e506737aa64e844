import AgentConfiguration
import ArgumentParser
import Foundation
import Testing

@testable import dkron

/// A command with the flags of `dkron agent` for its settings, and with `--config`.
private struct FlagsCommand: ParsableCommand, AgentFlags {
  @OptionGroup(title: JoinSection.title) var join: SettingFlags<JoinSection>
  @OptionGroup(title: NodeSection.title) var node: SettingFlags<NodeSection>
  @OptionGroup(title: MembershipSection.title) var membership: SettingFlags<MembershipSection>
  @OptionGroup(title: OutputSection.title) var output: SettingFlags<OutputSection>
  @Option(name: .customLong(GoFlagSyntax.unusedFlag), parsing: .singleValue, help: .private) var unused: [String] = []
  @OptionGroup var file: ConfigFileOption
}

/// ArgumentParser's JSON description of a command.
private struct Dump: Decodable {
  struct Command: Decodable {
    var subcommands: [Command]?
    var arguments: [Argument]?

    /// The arguments that have a name, by name.
    var flags: [String: Argument] {
      let flags = (arguments ?? []).flatMap { argument in (argument.names ?? []).map { ($0.name, argument) } }
      return Dictionary(flags) { first, _ in first }
    }
  }
  struct Argument: Decodable, Sendable {
    struct Name: Decodable, Sendable { var name: String }
    var kind: String
    var names: [Name]?
    var abstract: String?
  }
  var command: Command

  static func parse(_ text: String) throws -> Command {
    try JSONDecoder().decode(Dump.self, from: Data(text.utf8)).command
  }
}

@Suite("Command-line flags")
struct AgentFlagsTests {
  /// The flags by name. They are read only once, because that is slow.
  private static let dump: Result<[String: Dump.Argument], any Error> = Result {
    try Dump.parse(FlagsCommand._dumpHelp()).flags
  }

  @Test("The help of each command lists all flags that have an effect")
  func noHiddenFlags() throws {
    let hidden = try CommandHelp.read(Dkron.self).hiddenFlags
    #expect(hidden.subtracting(["h", "help"]) == [GoFlagSyntax.unusedFlag])
  }

  @Test("Each switch of each command can have the value true, as in Go")
  func switches() throws {
    let root = try Dump.parse(Dkron._dumpHelp())
    for command in [root] + (root.subcommands ?? []) {
      for (name, flag) in command.flags where flag.kind == "flag" && name.count > 1 {
        #expect(GoFlagSyntax.normalize(["--\(name)=true"]) == ["--\(name)"])
      }
    }
  }

  @Test("AgentFlags has one visible flag for each setting")
  func flagsAreSettings() throws {
    let names = Set(try Self.dump.get().keys).subtracting(
      ["help", "h", "config", "help-hidden", GoFlagSyntax.unusedFlag])
    #expect(names == Set(Settings.all.map(\.flag)))
  }

  @Test("The help of a flag begins with the summary of its setting", arguments: Settings.all.map(\.key))
  func help(_ key: String) throws {
    let setting = try #require(Settings.named(key))
    let argument = try #require(try Self.dump.get()[setting.flag])
    #expect(argument.abstract?.hasPrefix(setting.summary) == true)
  }

  @Test("The help lists the flags in sections")
  func sections() {
    let lines = FlagsCommand.helpMessage(includeHidden: false, columns: 500).split(separator: "\n")
    let titlesAndFlags = lines.compactMap { line -> Substring? in
      if line.hasPrefix("  --") { return line.split(separator: " ").first }
      return line.hasSuffix(":") && !line.hasPrefix(" ") ? line : nil
    }
    #expect(
      titlesAndFlags == [
        "JOINING:", "--retry-join", "--join", "--retry-interval", "--retry-max", "--retry-deadline",
        "--retry-exhausted", "--rejoin-interval", "--join-port", "--follow-without-evidence",
        "THIS NODE:", "--node-name", "--tag", "--bind-addr", "--advertise-addr", "--http-addr", "--http-allow",
        "--profile", "--leave-timeout", "--notify-ready",
        "MEMBERSHIP:", "--membership", "--sidecar-addr", "--sidecar-keyring-file", "--sidecar-dkron-config",
        "--sidecar-remove-dead-servers", "--sidecar-replay-events", "--serf-rpc-addr", "--serf-rpc-auth", "--encrypt",
        "--cluster-label",
        "--serf-reconnect-timeout",
        "LOGS, FILES AND METRICS:", "--log-level", "--log-format", "--data-dir", "--enable-prometheus",
        "OPTIONS:", "--config",
      ])
  }

  @Test("A repeatable flag keeps all values, and any other the last one", arguments: Settings.all.map(\.key))
  func values(_ key: String) throws {
    let setting = try #require(Settings.named(key))
    let arguments = GoFlagSyntax.normalize(["-\(setting.flag)=one", "--\(setting.flag)=two, three"])
    let values = try FlagsCommand.parse(arguments).flagValues
    #expect(values == [FlagValue(key, setting.isRepeatable ? ["one", "two, three"] : ["two, three"])])
  }

  @Test("Without flags, there are no values")
  func noFlags() throws {
    #expect(try FlagsCommand.parse([]).flagValues.isEmpty)
  }

  @Test("Several entries and tags are read in their order")
  func commandLine() throws {
    let arguments = [
      "--retry-join", "10.0.0.5", "--retry-join", "provider=aws tag_key=dkron tag_value=server", "--tag", "a=b",
      "-tag=c=d",
    ]
    #expect(
      try FlagsCommand.parse(GoFlagSyntax.normalize(arguments)).flagValues == [
        FlagValue("retry-join", ["10.0.0.5", "provider=aws tag_key=dkron tag_value=server"]),
        FlagValue("tags", ["a=b", "c=d"]),
      ])
  }

  @Test("The completion script contains flags, values and file extensions")
  func completion() {
    let script = FlagsCommand.completionScript(for: .bash)
    #expect(script.contains("standalone") && script.contains("--retry-exhausted") && script.contains("yaml"))
  }
}
