import JoinTestKit
import Testing

@testable import ProgramTestKit

extension ProgramTests {
  @Suite("Scripts that cannot work", .needs("script", "setsid", "timeout"))
  struct Scripts {
    private func write(_ script: String, in program: Program) async throws {
      // A file that this process has open for writing could be inherited by a child, and so be busy.
      try await runTool("install", [try program.write(script, to: "text"), "\(program.folder)/list"])
    }

    @Test(
      "The error names the cause",
      arguments: [
        ("#!/bin/sh\r\necho 10.0.0.5\r\n", "Windows line ends"), ("#!/usr/bin/env sh\r\n", "Windows line ends"),
        ("#!/bin/sh -e\r\n", "dos2unix"), ("#! /missing/python3 -u\n", "its interpreter /missing/python3 is missing"),
        ("\u{FEFF}#!/bin/sh\n", "byte order mark"), ("echo 10.0.0.5\n", "names no interpreter"),
        ("#!/bin/sh -e\nread -r code </dev/tty\n", "needs a terminal"),
        ("#!/bin/sh\necho >/dev/tty; exit 4\n", "exited with code 4"),
        ("#!/bin/sh\nprintf 'a\\r' >&2; exit 3\n", "exited with code 3"),
      ], ["./list", "list"])
    func cause(_ example: (script: String, cause: String), command: String) async throws {
      try await Program.with { program in
        try await write(example.script, in: program)
        let result = try await program.run(
          ["discover", "exec=\(command)"], under: ["setsid", "--wait"],
          variables: ["PATH": "\(program.folder):\(programFolders)"])
        #expect(result.errors.contains(example.cause) && !result.errors.contains("does not exist"), "\(result)")
      }
    }

    @Test(
      "A credential_process that asks on the terminal is ended, and the error says why", .needsNetworkNamespaces,
      arguments: [
        "read -r code </dev/tty", "stty -echo </dev/tty", "exec timeout 600 head /dev/tty",
        "exec >&- 2>&-; head /dev/tty",
      ])
    func terminal(question: String) async throws {
      try await Program.with { program in
        try await write("#!/bin/sh\n\(question)\n", in: program)
        try program.write("[default]\ncredential_process = \(program.folder)/list\n", to: ".aws/config")
        let command = "'\(try Program.binary())' discover 'provider=aws region=eu-west-1 tag_key=a tag_value=b'"
        let result = try await withProcess(
          "unshare", ["--net", "script", "-qec", command, "/dev/null"], environment: ["HOME": program.folder]
        ) {
          try await $0.result()
        }
        #expect(result.output.contains("it needs a terminal"), "\(result)")
      }
    }
  }
}
