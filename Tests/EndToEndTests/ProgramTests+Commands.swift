import Glibc
import JoinTestKit
import Testing

@testable import ProgramTestKit

extension ProgramTests {
  @Suite("Commands")
  struct Commands {
    static let names = [
      "agent", "discover", "template", "validate", "providers", "members", "join-status", "health", "join", "keygen",
      "completion", "force-leave", "ok-to-stop", "reload", "version",
    ]

    @Test("Each command has a help page", arguments: LongTests.sample(names, step: 4))
    func help(_ command: String) async throws {
      try await Program.with { program in
        let result = try await program.run(command, "--help")
        #expect(result.status == .code(0))
        #expect(result.output.hasPrefix("OVERVIEW: "))
        #expect(result.output.contains("USAGE: dkron \(command)"))
        #expect(result.errors.isEmpty)
      }
    }

    /// Commands that fail, with their exit codes and a part of their errors.
    static let failures: [([String], code: Int32, message: String)] = [
      (["memebrs"], 64, "unknown subcommand 'memebrs'; did you mean 'members'?"),
      (["help", "memebrs"], 64, "unknown subcommand 'memebrs'; did you mean 'members'?"),
      (["help", "xyzzy"], 64, "unknown subcommand 'xyzzy'; 'dkron --help' lists all"),
      (["status"], 64, "unknown subcommand 'status'; did you mean 'join-status'?"),
      (["agent", "--config-file", "a.json"], 64, "unknown flag --config-file; did you mean --config?"),
      (["validate", "-config-file=a.json"], 64, "unknown flag --config-file; did you mean --config?"),
      (
        ["agent", "-config-dir", "conf.d"], 64, "--config-dir; this program reads one file, not a folder; name it with"
      ),
      (["--config-dir=conf.d", "agent"], 64, "--config-dir; this program reads one file, not a folder; name it with"),
      (["members", "-status", "dead"], 78, "--status: 'dead' matches no status"),
      (["members", "--jsn"], 64, "Unknown option '--jsn'. Did you mean '--json'?"),
      (["agent", "10.0.0.5"], 64, "unexpected argument '10.0.0.5'; use --retry-join 10.0.0.5"),
      (
        ["agent", "--encrypt", "=", "canaryCanary="], 64,
        "unexpected argument; put values with spaces in quotes, and write --retry-join before an address"
      ),
      (
        ["agent", "--retry-join", "provider=aws", "tag_key=x"], 64,
        "unexpected argument 'tag_key=…'; put the whole entry in quotes: --retry-join 'provider=NAME tag_key=…'"
      ),
      (["agent", "dkron.yml"], 64, "unexpected argument 'dkron.yml'; use --config dkron.yml"),
      (["validate", "dkron.yml"], 78, "'dkron.yml' looks like a file, not an entry; use --config dkron.yml for a"),
      (["discover", "./a.json"], 78, "'./a.json' looks like a file, not an entry; use --config ./a.json for a"),
      (["validate", "https://a:canaryCanary@b/c.json"], 78, "a host cannot have a user name or password"),
      (["validate", "10.0.0.5", "provider=aws", "tag_key=x"], 78, "the cloud query has no quotes"),
      (["discover", "addrs", "provider=aws", "tag_key=x"], 78, "'addrs' is read as a host name"),
      (["validate", "provider=aws tag:Name=web"], 78, "tag needs '.', not ':', before the name; write tag.NAME=…"),
      (["completion", "tcsh"], 78, "unsupported shell 'tcsh'; use bash, zsh or fish"),
      (["keygen", "--bytes", "20"], 78, "a gossip key has 16, 24 or 32 bytes, not '20'; use --bytes 32"),
      (["providers", "asw"], 78, "unknown provider 'asw'; did you mean 'aws'?"),
      (["providers", "ec2"], 78, "unknown provider 'ec2'; did you mean 'aws'?"),
      (["providers", "xyzzy"], 78, "unknown provider 'xyzzy'; 'dkron providers' lists all"),
      (
        ["discover", "--probe", "--profile", "wna", "127.0.0.1"], 78,
        "--profile: invalid value 'wna'; use local, lan or wan"
      ),
      (["discover"], 78, "there are no entries in the configuration; use 'dkron discover ENTRY'"),
      (
        ["discover", "--join-port", "x", "127.0.0.1"], 78,
        "--join-port: 'x' is not a port; write a number from 1 to 65535"
      ),
      (
        ["discover", "--timeout", "5", "127.0.0.1"], 78,
        "--timeout: '5' is not a duration; write it like 30s or 1m30s"
      ),
      (["discover", "provider=aws,tag_key=a"], 78, "separate the pairs with spaces, not commas"),
      (["agent", "--config", "nofile.yml"], 78, "--config: nofile.yml does not exist; correct the path"),
      (["template", "{{ GetPrivatIP }}"], 78, "did you mean 'GetPrivateIP'?\n  {{ GetPrivatIP }}\n     ^\n"),
      (["join"], 64, "Missing expected argument '<entries> ...'"),
      (["join", "provider=asw"], 78, "did you mean aws?"),
      (["join", "--timeout", "1h", "127.0.0.1"], 78, "--timeout: '1h' is not a duration up to 10m"),
      (["join", "127.0.0.1", "--data-dir", "d"], 69, "no agent answers at d/dkron.sock; start one with 'dkron agent'"),
      (["members", "--data-dir", "d"], 69, "no agent answers at d/dkron.sock; start one with 'dkron agent'"),
    ]

