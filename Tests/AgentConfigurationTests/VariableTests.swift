import Testing

@testable import AgentConfiguration
@testable import JoinDiscovery

@Suite("Environment variables")
struct VariableTests {
  static let listRows: [(String, [String])] = [
    ("10.0.0.1", ["10.0.0.1"]),
    ("10.0.0.1,10.0.0.2, db.example:8946", ["10.0.0.1", "10.0.0.2", "db.example:8946"]),
    ("10.0.0.1\nprovider=aws tag_key=dkron\n", ["10.0.0.1", "provider=aws tag_key=dkron"]),
    (#"["10.0.0.1", "provider=aws tag_key=\"a,b\""]"#, ["10.0.0.1", "provider=aws tag_key=a,b"]),
    ("provider=aws tag_key='a,b'", ["provider=aws tag_key=a,b"]),
    ("provider=aws tag_key=a,10.0.0.1, b.example:1", ["provider=aws tag_key=a", "10.0.0.1", "b.example:1"]),
    (
      "provider=aws tag_key=a secret_access_key=a,b.example access_key_id=i",
      ["provider=aws tag_key=a secret_access_key=a,b.example access_key_id=i"]
    ),
    (
      "provider=aws tag_key=a access_key_id=i secret_access_key=a,b.example",
      ["provider=aws tag_key=a access_key_id=i secret_access_key=a,b.example"]
    ),
    ("[2001:db8::1]:8946", ["[2001:db8::1]:8946"]),
  ]

  @Test(
    "A list can be a JSON array, lines, or hosts with commas between them, and values can contain commas",
    arguments: listRows)
  func list(_ text: String, entries: [String]) throws {
    let loaded = try TestMachine(environment: ["DKRON_RETRY_JOIN": text]).load()
    #expect(loaded[Settings.retryJoin].map(\.entry.revealedText) == entries)
    #expect(loaded[Settings.retryJoin].allSatisfy { $0.origin == .variable("DKRON_RETRY_JOIN") })
  }

  static let tagRows: [(String, [String: String])] = [
    ("role=web", ["role": "web"]),
    ("role=web,rack=r7", ["role": "web", "rack": "r7"]),
    ("role=web\nnote=a,b=c", ["role": "web", "note": "a", "b": "c"]),
    ("note=a,b", ["note": "a,b"]),
    ("role=web rack=r7", ["role": "web", "rack": "r7"]),
    ("\"role=web\"", ["role": "web"]),
    (#"{"role": "web", "note": "a=b,c=d"}"#, ["role": "web", "note": "a=b,c=d"]),
    ("empty=", ["empty": ""]),
  ]

  @Test("Tags can be a JSON object, lines, or pairs with commas or spaces between them", arguments: tagRows)
  func tags(_ text: String, tags: [String: String]) throws {
    #expect(try TestMachine(environment: ["DKRON_TAGS": text]).load()[Settings.tags] == tags)
    #expect(try TestMachine(environment: ["DKRON_TAG": text]).load()[Settings.tags] == tags)
  }

  @Test("Empty variables and flags are ignored")
  func empty() throws {
    var machine = TestMachine.file("retry-join: [10.0.0.1]\nretry-max: 3\n")
    machine.environment = ["DKRON_RETRY_JOIN": "", "DKRON_RETRY_MAX": " ", "DKRON_LOG_LEVEL": ""]
    machine.flags = [FlagValue("retry-join", ["", " "]), FlagValue("retry-max", [""]), FlagValue("node-name", [""])]
    let loaded = try machine.load()
    #expect(loaded[Settings.retryJoin].count == 1 && loaded[Settings.retryMax] == 3)
    #expect(loaded[Settings.nodeName] == "host-1" && loaded.warnings.isEmpty)
  }

  @Test("Empty entries are ignored with a warning")
  func emptyEntries() throws {
    let loaded = try TestMachine(environment: ["DKRON_RETRY_JOIN": "10.0.0.1,,10.0.0.2,"]).load()
    #expect(loaded[Settings.retryJoin].count == 2)
    #expect(loaded.warnings == ["DKRON_RETRY_JOIN: ignored 2 empty entries of retry-join"])
  }

  @Test("Unknown variables cause a warning, with a suggestion if a setting has a similar name")
  func unknown() throws {
    let machine = TestMachine(environment: [
      "DKRON_RETRY_JION": "10.0.0.1", "DKRON_VOLUME_AT_ELEVEN": "1", "DKRONISH": "1",
    ])
    #expect(
      try machine.load().warnings == [
        "unknown variable DKRON_RETRY_JION; did you mean DKRON_RETRY_JOIN?",
        "ignored settings: DKRON_VOLUME_AT_ELEVEN",
      ])
  }

  @Test(
    "The warning about an unknown variable suggests a setting or the flag --config",
    arguments: [
      ("DKRON_CONFIG", "to choose the configuration file, use --config FILE"),
      ("DKRON_CONFIG_FILE", "to choose the configuration file, use --config FILE"),
      ("DKRON_BIND", "did you mean DKRON_BIND_ADDR?"),
    ])
  func hint(_ name: String, _ hint: String) throws {
    #expect(try TestMachine(environment: [name: "1"]).load().warnings == ["unknown variable \(name); \(hint)"])
  }

  static let serviceLinks = [
    "DKRON_PORT": "tcp://10.96.0.10:8080", "DKRON_SERVICE_HOST": "10.96.0.10", "DKRON_SERVICE_PORT": "8080",
    "DKRON_SERVICE_PORT_HTTP": "8080", "DKRON_PORT_8080_TCP": "tcp://10.96.0.10:8080",
    "DKRON_PORT_8080_TCP_PROTO": "tcp", "DKRON_PORT_8080_TCP_PORT": "8080", "DKRON_PORT_8080_TCP_ADDR": "10.96.0.10",
    "DKRON_PORT_8946_UDP": "udp://10.96.0.10:8946", "DKRON_SERVER_SERVICE_HOST": "10.96.0.11",
    "DKRON_SERVER_SERVICE_PORT": "8080", "DKRON_SERVER_SERVICE_PORT_SERF_LAN": "8946",
    "DKRON_SERVER_PORT": "tcp://10.96.0.11:8080", "DKRON_SERVER_PORT_8946_TCP_ADDR": "10.96.0.11",
    "DKRON_RPC_PORT": "tcp://10.96.0.12:6868", "DKRON_JOIN_PORT": "udp://10.96.0.13:1",
  ]

  @Test("Variables that Kubernetes sets for services such as dkron cause no warning")
  func kubernetes() throws {
    let loaded = try TestMachine(environment: Self.serviceLinks).load()
    #expect(loaded.warnings.isEmpty && loaded[Settings.joinPort] == nil)
  }

  @Test(
    "A variable that only resembles those of Kubernetes causes a warning",
    arguments: [
      "DKRON_PORT", "DKRON_PORT_HTTP_TCP", "DKRON_SERVICE", "DKRON_SERVICE_NAME", "DKRON_PORT_8080_TCP_NAME",
    ])
  func similarToKubernetes(_ name: String) throws {
    #expect(try TestMachine(environment: [name: "8080"]).load().warnings.count == 1)
  }
}
