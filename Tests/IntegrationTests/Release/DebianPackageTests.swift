import Foundation
import JoinPrimitives
import JoinTestKit
import Testing

@testable import ProgramTestKit

/// The folder with the packages of the last release. `scripts/test` builds them, and sets this variable.
private let previous = ProcessInfo.processInfo.environment["DKRON_PREVIOUS_PACKAGES"]

@Suite("The Debian package", .realTime, .long, .needsReleaseProgram, .needsNetworkNamespaces, .needsDebianContainers)
struct DebianPackageTests {
  @Test("The package installs the program and its user, does not start the agent, and can be removed completely")
  func installation() async throws {
    try await withMachines(1) { machines in
      let machine = machines[0]
      #expect(try await machine.run("dkron", "version").contains(Version.current))
      #expect(try await machine.property("ActiveState") == "inactive")
      #expect(try await machine.property("UnitFileState") == "disabled")
      #expect(try await machine.run("stat", "--format=%U:%G %a", "/etc/dkron/dkron.yml") == "root:dkron 640\n")
      #expect(try await machine.run("getent", "passwd", "dkron").contains(":/var/lib/dkron:"))
      try await machine.run("dkron", "validate")
      try await machine.run(
        "ls", "/usr/share/man/man1/dkron.1.gz", "/usr/share/dkron/dkron.schema.json",
        "/usr/share/bash-completion/completions/dkron", "/usr/share/zsh/vendor-completions/_dkron",
        "/usr/share/fish/vendor_completions.d/dkron.fish")

      try await machine.run("systemctl", "enable", "--now", "dkron")
      #expect(try await machine.run("stat", "--format=%U:%G %a", "/var/lib/dkron") == "dkron:dkron 700\n")
      try await machine.run("dpkg", "--purge", "dkron")
      #expect(try await machine.property("ActiveState") == "inactive")
      #expect(try await machine.run("find", "/", "-xdev", "-name", "*dkron*") == "")
    }
  }

  @Test("A purge keeps the jobs of a scheduler, and the package then refuses to be installed beside them")
  func scheduler() async throws {
    try await withMachines(1) { machines in
      let machine = machines[0]
      try await machine.run("systemctl", "start", "dkron")
      try await machine.run("install", "-D", "/dev/null", "/var/lib/dkron/raft/raft.db")
      try await machine.run("dpkg", "--purge", "dkron")
      #expect(try await machine.run("find", "/var/lib/dkron", "!", "-type", "d") == "/var/lib/dkron/raft/raft.db\n")
      let output = try await machine.run("sh", "-c", "! dpkg --install /packages/dkron_*.deb 2>&1")
      #expect(output.contains("install dkron-sidecar beside the Dkron scheduler"))
    }
  }

  @Test("Three machines with the package become a cluster, and systemd starts an agent again that crashed or hangs")
  func cluster() async throws {
    try await withMachines(3) { machines in
      let entries = machines.map { "  - \($0.host.address)" }.joined(separator: "\\n")
      for machine in machines {
        try await machine.run("sed", "-i", "/^retry-join:/a\\\(entries)", "/etc/dkron/dkron.yml")
        try await machine.run("systemctl", "enable", "--now", "dkron")
      }
      for machine in machines { try await machine.waitUntil("alive", at: machines) }
      let (last, others) = (machines[2], Array(machines.prefix(2)))
      try await eventually("a status with the result") { try await last.property("StatusText").contains("joined") }

      try await last.run("systemctl", "reload", "dkron")
      try await eventually("the reload") { try await last.journal().contains { $0.text.contains("reloaded") } }
      // The service has another user and other mounts, but a command can tell which file it runs with.
      #expect(try await last.run("dkron", "reload", "--config", "/etc/dkron/dkron.yml").contains("has accepted"))
      // The journal stores the time and the priority.
      let lines = try await last.journal()
      let start = try #require(lines.first { $0.text.contains("agent started") })
      #expect(start.text.hasPrefix("INFO  agent started"))
      #expect(start.priority == "6")
      #expect(!lines.contains { $0.text.contains("Failed to set thread priority") })

      try await last.run("systemctl", "stop", "dkron")
      try await last.waitUntil("left", at: others)
      try await last.run("systemctl", "start", "dkron")
      try await last.waitUntil("alive", at: machines)

      try await last.run("systemctl", "kill", "--signal=KILL", "dkron")
      try await last.waitForRestart()
      try await last.waitUntil("alive", at: machines)

      let settings = "/run/systemd/system/dkron.service.d"
      try await last.run(
        "sh", "-ec", "mkdir -p \(settings); printf '[Service]\\nWatchdogSec=5s\\n' >\(settings)/watchdog.conf")
      try await last.run("systemctl", "daemon-reload")
      try await last.run("systemctl", "restart", "dkron")
      try await last.run("systemctl", "kill", "--signal=STOP", "dkron")
      try await last.waitForRestart()
      try await last.waitUntil("alive", at: machines)
    }
  }

