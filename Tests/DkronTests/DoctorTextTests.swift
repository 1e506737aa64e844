import Testing

@testable import DkronAgent
@testable import JoinMembership
@testable import dkron

@Suite("The output of dkron doctor")
struct DoctorTextTests {
  @Test("A thousand seeds, entries and clusters fit one screen")
  func manySeeds() {
    var report = DoctorReport(settings: "those of the running agent 'a'", membership: "gossip", encrypted: true)
    for number in 1...1000 {
      let isUp = !number.isMultiple(of: 10)
      report.entries.append(
        .init(entry: "n\(number).example", result: "1 found", found: 1, skipped: [:], isAddress: false))
      report.seeds.append(
        .init(
          address: "10.0.\(number / 250).\(number % 250):8946", name: isUp ? "n\(number)" : nil,
          product: isUp ? "Dkron" : nil, cluster: isUp ? number : nil, result: isUp ? "ok" : "timed_out"))
      report.clusters.append(.init(members: ["n\(number)"], servers: []))
    }
    let dead = report.seeds.filter { $0.name == nil }.map {
      Finding.Detail($0.address, cause: "timed out", remedy: "check the address")
    }
    report.findings = [Finding(.timedOut, "a seed does not answer", details: dead)]
    #expect(
      DoctorText(report.concluded()).text == """
        settings: those of the running agent 'a'
        configuration: no file, with a key
        entry n1.example: 1 found
        entry n2.example: 1 found
        entry n3.example: 1 found
        997 more entries; use --json to see all

        SEED                NAME  PRODUCT  CLUSTER  RESULT
        10.0.0.1:8946 +899  n1    Dkron    several  ok
        10.0.0.10:8946 +99                          timed out

        cluster 1: 1 member (n1)
        cluster 2: 1 member (n2)
        cluster 3: 1 member (n3)
        997 more clusters; use --json to see all

        problem: a seed does not answer
          - 10.0.0.10:8946, 10.0.0.20:8946, 10.0.0.30:8946 and 97 more: timed out; check
            the address
        1 problem found. Not checked: whether other nodes can reach this machine.

        """)
  }

  @Test("Names from other nodes stay text, and no line is wider than 80 columns")
  func names() {
    let name = "\u{1B}[2J\r\nproblem: " + String(repeating: "x", count: 120)
    var report = DoctorReport(membership: "sidecar", node: .init(name: name, address: "10.0.0.1:1", product: "Serf"))
    report.seeds = [
      .init(address: "[fd00:1:2:3:4:5:6:7]:8946", name: name, product: "Consul WAN", result: "udp_blocked")
    ]
    report.clusters = [.init(members: [name, name], servers: [name])]
    report.fail(.nameConflict, "'\(name.prefix(40))' is taken")
    let lines = DoctorText(report.concluded()).text.split(separator: "\n")
    #expect(lines.allSatisfy { $0.count <= 80 && $0.utf8.allSatisfy { $0 >= 0x20 } }, "\(lines)")
    #expect(lines.count { $0.hasPrefix("problem:") } == 1)
  }

  @Test("If this user may not ask the agent, the last line says so")
  func denied() {
    let lines = DoctorText(DoctorReport(isAgentDenied: true).concluded()).text.split(separator: "\n")
    #expect(lines.last?.hasPrefix("This user may not ask the running agent") == true)
  }
}
