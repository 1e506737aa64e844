import ArgumentParser
import JoinPrimitives

/// The command `dkron` with its subcommands.
///
/// Each of them states its `commandName`, because deriving it from the type would slow down every start.
struct Dkron: AsyncParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: ProgramName.current,
    abstract: ProgramName.isSidecar
      ? "Join a running Dkron, Consul, Nomad or Alertmanager to its cluster." : "Join machines into a cluster.",
    discussion: "To start, run '\(ProgramName.current) agent --retry-join ADDRESS' on each machine.",
    version: VersionCommand.text(commit: VersionCommand.commit),
    subcommands: [
      AgentCommand.self, DoctorCommand.self, Discover.self, Template.self, Validate.self, Providers.self, Members.self,
      JoinStatusCommand.self, Monitor.self, Health.self, Reload.self, Join.self, Leave.self, ForceLeave.self,
      OkToStop.self, Keys.self,
      Keygen.self, Completion.self, VersionCommand.self,
    ]
  )
}
