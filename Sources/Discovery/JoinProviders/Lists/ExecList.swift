import JoinDiscovery
import JoinPrimitives
import LocalSystem

/// Finds the hosts that a program prints.
enum ExecList: DiscoveryProvider {
  static let declaration = ProviderDeclaration(
    name: "exec", title: "Program", summary: "Finds the hosts that a program prints.",
    options: [command.spec, HostList.path.spec],
    example: #"provider=exec command="/usr/local/bin/list-nodes --role server""#, rowNoun: "host"
  ).whenEmpty { _ in .members("check that the program prints the hosts of the members") }

  static let command: ProviderOption<[String]> = {
    var spec = OptionSpec(
      key: "command", summary: "The program and its arguments. It runs without a shell.", placeholder: "COMMAND",
      expecting: "a program with arguments, in which each quote is closed")
    spec.isCommand = true
    return ProviderOption(spec) { text in ShellWords.split(text).flatMap { $0.isEmpty ? nil : $0 } }.required
  }()

  static func discover(
    _ options: ResolvedOptions, in context: DiscoveryContext, report: (SeedPage) async throws(DiscoveryError) -> Void
  ) async throws(DiscoveryError) {
    let words = try options.require(command)
    let arguments = Array(words.dropFirst())
    // The program may repeat its arguments in an error. Only the names of its options are known to be no secrets.
    let values = arguments.map { $0.trimmingPrefix(/--[^=]*=?|-./) }
    let command = Command(
      program: words[0], arguments: arguments, environment: context.environment.variables,
      secrets: values.map { Secret(String($0)) }, timeout: context.timeLimit)
    let output: [UInt8]
    do {
      output = try await context.commands.run(command)
    } catch {
      throw Self.error(
        error.reason == .cancelled ? .cancelled : .badResponse, "\(error)",
        remedy: error.remedy ?? remedy(for: error.reason))
    }
    // An error may quote the output. Masking short arguments there would hide ordinary words.
    context.secrets.add(values.filter { $0.count >= 8 }.map { Secret(String($0)) })
    let source = "the output of \(words[0].escapingControls)"
    try await HostList(bytes: output, source: source, provider: declaration.name).report(options, to: report)
  }

  private static func remedy(for reason: CommandError.Reason) -> String {
    switch reason {
    case .notFound: "correct the name of the program, or write its full path"
    case .denied: "let \(ProcessUser.name) run the program and enter its folders, or correct its path"
    case .tooMuchOutput: "let it print only the members of one cluster"
    case .cancelled: ""
    case .notStarted, .exited, .killed, .timedOut:
      "run the program by hand as the user of this process, and correct the problem"
    }
  }
}