    @Test("The error of a command that fails says what to do", arguments: failures)
    func failure(_ arguments: [String], code: Int32, message: String) async throws {
      try await Program.with { program in
        let result = try await program.run(arguments)
        #expect(result.status == .code(code))
        #expect(result.output.isEmpty)
        #expect(result.errors.contains(message))
      }
    }

    @Test(
      "validate leaves the metadata service to the agent, and only warns of missing credentials",
      arguments: [("provider=aws tag.a=b", 0), ("provider=k8s", 78)] as [(String, Int32)])
    func missingCredentials(entry: String, strictCode: Int32) async throws {
      try await Program.with { program in
        let variables = ["AWS_EC2_METADATA_DISABLED": "true"]
        let lenient = try await program.run("validate", entry, variables: variables)
        #expect(lenient.status == .code(0), "\(lenient.errors)")
        #expect(try await program.run("validate", "--strict", entry, variables: variables).status == .code(strictCode))
      }
    }

    @Test("validate accepts an entry that ends with a file name, and does not take the entry for a file")
    func entryWithFileName() async throws {
      try await Program.with { program in
        let entry = "provider=gce tag_value=x credentials_file=/etc/dkron/gce.json"
        let result = try await program.run("validate", "--skip-references", entry)
        #expect(result.status == .code(0))
        #expect(result.output == "valid: \(entry)\n")
        let here = try await program.run("validate", entry)
        #expect(
          here.status == .code(78) && here.errors.contains("/etc/dkron/gce.json does not exist"), "\(here.errors)")
      }
    }

