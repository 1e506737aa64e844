package import AgentAPI
internal import AgentConfiguration
internal import FoundationEssentials
internal import JoinDiscovery
internal import JoinMembership
internal import JoinPrimitives
internal import LocalSystem

/// The queries that the tests of `doctor` send to a running agent. Each method returns nil if the agent provides no
/// answer.
protocol ExaminedAgent: Sendable {
  func status() async -> JoinStatus?
  func memberList() async -> [Member]?
}

// The part of `doctor` that runs in the command's process. It asks the running agent to run the tests. If that is not
// possible, it runs the tests itself.
extension Doctor {
  /// The timeout for a health request. An agent that does not answer in time is considered to be hanging.
  private static let answerTime: Duration = .seconds(5)
  /// The maximum time that the agent may take to run all tests.
  private static let timeLimit: Duration = .seconds(600)

  /// Runs the tests with the entries and settings in `request`, and returns the report.
  ///
  /// - Parameter progress: called with a short description of the current step.
  package static func diagnose(_ request: DoctorRequest, progress: @escaping (String) -> Void) async throws
    -> DoctorReport
  {
    let environment = CommandEnvironment()
    func testHere(since reason: String, in folder: String, beside agent: LocalAgent? = nil, isDenied: Bool = false)
      async throws -> DoctorReport
    {
      var doctor = Doctor(environment: environment, dataDirectory: folder, agent: agent, progress: progress)
      doctor.report.settings = "this command's own, since \(reason)"
      if isDenied { doctor.report.isAgentDenied = true }
      try await doctor.test(request)
      return doctor.report
    }

    let location: AgentLocation
    do {
      location = try await findAgent(for: request, in: environment)
    } catch {
      var report = try await testHere(
        since: "it cannot find the agent that you mean", in: Settings.dataDirectory.defaultValue,
        isDenied: await AgentSearch.hasAgentOfOtherUser())
      // An error other than `unavailable` is a configuration error, which the tests above have already reported.
      guard error.code == .unavailable, let reason = error.reasons.first else { return report.concluded() }
      if !report.entries.isEmpty {
        let cause = "no running agent was examined: \(reason.explanation.cause)"
        let note = CommandFailure.Reason(Explanation(cause, remedy: reason.explanation.remedy), lines: reason.lines)
        report.findings.append(Finding(.agent, note, severity: .note))
      } else {
        report.findings.insert(Finding(.configuration, reason), at: 0)
        // `membership` is nil if the configuration could not be loaded. The report must then show the configuration
        // errors, which `isUndecided` would hide.
        report.isUndecided = report.membership != nil
      }
      return report.concluded()
    }
    let folder: String = location.dataDirectory
    guard await AgentSearch.hasAgent(in: folder) else {
      let isNamed = describesNewNode(request) || request.flags.contains { $0.key == Settings.dataDirectory.key }
      let isDenied = isNamed ? false : await AgentSearch.hasAgentOfOtherUser()
      var report = try await testHere(
        since: isDenied ? "the agent runs as another user" : "no agent runs with the data-dir \(folder)", in: folder,
        isDenied: isDenied)
      if !isDenied, folder == LocalAgent.serviceDirectory { report.findings.append(await stoppedService()) }
      return report.concluded()
    }

    let agent = LocalAgent(dataDirectory: folder, timeout: answerTime)
    progress("the agent runs the tests")
    let response: LocalAgent.Response
    switch await send(completing(request, in: environment), to: agent) {
    case .success(let answer): response = answer
    case .failure(let failure):
      // An agent that cannot write to its data-dir accepts no commands, but still reports its status.
      let isAnswering = await agent.status() != nil
      let isDenied = isAnswering ? false : await AgentSearch.isDenied(in: folder)
      let reason = isAnswering ? "takes no commands" : isDenied ? "runs as another user" : "does not answer"
      var report = try await testHere(
        since: "the agent \(reason)", in: folder, beside: isAnswering ? agent : nil, isDenied: isDenied)
      report.findings += failure.reasons.map {
        isAnswering || isDenied ? Finding(.agent, $0, severity: .note) : Finding(.agentHangs, $0)
      }
      return report.concluded()
    }
    if response.status == 200, var report = try? JSONDecoder().decode(DoctorReport.self, from: Data(response.body)) {
      if location.wasSearched { report.settings += " (\(location.flag))" }
      return report
    }
    let reason: String = [200, 404].contains(response.status) ? "the agent is another release" : response.errorMessage
    return try await testHere(since: reason, in: folder, beside: agent).concluded()
  }

