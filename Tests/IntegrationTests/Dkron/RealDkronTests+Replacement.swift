import Foundation
import JoinTestKit
import Testing

@testable import ProgramTestKit

extension RealDkronTests {
  /// Stands for SSH, sudo and systemd. Its working folder has a folder for each host.
  private static let ssh = """
    #!/bin/sh
    cd "$1" && shift 2 || exit
    there="ip netns exec $(cat namespace) env HOME=$PWD"
    case "$1 $2" in
      "systemctl enable")
        $there "$REAL_DKRON" agent --config dkron.yml >dkron.log 2>&1 &
        echo $! >processes
        $there "$SIDECAR" agent --config sidecar.yml >sidecar.log 2>&1 &
        echo $! >>processes ;;
      "systemctl disable") kill $(cat processes) ;;
      *) shift && exec $there "$SIDECAR" "$@" --data-dir data ;;
    esac
    """

  @Test(
    "The manual's script replaces all three servers, whenever it is the first leader's turn", arguments: 0..<3)
  func replacementScript(leadersTurn: Int) async throws {
    let manual = try String(
      contentsOf: URL(filePath: "../../../docs/nodes.md", relativeTo: URL(filePath: #filePath)), encoding: .utf8)
    let script = try #require(manual.firstMatch(of: /```sh\n(#!\/bin\/sh\n[^`]*)```/)).1
    try await withNodes { all, workers in
      let root = Program(folder: "\(all[0].files.folder)/..")
      try root.write(String(script), to: "replace-server")
      try await runTool("chmod", ["+x", try root.write(Self.ssh, to: "bin/ssh")])
      let variables = [
        "PATH=\(root.folder)/bin:/usr/sbin:/usr/bin:/bin", "SIDECAR=\(try Program.binary())",
        "REAL_DKRON=\(try #require(DkronNode.binary))",
      ]
      func run(_ command: String...) async throws {
        try await withProcess("env", ["-C", root.folder] + variables + command) { process in
          try await eventually("the end of \(command)", within: .seconds(900)) { process.status != nil }
          try #require(process.status == .code(0), "\(process.output)\(process.errors)")
        }
      }
      for node in all {
        try node.files.write(node.host.namespace, to: "namespace")
        let settings = "membership: sidecar, sidecar-dkron-config: dkron.yml, data-dir: data"
        try node.files.write("{\(settings), retry-join: provider=file file=\(node.serverList)}", to: "sidecar.yml")
      }
      var servers = Array(all[..<3])
      for server in servers { try await run("ssh", server.host.name, "sudo", "systemctl", "enable") }
      try await DkronNode.run([workers[0]]) {
        try await DkronNode.addJob(to: servers)
        try await servers[0].waitForStatus("3 votes (s1, s2, s3)")
        let status = try await servers[0].files.ask("join-status").output
        let leader = try #require(servers.firstIndex { status.contains("leader \($0.host.name),") })
        servers.insert(servers.remove(at: leader), at: leadersTurn)
        for new in all[3...] {
          try DkronNode.publish(servers + [new])
          try await run("sh", "replace-server", servers.removeFirst().host.name, new.host.name)
          servers.append(new)
          // A stopped server never returns, so the jobs would not resume after a loss of the quorum.
          try await workers[0].waitForRuns(3)
        }
        try await servers[0].waitForStatus("3 votes (s4, s5, s6)")
        try await workers[0].waitForRuns(3)
      }
    }
  }
}
