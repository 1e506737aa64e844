internal import JoinMembership
internal import JoinPrimitives
internal import LocalSystem

// A running agent reports itself that its node is outside the cluster. These findings take its place.
extension DoctorReport {
  /// Creates the report of a command that cannot tell which agent the user means. It has no results of tests.
  init(undecided reasons: [CommandFailure.Reason]) {
    self.init()
    settings = "none, since this command cannot find the agent that you mean"
    findings = reasons.map { Finding(.configuration, $0) }
    isUndecided = true
    self = concluded()
  }

  /// Adds the findings for an agent that does not run.
  ///
  /// - Parameter isExpected: whether the agent has run before, and the user asks about it.
  mutating func addMissingAgent(isService: Bool, isExpected: Bool) async {
    let name: String = ProgramName.current
    let subject: String = isService ? "the service" : "the agent"
    let remedy: String = isService ? LocalAgent.serviceRemedy : "start it"
    if isService, await Self.hasServiceFailed() {
      // The service has another user and other variables than this command, so it can fail although the tests pass.
      let remedy =
        "correct the cause that 'sudo journalctl -u \(name)' shows, and then run 'sudo systemctl start \(name)'"
      fail(.agent, "the service has failed", remedy: remedy)
    } else if let outsider {
      let remedy = isService ? "start it with 'sudo systemctl enable --now \(name)'" : "start the sidecar"
      let cause = isService ? "its sidecar does not run" : "no sidecar runs with this data-dir"
      fail(.agent, "\(outsider), and \(cause)", remedy: remedy)
    } else if isExpected, membership == "gossip" {
      fail(.agent, "this node is not in the cluster, since \(subject) has stopped", remedy: remedy)
    } else if isService {
      note(.agent, "the service does not run", remedy: remedy)
    }
  }

  /// Adds a problem if the program beside a sidecar is outside the cluster.
  mutating func requireMembership(remedy: String) {
    if let outsider { fail(.agent, outsider, remedy: remedy) }
  }

  /// Says that the program beside a sidecar is not in a cluster that the seeds show; nil unless that is so. It is
  /// also nil beside another problem, which would keep the program outside even with a sidecar.
  private var outsider: String? {
    guard !hasProblem, let node, let product = node.product else { return nil }
    let others: [Cluster] = clusters.filter { $0.members != [node.name] }
    guard !others.isEmpty, !others.contains(where: { $0.members.contains(node.name) }) else { return nil }
    return "\(product) \(node.name.excerpt(limit: 100)) on this machine is not in the cluster of the seeds"
  }

  private static func hasServiceFailed() async -> Bool {
    let question = Command(
      program: "systemctl", arguments: ["is-failed", "--quiet", "\(ProgramName.current).service"],
      environment: ["PATH": "/usr/bin:/bin"], timeout: .seconds(5))
    return (try? await LocalCommandRunner().run(question)) != nil
  }
}
