import Glibc
import JoinTestKit
import Testing

@testable import ProgramTestKit

extension ProgramTests {
  @Suite("An error keeps its cause", .needsNetworkNamespaces)
  struct Causes {
    private static let withNames = Program.isolated("--mount", script: "mount --bind resolv.conf /etc/resolv.conf")
    private static let awsKey = ["AWS_ACCESS_KEY_ID": "made-up", "AWS_SECRET_ACCESS_KEY": "made-up"]
    private static let awsEntry = "provider=aws region=eu-west-1 tag_key=a tag_value=b"
    /// One entry for each part of the program that looks up names.
    private static let entries = [
      "jobs.example", "provider=srv service=a domain=example", "provider=http url=http://jobs.example/", awsEntry,
    ]

    /// Runs `body` beside a name server at 127.0.0.1 that has these options, or beside none.
    private func withNameServer(
      _ options: [String]?, search: String = "", _ body: (Program, NetworkNamespaces) async throws -> Void
    ) async throws {
      try await NetworkNamespaces.with("me") { network in
        try await Program.with { program in
          try program.write("nameserver 127.0.0.1\nsearch \(search)\n", to: "resolv.conf")
          guard let options else { return try await body(program, network) }
          let common = [
            "--keep-in-foreground", "--conf-file=/dev/null", "--no-resolv", "--no-hosts", "--user=root", "--pid-file",
            "--log-facility=-",
          ]
          try await withProcess("dnsmasq", common + options, on: network["me"]) { server in
            try await server.waitForLine(containing: "started")
            try await body(program, network)
          }
        }
      }
    }

    private func errors(
      of arguments: String..., in program: Program, _ network: NetworkNamespaces, variables: [String: String] = awsKey
    ) async throws -> String {
      try await program.run(arguments, under: Self.withNames, on: network["me"], variables: variables).errors
    }

    @Test(
      "A name server that is down or refuses is named, and the entry is not blamed", .needs("dnsmasq"),
      arguments: [(nil, "cannot be reached"), ([], "answered with REFUSED")] as [([String]?, String)])
    func failingServer(options: [String]?, cause: String) async throws {
      try await withNameServer(options) { program, network in
        for entry in Self.entries {
          let errors = try await errors(of: "discover", entry, in: program, network)
          #expect(errors.contains("the name server 127.0.0.1 \(cause)"))
          #expect(errors.hasSuffix("; check that server and the path to it, or correct /etc/resolv.conf\n"))
        }
      }
    }

    @Test("A name that does not exist is another message", .needs("dnsmasq"))
    func missingName() async throws {
      try await withNameServer(["--local=/#/"]) { program, network in
        for entry in Self.entries {
          let errors = try await errors(of: "discover", entry, in: program, network)
          #expect(errors.contains(/no (address|SRV) record at the name server 127\.0\.0\.1.*; check the/))
          #expect(errors.contains("check the region") == (entry == Self.awsEntry))
        }
      }
    }

    @Test("In a cluster with another domain, the message has the name that works", .needs("dnsmasq"))
    func clusterDomain() async throws {
      let zone = ["--local=/#/", "--host-record=dkron.jobs.svc.corp.example,10.77.0.9"]
      try await withNameServer(zone, search: "jobs.svc.corp.example svc.corp.example") { program, network in
        let errors = try await errors(of: "discover", "dkron.jobs.svc.cluster.local", in: program, network)
        let name = String(try #require(errors.firstMatch(of: /: write (\S+)\n/)).1)
        let result = try await program.run(["discover", name], under: Self.withNames, on: network["me"])
        #expect(result.output.contains("10.77.0.9"))
      }
    }

    @Test(
      "A credential with a line break is named, but not shown",
      arguments: [
        (awsEntry, "AWS_SESSION_TOKEN"), (awsEntry, "AWS_ACCESS_KEY_ID"),
        ("provider=digitalocean tag_name=a", "DIGITALOCEAN_TOKEN"),
        ("provider=http url=https://jobs.example/ token=@env:LIST_TOKEN", "LIST_TOKEN"),
      ])
    func lineBreak(entry: String, variable: String) async throws {
      try await withNameServer(nil) { program, network in
        let variables = Self.awsKey.merging([variable: "firsthalf\nsecondhalf"]) { $1 }
        let errors = try await errors(of: "discover", entry, in: program, network, variables: variables)
        #expect(errors.contains("line break"))
        #expect(errors.replacing(entry, with: "").contains(variable))
        #expect(!errors.contains("half"))
      }
    }

    @Test("A path stays text in a terminal", arguments: ["valid", "invalid", "folder", "missing"])
    func path(kind: String) async throws {
      try await Program.with { program in
        let path = "\u{1B}[2J.yml"
        if kind == "folder" { try program.write("", to: "\(path)/file") }
        if kind == "valid" { try program.write("unused: 1", to: path) }
        if kind == "invalid" { try program.write("retry-max: x", to: path) }
        let result = try await program.run("validate", "--config", path)
        #expect(result.errors.contains("[2J.yml"))
        #expect(!(result.output + result.errors).contains("\u{1B}"))
      }
    }

    @Test("Entries below tags are an error that names their place")
    func misplacedEntries() async throws {
      try await Program.with { program in
        try program.write("tags:\n  dc: east\n  retry-join: 10.1.0.1\n", to: "a.yml")
        let result = try await program.run("validate", "--config", "a.yml")
        #expect(result.errors.hasPrefix("dkron: a.yml:3:3: 'retry-join' is inside 'tags'"))
        #expect(result.status == .code(78))
      }
    }

    @Test("Only a similar flag is suggested", arguments: [("--wan", false), ("--jsno", true)])
    func suggestion(flag: String, isSimilar: Bool) async throws {
      try await Program.with { program in
        let result = try await program.run("members", flag)
        #expect(result.errors.contains("Did you mean") == isSimilar)
      }
    }

    // MARK: - Commands beside an agent

    @Test("doctor says that a query has failed with the agent's variables, and how to use the caller's")
    func variablesOfAgent() async throws {
      try await NetworkNamespaces.with("me") { network in
        try await Program.with { program in
          let variables = ["AWS_EC2_METADATA_DISABLED": "true"]
          try await GossipAgent.run(of: program, on: network["me"], variables: variables) { agent in
            let command = ["doctor", "--json", "--data-dir", "data", Self.awsEntry]
            let output = try await program.run(command, on: agent.host, variables: Self.awsKey).output
            #expect(output.contains("AWS_ACCESS_KEY_ID is not set"))
            #expect(
              output.contains("the agent's variables and files, not yours; to test with yours, run 'dkron discover"))
          }
        }
      }
    }

