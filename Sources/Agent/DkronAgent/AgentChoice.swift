internal import AgentAPI
internal import AgentConfiguration
internal import JoinDiscovery
internal import JoinPrimitives

/// The agent that a command talks to.
package struct AgentLocation: Sendable, Equatable {
  package let dataDirectory: String
  /// Whether the agent was found among the processes of this user, so that the user should be told.
  package let wasSearched: Bool

  package init(dataDirectory: String, wasSearched: Bool = false) {
    self.dataDirectory = dataDirectory
    self.wasSearched = wasSearched
  }

  /// The flag that selects this agent, as it is typed in a shell.
  package var flag: String { "--data-dir \(dataDirectory.prefix(500).shellWord)" }
}

/// The facts that decide which agent a command means, and the rule that chooses it.
package struct AgentChoice: Sendable {
  /// What a command does with the agent.
  package enum Purpose: Sendable {
    case read
    case change
  }

  /// The maximum number of agents that an error lists.
  private static let listLimit: Int = 20

  // What the user has named.

  /// The folder that a flag or variable gives, or an absolute `data-dir` in the file.
  var namedFolder: String?
  /// Whether that folder comes from a file in a default place, which the user may not have in mind.
  var isNamedByDefaultFile: Bool = false
  /// The file of `--config`, or a default file whose relative `data-dir` is not the default one.
  var configFile: String?
  /// `--data-dir` or `--config` if its value is empty, as in a script whose variable is not set.
  var emptyFlag: String?

  // What the current folder contains.

  /// The relative path of the data folder of an agent that is started here.
  var localFolder: String = Settings.dataDirectory.defaultValue
  var remains: AgentRemains = .nothing

  // Which agents run.

  /// Whether the data folder of the service exists.
  var hasServiceFolder: Bool = false
  var agents: [RunningAgent] = []
  /// Whether the search for `agents` has ended in time.
  var isSearchComplete: Bool = true

  /// Returns the agent that the command means. Throws a list of all agents if that is in doubt. If no agent runs,
  /// returns the folder in which one is expected, so that the command reports that.
  func choose(to purpose: Purpose) throws(CommandFailure) -> AgentLocation {
    if let namedFolder {
      // An empty flag suggests a script that meant to name another folder or file than the default one.
      if purpose == .change, isNamedByDefaultFile, emptyFlag != nil { throw refusal(to: purpose) }
      return AgentLocation(dataDirectory: namedFolder)
    }
    if let agent = meantAgent(to: purpose) ?? (purpose == .read ? fallback : nil) {
      if agent.hasLostFolder { throw Self.failure(ofLost: agent) }
      return AgentLocation(agent)
    }
    guard agents.isEmpty else { throw refusal(to: purpose) }
    return AgentLocation(dataDirectory: purpose == .change && remains == .data ? localFolder : expectedFolder)
  }

  /// The folder in which a command that only reads expects the agent, if it does not search.
  var expectedFolder: String {
    // The service is no substitute for an agent that has crashed here, or whose file sets another folder.
    let mayBeService = hasServiceFolder && remains != .socket && localFolder == Settings.dataDirectory.defaultValue
    return namedFolder ?? (mayBeService && localAgent == nil ? LocalAgent.serviceDirectory : localFolder)
  }

  var localAgent: RunningAgent? { agents.first { $0.place == .currentFolder } }

  /// The agent that a command that only reads takes in case of doubt, whatever file it runs with.
  private var fallback: RunningAgent? { agents.first { $0.dataDirectory == expectedFolder } }

  /// Returns the agent that all facts point to.
  private func meantAgent(to purpose: Purpose) -> RunningAgent? {
    if let localAgent, localAgent.fitsFile == true { return localAgent }
    var candidates = agents.filter { $0.fitsFile == true }
    if let localAgent, localAgent.fitsFile == nil, candidates.isEmpty { return localAgent }
    if purpose == .read, candidates.contains(where: { !$0.hasLostFolder }) {
      candidates.removeAll(where: \.hasLostFolder)
    }
    if purpose == .change, emptyFlag != nil || !isSearchComplete { return nil }
    guard candidates.count == 1, let agent = candidates.first else { return nil }
    return switch remains {
    case .nothing: agent
    // The user may have prepared the folder for an agent. That is enough to distrust a search, but not the service.
    case .emptyFolder: agent.place == .service ? agent : nil
    case .data, .socket: nil
    }
  }
}

// MARK: - Errors

extension AgentChoice {
  private func refusal(to purpose: Purpose) -> CommandFailure {
    let lines = agents.prefix(Self.listLimit).map(Self.line)
    let rest = agents.count > Self.listLimit ? ["  and \(agents.count - Self.listLimit) more"] : []
    let remedy = agents.isEmpty ? "name its folder with --data-dir" : "if you mean one of these, add its option:"
    let explanation = Explanation("cannot choose an agent: \(doubt(to: purpose))", remedy: remedy)
    return CommandFailure(.unavailable, reasons: [.init(explanation, lines: lines + rest)])
  }

  /// Returns why no agent is chosen.
  private func doubt(to purpose: Purpose) -> String {
    let count = agents.count { $0.fitsFile == true }
    if purpose == .change, let emptyFlag { return "\(emptyFlag) is empty" }
    if remains != .nothing { return "that of the current folder does not answer" }
    if !isSearchComplete { return "the search for your agents did not end in time" }
    guard let file = configFile.map({ UntrustedText.excerpt($0, limit: 500) }) else { return "\(count) are running" }
    return count == 0 ? "no agent runs with \(file)" : "\(count) run with \(file)"
  }

  /// Returns the line of an agent in the list.
  private static func line(for agent: RunningAgent) -> String {
    let flag = AgentLocation(agent).flag
    let id = agent.processID ?? 0
    return switch agent.place {
    case .currentFolder: "  \(flag)    # the current folder"
    case .service: "  \(flag)    # the service"
    case .elsewhere where agent.hasLostFolder: "  # the folder of \(flag) was removed; stop its agent with 'kill \(id)'"
    case .elsewhere: "  \(flag)    # process \(id)"
    }
  }

  private static func failure(ofLost agent: RunningAgent) -> CommandFailure {
    CommandFailure(
      .unavailable,
      "cannot reach the agent: it runs, but its data-dir \(UntrustedText.excerpt(agent.dataDirectory, limit: 500)) was "
        + "removed", remedy: "stop it with 'kill \(agent.processID ?? 0)', and start it again")
  }
}

extension AgentLocation {
  fileprivate init(_ agent: RunningAgent) {
    self.init(dataDirectory: agent.dataDirectory, wasSearched: agent.place == .elsewhere)
  }
}
