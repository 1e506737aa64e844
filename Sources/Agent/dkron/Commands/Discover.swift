import AgentConfiguration
import ArgumentParser
import DkronAgent
import JoinDiscovery
import JoinPrimitives
import LocalSystem
import Logging
import PeerDiscovery

struct Discover: AsyncParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "discover", abstract: "Look up entries and print the addresses that they return, one per line.",
    discussion: """
      Without arguments, this looks up the entries in the configuration. Exit code 0: all lookups succeeded, even if \
      they found nothing; 69: a lookup failed or is incomplete, no address answers (--probe), or nothing was found \
      (--format ip). The addresses that were found are printed either way.
      """)

  @Option(
    help: "text (default), json, file_sd (targets for Prometheus) or ip (only IP addresses, for Nomad and others).",
    completion: .list(DiscoverFormat.allCases.map(\.rawValue)))
  var format: String?
  @Flag(help: "Print one JSON object, as with --format json.") var json = false
  @Flag(
    help: """
      Test only the TCP port of each address. Without --json, print only those that answer. The command 'doctor' also \
      tests the key, UDP and the MTU.
      """)
  var probe = false
  @Flag(
    help: "Exit with code 0 if any address was found (with --probe: answers), even if a lookup failed or is incomplete."
  )
  var allowPartial: Bool = false
  @Option(help: "The time limit for each entry, for example 30s. Default: the timeout of the entry, usually 60s.")
  var timeout: String?
  @Option(
    help: """
      The port of addresses without one, for --probe and --format file_sd. Default for --probe: join-port, the port of \
      bind-addr, or 8946.
      """)
  var joinPort: String?
  @Option(
    help: "The timeouts for --probe: local, lan or wan. Default: the profile in the configuration.",
    completion: .values(of: Settings.profile.untyped))
  var profile: String?
  @OptionGroup var config: ConfigFileOption
  @Flag(help: "Log each request, without its path, query and secrets.") var debug = false
  @Argument(help: "Addresses, DNS names or cloud queries.", completion: .entry) var entries: [String] = []

  func run() async throws {
    let outputFormat = try parseFormat()
    let limit = try parseTimeout()
    let flagPort = try parseJoinPort()
    let flagProfile: TimingProfile? = try profile.map {
      try Self.choice($0, of: "--profile", among: "local, lan or wan")
    }
    let environment = CommandEnvironment()
    let showsProgress = StandardError.isTerminal && !debug
    let logger = Logger(label: "dkron") { _ in
      AgentLogHandler(style: .text, threshold: LogThreshold(debug ? .debug : .warn)) { line in
        StandardError.write(showsProgress ? DiscoverOutput.clearLine + line : line)
      }
    }
    if entries.first == "addrs" {
      StandardError.write("warning: 'addrs' is read as a host name; if you mean go-discover's command, omit it\n")
    }
    let configuration = try await configuration(environment)
    let parsedEntries =
      try await entries.isEmpty
      ? configuredEntries(in: configuration)
      : environment.parseEntries(
        outputFormat == .ip ? Self.joiningPairs(of: entries) : entries,
        warn: { StandardError.write("warning: \($0)\n") })
    let probePort = flagPort ?? configuration.flatMap(NodeAddresses.joinPort) ?? NodeAddresses.defaultPort
    // The default port is for gossip, so it is not a target for Prometheus.
    let targetPort = outputFormat == .fileSD ? flagPort : nil
    let discovery = Discovery(logger: logger)
    let run = DiscoverRun(
      entries: parsedEntries, session: discovery.session.with { probePort }, timeout: limit,
      port: probe ? probePort : targetPort, isProbing: probe,
      profile: flagProfile ?? configuration?[Settings.profile] ?? .lan,
      output: DiscoverOutput(format: outputFormat, showsProgress: showsProgress))
    let hasSucceeded = await run.run(allowsPartial: allowPartial)
    await discovery.closeConnections()
    // The output already contains the errors.
    if !hasSucceeded { throw CommandFailure(.unavailable, "") }
  }

  /// Returns the entries after joining the pairs of each query. go-netaddrs splits its command at each space, even
  /// inside quotes.
  private static func joiningPairs(of arguments: [String]) -> [String] {
    arguments.reduce(into: []) { entries, argument in
      let isPair = argument.contains("=") && !argument.contains("provider=")
      if isPair, let query = entries.last, query.contains("provider=") {
        entries[entries.count - 1] = "\(query) \(argument)"
      } else {
        entries.append(argument)
      }
    }
  }

  private func parseFormat() throws -> DiscoverFormat {
    guard let format else { return json ? .json : .text }
    let known: DiscoverFormat = try Self.choice(format, of: "--format", among: "text, json, file_sd or ip")
    if json, known != .json {
      throw CommandFailure(.configuration, "--json and --format \(format) cannot be used together; remove one of them")
    }
    return known
  }

  private func parseTimeout() throws -> Duration? {
    guard let timeout else { return nil }
    guard let limit = GoDuration.parse(timeout), limit > .zero else {
      throw CommandFailure("--timeout", value: timeout, "is not a duration; write it like 30s or 1m30s")
    }
    return limit
  }

  private func parseJoinPort() throws -> UInt16? {
    guard let joinPort else { return nil }
    guard let port = UInt16(joinPort), port > 0 else {
      throw CommandFailure("--join-port", value: joinPort, "is not a port; write a number from 1 to 65535")
    }
    return port
  }

  private static func choice<Choice: RawRepresentable<String>>(_ text: String, of flag: String, among words: String)
    throws -> Choice
  {
    if let known = Choice(rawValue: text) { return known }
    throw CommandFailure(
      .configuration, "\(flag): invalid value '\(UntrustedText.excerpt(text, limit: 40))'; use \(words)")
  }

  /// Returns the agent's configuration if it is needed. A probe of given entries also works without it, so an invalid
  /// configuration is an error only if `--config` names it.
  private func configuration(_ environment: CommandEnvironment) async throws -> AgentConfiguration? {
    if entries.isEmpty || probe && config.path != nil {
      return try await environment.load(flags: [], configFile: config.path)
    }
    return probe ? try? await environment.load(flags: [], configFile: nil) : nil
  }

  private func configuredEntries(in configuration: AgentConfiguration?) throws -> [JoinEntry] {
    for warning in configuration?.warnings ?? [] { StandardError.write("warning: \(warning)\n") }
    guard let configuration, !configuration.entries.isEmpty else {
      throw CommandFailure(
        .configuration,
        "there are no entries in \(configuration?.file ?? "the configuration"); use '\(ProgramName.current) discover ENTRY'"
      )
    }
    return configuration.entries.map(\.entry)
  }
}
