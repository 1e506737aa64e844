import AgentConfiguration
import ArgumentParser
import DkronAgent

struct DoctorCommand: AsyncParsableCommand, AgentFlags {
  static let configuration = CommandConfiguration(
    commandName: "doctor", abstract: "Find out why a node does not join, or its cluster does not work.",
    discussion: """
      This checks the configuration, the entries, and each seed: TCP, the key and label, UDP, the MTU and its cluster. \
      Then it checks the members, their RPC ports, and Dkron's leader and votes. It changes no cluster. If an agent \
      runs, it uses that agent's settings; otherwise, it reads the configuration. --data-dir or --config chooses among \
      several agents. To try a correction, give it other entries, or any option of the agent, such as --encrypt. Exit code 0: \
      no problem was found; 1: there are problems.
      """)

  @OptionGroup var config: ConfigFileOption
  @Flag(help: "Print one JSON object, with all seeds.") var json: Bool = false
  @OptionGroup(title: JoinSection.title) var join: SettingFlags<JoinSection>
  @OptionGroup(title: NodeSection.title) var node: SettingFlags<NodeSection>
  @OptionGroup(title: MembershipSection.title) var membership: SettingFlags<MembershipSection>
  @OptionGroup(title: OutputSection.title) var output: SettingFlags<OutputSection>
  @Option(name: .customLong(GoFlagSyntax.unusedFlag), parsing: .singleValue, help: .private) var unused: [String] = []
  @Argument(help: "Addresses, DNS names or cloud queries.", completion: .entry) var entries: [String] = []

  func run() async throws {
    let isTerminal: Bool = StandardError.isTerminal
    let request = DoctorRequest(entries: entries, flags: flagValues, configFile: config.file)
    let run = DoctorRun(request) {
      if isTerminal { StandardError.write("\(DiscoverOutput.clearLine)\($0) …") }
    }
    let report = try await run.report()
    if isTerminal { StandardError.write(DiscoverOutput.clearLine) }
    StandardOutput.write(json ? report.jsonLine + "\n" : DoctorText(report, palette: .standard).text)
    if !report.problems.isEmpty { throw CommandFailure(.notJoined, "") }
  }
}