    @Test(
      "doctor makes the tests itself if only the caller can use a file", .needs("setpriv"),
      arguments: [
        ("provider=file file=private/hosts.txt", "it cannot read private/hosts.txt"),
        ("exec=private/list", "it cannot run private/list"), ("provider=file file=hunter2", "it cannot read <secret>"),
      ])
    func fileOfCaller(entry: String, reason: String) async throws {
      try await NetworkNamespaces.with("me") { network in
        try await Program.with { program in
          let address = "\(network["me"].address)"
          try program.write(address, to: "private/hosts.txt")
          chmod(try program.write(address, to: "hunter2"), 0)
          chmod(try program.write("#!/bin/sh\necho \(address)", to: "private/list"), 0o700)
          chmod("\(program.folder)/private", 0)
          let restricted = ["setpriv", "--bounding-set=-dac_override,-dac_read_search"]
          try await GossipAgent.run(of: program, on: network["me"], ["--profile", "wan"], under: restricted) { agent in
            let result = try await DoctorResult.of(["--data-dir", "data", entry], in: program, on: agent.host)
            #expect(result.settings == "this command's own, since the agent cannot use yours (\(reason))")
            #expect(result.seeds.map(\.name) == ["me"])
            let typo = ["--data-dir", "data", "provider=file file=missing.txt"]
            let missing = try await DoctorResult.of(typo, in: program, on: agent.host)
            #expect(missing.settings.hasPrefix("those of the running agent"))
          }
        }
      }
    }

    @Test("If the agent cannot read its own file, root is told whose permission is missing", .needs("setpriv"))
    func fileOfAgent() async throws {
      try await NetworkNamespaces.with("me") { network in
        try await Program.with { program in
          let path = try program.write("log-level: info", to: "a.yml")
          let restricted = ["setpriv", "--bounding-set=-dac_override,-dac_read_search"]
          try await GossipAgent.run(of: program, on: network["me"], ["--config", path], under: restricted) { agent in
            chmod(path, 0)
            let errors = try await agent.ask("reload").errors
            #expect(errors.contains("cannot be read by the agent's user; let the agent's user read the file"))
          }
        }
      }
    }

    @Test(
      "The user of a command is not advised to open a file that can hold the key", .needs("setpriv"),
      arguments: [
        (["discover", "--config", "closed.yml"], true), (["validate", "--config", "closed.yml"], true),
        (["validate", "--config", "sidecar.yml"], true), (["keys", "install", "@file:closed.yml"], true),
        (["agent", "--print-config", "--config", "closed.yml"], true), (["agent", "--config", "sidecar.yml"], false),
      ])
    func closedFile(arguments: [String], isCommand: Bool) async throws {
      try await Program.with { program in
        chmod(try program.write("log-level: info", to: "closed.yml"), 0)
        _ = try program.write("membership: sidecar\nsidecar-dkron-config: closed.yml", to: "sidecar.yml")
        let restricted = geteuid() == 0 ? ["setpriv", "--bounding-set=-dac_override,-dac_read_search"] : []
        let errors = try await program.run(arguments, under: restricted).errors
        #expect(errors.contains("as the agent's user") == isCommand, "\(errors)")
        #expect(errors.contains("read the file") != isCommand, "\(errors)")
      }
    }

    @Test("A list that does not exist is named, however short its name is")
    func missingList() async throws {
      try await Program.with { program in
        let result = try await program.run("discover", "provider=file file=hosts")
        #expect(result.errors.hasPrefix("provider=file file=hosts: failed: the option file: hosts does not exist"))
      }
    }

    @Test("After a misspelled key in the default file, reload still reaches the agent")
    func misspelledKey() async throws {
      try await NetworkNamespaces.with("me") { network in
        try await Program.with { program in
          try program.write("log-level: info\n", to: ".dkron/dkron.yml")
          try await GossipAgent.run(of: program, on: network["me"], ["--data-dir", "data"]) { agent in
            symlink("data", "\(program.folder)/dkron.data")
            try program.write("retry-jion: [127.0.0.1]\n", to: ".dkron/dkron.yml")
            let result = try await program.run(["reload", "--json"], on: agent.host)
            #expect(result.status == .code(78))
            #expect(result.output.hasPrefix(#"{"accepted":false,"#))
            try await agent.process.waitForLine(containing: "cannot reload the configuration")
          }
        }
      }
    }
  }
}
