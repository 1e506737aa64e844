import Foundation
import JoinTestKit
import Testing

@testable import ProgramTestKit

/// A real program that is built on memberlist, on a simulated host and without any join setting.
enum MemberlistProgram: String, CaseIterable, CustomTestStringConvertible {
  case serf, consul, nomad, alertmanager

  static let consulPath = BuiltTool.path("hashicorp/bin/consul")
  static let nomadPath = BuiltTool.path("hashicorp/bin/nomad")
  /// Consul exits if its name server takes more than a second to start, as it may on a busy machine.
  static let withoutConsulDNS = "-dns-port=-1"
  static let key = Program.gossipKey

  var testDescription: String { rawValue }

  var port: Int { [Self.serf: 7946, .consul: 8301, .nomad: 4648, .alertmanager: 9094][self] ?? 0 }

  /// The flags of the recipe in docs/sidecar-recipes.md.
  var sidecarFlags: [String] {
    let encryption = self == .alertmanager ? [] : ["--encrypt", Self.key]
    return ["--membership", "sidecar", "--sidecar-addr", ":\(port)"] + encryption
  }

  /// Runs the program for as long as `body` runs. Alertmanager chooses its name itself.
  func run(
    _ name: String, on host: NetworkNamespaces.Host, options: [String] = [],
    _ body: (ChildProcess) async throws -> Void
  ) async throws {
    try await Program.with { files in
      let common = ["agent", "-node=\(name)", "-bind=\(host.address)", "-encrypt=\(Self.key)"]
      let server = ["-server", "-bootstrap-expect=2", "-data-dir=\(files.folder)/data"]
      let noUpdates = try files.write("disable_update_check = true", to: "agent.hcl")
      let receivers = try files.write("route: {receiver: a}\nreceivers: [{name: a}]", to: "alertmanager.yml")
      let command =
        switch self {
        case .serf: ["serf"] + common + ["-profile=local"]
        case .consul: [Self.consulPath] + common + server + ["-config-file=\(noUpdates)", Self.withoutConsulDNS]
        case .nomad: [Self.nomadPath] + common + server + ["-config=\(noUpdates)"]
        case .alertmanager:
          [
            "prometheus-alertmanager", "--config.file=\(receivers)", "--storage.path=\(files.folder)",
            "--cluster.listen-address=\(host.address):9094",
          ]
        }
      try await withProcess(command[0], command.dropFirst() + options, on: host) { process in
        try await eventually("the start of \(self)", seen: { process.output + process.errors }) {
          try await !liveMembers(on: host).isEmpty
        }
        try await body(process)
      }
    }
  }

  /// Returns the addresses of the live members, as the program itself lists them; empty if it does not answer.
  func liveMembers(on host: NetworkNamespaces.Host) async throws -> [String] {
    let request =
      switch self {
      case .serf: "serf members -status=alive -format=json | jq -r '.members[].addr'"
      case .consul: "curl -s 127.0.0.1:8500/v1/agent/members | jq -r '.[] | select(.Status == 1).Addr'"
      case .nomad:
        #"curl -s \#(host.address):4646/v1/agent/members | jq -r '.Members[] | select(.Status == "alive").Addr'"#
      case .alertmanager: "curl -s 127.0.0.1:9093/api/v2/status | jq -r '.cluster.peers[].address'"
      }
    return try await host.lines(of: request).map { String($0.prefix { $0 != ":" }) }.sorted()
  }

  /// Returns the lines in which Consul or Nomad show their members.
  func memberList(on host: NetworkNamespaces.Host) async throws -> [String] {
    try await host.lines(
      of: self == .nomad
        ? "\(Self.nomadPath) server members -address=http://\(host.address):4646" : "\(Self.consulPath) members")
  }

  /// Makes the program join a seed by its own command. Alertmanager has none, and needs `ownJoinOptions`.
  func join(_ seed: NetworkNamespaces.Host, from host: NetworkNamespaces.Host) async throws {
    let address = "\(seed.address):\(port)"
    switch self {
    case .serf: try await host.run("serf", "join", address)
    case .consul: try await host.run(Self.consulPath, "join", address)
    case .nomad: try await host.run(Self.nomadPath, "server", "join", "-address=http://\(host.address):4646", address)
    case .alertmanager: break
    }
  }

  /// The options for a program that `join` will be called for.
  func ownJoinOptions(seed: NetworkNamespaces.Host) -> [String] {
    self == .alertmanager ? ["--cluster.peer=\(seed.address):\(port)", "--cluster.reconnect-interval=1s"] : []
  }
}
