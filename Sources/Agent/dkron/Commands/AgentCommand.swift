import AgentConfiguration
import ArgumentParser
import DkronAgent
import JoinDiscovery
import JoinPrimitives
import Logging

struct AgentCommand: AsyncParsableCommand, AgentFlags {
  static let configuration = CommandConfiguration(
    commandName: "agent", abstract: "Run the agent, which joins this node to the cluster and keeps it there.",
    discussion: """
      You can also set these options in the configuration file, or with variables such as DKRON_RETRY_JOIN. Flags \
      override variables, and variables override the file. The flags of Dkron's scheduler, such as --server, have no \
      effect.
      """)

  @OptionGroup var config: ConfigFileOption
  @Flag(help: "Print all settings with the origin of each value, and exit.") var printConfig = false
  @OptionGroup(title: JoinSection.title) var join: SettingFlags<JoinSection>
  @OptionGroup(title: NodeSection.title) var node: SettingFlags<NodeSection>
  @OptionGroup(title: MembershipSection.title) var membership: SettingFlags<MembershipSection>
  @OptionGroup(title: OutputSection.title) var output: SettingFlags<OutputSection>
  @Option(name: .customLong(GoFlagSyntax.unusedFlag), parsing: .singleValue, help: .private) var unused: [String] = []
  /// Arguments that belong to no flag. ArgumentParser's own error for them does not suggest `--retry-join`.
  @Argument(help: .hidden) var unexpected: [String] = []

  func run() async throws {
    if let argument = unexpected.first(where: { !$0.isEmpty }) {
      throw CommandFailure(.usage, Self.error(forUnexpected: argument))
    }
    let reloadSignals = await ReloadSignals()
    let environment = CommandEnvironment()
    let load = { @Sendable [flags = flagValues, configFile = config.path] () async throws(CommandFailure) in
      try await environment.load(flags: flags, configFile: configFile)
    }
    let loaded = try await load()
    if printConfig {
      for warning in loaded.warnings { StandardError.write("warning: \(warning)\n") }
      StandardOutput.write(ConfigurationPrinter.render(loaded))
      return try loaded.requireMeantSettings()
    }
    let style = LogStyle(loaded[Settings.logFormat], isForJournal: StandardError.isJournal)
    let threshold = LogThreshold(loaded[Settings.logLevel])
    let log = LogWriter(style: style)
    let feed = LogFeed()
    SuggestedCommand.aim(at: environment.target(ofAgentIn: loaded[Settings.dataDirectory]))
    let logger = Logger(label: "dkron") { _ in
      AgentLogHandler(style: style, threshold: threshold, feed: feed, write: log.write)
    }
    var failure: CommandFailure?
    do {
      try await Agent.run(
        loaded, environment: environment, logger: logger, threshold: threshold, feed: feed,
        reloadSignals: reloadSignals, load: load)
    } catch {
      log.write(error.formatted(as: style))
      failure = CommandFailure(error.code, "")
    }
    // The time is limited, because possibly no program reads the log.
    await log.flush(within: .seconds(1))
    if let failure { throw failure }
  }

  /// Returns the error for an argument that belongs to no flag. Often it is a part of an entry without quotes.
  private static func error(forUnexpected argument: String) -> String {
    let shown = UntrustedText.excerpt(argument.prefix { $0 != "=" }.description, limit: 60)
    if let dash = argument.first, "\u{2010}\u{2011}\u{2012}\u{2013}\u{2014}\u{2212}".contains(dash) {
      return "'\(shown)' begins with a typographic dash; use --"
    }
    if IPAddress(argument) != nil { return "unexpected argument '\(shown)'; use --retry-join \(shown.shellWord)" }
    if ConfigurationProblem(fileName: argument) != nil {
      return "unexpected argument '\(shown)'; use --config \(argument.shellWord)"
    }
    // Any other argument may be a part of a secret.
    guard argument.contains("="), shown.utf8.allSatisfy({ $0 == UInt8(ascii: "_") || (0x61...0x7A).contains($0) })
    else {
      return "unexpected argument; put values with spaces in quotes, and write --retry-join before an address"
    }
    return
      "unexpected argument '\(shown)=…'; put the whole entry in quotes: --retry-join 'provider=NAME \(shown)=…'"
  }
}
