import JoinTestKit
import Testing

@testable import ProgramTestKit

extension ProgramTests {
  @Suite("dkron discover with a part of a list")
  struct PartialLists {
    struct Row: CustomTestStringConvertible {
      let testDescription: String
      /// The paths at the server, each with the options of its entry.
      let entries: [String]
      let code: Int32
      var codeIfAllowed: Int32 = 0
    }

    private static let responses = [
      "/whole": "200 OK\r\nContent-Length: 8\r\n\r\n10.0.0.5", "/unsized": "200 OK\r\n\r\n10.0.0.5\n",
      "/json": "200 OK\r\n\r\n[\"10.0.0.5\"]", "/cut": "200 OK\r\n\r\n10.0.0.5",
      "/part": "200 OK\r\nLink: </2>; rel=next\r\nContent-Length: 8\r\n\r\n10.0.0.5",
      "/failed": "403 Forbidden\r\nContent-Length: 0\r\n\r\n",
    ]

    private static let rows = [
      Row(testDescription: "a whole list", entries: ["/whole"], code: 0),
      Row(testDescription: "a list without a length", entries: ["/unsized", "/json"], code: 0),
      Row(testDescription: "a text without a length and a final line break", entries: ["/cut"], code: 69),
      Row(testDescription: "a list with a further page", entries: ["/part"], code: 69),
      Row(testDescription: "as many as max= asks for", entries: ["/part max=1"], code: 0),
      Row(testDescription: "fewer than max= asks for", entries: ["/part max=2"], code: 69),
      Row(testDescription: "one of two entries fails", entries: ["/whole", "/failed"], code: 69),
      Row(testDescription: "the only entry fails", entries: ["/failed"], code: 69, codeIfAllowed: 69),
    ]

    @Test(
      "It prints what it has found, but fails without --allow-partial", arguments: rows,
      LongTests.sample(["json", "text", "ip", "file_sd"], step: 4))
    func exitCode(_ row: Row, format: String) async throws {
      try await withFakeHTTPServer(answering: { .raw(Array("HTTP/1.1 \(Self.responses[$0.target] ?? "")".utf8)) }) {
        server in
        try await Program.with { program in
          let arguments =
            ["discover", "--format", format] + row.entries.map { "provider=http url=\(server.url(""))\($0)" }
          let result = try await program.run(arguments)
          #expect(result.status == .code(row.code), "\(result)")
          #expect(result.output.contains("10.0.0.5") == (row.codeIfAllowed == 0))
          if format == "json" { #expect(result.output.contains(#""complete":false"#) == (row.code != 0)) }
          #expect(try await program.run(arguments + ["--allow-partial"]).status == .code(row.codeIfAllowed))
        }
      }
    }
  }
}