  @Test("The package dkron-sidecar joins the program of another package, with the key in that program's file")
  func sidecar() async throws {
    try await withMachines(2) { machines in
      let (machine, peer) = (machines[0], machines[1])
      for machine in machines {
        try await machine.run("sh", "-ec", "echo 'encrypt: MDEyMzQ1Njc4OWFiY2RlZg==' >/etc/dkron/dkron.yml")
        try await machine.run("systemctl", "enable", "--now", "dkron")
      }
      try await machine.run("sh", "-ec", "dpkg --install /packages/dkron-sidecar_*.deb")
      let alerts = try await machine.run("cat", "/usr/share/doc/dkron-sidecar/examples/alerts.yml")
      #expect(alerts.contains("`dkron-sidecar join-status`"))
      try await machine.run(
        "sed", "-i", "s/^# sidecar-dkron/sidecar-dkron/; /^retry-join:/a\\  - \(peer.host.address)",
        "/etc/dkron-sidecar/dkron-sidecar.yml")
      try await machine.run("systemctl", "enable", "--now", "dkron-sidecar")
      try await peer.waitUntil("alive", at: machines)
      try await eventually("the sidecar's result") { (try? await machine.run("dkron-sidecar", "join-status")) != nil }
      try await machine.run("systemctl", "reload", "dkron-sidecar")

      #expect(try await !machine.run("dkron-sidecar", "doctor").contains("the service"))
      try await machine.run("systemctl", "stop", "dkron-sidecar")
      #expect(try await machine.run("dkron-sidecar", "doctor").contains("note: the service does not run"))
      // A link is not copied, but root can still read the file for which the service fails.
      try await machine.run(
        "sh", "-ec", "cd /etc/dkron; mv dkron.yml target; ln -s target dkron.yml; ! systemctl restart dkron-sidecar")
      #expect(try await machine.run("sh", "-c", "! dkron-sidecar doctor").contains("problem: the service has failed"))

      try await machine.run("dpkg", "--purge", "dkron-sidecar")
      #expect(try await machine.run("find", "/", "-xdev", "-name", "*dkron-sidecar*") == "")
      try await machine.waitUntil("alive", at: machines)
    }
  }

  @Test(
    "apt upgrades both packages of the last release without a question, and the agent keeps its keys and peers",
    .skipped(because: previous == nil ? "cannot find the last release; run scripts/test --only long" : nil))
  func upgrade() async throws {
    try await withMachines(2, installing: "/previous/*.deb") { machines in
      let machine = machines[0]
      let configurations = ["/etc/dkron/dkron.yml", "/etc/dkron-sidecar/dkron-sidecar.yml"]
      for (machine, peer) in zip(machines, machines.reversed()) {
        try await machine.run(
          "sh", "-ec",
          """
          echo \(peer.host.address) >/etc/dkron/hosts
          sed -i '/^retry-join:/a\\  - provider=file file=/etc/dkron/hosts' \(configurations[0])
          echo 'encrypt: \(Release.firstKey)' >>\(configurations[0])
          echo 'sidecar-keyring-file: /etc/dkron-sidecar/keys' >>\(configurations[1])
          systemctl enable --now dkron dkron-sidecar
          """)
      }
      for machine in machines { try await machine.waitUntil("alive", at: machines) }
      for step in [["install", Release.secondKey], ["use", Release.secondKey], ["remove", Release.firstKey]] {
        try await machine.run(["dkron", "keys"] + step)
      }
      for machine in machines {
        try await eventually("the peers file") { (try? await machine.run("ls", "/var/lib/dkron/join")) ?? "" != "" }
        try await machine.run("rm", "/etc/dkron/hosts")
      }

      for machine in machines {
        let before = try await machine.run(["cat"] + configurations)
        let output = try await machine.run("sh", "-ec", "apt install --yes /packages/*.deb </dev/null 2>&1")
        #expect(output.contains("2 upgraded") && !output.contains("warning"), "\(output)")
        #expect(try await machine.run(["cat"] + configurations) == before)
        for unit in ["dkron", "dkron-sidecar"] {
          try await eventually("the start of the new \(unit)") {
            try await machine.run("journalctl", "--unit=\(unit)").contains("version=\(Version.current)")
          }
        }
        try await eventually("a join") { (try? await machine.run("dkron", "join-status")) != nil }
        try await machine.waitUntil("alive", at: machines)
        #expect(try await machine.journal().contains { $0.text.contains("dialing saved peers") })
        let keys = try await machine.run("cat", "/var/lib/dkron/keyring.json")
        #expect(try JSONDecoder().decode([String].self, from: Data(keys.utf8)) == [Release.secondKey])
      }
      try await machine.run("dpkg", "--purge", "dkron", "dkron-sidecar")
      #expect(try await machine.run("find", "/", "-xdev", "-name", "*dkron*") == "")
    }
  }

