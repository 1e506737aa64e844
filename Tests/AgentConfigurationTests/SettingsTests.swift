import Testing

@testable import AgentConfiguration

@Suite("Settings")
struct SettingsTests {
  /// The flags of `dkron agent` in Dkron 4.1 and Dkron Pro.
  static let dkronFlags = """
    advertise-addr advertise-rpc-port bind-addr bootstrap-expect cronitor-endpoint data-dir datacenter
    disable-usage-stats dog-statsd-addr dog-statsd-tags enable-prometheus encrypt http-addr join log-level mail-from
    mail-host mail-password mail-payload mail-port mail-subject-prefix mail-username node-name otel-endpoint
    pre-webhook-endpoint pre-webhook-headers pre-webhook-payload profile raft-multiplier region retry-interval
    retry-join retry-max rpc-port serf-reconnect-timeout server statsd-addr tag ui webhook-endpoint webhook-headers
    webhook-payload webhook-url agent-run-max-retries webhook-notify-on username password cert-file key-file
    client-crl-file trusted-ca-file client-cert-auth auto-tls disable-http-tls federation-mode fast raft-duration
    """.split(whereSeparator: \.isWhitespace).map(String.init)

  @Test("Each flag of Dkron is either a setting or a known setting without effect", arguments: dkronFlags)
  func dkronFlag(_ name: String) {
    #expect(Settings.all.contains { $0.flag == name } != SchedulerSettings.all.contains(name))
  }

  @Test("All keys and flags are unique")
  func unique() {
    let keys = Settings.all.flatMap { $0.names + $0.formerNames } + SchedulerSettings.all
    #expect(Set(keys).count == keys.count)
    #expect(Set(Settings.all.map(\.flag)).count == Settings.all.count)
  }

  @Test("Each default is a valid value", arguments: Settings.all.filter { $0.defaultText != nil }.map(\.key))
  func defaults(_ key: String) throws {
    let text = try #require(Settings.named(key)?.defaultText)
    let given = try TestMachine(flags: [FlagValue(key, [text])]).load()
    #expect(given.origin(of: key) != .default)
    #expect(try TestMachine().load().changes(to: given).isEmpty)
  }

  @Test("Each summary begins with a capital letter and ends with a period", arguments: Settings.all.map(\.key))
  func summaries(_ key: String) throws {
    let summary = try #require(Settings.named(key)?.summary)
    #expect(summary.hasSuffix(".") && summary.first?.isUppercase == true)
  }

  @Test("A variable is the key in uppercase, with underscores and the prefix DKRON_")
  func variables() {
    #expect(Settings.retryJoin.untyped.variable == "DKRON_RETRY_JOIN")
  }

  static let booleanTexts: [(String, Bool)] = [
    ("true", true), ("True", true), ("1", true), ("t", true), ("yes", true), ("ON", true),
    ("false", false), ("FALSE", false), ("0", false), ("no", false), ("Off", false), ("\"true\"", true),
  ]

  @Test("Booleans can have Go or YAML syntax", arguments: booleanTexts)
  func boolean(_ text: String, value: Bool) throws {
    #expect(try TestMachine.file("enable-prometheus: \(text)\n").load()[Settings.enablePrometheus] == value)
  }

  @Test("An unquoted number or Boolean is also a valid string, and a setting without a value is ignored")
  func unquotedValues() throws {
    let text = "node-name: 007\ntags: {gpu: true, count: 3, empty: }\nencrypt: ~\nretry-join:\n"
    let loaded = try TestMachine.file(text).load()
    #expect(loaded[Settings.nodeName] == "007")
    #expect(loaded[Settings.tags] == ["gpu": "true", "count": "3", "empty": ""])
    #expect(loaded[Settings.encrypt] == nil && loaded[Settings.retryJoin].isEmpty)
  }

  static let unusedSettings: [(TestMachine, String)] = [
    (
      TestMachine.file("server: maybe\nMail-Port: [x]\nunheard-of: {a: b}\nretry-max: 1\n"),
      "dkron.yml: ignored settings: server (line 1), Mail-Port (line 2), unheard-of (line 3)"
    ),
    (TestMachine(environment: ["DKRON_SERVER": "1", "DKRON_UI": ""]), "ignored settings: DKRON_SERVER"),
    (TestMachine(flags: [FlagValue("server", []), FlagValue("ui", [])]), "ignored settings: --server, --ui"),
  ]

