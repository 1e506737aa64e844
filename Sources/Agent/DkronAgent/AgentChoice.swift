internal import JoinDiscovery
internal import JoinPrimitives
internal import LocalSystem

/// The agents that a command may mean, and the rule that chooses one.
///
/// A command reaches the agent that the user names. Otherwise, it reaches the agent of the current folder, or else the
/// only agent on the machine, unless that belongs to another user and is not the service.
package struct AgentChoice: Sendable {
  /// The maximum number of agents that an error lists.
  private static let listLimit: Int = 20

  /// All agents on the machine, or only that of the named folder.
  var agents: [FoundAgent]
  /// The folder in which the agent would be if there is none.
  var expectedFolder: String
  /// Whether a flag or variable names `expectedFolder`.
  var isFolderNamed: Bool = false
  /// The file of `--config`.
  var configFile: String?
  /// A file whose `data-dir` cannot be read. An agent that is down may have its data there.
  var brokenFile: String?

  /// Whether the user has named the agent. A command without that name may reach another one.
  var isNamed: Bool { isFolderNamed || configFile != nil }

  /// The agents that the rule leaves.
  var candidates: [FoundAgent] {
    // Without a process, the named folder is all that is known about an agent.
    if configFile != nil { return agents.filter { $0.runsWithFile || isFolderNamed && $0.processID == nil } }
    let local: [FoundAgent] = agents.filter { $0.place == .currentFolder }
    return local.isEmpty ? agents : local
  }

  /// Whether the agent is neither named nor in a usual place, so that the user should be told which one it is.
  package var wasSearched: Bool { !isNamed && candidates.map(\.place) == [.elsewhere] }

  /// The broken file, unless the agent is named or in a usual place.
  private var hidingFile: String? { wasSearched ? brokenFile : nil }

  /// Whether a command that fails now may succeed once its agent has started.
  package var mayAwaitAgent: Bool { candidates.count <= 1 && candidates.first?.state != .denied }

  /// Returns the data folder of the agent, or throws a list of all agents. Without any agent, returns
  /// `expectedFolder`, so that the command reports that none answers there.
  package func folder() throws(CommandFailure) -> String {
    if agents.isEmpty { return expectedFolder }
    guard candidates.count == 1, let agent = candidates.first, !agent.hasEnded || agents.count == 1,
      !agent.isForeign || isFolderNamed, hidingFile == nil
    else { throw refusal }
    return agent.folder
  }
}

// MARK: - Errors

extension AgentChoice {
  private var refusal: CommandFailure {
    let lines = agents.prefix(Self.listLimit).map { "  " + Self.line(for: $0) }
    let rest = agents.count > Self.listLimit ? ["  and \(agents.count - Self.listLimit) more"] : []
    let remedy: String =
      if isFolderNamed { "leave out --config to reach this one:" } else if candidates.isEmpty {
        "if you mean one of these, use its option instead:"
      } else { "if you mean one of these, add its option:" }
    let explanation = Explanation("cannot choose an agent: \(doubt)", remedy: remedy)
    return CommandFailure(.unavailable, reasons: [.init(explanation, lines: lines + rest)])
  }

  /// Why no agent is chosen.
  private var doubt: String {
    if let hidingFile {
      return "a mistake in \(UntrustedText.excerpt(hidingFile, limit: 500)) hides its data-dir, whose agent may be down"
    }
    if candidates.map(\.isForeign) == [true], !isFolderNamed { return "the one that was found belongs to another user" }
    let count: Int = candidates.count
    guard let file = configFile.map({ UntrustedText.excerpt($0, limit: 500) }) else {
      return count == 1 ? "the agent of the current folder has ended" : "this machine has \(count) agents"
    }
    if count > 0 { return count == 1 ? "the agent of \(file) has ended" : "\(count) agents have the file \(file)" }
    if isFolderNamed { return "the agent of the named data-dir does not run with \(file)" }
    let isHidden: Bool = agents.contains { $0.state == .denied || $0.state == .running && $0.processID == nil }
    return "no agent \(isHidden ? "is known to run" : "runs") with \(file)"
  }

  /// Returns the flag that reaches an agent, with a comment that describes it.
  private static func line(for agent: FoundAgent) -> String {
    let place: String =
      switch agent.place {
      case .currentFolder: "the current folder"
      case .service: "the service"
      case .elsewhere: agent.processID.map { "process \($0)" } ?? "an agent"
      }
    let state: String =
      switch agent.state {
      case .running: ""
      case .ended(let remains): ", ended; if it is gone for good, delete \(remains.prefix(500).shellWord)"
      case .denied: ", closed to this user; \(ProcessUser.commandRemedy)"
      }
    return "\(LocalAgent.flag(for: agent.folder))    # \(place)\(agent.isForeign ? ", of another user" : "")\(state)"
  }
}
