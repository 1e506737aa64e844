import Testing

@testable import AgentConfiguration

@Suite("Configuration errors")
struct ProblemTests {
  @Test("Each invalid file causes the expected errors", arguments: FixtureFolder.inputs("problems"))
  func invalidFile(_ path: String) throws {
    let file = path.hasSuffix(".json") ? "dkron.json" : "dkron.yml"
    let machine = TestMachine.file(try FixtureFolder.text(path), at: file)
    let errorText = machine.errorText + "\n"
    let expected = try FixtureFolder.expected(path)
    #expect(errorText == expected)
  }

  @Test("The fixtures exist")
  func fixtures() {
    #expect(FixtureFolder.inputs("problems").count >= 25)
  }

  static let flags: [(FlagValue, String)] = [
    (FlagValue("retry-max", ["-1"]), "--retry-max: -1 is less than 0; write a number of 0 or more"),
    (FlagValue("retry-max", ["3", "many"]), "--retry-max: 'many' is not a whole number; write a number of 0 or more"),
    (FlagValue("retry-interval", ["30"]), "--retry-interval: '30' has no unit; did you mean '30s'?"),
    (FlagValue("retry-interval", ["-1"]), "--retry-interval: '-1' is not a duration; write it like 30s, 1m30s or 2h"),
    (FlagValue("retry-interval", ["1e3"]), "--retry-interval: '1e3' is not a duration; write it like 30s, 1m30s or 2h"),
    (
      FlagValue("sidecar-remove-dead-servers", ["off"]),
      "--sidecar-remove-dead-servers: 'off' is not a duration; write it like 30s, 1m30s or 2h, or 0s for never"
    ),
    (
      FlagValue("retry-exhausted", ["wait"]),
      "--retry-exhausted: invalid value 'wait'; use one of exit, continue, standalone"
    ),
    (
      FlagValue("advertise-addr", ["8946"]),
      "--advertise-addr: '8946' is only a port; write the address too, like 10.0.0.5:8946"
    ),
    (
      FlagValue("encrypt", ["${KEY}"]),
      "--encrypt: a placeholder was not replaced; write the key, or @env:NAME to read a variable"
    ),
    (FlagValue("retry-interval", ["0s"]), "--retry-interval: 0s is shorter than 100ms; write 100ms or more"),
    (FlagValue("rejoin-interval", ["1ms"]), "--rejoin-interval: 1ms is shorter than 1s; write 1s or more, or 0s"),
    (
      FlagValue("enable-prometheus", ["maybe"]),
      "--enable-prometheus: 'maybe' is neither true nor false; write true or false"
    ),
    (FlagValue("membership", ["serv"]), "--membership: invalid value 'serv'; did you mean 'serf'?"),
    (FlagValue("join-port", ["65536"]), "--join-port: 65536 is more than 65535; write a number from 1 to 65535"),
    (FlagValue("tags", ["role"]), "--tag: the tag 'role' has no '='; write name=value"),
    (
      FlagValue("bind-addr", ["10.0.4.7 172.17.0.1 "]),
      "--bind-addr: the value contains 2 addresses; use only one of them"
    ),
    (
      FlagValue("advertise-addr", ["2001:db8::1:8946"]),
      "--advertise-addr: an IPv6 address with a port needs brackets; write [2001:db8::1]:8946"
    ),
    (
      FlagValue("encrypt", [""]),
      "--encrypt: the value is empty; set the key of the other members, or remove the setting if they have none"
    ),
    (
      FlagValue("bind-addr", ["$(POD_IP):8946"]),
      "--bind-addr: a placeholder was not replaced; write the address, or set the variable"
    ),
    (
      FlagValue("tags", ["“role=web”"]),
      "--tag: the name or value of a tag begins or ends with the typographic quote “; remove it; "
        + #"if it belongs to the value, write name="value""#
    ),
    (
      FlagValue("http-addr", ["8080"]),
      "--http-addr: '8080' is only a port; write :8080 for all addresses of this machine"
    ),
    (
      FlagValue("bind-addr", ["{{ GetNothing }}:1"]),
      "--bind-addr: the address template is invalid: there is no function GetNothing"
    ),
    (
      FlagValue("node-name", ["../etc"]),
      "--node-name: a node name has at most 128 letters, digits, '-', '.' and '_', but this one contains '/'; "
        + "use a name like web-1.example"
    ),
    (
      FlagValue("serf-rpc-auth", ["@file:/gone"]),
      "--serf-rpc-auth: the file /gone does not exist; create the file, or correct the reference"
    ),
  ]

  @Test("The error for an invalid flag contains the remedy", arguments: flags)
  func invalidFlag(_ flag: FlagValue, text: String) {
    #expect(TestMachine(flags: [flag]).errorText == text)
  }

