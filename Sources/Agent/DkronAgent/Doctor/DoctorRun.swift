internal import AgentConfiguration
internal import FoundationEssentials
internal import JoinMembership
internal import JoinPrimitives
internal import LocalSystem

/// The queries that the tests of `doctor` send to a running agent. Each method returns nil if the agent provides no
/// answer.
protocol ExaminedAgent: Sendable {
  func status() async -> JoinStatus?
  func memberList() async -> [Member]?
}

/// The part of `doctor` that runs in the command's process. It asks the running agent to run the tests. If that is not
/// possible, it runs the tests itself.
package struct DoctorRun {
  /// The timeout for a health request. An agent that does not answer in time is considered to be hanging.
  private static let answerTime: Duration = .seconds(5)
  /// The maximum time that the agent may take to run all tests.
  private static let timeLimit: Duration = .seconds(600)

  private let request: DoctorRequest
  private let environment: CommandEnvironment = .init()
  private let progress: (String) -> Void

  /// Creates a run with the entries and settings in `request`.
  ///
  /// - Parameter progress: called with a short description of the current step.
  package init(_ request: DoctorRequest, progress: @escaping (String) -> Void) {
    self.request = request
    self.progress = progress
  }

  /// Whether the user asks about entries or a new node, which needs no agent.
  private var hasOwnSubject: Bool {
    let keys: [String] = [Settings.retryJoin.key, Settings.joinOnce.key, Settings.nodeName.key]
    return !request.entries.isEmpty || request.flags.contains { keys.contains($0.key) }
  }

  /// Runs the tests, and returns the report.
  package func report() async throws -> DoctorReport {
    var choice: AgentChoice
    do {
      choice = try await environment.findAgents(flags: request.flags, configFile: request.configFile)
    } catch {
      return DoctorReport(undecided: error.reasons)
    }
    // Beside a named folder, the file is a correction to try.
    if choice.isFolderNamed { choice.configFile = nil }
    if isAboutAnotherNode(than: choice) {
      return try await testWithoutAgent(in: choice.expectedFolder, hasEnded: false)
    }
    let agent: LocalAgent
    do {
      agent = try environment.agent(of: choice, timeout: Self.answerTime)
    } catch {
      return try await test(besides: choice, refusedWith: error)
    }
    guard let found = choice.candidates.first, !found.hasEnded else {
      return try await testWithoutAgent(in: agent.folder, hasEnded: !choice.candidates.isEmpty)
    }
    var report: DoctorReport = try await examine(agent, isDenied: found.state == .denied)
    if choice.wasSearched, report.examinesAgent { report.settings += " (\(LocalAgent.flag(for: agent.folder)))" }
    return report
  }

  /// Returns whether an agent that only a search has found cannot answer the user's question. `--node-name` describes
  /// a node that is yet to start, and an agent in a container does not see the network as this command does.
  private func isAboutAnotherNode(than choice: AgentChoice) -> Bool {
    guard choice.candidates.map(\.place) == [.elsewhere], let agent = choice.candidates.first,
      agent.folder != choice.expectedFolder
    else {
      return false
    }
    return request.flags.contains { $0.key == Settings.nodeName.key }
      || hasOwnSubject && !choice.isNamed && agent.hasOtherNetwork
  }

  /// Asks an agent to run the tests. Runs them here if it cannot.
  private func examine(_ agent: LocalAgent, isDenied: Bool) async throws -> DoctorReport {
    progress("the agent runs the tests")
    switch await Self.send(completedRequest, to: agent) {
    case .success(let response):
      guard response.isRejection else { return try response.decode(DoctorReport.self) }
      let report = try await test(since: response.errorMessage, in: agent.folder, beside: agent)
      return report.concluded()
    case .failure(let failure):
      // An agent that cannot write to its data-dir accepts no commands, but still reports its status.
      let isAnswering: Bool = await agent.status() != nil
      let reason = isAnswering ? "takes no commands" : isDenied ? "is closed to this user" : "does not answer"
      var report = try await test(
        since: "the agent \(reason)", in: agent.folder, beside: isAnswering ? agent : nil,
        isDenied: isDenied && !isAnswering)
      report.findings += failure.reasons.map {
        isAnswering || isDenied ? Finding(.agent, $0, severity: .note) : Finding(.agentHangs, $0)
      }
      if report.isAgentDenied == true { report.requireMembership(remedy: ProcessUser.commandRemedy) }
      return report.concluded()
    }
  }

  /// Runs the tests although no agent is chosen, unless the user has asked only about an agent.
  private func test(besides choice: AgentChoice, refusedWith failure: CommandFailure) async throws -> DoctorReport {
    // An agent that has ended no longer shows its file, but that file leads to its folder.
    if choice.candidates.isEmpty, choice.agents.contains(where: { $0.hasEnded && $0.folder == choice.expectedFolder }) {
      return try await testWithoutAgent(in: choice.expectedFolder, hasEnded: true)
    }
    let isDenied: Bool = choice.candidates.map(\.state) == [.denied]
    guard hasOwnSubject || isDenied || choice.candidates.isEmpty else {
      return DoctorReport(undecided: failure.reasons)
    }
    let folder: String = choice.candidates.isEmpty ? choice.expectedFolder : Settings.dataDirectory.defaultValue
    var report = try await test(since: "it cannot reach the agent that you mean", in: folder, isDenied: isDenied)
    for reason in failure.reasons {
      let note = Explanation(
        "no running agent was examined: \(reason.explanation.cause)", remedy: reason.explanation.remedy)
      report.findings.append(Finding(.agent, CommandFailure.Reason(note, lines: reason.lines), severity: .note))
    }
    report.requireMembership(remedy: isDenied ? ProcessUser.commandRemedy : "start its sidecar, unless that runs")
    return report.concluded()
  }

  /// Runs the tests for a data folder that no agent uses. `hasEnded` is whether one has used it before.
  private func testWithoutAgent(in folder: String, hasEnded: Bool) async throws -> DoctorReport {
    var report = try await test(since: "no agent runs with the data-dir \(folder)", in: folder)
    await report.addMissingAgent(
      isService: folder == LocalAgent.serviceDirectory, isExpected: hasEnded && !hasOwnSubject)
    return report.concluded()
  }

  /// Runs the tests with the configuration of this process.
  private func test(since reason: String, in folder: String, beside agent: LocalAgent? = nil, isDenied: Bool = false)
    async throws -> DoctorReport
  {
    var doctor = Doctor(environment: environment, dataDirectory: folder, agent: agent, progress: progress)
    doctor.report.settings = "this command's own, since \(reason)"
    if isDenied { doctor.report.isAgentDenied = true }
    do {
      let path: String? = QuotedText.string(in: request.configFile)
      try await doctor.run(request.entries, with: environment.load(flags: request.flags, configFile: path))
    } catch let failure as CommandFailure {
      doctor.report.findings += failure.reasons.map { Finding(.configuration, $0) }
    }
    if let status = await agent?.status() { doctor.report.add(status, isTrial: true, hasOtherSettings: true) }
    return doctor.report
  }

  /// The request with the working directory and the relevant environment variables.
  ///
  /// The agent receives only the `DKRON_` variables and the variables that the request refers to with `@env:`.
  private var completedRequest: DoctorRequest {
    let all: [String: String] = environment.variables.variables
    var request: DoctorRequest = request
    request.configFile = QuotedText.string(in: request.configFile)
    request.folder = FileManager.default.currentDirectoryPath
    request.variables = all.filter { $0.key.hasPrefix("DKRON_") }
    let texts: [String] = request.texts
    request.variables.merge(all.filter { name, _ in texts.contains { $0.contains("@env:\(name)") } }) { $1 }
    return request
  }

  /// Sends the request to the agent and waits for the response. Stops waiting after `timeLimit`, or as soon as the
  /// agent fails to answer a health request.
  private static func send(_ request: DoctorRequest, to agent: LocalAgent) async
    -> Result<LocalAgent.Response, CommandFailure>
  {
    await withTaskGroup(of: Result<LocalAgent.Response, CommandFailure>.self) { group in
      group.addTask {
        do throws(CommandFailure) {
          return .success(try await agent.post("/v1/doctor", json: request.jsonLine, within: timeLimit))
        } catch {
          return .failure(error)
        }
      }
      group.addTask {
        do throws(CommandFailure) {
          while (try? await ContinuousClock().sleep(for: .seconds(1))) != nil { _ = try await agent.get("/health") }
          return .failure(CommandFailure(.unavailable, ""))
        } catch {
          return .failure(error)
        }
      }
      defer { group.cancelAll() }
      return await group.next() ?? .failure(CommandFailure(.unavailable, ""))
    }
  }
}

extension LocalAgent: ExaminedAgent {}
