import JoinTestKit
import Testing

@testable import ProgramTestKit

extension ProgramTests {
  @Suite("Lookups and their errors")
  struct Lookups {
    @Test("An agent joins when a failed provider works again")
    func providerRecovers() async throws {
      let seed = try LoopbackListener()
      let isUp = AwaitableValue(false)
      try await withFakeHTTPServer(answering: { _ in
        isUp.current ? FakeEC2.page("127.0.0.1") : .text(503, "not now")
      }) { cloud in
        try await Program.withAgent(
          ["--retry-join", FakeEC2.entry, "--join-port", "\(seed.port)"], variables: FakeEC2.variables(cloud)
        ) { _, agent in
          let failure = try await agent.waitForLine(containing: "lookup failed ")
          #expect(failure.contains("answered 503"))
          try await agent.waitForLine(containing: "join failed attempt=1 next_attempt=")
          isUp.change { $0 = true }
          try await agent.waitForLine(containing: " peers=stub-127.0.0.1:\(seed.port)@")
          try await agent.stop()
        }
      }
    }

    @Test("A credential program works even if the parent process ignores SIGCHLD")
    func ignoredChildSignal() async throws {
      try await withFakeHTTPServer(answering: { _ in FakeEC2.page("10.1.2.3") }) { cloud in
        try await Program.with { program in
          let keys = #"{"Version":1,"AccessKeyId":"AKIAEXAMPLE","SecretAccessKey":"s3cret"}"#
          let config = "[default]\ncredential_process = /bin/cat \(try program.write(keys, to: "keys"))\n"
          var variables = FakeEC2.variables(cloud)
          variables["AWS_ACCESS_KEY_ID"] = nil
          variables["AWS_SECRET_ACCESS_KEY"] = nil
          variables["AWS_CONFIG_FILE"] = try program.write(config, to: "config")
          let result = try await program.run(
            ["discover", FakeEC2.entry], under: ["env", "--ignore-signal=CHLD"], variables: variables)
          #expect(result.output == "10.1.2.3\n", "\(result.errors)")
        }
      }
    }

    @Test("The error for a region that does not exist contains the host name of its API")
    func unknownRegion() async throws {
      try await Program.with { program in
        let result = try await program.run(
          "discover", "\(FakeEC2.entry) region=eu-nowhere-1 access_key_id=AKIAEXAMPLE secret_access_key=@env:KEY",
          variables: ["KEY": "s3cret"])
        #expect(result.status == .code(69))
        #expect(result.output.isEmpty)
        #expect(result.errors.contains("ec2.eu-nowhere-1.amazonaws.com"))
      }
    }

    @Test("Without a region and a metadata service, the error says what to add to the entry")
    func noMetadata() async throws {
      let closed = try FreePort.find()
      try await Program.with { program in
        let result = try await program.run(
          "discover", FakeEC2.entry,
          variables: ["AWS_EC2_METADATA_SERVICE_ENDPOINT": "http://\(ownAddress):\(closed)"])
        #expect(result.status == .code(69))
        #expect(result.errors.contains("no region is set"))
        #expect(result.errors.contains("\(ownAddress):\(closed) refuses connections"))
        #expect(result.errors.contains("add region=… to the entry"))
      }
    }

    @Test("The error for a proxy that refuses a connection says to check the proxy, not the region")
    func proxy() async throws {
      try await withFakeHTTPServer(answering: { _ in .text(403) }) { proxy in
        try await Program.with { program in
          let variables = FakeEC2.variables(proxy).merging(["HTTPS_PROXY": proxy.url(), "AWS_ENDPOINT_URL": ""]) { $1 }
          let result = try await program.run("discover", FakeEC2.entry, variables: variables)
          #expect(result.status == .code(69))
          #expect(result.errors.contains("the proxy 127.0.0.1:\(proxy.port) refused to connect to ec2.eu-west-1"))
          #expect(
            result.errors.contains(
              "; let the proxy allow this host and port, or add the host to NO_PROXY"))
          #expect(!result.errors.contains("check the region"))
          #expect(proxy.requests.allSatisfy { $0.method == "CONNECT" })
        }
      }
    }

    @Test("With --debug, discover logs each request without secrets")
    func debug() async throws {
      try await withFakeHTTPServer(answering: { _ in FakeEC2.page("10.1.2.3", "10.1.2.4") }) { cloud in
        try await Program.with { program in
          let variables = FakeEC2.variables(cloud, secret: "canary-1")
          let result = try await program.run("discover", "--debug", FakeEC2.entry, variables: variables)
          #expect(result.status == .code(0))
          #expect(result.output == "10.1.2.3\n10.1.2.4\n")
          #expect(result.errors.contains("POST \(cloud.url("/")): 200, "))
          #expect(result.errors.contains(" bytes, "))
          #expect(!result.errors.contains("canary"))
          let quiet = try await program.run("discover", FakeEC2.entry, variables: variables)
          #expect(!quiet.errors.contains("POST"))
        }
      }
    }