  @Test(
    "Settings of the scheduler and unknown ones can have any value, and are listed in one warning",
    arguments: unusedSettings)
  func unused(_ machine: TestMachine, warning: String) throws {
    #expect(try machine.load().warnings.first == warning)
  }

  @Test("Settings of the scheduler cause one warning that this program runs no jobs, and unknown ones cause none")
  func noJobs() throws {
    var machine = TestMachine.file("unheard-of: 1\n")
    #expect(try !machine.load().warnings.contains { $0.contains("runs no jobs") })
    machine = TestMachine.file("mail_port: 25\n")
    machine.environment = ["DKRON_REGION": "eu"]
    machine.flags = [FlagValue("ui", [])]
    #expect(try machine.load().warnings.count { $0.hasPrefix("this program runs no jobs") } == 1)
  }

  static let servers: [(TestMachine, Bool)] = [
    (TestMachine(), false), (.file("Server: yes\n"), true), (.file("server: false\n"), false),
    (TestMachine(environment: ["DKRON_SERVER": "true"]), true), (TestMachine(flags: [FlagValue("server", [])]), true),
    (TestMachine(environment: ["DKRON_SERVER": "1"], flags: [FlagValue("server", ["false"])]), false),
  ]

  @Test("The setting server is read like any other Boolean", arguments: servers)
  func server(_ machine: TestMachine, isServer: Bool) throws {
    #expect(try machine.load().isForDkronServer == isServer)
  }

  @Test("The settings region, server and bootstrap-expect do not add tags")
  func noSchedulerTags() throws {
    let loaded = try TestMachine.file("server: true\nregion: eu\nbootstrap-expect: 3\ntags: {a: b}\n").load()
    #expect(loaded[Settings.tags] == ["a": "b"])
  }

  @Test("Tags that mark a Dkron server are ignored with a warning")
  func serverTags() throws {
    let loaded = try TestMachine.file("tags:\n  role: dkron\n  rack: r7\n  server: 'true'\n  expect: 3\n").load()
    #expect(loaded[Settings.tags] == ["rack": "r7"])
    #expect(loaded.warnings.count == 3)
    #expect(loaded.warnings.last?.hasPrefix("dkron.yml:4:3: ignored the tag 'server=true'") == true)
  }

