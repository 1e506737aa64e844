import Foundation
import JoinDiscovery
import JoinPrimitives
import Synchronization
import Testing

@testable import dkron

@Suite("The output of dkron discover")
struct DiscoverOutputTests {
  /// A terminal that receives both standard output and standard error.
  private final class Terminal: Sendable {
    private let text = Mutex("")

    @Sendable func write(_ more: String) { text.withLock { $0 += more } }

    /// The visible lines, without the text that was cleared.
    var lines: [String] {
      text.withLock { $0 }.split(separator: "\n", omittingEmptySubsequences: false).map { line in
        String(line.components(separatedBy: DiscoverOutput.clearLine).last ?? "")
      }
    }
  }

  private static func show(_ format: DiscoverFormat, showsProgress: Bool = true) async throws -> [String] {
    let terminal = Terminal()
    let output = DiscoverOutput(format: format, showsProgress: showsProgress, out: terminal.write, err: terminal.write)
    await output.begin(entryCount: 2)
    for host in ["10.0.0.1", "10.0.0.2"] {
      let seed = Seed(try #require(IPAddress(host)))
      await output.updateProgress(SeedPage(seeds: [seed], rowCount: 3))
      await output.add([seed], from: "a")
    }
    await output.updateProgress(SeedPage(rowCount: 3))
    let report = EntryReport(entry: "a", found: 2)
    await output.finish(report)
    await output.end([report])
    return terminal.lines
  }

  @Test("The results on a terminal are the same with and without a progress line", arguments: DiscoverFormat.allCases)
  func terminal(format: DiscoverFormat) async throws {
    let lines = try await Self.show(format)
    #expect(lines == (try await Self.show(format, showsProgress: false)))
    #expect(lines.count > 1)
    #expect(lines.last == "")
  }

  @Test("With the format json, the output is one JSON object")
  func object() async throws {
    let text = try await Self.show(.json).joined(separator: "\n")
    let object = try #require(try JSONSerialization.jsonObject(with: Data(text.utf8)) as? [String: Any])
    #expect((object["seeds"] as? [[String: Any]])?.map { $0["address"] as? String } == ["10.0.0.1", "10.0.0.2"])
    #expect((object["entries"] as? [Any])?.count == 1)
  }

  @Test("The JSON has the reason and the count of the skipped machines")
  func skipped() async {
    let terminal = Terminal()
    let output = DiscoverOutput(format: .json, showsProgress: false, out: terminal.write, err: terminal.write)
    await output.begin(entryCount: 1)
    await output.end([EntryReport(entry: "a", found: 0, rowCount: 2, skipped: ["still starting": 2])])
    let text = terminal.lines.joined(separator: "\n")
    #expect(text.contains(#""skipped":[{"count":2,"reason":"still starting"}]"#), "\(text)")
  }

  @Test(
    "Each format contains the port, brackets and name that its readers expect, and no address twice",
    arguments: [
      (.text, "10.0.0.1\n10.0.0.1:80\n2001:db8::1\n[2001:db8::1]:80\n"),
      (.ip, "10.0.0.1\n2001:db8::1\n"),
      (
        .fileSD,
        """
        [
        {"labels":{"__meta_dkron_name":"web \\"1\\""},"targets":["10.0.0.1"]}
        ,{"labels":{},"targets":["10.0.0.1:80"]}
        ,{"labels":{},"targets":["[2001:db8::1]"]}
        ,{"labels":{},"targets":["[2001:db8::1]:80"]}
        ]

        """
      ),
    ] as [(DiscoverFormat, String)])
  func formats(_ format: DiscoverFormat, expected: String) async throws {
    let ipv4 = try #require(IPAddress("10.0.0.1"))
    let ipv6 = try #require(IPAddress("2001:db8::1"))
    let seeds = [Seed(ipv4, name: "web \"1\""), Seed(ipv4, port: 80), Seed(ipv6), Seed(ipv6, port: 80)]
    let terminal = Terminal()
    let output = DiscoverOutput(format: format, showsProgress: false, out: terminal.write, err: terminal.write)
    await output.begin(entryCount: 2)
    for entry in ["a", "b"] { await output.add(seeds, from: entry) }
    await output.end([])
    #expect(terminal.lines.joined(separator: "\n") == expected)
  }

  @Test("With the format ip, an address counts as found if one of its ports answers")
  func severalPorts() async throws {
    let address = try #require(IPAddress("10.0.0.1"))
    let terminal = Terminal()
    let output = DiscoverOutput(format: .ip, showsProgress: false, out: terminal.write, err: { _ in })
    await output.add(Seed(address, port: 1), from: "a", probe: "refused")
    await output.add(Seed(address, port: 2), from: "a", probe: DiscoverOutput.answers)
    #expect(terminal.lines == ["10.0.0.1", ""])
  }
}
