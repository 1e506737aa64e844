import AgentConfiguration
import ArgumentParser
import DkronAgent
import JoinPrimitives

struct Leave: AsyncParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "leave", abstract: "Leave the cluster and stop the agent on this machine.",
    discussion: "SIGTERM has the same effect. The command ends when the agent has ended. A sidecar only stops.")

  @OptionGroup var local: LocalAgentOptions

  func run() async throws {
    let agent = try await local.agentToChange()
    let status = await agent.status()
    // The agent itself limits the time with `leave-timeout`.
    let response = try await agent.post("/v1/leave", within: .seconds(600))
    await agent.waitForEnd()
    guard response.status == 204 else { throw CommandFailure(.unavailable, response.errorMessage) }
    guard let status, status.membership == MembershipChoice.sidecar.rawValue else {
      return StandardOutput.write("The agent has left the cluster and stopped.\n")
    }
    // Until it has read its program, a sidecar knows only the host name.
    let name = status.membershipError == nil || status.peers > 0 ? status.node : "NAME"
    let command = SuggestedCommand.Target().command("force-leave \(name.asArgument)")
    StandardOutput.write(
      """
      The sidecar has stopped. It cannot make its program leave, which stays in the cluster.
      To retire a node of Dkron, Consul, Nomad or Serf, stop that program too.
      Once another node lists it as failed, run \(command) there.

      """)
  }
}
