import JoinDiscovery
import JoinTestKit
import LocalSystem

extension ConformanceCase {
  static let http = ConformanceCase(
    name: "http", entry: "provider=http url='https://inventory.example/nodes?dc=1' path=nodes token=canary-0123456789",
    paging: .none,
    page: { page in
      .text(200, #"{"nodes":[\#(page.addresses.map { #"{"address":"\#($0)"}"# }.joined(separator: ","))]}"#)
    },
    emptyList: #"{"nodes":[]}"#,
    nullList: #"{"nodes":null}"#,
    listWithIncompleteMachines: #"{"nodes":[{"name":"a"},null,{"address":null},{"address":"10.0.0.9"}]}"#)
}

extension LocalSourceCase {
  static let exec = LocalSourceCase(
    entry: "provider=exec command='/bin/list --json' path=nodes",
    commands: ScriptedCommandRunner { _ throws(CommandError) in #"{"nodes":["10.0.0.1","db.example:8946"]}"# },
    expected: ["10.0.0.1", "db.example:8946"])

  static let file = LocalSourceCase(
    entry: "provider=file file=/hosts.yaml path=nodes.*.ip", files: ["/hosts.yaml": "nodes: {a: {ip: 10.0.0.1}}"],
    expected: ["10.0.0.1"])
}