  @Test("The error for an invalid variable contains the remedy")
  func invalidVariable() {
    let machine = TestMachine(environment: ["DKRON_RETRY_MAX": "x", "DKRON_LEAVE_TIMEOUT": "soon"])
    #expect(
      machine.errorText == """
        DKRON_LEAVE_TIMEOUT: 'soon' is not a duration; write it like 30s, 1m30s or 2h
        DKRON_RETRY_MAX: 'x' is not a whole number; write a number of 0 or more
        """)
  }

  @Test("All errors are reported at once: first those of the file, then variables, then flags")
  func allAtOnce() {
    var machine = TestMachine.file("retry-max: x\nprofile: 3\nretry-jion: 1\n")
    machine.environment["DKRON_RETRY_INTERVAL"] = "fast"
    machine.flags = [FlagValue("retry-join", ["provider=aws"])]
    let places = machine.errorText.split(separator: "\n").filter { !$0.hasPrefix(" ") }.map {
      $0.split(separator: ": ")[0]
    }
    #expect(places == ["dkron.yml:1:12", "dkron.yml:2:10", "dkron.yml:3:1", "DKRON_RETRY_INTERVAL", "--retry-join"])
  }

  @Test("An invalid value in the file does not matter if a flag overrides it")
  func overriddenValue() throws {
    var machine = TestMachine.file("retry-max: x\n")
    machine.flags = [FlagValue("retry-max", ["3"])]
    #expect(try machine.load()[Settings.retryMax] == 3)
  }

  private static let missingBrace: String =
    #"missing '{' before the first key; write {"key": value}, or if the file is YAML, give it the extension .yml"#

  static let files: [(TestMachine, String)] = [
    (
      TestMachine.file("serf-rpc-auth: !canary\n"),
      "dkron.yml:1:16: serf-rpc-auth: expected a single value, found an unquoted word that begins with '!'; "
        + "put it in quotes, or write the value that it stands for"
    ),
    (
      TestMachine.file(#"{"tags": {}}, "retry-join": "a"}"#, at: "dkron.json"),
      "dkron.json:1:13: unexpected text after the end of the value; "
        + "check for a closing bracket that comes too early, or remove the text"
    ),
    (TestMachine.file(#"retry-join: ["a"]"#, at: "dkron.json"), "dkron.json:1:1: \(missingBrace)"),
    (TestMachine.file(#""retry-join": ["a"]"#, at: "dkron.json"), "dkron.json:1:1: \(missingBrace)"),
    (TestMachine.file("# Seeds\n---\njoin:\n  - a\n", at: "dkron.json"), "dkron.json:2:1: \(missingBrace)"),
    (
      TestMachine.file(#"{"node-name": "a", retry-join: ["b"]}"#, at: "dkron.json"),
      #"dkron.json:1:20: expected a key in double quotes; write "key": value, with one comma between pairs"#
    ),
    (
      TestMachine.file("retry-max: x", at: "a\u{1B}[2J\n.yml"),
      #"a\u{1B}[2J\n.yml:1:12: retry-max: 'x' is not a whole number; write a number of 0 or more"#
    ),
    (
      TestMachine(files: ["/a\nb": ""], environment: ["DKRON_ENCRYPT": "@file:/a\nb"]),
      #"DKRON_ENCRYPT: the file /a\nb is empty; copy the key that the other members use there, or correct the reference"#
    ),
    (
      TestMachine.file("http-addr: ops:canary@http://10.0.0.5:8080\n"),
      "dkron.yml:1:12: http-addr: the value is a URL; write only the address and the port, like 10.0.0.5:8946"
    ),
    (TestMachine(configFile: "/gone.yml"), "--config: /gone.yml does not exist; correct the path"),
    (
      TestMachine(configFile: "/etc/dkron.toml"),
      "--config: cannot read /etc/dkron.toml: only JSON and YAML are supported; "
        + "convert the file to YAML, with the extension .yml"
    ),
    (
      TestMachine(files: ["/etc/dkron/dkron.toml": ""]),
      "cannot read /etc/dkron/dkron.toml: only JSON and YAML are supported; "
        + "convert the file to YAML, with the extension .yml"
    ),
    (
      TestMachine(configFile: "/a/b.yml", denied: ["/a/b.yml"]),
      "--config: /a/b.yml cannot be read by this user; let this user read the file and enter its folders, or name another file with --config"
    ),
    (
      TestMachine(denied: ["/etc/dkron/dkron.yml"]),
      "/etc/dkron/dkron.yml cannot be read by this user; let this user read the file and enter its folders, "
        + "or name another file with --config"
    ),
    (
      TestMachine(
        environment: ["HOME": "/srv/kim"],
        denied: ["json", "yml", "yaml"].map { "/srv/kim/.dkron/dkron.\($0)" }),
      "cannot search for a configuration file in /srv/kim/.dkron: permission denied; "
        + "give this user access to the folder, use --config FILE, or set HOME to the home folder of this user"
    ),
    (
      TestMachine.file(String(repeating: "#", count: 1 << 20 + 1)),
      "--config: dkron.yml is larger than 1048576 bytes; name another file with --config"
    ),
  ]

  @Test("The error for an invalid or unreadable file contains the remedy", arguments: files)
  func fileError(_ machine: TestMachine, text: String) {
    #expect(machine.errorText == text)
  }

  @Test("A file in --retry-join causes a warning if its name is a valid host name, and otherwise an error")
  func fileAsEntry() throws {
    func advice(_ name: String) -> String {
      "--retry-join: '\(name)' looks like a file, not an entry; use --config \(name) for a configuration, or "
        + "'provider=file file=\(name)' for a list of hosts"
    }
    var machine = TestMachine()
    machine.flags = [FlagValue("retry-join", ["dkron.yml"])]
    #expect(try machine.load().warnings == [advice("dkron.yml")])
    machine.flags = [FlagValue("retry-join", ["/etc/dkron.yml"])]
    #expect(machine.errorText == advice("/etc/dkron.yml"))
  }

  @Test("A warning shows the control characters of a path as text")
  func pathInWarning() throws {
    let machine = TestMachine.file("colour: red", at: "a\u{1B}[2J\n.yml")
    #expect(try machine.load().warnings == [#"a\u{1B}[2J\n.yml: ignored settings: colour (line 1)"#])
  }

  @Test("If the host name is not a valid node name, node-name is required")
  func invalidHostName() {
    let machine = TestMachine(hostName: "a b\u{7}")
    #expect(machine.errorText == "the host name is not a valid node name; set node-name")
  }
}
