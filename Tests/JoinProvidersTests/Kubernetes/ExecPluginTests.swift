import JoinDiscovery
import JoinTestKit
import LocalSystem
import Testing

@Suite struct ExecPluginTests {
  private static let entry = "provider=k8s label_selector=x"
  /// A user with a plugin, as in a kubeconfig.
  private static let user = """
    exec:
      apiVersion: client.authentication.k8s.io/v1
      interactiveMode: IfAvailable
      command: bin/login
      args: [get-token, "--region", eu]
      env: [{name: PROFILE, value: ops}]
      installHint: brew install login
    """

  /// Returns the output of a plugin. `status` is a JSON value.
  private static func credential(_ status: String, version: String = "v1", kind: String = "ExecCredential") -> String {
    #"{"apiVersion":"client.authentication.k8s.io/\#(version)","kind":"\#(kind)","status":\#(status)}"#
  }

  private func lookup(
    printing output: String, user: String = user, cluster: String = "server: https://api.example:6443"
  ) -> ProviderLookup {
    var lookup = FakeKubernetes.lookup(user: user, cluster: cluster)
    lookup.commands = ScriptedCommandRunner { _ throws(CommandError) in output }
    return lookup
  }

  @Test("The plugin receives the agent's environment and the variables in the kubeconfig, and its token is sent")
  func token() async throws {
    let lookup = lookup(printing: Self.credential(#"{"token":"canary"}"#))
    let transport = ScriptedTransport(FakeKubernetes.page([]))
    _ = try await lookup.run(Self.entry, transport)
    let command = try #require(lookup.commands.received.first)
    // The path in the kubeconfig is relative to its folder, /h/.kube.
    #expect(command.program == "/h/.kube/bin/login")
    #expect(command.arguments == ["get-token", "--region", "eu"])
    #expect(
      command.environment == [
        "HOME": "/h", "PATH": "/bin", "PROFILE": "ops",
        "KUBERNETES_EXEC_INFO":
          #"{"apiVersion":"client.authentication.k8s.io/v1","kind":"ExecCredential","spec":{"interactive":false}}"#,
      ])
    #expect(transport.requests.first?.header("Authorization") == "Bearer canary")
  }

  @Test("A client certificate from the plugin is used for TLS")
  func certificate() async throws {
    let lookup = lookup(printing: Self.credential(#"{"clientCertificateData":"CERT","clientKeyData":"KEY"}"#))
    let transport = ScriptedTransport(FakeKubernetes.page([]))
    _ = try await lookup.run(Self.entry, transport)
    let request = try #require(transport.requests.first)
    #expect(request.tls.certificatePEM == "CERT")
    #expect(request.tls.privateKeyPEM == "KEY")
    #expect(request.header("Authorization") == nil)
  }

  @Test("With provideClusterInfo, the plugin receives a description of the cluster")
  func clusterDescription() async throws {
    let cluster = """
      server: https://api.example:6443
      certificate-authority-data: Uk9PVFM=
      tls-server-name: api.internal
      proxy-url: http://proxy.example:3128
      extensions:
      - name: client.authentication.k8s.io/exec
        extension: {audience: "06f6", number: 12, rate: 0.5, on: true, text: "true", list: [a, null]}
      """
    let lookup = lookup(
      printing: Self.credential(#"{"token":"canary"}"#), user: "\(Self.user)\n  provideClusterInfo: true",
      cluster: cluster)
    _ = try await lookup.run(Self.entry, ScriptedTransport(FakeKubernetes.page([])))
    #expect(
      lookup.commands.received.first?.environment["KUBERNETES_EXEC_INFO"] == """
        {"apiVersion":"client.authentication.k8s.io/v1","kind":"ExecCredential","spec":{"cluster":{\
        "certificate-authority-data":"Uk9PVFM=","config":{"audience":"06f6","list":["a",null],"number":12,"on":true,\
        "rate":0.5,"text":"true"},"proxy-url":"http://proxy.example:3128","server":"https://api.example:6443",\
        "tls-server-name":"api.internal"},"interactive":false}}
        """)
  }

  @Test(
    "A credential is kept until shortly before it expires",
    arguments: [
      (#"{"token":"canary","expirationTimestamp":"2026-11-23T10:10:00Z"}"#, 2), (#"{"token":"canary"}"#, 1),
    ])
  func expiry(status: String, expectedRuns: Int) async throws {
    let lookup = lookup(printing: Self.credential(status))
    let transport = ScriptedTransport { _ throws(HTTPTransportError) in FakeKubernetes.page([]) }
    for _ in 1...2 { _ = try await lookup.run(Self.entry, transport) }
    #expect(lookup.commands.received.count == 1)
    // The test starts at 10:00. A credential is renewed 30 seconds before it expires.
    lookup.wallClock.advance(by: .seconds(600 - 29))
    _ = try await lookup.run(Self.entry, transport)
    #expect(lookup.commands.received.count == expectedRuns)
  }

  @Test("The plugin is run again after the server has refused its token")
  func refusedToken() async throws {
    var lookup = FakeKubernetes.lookup(user: Self.user)
    let tokens = AwaitableValue(["old", "new"][...])
    lookup.commands = ScriptedCommandRunner { _ throws(CommandError) in
      Self.credential(#"{"token":"\#(tokens.change { $0.popFirst() } ?? "")"}"#)
    }
    let transport = ScriptedTransport { request throws(HTTPTransportError) in
      request.header("Authorization") == "Bearer new"
        ? FakeKubernetes.page(["10.0.0.1"]) : FakeKubernetes.error(401, "Unauthorized")
    }
    #expect(try await lookup.run(Self.entry, transport).addresses == ["10.0.0.1"])
    #expect(lookup.commands.received.count == 2)
  }

  static let invalidOutputs = [
    ("canary", "printed no ExecCredential"), (credential("{}", kind: "Status"), "printed no ExecCredential"),
    (credential(#"{"token":"canary"}"#, version: "v1beta1"), "printed an apiVersion other than"),
    (credential("null"), "printed no status"), (credential(#"{"token":""}"#), "neither a token nor a certificate"),
    (credential(#"{"token":"canary","clientKeyData":"canary"}"#), "a key without its certificate"),
    (credential(#"{"token":"canary","expirationTimestamp":"soon"}"#), "an invalid expirationTimestamp"),
  ]

  @Test("Invalid output is an error that does not quote the output", arguments: invalidOutputs)
  func invalidOutput(_ output: String, message: String) async throws {
    let error = try #require(await lookup(printing: output).failure(Self.entry))
    #expect(error.code == .noCredentials)
    #expect(error.message.contains(message), "\(error.message)")
    #expect(!"\(error)".contains("canary"))
  }

  static let commandErrors: [(CommandError.Reason, DiscoveryError.Code, String)] = [
    (.notFound, .configuration, "brew install login"), (.denied, .configuration, "as the user of this process"),
    (.exited(code: 3), .noCredentials, "run it by hand"), (.timedOut(.seconds(60)), .timedOut, "waiting for a login"),
    (.tooMuchOutput(limit: 1), .noCredentials, "run it by hand"),
  ]

  @Test("If the plugin fails, the error contains its standard error output and a remedy", arguments: commandErrors)
  func commandError(_ reason: CommandError.Reason, code: DiscoveryError.Code, remedy: String) async throws {
    var lookup = FakeKubernetes.lookup(user: Self.user)
    lookup.commands = ScriptedCommandRunner { command throws(CommandError) in
      throw CommandError(program: command.program, reason: reason, stderrTail: "log in first")
    }
    let error = try #require(await lookup.failure(Self.entry))
    #expect(error.code == code)
    #expect(error.message.contains("log in first"))
    #expect(error.remedy.contains(remedy), "\(error.remedy)")
    #expect(error.remedy.contains("brew install") == (reason == .notFound))
  }

  @Test(
    "The remedy for valid JSON that cannot be used follows its fault",
    arguments: [
      ("canary", "v1beta1", "set apiVersion of exec in the kubeconfig to client.authentication.k8s.io/v1beta1"),
      ("canary", "v1alpha1", "update the program"),
      (#"canary\n"#, "v1", "the token from the credential plugin contains a line break; write it on one line"),
    ])
  func unusableOutput(token: String, version: String, end: String) async throws {
    let output = Self.credential(#"{"token":"\#(token)"}"#, version: version)
    let error = try #require(await lookup(printing: output).failure(Self.entry))
    #expect(error.description.hasSuffix(end), "\(error)")
  }

  @Test("If the server refuses what the plugin has printed, the remedy is about the identity")
  func refusedIdentity() async {
    let transport = ScriptedTransport { _ in FakeKubernetes.error(401, "Unauthorized") }
    let error = await lookup(printing: Self.credential(#"{"token":"canary"}"#)).failure(Self.entry, transport)
    #expect(error?.remedy.hasPrefix("check that the cluster knows the identity") == true)
  }
}
