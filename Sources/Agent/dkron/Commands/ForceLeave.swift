import ArgumentParser
import DkronAgent
import JoinDiscovery
import JoinMembership
import JoinPrimitives
import LocalSystem

struct ForceLeave: AsyncParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "force-leave", abstract: "Mark failed members as left.",
    discussion: "Otherwise, the other members try to reach them for 24 hours (serf-reconnect-timeout).")

  @OptionGroup var local: LocalAgentOptions
  @Flag(help: "Also remove the members from the list.") var prune = false
  @Argument(
    help: "The names of the members.", completion: .custom { arguments, _, _ in await completions(for: arguments) })
  var names: [String]

  func run() async throws {
    if names.contains("") {
      throw CommandFailure(.configuration, "the name is empty; '\(ProgramName.current) members' lists all names")
    }
    let agent = try await local.agentToChange()
    // If this fails, the next request reports why.
    let members: [Member] = await agent.memberList() ?? []
    let status = await agent.status()
    var failures: [String] = []
    for name in names {
      let shown = UntrustedText.excerpt(name, limit: 500)
      let response = try await agent.post(
        "/v1/force-leave/\(PercentEncoding.encode(name))\(prune ? "?prune=true" : "")")
      if response.status == 204 {
        report(shown, members.first { $0.name == name }, among: members, status: status)
      } else {
        failures.append("cannot mark \(shown) as left: \(response.errorMessage)")
      }
    }
    guard failures.isEmpty else { throw CommandFailure(.unavailable, problems: failures) }
  }

  private func report(_ shown: String, _ member: Member?, among members: [Member], status: JoinStatus?) {
    StandardOutput.write(prune ? "\(shown) is removed.\n" : "\(shown) is marked as left.\n")
    if let status, Self.keepsVote(member, in: status) {
      StandardError.write(
        "warning: this node finds no leader, and only a leader removes votes; so if \(shown) has one, it stays\n")
    }
    if let member, let warning = Self.warning(about: member, prune: prune) {
      StandardError.write("warning: \(shown) \(warning)\n")
    } else if member == nil, members.contains(where: { Product(of: $0) == .consulLAN }) {
      // A sidecar that has started after the failure knows only the name.
      StandardError.write("warning: if \(shown) is a Consul server, the WAN pool needs its own force-leave\n")
    }
  }

  /// Returns whether a member may be a server, and no leader is there to remove its vote.
  static func keepsVote(_ member: Member?, in status: JoinStatus) -> Bool {
    let lacksLeader =
      status.diagnosis.findings.contains { [.noServers, .noLeader].contains($0.kind) }
      || status.votes.contains { $0.checked && $0.leaders.isEmpty && $0.leaderUnknown != true }
    // Some time after a failure, only the name of a member is known.
    return lacksLeader && member.map { $0.isServer || $0.tags.isEmpty } ?? true
  }

  /// Returns what remains to be done for a member, as the words after its name; nil if nothing does.
  static func warning(about member: Member, prune: Bool) -> String? {
    if prune, member.isDkronServer {
      return "is a Dkron server, and after --prune it keeps its vote in Dkron's Raft cluster; remove the vote with "
        + "Dkron's own 'raft remove-peer'"
    }
    guard Product(of: member) == .consulLAN, member.tags["wan_join_port"] != nil else { return nil }
    let name: String = UntrustedText.excerpt("\(member.name).\(member.tags["dc"] ?? "")", limit: 500)
    return "is a Consul server, and the WAN pool, where its name is \(name), needs its own force-leave; use "
      + "'consul force-leave' on a server, or the sidecar of that pool"
  }

  /// Returns the names of the members that have failed or left. The command line selects the agent.
  private static func completions(for arguments: [String]) async -> [String] {
    let home = CommandEnvironment().variables["HOME"] ?? "~"
    let arguments = GoFlagSyntax.normalize(
      arguments.dropFirst().map { $0.hasPrefix("~/") ? home + $0.dropFirst() : $0 })
    guard let command = try? Dkron.parseAsRoot(arguments) as? ForceLeave,
      let agent = try? await CommandEnvironment().agent(of: command.local.choice(), timeout: .seconds(2))
    else { return [] }
    let members: [Member] = await agent.memberList() ?? []
    let names = members.filter { $0.status == .failed || $0.status == .left }.map(\.name)
    // Names come from the network, and bash would run a command in a name.
    return names.filter { name in
      name.unicodeScalars.allSatisfy { $0.properties.isIDContinue && !$0.isControl || $0 == "." || $0 == "-" }
    }
  }
}
