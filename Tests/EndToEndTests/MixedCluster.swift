import Foundation
import JoinMembership
import JoinPrimitives
import JoinTestKit

@testable import ProgramTestKit

/// A cluster of Serf agents and `dkron` agents, each on a separate host. All of them join through the first two hosts.
struct MixedCluster: Sendable {
  private let serfs: [SerfAgent]
  private let programs: [String: Program]

  /// Runs a Serf agent on each host whose name starts with `s`, and `dkron` on the others, for as long as `body` runs.
  static func run<Result: Sendable>(
    on network: NetworkNamespaces, profile: String, _ body: (MixedCluster) async throws -> Result
  ) async throws -> Result {
    let seeds = network.hosts.prefix(2).map { "\(HostPort($0.address, port: 7946))" }
    let options = seeds.map { "-retry-join=\($0)" } + ["-retry-interval=5s"]
    let serfs = try network.hosts.filter { $0.name.hasPrefix("s") }.map { host in
      try SerfAgent(host.name, on: host, profile: profile, options: options)
    }
    return try await SerfAgent.run(serfs) { _ in
      try await run(network.hosts.filter { !$0.name.hasPrefix("s") }, seeds: seeds, profile: profile) { programs in
        try await body(MixedCluster(serfs: serfs, programs: programs))
      }
    }
  }

  private static func run<Result: Sendable>(
    _ hosts: [NetworkNamespaces.Host], seeds: [String], profile: String,
    _ body: ([String: Program]) async throws -> Result
  ) async throws -> Result {
    guard let host = hosts.first else { return try await body([:]) }
    return try await Program.with { program in
      try await program.withAgent(
        [
          "--membership", "gossip", "--node-name", host.name, "--bind-addr", "\(host.address):7946",
          "--profile", profile, "--retry-join", seeds[0], "--retry-join", seeds[1],
        ], on: host
      ) { _ in
        try await run(Array(hosts.dropFirst()), seeds: seeds, profile: profile) { rest in
          try await body(rest.merging([host.name: program]) { $1 })
        }
      }
    }
  }

  /// Returns the status of each member, by name, as the agent on a host sees it.
  private func view(from host: String) async throws -> [String: String] {
    if let serf = serfs.first(where: { $0.name == host }) {
      return try await serf.members().mapValues(\.status)
    }
    guard let program = programs[host] else { return [:] }
    let list = try await program.ask("members", "--json")
    // An agent that has just started may not answer yet.
    let members = (try? JSONDecoder().decode([Member].self, from: Data(list.output.utf8))) ?? []
    return Dictionary(members.map { ($0.name, $0.status.rawValue) }) { first, _ in first }
  }

  /// Waits until each of these hosts sees exactly these members with this status.
  func wait(
    until hosts: [NetworkNamespaces.Host], see names: [String], as status: String, within limit: Duration
  ) async throws {
    let seen = AwaitableValue<[String: [String: String]]>([:])
    try await eventually("\(hosts.map(\.name)) see \(names) as \(status)", within: limit, seen: { "\(seen.current)" }) {
      for host in hosts {
        let view = try await view(from: host.name)
        seen.change { $0[host.name] = view }
        if Set(view.filter { $0.value == status }.keys) != Set(names) { return false }
      }
      return true
    }
  }
}