    @Test("discover --probe succeeds if a seed accepts a connection, or if no seed is found")
    func probe() async throws {
      let seed = try LoopbackListener()
      let closed = try FreePort.find()
      try await withFakeHTTPServer(answering: { _ in FakeEC2.page() }) { cloud in
        try await Program.with { program in
          let live = "127.0.0.1:\(seed.port)"
          let some = try await program.run("discover", "--probe", live, "\(ownAddress):\(closed)")
          #expect(some.status == .code(0))
          #expect(some.output == "\(live)\n")
          #expect(some.errors.contains("\(ownAddress):\(closed): refused"))
          let none = try await program.run("discover", "--probe", "\(ownAddress):\(closed)")
          #expect(none.status == .code(69))
          let configured = try await program.run(
            "discover", "--probe", "127.0.0.1", variables: ["DKRON_JOIN_PORT": "\(seed.port)"])
          #expect(configured.status == .code(0), "\(configured.errors)")
          let empty = try await program.run(
            "discover", "--probe", FakeEC2.entry, variables: FakeEC2.variables(cloud))
          #expect(empty.status == .code(0))
          #expect(empty.errors.contains("nothing found"))
        }
      }
    }

    @Test("validate warns of an address that has become a part of a tag, and fails with --strict")
    func hostInValue() async throws {
      let entry = "provider=aws tag.dkron=server,10.1.0.5"
      try await Program.with { program in
        let lenient = try await program.run("validate", entry)
        #expect(lenient.status == .code(0) && lenient.errors.contains("warning: '10.1.0.5' after the comma"))
        #expect(try await program.run("validate", "--strict", entry).status == .code(78))
        #expect(
          try await program.run("validate", "--strict", variables: ["DKRON_RETRY_JOIN": entry]).status == .code(78))
      }
    }

    /// The arguments after `discover --format`, and the exit code, output and a part of the errors; nil for no errors.
    static let formats: [([String], code: Int32, output: String, errors: String?)] = [
      (
        ["file_sd", "--join-port", "9100", "10.0.0.1"], 0, "[\n{\"labels\":{},\"targets\":[\"10.0.0.1:9100\"]}\n]\n",
        nil
      ),
      (["file_sd", "provider=exec command=\"/bin/echo []\""], 0, "[\n]\n", "nothing found"),
      (
        ["file_sd", "10.0.0.1", "provider=exec command=/bin/false"], 69,
        "[\n{\"labels\":{},\"targets\":[\"10.0.0.1\"]}\n]\n", "exited with code 1"
      ),
      (["ip", "10.0.0.1:80"], 0, "10.0.0.1\n", nil),
      (
        ["ip", "--allow-partial", "10.0.0.1", "provider=exec command=/bin/false"], 0, "10.0.0.1\n", "exited with code 1"
      ),
      (["ip", "provider=exec command=\"/bin/echo []\""], 69, "", "nothing found"),
      // go-netaddrs splits the command at its spaces.
      (["ip", "provider=exec", "command=/bin/false"], 69, "", "exited with code 1"),
      (["ip", "\"provider=exec", "command=/bin/false\""], 69, "", "exited with code 1"),
      (["ip", "--json", "10.0.0.1"], 78, "", "--json and --format ip cannot be used together"),
      (["xml", "10.0.0.1"], 78, "", "--format: invalid value 'xml'; use text, json, file_sd or ip"),
    ]

    @Test("discover --format tells Prometheus and go-netaddrs whether to use the output", arguments: formats)
    func format(_ arguments: [String], code: Int32, output: String, errors: String?) async throws {
      try await Program.with { program in
        let result = try await program.run(["discover", "--format"] + arguments)
        #expect(result.status == .code(code))
        #expect(result.output == output)
        if let errors { #expect(result.errors.contains(errors)) } else { #expect(result.errors.isEmpty) }
      }
    }

    @Test("As the first process of a container, the program keeps no zombies of an exec entry", .needsNetworkNamespaces)
    func zombies() async throws {
      try await Program.with { program in
        try await program.withAgent(
          ["--join", "exec=sh -c 'sleep 600 & sleep 600 & echo []'"],
          under: ["unshare", "--pid", "--fork", "--kill-child", "--mount-proc"]
        ) { agent in
          try await agent.waitForLine(containing: "lookup found nothing")
          // The second lookup runs beside the agent, and fails with the names of all processes.
          let result = try await program.ask("join", "exec=sh -c 'cat /proc/[0-9]*/comm >&2; exit 1'")
          #expect(result.output.contains("exited with code 1: dkron") && !result.output.contains("sleep"), "\(result)")
        }
      }
    }

    @Test("A JSON log contains the results of an attempt as fields")
    func json() async throws {
      let closed = try FreePort.find()
      try await Program.withAgent([
        "--retry-join", "\(ownAddress):\(closed)", "--log-format", "json", "--retry-max", "1",
      ]) { _, agent in
        try await agent.expectExit(.code(1))
        let line = try await agent.waitForLine(containing: #""attempt":1"#)
        #expect(line.contains(#""message":"join failed""#))
        #expect(line.contains(#""result":"failed""#))
        #expect(line.contains(#""outcomes":[{"count":1,"outcome":"refused","seeds":["\#(ownAddress):\#(closed)"]}]"#))
        for line in agent.errors.split(separator: "\n") { #expect(line.hasPrefix("{\"time\":")) }
      }
    }

    @Test("An agent without entries logs this, and keeps running")
    func noEntries() async throws {
      try await Program.withAgent { program, agent in
        try await agent.waitForLine(containing: "retry-join is empty")
        try await program.waitForCommands(to: agent)
        let status = try await program.ask("join-status")
        #expect(status.status == .code(0))
        #expect(status.output.hasPrefix("me: standalone"))
        try await agent.stop()
      }
    }
  }
}