  /// Returns the finding for a systemd service that is not running: a problem if the service has failed, and otherwise
  /// a note.
  ///
  /// The service runs as a different user and with different environment variables than this command. It can therefore
  /// fail even if the tests pass.
  private static func stoppedService() async -> Finding {
    let name = ProgramName.current
    let question = Command(
      program: "systemctl", arguments: ["is-failed", "--quiet", "\(name).service"],
      environment: ["PATH": "/usr/bin:/bin"], timeout: answerTime)
    guard (try? await LocalCommandRunner().run(question)) != nil else {
      return Finding(.agent, "the service does not run", remedy: LocalAgent.serviceRemedy, severity: .note)
    }
    return Finding(
      .agent, "the service has failed",
      remedy: "correct the cause that 'sudo journalctl -u \(name)' shows, and then run "
        + "'sudo systemctl start \(name)'")
  }

  /// Returns whether the request has the flag `--node-name`. With that flag, the user describes a separate node, such
  /// as a node that has not been started yet.
  private static func describesNewNode(_ request: DoctorRequest) -> Bool {
    request.flags.contains { $0.key == Settings.nodeName.key }
  }

  /// Locates the agent the same way as the read-only commands do.
  ///
  /// If the request describes a new node, only the configured data-dir is used. An agent that runs with another
  /// data-dir is not that node.
  private static func findAgent(for request: DoctorRequest, in environment: CommandEnvironment)
    async throws(CommandFailure) -> AgentLocation
  {
    guard describesNewNode(request) else {
      return try await environment.findAgent(to: .read, flags: request.flags, configFile: request.configFile)
    }
    let folder: String = try await environment.findDataDirectory(flags: request.flags, configFile: request.configFile)
    return AgentLocation(dataDirectory: folder)
  }

  /// Runs the tests with the configuration of this process.
  private mutating func test(_ request: DoctorRequest) async throws {
    do {
      let configuration = try await environment.load(flags: request.flags, configFile: request.configFile)
      try await run(request.entries, with: configuration)
    } catch let failure as CommandFailure {
      report.findings += failure.reasons.map { Finding(.configuration, $0) }
    }
    if let status = await agent?.status() { report.add(status, isTrial: true, hasOtherSettings: true) }
  }

  /// Returns the request with the working directory and the relevant environment variables added.
  ///
  /// The agent receives only the `DKRON_` variables and the variables that the request refers to with `@env:`.
  private static func completing(_ request: DoctorRequest, in environment: CommandEnvironment) -> DoctorRequest {
    let all: [String: String] = environment.variables.variables
    var request: DoctorRequest = request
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
    let body: [UInt8] = (try? JSONEncoder().encode(request)).map(Array.init) ?? []
    return await withTaskGroup(of: Result<LocalAgent.Response, CommandFailure>.self) { group in
      group.addTask {
        do throws(CommandFailure) {
          return .success(try await agent.post("/v1/doctor", body: body, within: timeLimit))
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

extension LocalAgent: ExaminedAgent {
  func status() async -> JoinStatus? { await document(at: "/v1/join") }
  func memberList() async -> [Member]? { await document(at: "/v1/members") }

  private func document<Document: Decodable>(at path: String) async -> Document? {
    guard let body = try? await get(path).body else { return nil }
    return try? JSONDecoder().decode(Document.self, from: Data(body))
  }
}