    @Test("members, join-status and health report the state of a running agent, and fail without one")
    func runningAgent() async throws {
      let seed = try LoopbackListener()
      try await Program.with { program in
        try await program.withAgent(["--retry-join", "127.0.0.1:\(seed.port)", "--tag", "dc=x"]) { agent in
          try await agent.waitForLine(containing: "attempt=1 elapsed=")
          let members = try await program.ask("members")
          #expect(members.status == .code(0))
          let rows = members.output.split(separator: "\n")
          #expect(rows.count == 3)
          #expect(rows.first?.hasPrefix("NAME") == true)
          #expect(rows.contains { $0.hasPrefix("me ") && $0.contains("dc=x") && $0.contains("alive") })
          #expect(rows.contains { $0.contains("127.0.0.1:\(seed.port)") })

          let json = try await program.run("members", "--json", variables: ["DKRON_DATA_DIR": "data"])
          #expect(json.output.hasPrefix("[{") && json.output.contains("\"statusText\":\"alive\""))

          let selected = try await program.ask("members", "-tag", "dc=x", "-status=alive")
          #expect(selected.output.split(separator: "\n").map { $0.prefix(3) } == ["NAM", "me "])

          let status = try await program.ask("join-status")
          #expect(status.status == .code(0))
          #expect(status.output.hasPrefix("me: joined, attempt 1, 1 other live member, membership stub\n"))

          let health = try await program.ask("health")
          #expect(health.status == .code(0))
          #expect(health.output.contains("\"membership\":\"stub\"") && health.output.contains("\"status\":\"ok\""))
          try await agent.stop()
        }
        for command in ["members", "join-status", "health"] {
          let result = try await program.ask(command)
          #expect(result.status == .code(69))
          #expect(result.errors.contains("no agent answers at data/dkron.sock; start one with 'dkron agent'"))
        }
      }
    }

    @Test("Only one agent can use a data folder at a time, and a killed agent does not block the next one")
    func dataFolderInUse() async throws {
      try await Program.with { program in
        try await program.withAgent { first in
          try await first.waitForLine(containing: "HTTP server started")
          try await program.withAgent(["--node-name", "other"]) { second in
            try await second.expectExit(.code(75))
            #expect(second.errors.contains("dkron: cannot use data-dir 'data': another agent (process "))
          }
          let health = try await program.ask("health")
          #expect(health.output.contains("\"node\":\"me\""))
          first.send(SIGKILL)
          try await first.expectExit(.signal(SIGKILL))
        }
        try await program.withAgent(["--node-name", "next"]) { agent in
          try await agent.waitForLine(containing: "HTTP server started")
          try await agent.stop()
        }
      }
    }

    @Test("No output contains a secret, at any log level", arguments: ["trace", "debug", "info", "warn", "error"])
    func secrets(level: String) async throws {
      // Some services repeat the request in their error. This fake one does so with all headers and the body.
      try await withFakeHTTPServer(answering: { request in
        let echo = request.headers.map { "\($0.name): \($0.value)" }.joined(separator: " ") + request.text
        return .text(
          403, "<Response><Errors><Error><Code>AuthFailure</Code><Message>\(echo)</Message></Error></Errors></Response>"
        )
      }) { cloud in
        try await Program.with { program in
          let token = try program.write("canary-token\n", to: "token")
          let entry =
            "\(FakeEC2.entry) access_key_id=AKIAEXAMPLE secret_access_key=@env:KEY session_token=@file:\(token)"
          let variables = FakeEC2.variables(cloud, secret: "canary-other").merging(
            ["KEY": "canary-key", "DKRON_SERF_RPC_AUTH": "canary-auth"]
          ) { $1 }
          let flags = [
            "--retry-join", entry, "--log-level", level, "--retry-max", "1", "--retry-exhausted", "standalone",
          ]
          try await program.withAgent(flags, variables: variables) { agent in
            _ = try await withDeadline(for: "a request") { try await cloud.waitForRequests(count: 1) }
            var outputs: [String] = []
            // Not every log level shows that the agent has given up, but join-status then exits with 2.
            var hasGivenUp = false
            for _ in 0..<200 where !hasGivenUp {
              let status = try await program.ask("join-status", "--json")
              outputs.append(status.output + status.errors)
              hasGivenUp = status.status == .code(2)
            }
            #expect(hasGivenUp)
            for command in ["members", "health"] {
              let result = try await program.ask(command)
              outputs.append(result.output + result.errors)
            }
            for arguments in [["discover", "--debug", entry], ["discover", "--json", entry], ["validate", entry]] {
              let result = try await program.run(arguments, variables: variables)
              outputs.append(result.output + result.errors)
            }
            agent.send(SIGTERM)
            try await agent.expectExit(.code(0))
            outputs.append(agent.output + agent.errors)
            for output in outputs { #expect(!output.contains("canary")) }
          }
        }
      }
    }
  }
}