  @Test("The tag region causes a warning")
  func regionTag() throws {
    let warnings = try TestMachine(flags: [FlagValue("tags", ["region=eu"])]).load().warnings
    #expect(
      warnings == [
        "--tag: the tag 'region=eu' is not sent while the cluster has Dkron members, because they would send jobs to "
          + "this node; rename the tag"
      ])
  }

  @Test("data-dir can begin with ~/, and can be read even if other settings are invalid")
  func dataDirectory() throws {
    var machine = TestMachine.file("data-dir: ~/agent\nretry-jion: [10.0.0.5]\n")
    machine.environment = ["HOME": "/h"]
    #expect(try machine.loadDataDirectory() == "/h/agent")
    #expect(try TestMachine().loadDataDirectory() == nil)
  }

  @Test(
    "An error in the file does not stop a command, but may hide data-dir",
    arguments: [
      ("data-dir: /srv\nretry-join: [\n", true), ("data-dri: /srv\n", true), ("data-dir: {a: b}\n", true),
      ("tags:\n  data-dir: /srv\nretry-jion: [a]\n", true), ("# data-dir: /srv\nretry-jion: [a]\n", false),
      ("log-level: a\nlog-level: b\n", false),
    ])
  func hiddenDataDirectory(text: String, mayHide: Bool) throws {
    var machine = TestMachine.file(text)
    #expect(machine.errorText != "")
    #expect(try machine.loadDataDirectory() == nil)
    #expect(try machine.dataDirectory().brokenFile == (mayHide ? "dkron.yml" : nil))
    machine.flags = [FlagValue("data-dir", ["/agent"])]
    #expect(try machine.loadDataDirectory() == "/agent")
  }

  @Test("A gossip key that is wrapped over two lines is not to be replaced")
  func wrappedKey() {
    let errorText = TestMachine.file(#"encrypt: "MDEyMzQ1Njc4\nOWFiY2RlZg==""#).errorText
    #expect(errorText.hasSuffix("encrypt: the key contains a line break or a space; write it as one word"))
  }

  @Test("In a systemd service, the default of data-dir is the first state directory, but not for commands")
  func stateDirectory() throws {
    let machine = TestMachine(environment: ["STATE_DIRECTORY": "/var/lib/x:/var/lib/y"])
    #expect(try machine.load()[Settings.dataDirectory] == "/var/lib/x")
    #expect(try machine.loadDataDirectory() == nil)
  }

  @Test("The tags can have up to 512 bytes", arguments: [(505, true), (506, false)])
  func tagSize(length: Int, fits: Bool) {
    // The other 7 bytes are a marker byte, the header of the map, the name with its header, and the header of the
    // value.
    let errorText = TestMachine.file("tags: {k: \(String(repeating: "x", count: length))}\n").errorText
    #expect(errorText.isEmpty == fits, "\(errorText)")
  }

  static let unusedByMembership: [(MembershipChoice, String)] = [
    (.gossip, "ignored with membership gossip: serf-rpc-addr (dkron.yml:1:16)"),
    (
      .serf,
      "ignored with membership serf: node-name (dkron.yml:2:12), "
        + "bind-addr (--bind-addr), encrypt (dkron.yml:3:10); configure the Serf agent instead"
    ),
    (.stub, "ignored with membership stub: serf-rpc-addr (dkron.yml:1:16), encrypt (dkron.yml:3:10)"),
  ]

  @Test("Settings that only another membership uses cause one warning", arguments: unusedByMembership)
  func ignored(_ membership: MembershipChoice, warning: String) throws {
    var machine = TestMachine.file(
      "serf-rpc-addr: 10.0.0.1\nnode-name: web\nencrypt: MDEyMzQ1Njc4OWFiY2RlZg==\ntags: {a: b}\ncluster-label:\n")
    machine.flags = [FlagValue("bind-addr", ["10.0.0.9"]), FlagValue("membership", [membership.rawValue])]
    #expect(try machine.load().warnings == [warning])
  }

  static let addresses = [
    "0.0.0.0:8946", ":8946", "[::]:8946", "::", "10.0.0.5", "{{ GetPrivateIP }}", "host.example",
  ]

  @Test("bind-addr can be a wildcard, an address, a host name or a template", arguments: addresses)
  func bindAddress(_ text: String) throws {
    #expect(try TestMachine(flags: [FlagValue("bind-addr", [text])]).load()[Settings.bindAddress] == text)
  }

  static let invalidBindAddresses = [
    ("127.0.0.1:0", "other members cannot dial port 0"), (":0", "other members cannot dial port 0"),
    ("{{ GetPrivateIP }}:0", "other members cannot dial port 0"),
    ("{{ GetPrivateIP }}:99999", "'99999' is not a port from 1 to 65535"),
    ("2001:db8::1:8946", "an IPv6 address with a port needs brackets"),
  ]

  @Test(
    "Port 0, an invalid port and missing brackets in bind-addr are errors, also after a template",
    arguments: invalidBindAddresses)
  func invalidBindAddress(_ text: String, message: String) {
    let errorText = TestMachine(flags: [FlagValue("bind-addr", [text])]).errorText
    #expect(errorText.hasPrefix("--bind-addr: \(message); "))
  }

  @Test(
    "http-addr can have the same forms as bind-addr, and also port 0",
    arguments: addresses + ["127.0.0.1:0", ":0", "{{ GetPrivateIP }}:0"])
  func httpAddress(_ text: String) throws {
    #expect(try TestMachine(flags: [FlagValue("http-addr", [text])]).load()[Settings.httpAddress] == text)
  }

  @Test(
    "The value off turns HTTP off. An empty string does so only in a file, and is ignored elsewhere",
    arguments: [
      (TestMachine.file("http-addr: ''\n"), nil), (TestMachine.file("http-addr: off\n"), nil),
      (TestMachine(flags: [FlagValue("http-addr", ["off"])]), nil),
      (TestMachine(environment: ["DKRON_HTTP_ADDR": "off"]), nil),
      (TestMachine(flags: [FlagValue("http-addr", [""])]), ":8080"),
      (TestMachine(environment: ["DKRON_HTTP_ADDR": ""]), ":8080"),
    ] as [(TestMachine, String?)])
  func withoutHTTP(_ machine: TestMachine, address: String?) throws {
    #expect(try machine.load()[Settings.httpAddress] == address)
  }
}