  /// Starts machines with systemd and installs packages there. `scripts/package` must have built them.
  private func withMachines(
    _ count: Int, installing packages: String = "/packages/dkron_*.deb",
    _ body: ([DebianContainer]) async throws -> Void
  ) async throws {
    let folder = BuiltTool.root.appending(path: ".build-package").path
    let files = (try? FileManager.default.contentsOfDirectory(atPath: folder)) ?? []
    guard files.contains(where: { $0.hasPrefix("dkron_\(Version.current)") && $0.hasSuffix(".deb") }) else {
      throw SetupError("cannot find the package in \(folder); run scripts/package")
    }
    try await NetworkNamespaces.with("one", "two", "three") { network in
      let options =
        ["--boot", "--console=passive", "--bind-ro=\(folder):/packages"]
        + (previous.map { ["--bind-ro=\($0):/previous"] } ?? [])
      try await DebianContainer.with(.machine, on: network.hosts.prefix(count), options) { machines in
        for machine in machines {
          try await eventually("the start of systemd", within: .seconds(180)) {
            (try? await machine.run("systemctl", "is-system-running", "--wait")) != nil
          }
          try await machine.run("sh", "-ec", "dpkg --install \(packages)")
        }
        try await body(machines)
      }
    }
  }
}

extension DebianContainer {
  private struct JournalEntry: Decodable {
    enum CodingKeys: String, CodingKey {
      case priority = "PRIORITY"
      case text = "MESSAGE"
    }

    let priority: String
    let text: String
  }

  /// Returns a property of the unit, as systemd knows it.
  fileprivate func property(_ name: String) async throws -> String {
    try await run("systemctl", "show", "--value", "--property=\(name)", "dkron").trimmingCharacters(in: .newlines)
  }

  /// Returns everything that the agent has written to the journal.
  fileprivate func journal() async throws -> [(priority: String, text: String)] {
    let lines = try await run("journalctl", "--unit=dkron", "--identifier=dkron", "--output=json")
    return try lines.split(separator: "\n").map { line in
      let entry = try JSONDecoder().decode(JournalEntry.self, from: Data(line.utf8))
      return (entry.priority, entry.text)
    }
  }

  /// Waits until systemd has started the agent again by itself. A start by `systemctl` sets the count to 0.
  fileprivate func waitForRestart() async throws {
    try await eventually("a restart by systemd") {
      guard try await property("NRestarts") != "0" else { return false }
      return try await property("ActiveState") == "active"
    }
  }

  /// Waits until the agents of some machines list this one with a status.
  fileprivate func waitUntil(_ status: String, at machines: [DebianContainer]) async throws {
    for machine in machines {
      try await eventually("'\(host.name)' is \(status) at '\(machine.host.name)'", within: Program.convergence) {
        let members = (try? await machine.run("dkron", "members")) ?? ""
        return members.split(separator: "\n").contains { $0.hasPrefix("\(host.name) ") && $0.contains(" \(status)") }
      }
    }
  }
}
