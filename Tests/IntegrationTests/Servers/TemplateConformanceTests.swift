import FoundationEssentials
import JoinTestKit
import LocalSystem
import Testing

@testable import ProgramTestKit

private let sockaddr = BuiltTool.path("sockaddr/sockaddr")

@Suite("Address templates have the same result as in go-sockaddr, or both are an error", .realTime, .needs(sockaddr))
struct TemplateConformanceTests {
  /// A template with the result of go-sockaddr, which is nil for an error.
  private struct Reference: Decodable {
    let template: String
    let text: String?
  }

  /// A file with one template on each line.
  private static let templates = BuiltTool.source("sockaddr/templates.txt")

  private static func references(_ json: some StringProtocol) throws -> [Reference] {
    let references = try JSONDecoder().decode([Reference].self, from: Data(json.utf8))
    try #require(references.count > 100)
    return references
  }

  @Test("The results are the same on this machine")
  func thisMachine() async throws {
    let before = try await runTool(sockaddr, [Self.templates])
    let interfaces = NetworkInterface.all()
    let after = try await runTool(sockaddr, [Self.templates])
    try #require(after == before, "cannot compare the results, because an interface has changed meanwhile")
    for reference in try Self.references(before) {
      let text = try? AddressTemplate.render(reference.template, interfaces: interfaces)
      #expect(text == reference.text, "\(reference.template)")
    }
  }

  /// A shell script that creates twelve addresses. Twelve is the maximum number of elements for which Go's sort keeps
  /// equal elements in their original order.
  private static let network = """
    ip link set lo up
    for name in eth0 eth1 eth2 docker0 vpn0 down0; do
      ip link add $name type bridge
      ip link set $name addrgenmode none
      [ $name = down0 ] || ip link set $name up
    done
    ip address add 10.0.0.5/24 dev eth0
    ip address add 10.0.0.6/24 dev eth0 label eth0:second
    ip address add 2001:4860::5/64 dev eth0 nodad
    ip address add fd00:1::5/64 dev eth0 nodad
    ip address add fe80::5/64 dev eth0 nodad
    ip address add 8.8.4.4/28 dev eth1
    ip address add 192.168.7.9/16 dev eth2
    ip address add 172.17.0.1/16 dev docker0
    ip address add 10.8.0.6/32 dev vpn0
    ip address add 10.9.9.9/8 dev down0
    ip route add default via 10.0.0.1 dev eth0 metric 100
    ip route add default dev vpn0

    """

  private static let furtherAddresses = """
    ip address add 198.51.100.7/24 dev eth1
    ip address add fe80::7/64 dev eth1 nodad
    ip address add 100.64.0.9/10 dev eth2

    """

  @Test(
    "The results are the same on a machine with many interfaces, except for the order of ties in long lists",
    .needsNetworkNamespaces, arguments: [false, true])
  func manyInterfaces(isLong: Bool) async throws {
    // The output starts with the line of JSON from go-sockaddr. For each template, the exit code and the output of
    // `dkron template` follow.
    let script =
      Self.network + (isLong ? Self.furtherAddresses : "") + """
        "$1" "$2"
        grep -v -e '^#' -e '^$' "$2" | while IFS= read -r template; do
          text=$("$3" template "$template" 2>/dev/null) && code=0 || code=$?
          printf '%s\\n%s\\0' "$code" "$text"
        done
        """
    let output = try await runTool(
      "unshare",
      [
        "--net", "/bin/bash", "-ec", script, "bash", sockaddr, Self.templates,
        try Program.binary(),
      ], within: .seconds(600))
    let parts = output.split(separator: "\n", maxSplits: 1)
    let references = try Self.references(try #require(parts.first))
    let results = try #require(parts.last).split(separator: "\0")
    try #require(results.count == references.count)
    for (reference, result) in zip(references, results) {
      // The shell removes newlines at the end of the output.
      let expected = reference.text.map { "0\n" + $0.replacing(/\n+\z/, with: "") }
      if isLong, let expected, reference.template.contains(/GetPrivateIPs|sort "[^"]*address"/) {
        let words = [expected[...], result].map { $0.split(whereSeparator: \.isWhitespace).sorted() }
        #expect(words[0] == words[1], "\(reference.template): \(result)")
        continue
      }
      #expect(expected.map { $0 == result } ?? !result.hasPrefix("0"), "\(reference.template): \(result)")
    }
  }
}
