import ArgumentParser
import DkronAgent
import JoinDiscovery
import JoinPrimitives

struct Keys: ParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "keys", abstract: "List or change the gossip keys of all members.",
    discussion: """
      To replace the key while the cluster runs, create a new one with '\(ProgramName.current) keygen'. Then run \
      '\(ProgramName.current) keys install' and '\(ProgramName.current) keys use' with the new key, and \
      '\(ProgramName.current) keys remove' with the ID of the old one. This also changes the keys of Serf agents in \
      the cluster. Exit code 0: all live members have done it; 69: a member has not, or nothing was changed.
      """,
    subcommands: [List.self, Install.self, Use.self, Remove.self])

  /// The options of all subcommands.
  struct Options: ParsableArguments {
    @OptionGroup var local: LocalAgentOptions
    @Flag(help: "Print one JSON object.") var json = false
  }

  /// The options of the subcommands that could cut off members.
  struct ForceOption: ParsableArguments {
    @Flag(help: "Change the keys even if members do not answer or would be cut off.") var force = false
  }

  struct List: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
      commandName: "list", abstract: "Show the keys of each member by their IDs.",
      discussion: "The first key of a member encrypts. The ID of a key does not reveal it.")

    @OptionGroup var options: Options

    func run() async throws { try await options.send(.list) }
  }

  struct Install: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
      commandName: "install", abstract: "Add a key, which does not encrypt yet.")

    @OptionGroup var options: Options
    @Argument(help: "The key, or a reference to it: @file:/path or @env:NAME.") var key: String

    func run() async throws { try await options.send(.install, key: key) }
  }

  struct Use: AsyncParsableCommand {
    static let configuration = CommandConfiguration(commandName: "use", abstract: "Encrypt with an installed key.")

    @OptionGroup var options: Options
    @OptionGroup var safety: ForceOption
    @Argument(help: "The ID of the key, the key, or a reference to it.") var key: String

    func run() async throws { try await options.send(.use, key: key, force: safety.force) }
  }

  struct Remove: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
      commandName: "remove", abstract: "Remove a key that no longer encrypts.")

    @OptionGroup var options: Options
    @OptionGroup var safety: ForceOption
    @Argument(help: "The ID of the key, the key, or a reference to it.") var key: String

    func run() async throws { try await options.send(.remove, key: key, force: safety.force) }
  }
}

extension Keys.Options {
  /// Sends a request, and prints the answer of each member.
  fileprivate func send(_ action: KeyRequest.Action, key: String? = nil, force: Bool = false) async throws {
    let secret: Secret? = try key.map { try CommandEnvironment().readSecret($0) }
    let request = KeyRequest(action, key: secret, force: force)
    let agent = action == .list ? try await local.agentToRead() : try await local.agentToChange()
    // A large cluster with slow timeouts needs this long if a member does not answer.
    let response = try await agent.post("/v1/keys", json: request.jsonLine, within: .seconds(300))
    let result = try response.decode(KeyResponse.self)
    if json {
      StandardOutput.write(response.text + "\n")
    } else {
      let header = ["NAME", action == .list ? "KEYS" : "RESULT"]
      let success: String? = [.install: "installed", .use: "in use", .remove: "removed"][action]
      let rows = result.members.map {
        [$0.name, $0.error.map { "failed: \($0)" } ?? success ?? $0.keys.joined(separator: ", ")]
      }
      StandardOutput.write(TextTable([header] + rows).text)
    }
    for warning in result.warnings { StandardError.write("warning: \(UntrustedText.excerpt(warning, limit: 8000))\n") }
    if let hint = result.hint { StandardError.write("hint: \(hint)\n") }
    if result.members.contains(where: { $0.error != nil }) { throw CommandFailure(.unavailable, "") }
  }
}
