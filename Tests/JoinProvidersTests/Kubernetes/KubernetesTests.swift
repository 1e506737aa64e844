import Foundation
import JoinDiscovery
import JoinPrimitives
import JoinTestKit
import LocalSystem
import Testing

@Suite struct KubernetesTests {
  private let entry = #"provider=k8s namespace=jobs label_selector="app=dkron""#

  /// Runs a lookup with these responses, and returns its pages.
  private func run(_ options: String, _ responses: HTTPResponse...) async throws -> [SeedPage] {
    let transport = ScriptedTransport(answers: responses.map { .success($0) })
    return try await FakeKubernetes.lookupInPod.run("provider=k8s \(options)", transport)
  }

  // MARK: - Pods

  @Test(
    "A lookup finds one address or host name of each pod or of its host, those of ready pods first",
    arguments: [
      ("", ["10.42.0.7:8946", "[fd00:42::8]:7373", "10.42.0.8", "10.42.0.14"]),
      ("ready=false", ["10.42.0.7:8946", "[fd00:42::8]:7373", "10.42.0.8", "10.42.0.14"]),
      ("ready=true", ["10.42.0.7:8946", "[fd00:42::8]:7373"]),
      ("tag.app=dkron,web", ["10.42.0.7:8946"]),
      ("addr_type=private_v6", ["[fd00:42::7]:8946", "[fd00:42::8]:7373"]),
      ("subnet=10.42.0.8/29", ["10.42.0.8", "10.42.0.14"]),
      ("addr_type=hostname", ["dkron-0.dkron.jobs.svc:8946"]),
      ("host_network=true", ["192.168.1.20:18946", "192.168.1.22:7373", "192.168.1.21", "192.168.1.23"]),
      ("host_network=true addr_type=public_v6", ["[2001:db8::20]:18946"]),
      ("host_network=true addr_type=hostname", ["node-1:18946"]),
    ])
  func addresses(options: String, expected: [String]) async throws {
    let pods = HTTPResponse.text(200, try Fixture.text("k8s/pods.json"))
    let pages = try await run("namespace=jobs label_selector=x \(options)", pods)
    #expect(pages.addresses + pages.flatMap(\.hosts).map(\.description) == expected)
  }

  @Test("Without addr_type, the primary address of a pod is used, even if it is public")
  func primaryAddress() async throws {
    let pod = #"{"status":{"phase":"Running","podIPs":[{"ip":"2001:db8::1"},{"ip":"10.0.0.1"}]}}"#
    #expect(try await run("label_selector=x", .text(200, #"{"items":[\#(pod)]}"#)).addresses == ["2001:db8::1"])
  }

  @Test("The result names its origin and why pods were skipped")
  func result() async throws {
    let pods = HTTPResponse.text(200, try Fixture.text("k8s/pods.json"))
    let page = try #require(try await run("namespace=jobs label_selector=x", pods).first)
    #expect(page.seeds.map(\.isReady) == [true, true, false, false])
    #expect(page.seeds.first?.name == "jobs/dkron-0")
    #expect(page.rowCount == 9)
    #expect(page.skipped == ["without an address yet": 1, "finished": 2, "terminating": 1, "in an unknown state": 1])
    #expect(page.isPartial)
    #expect(
      page.origin == "namespace jobs of https://10.96.0.1:443, credentials from the service account of this pod")
  }

  @Test(
    "A lookup that skips a pod which may still run does not show that any has stopped",
    arguments: [
      ("", "Failed", "", .complete), ("", "Pending", "", .complete), ("ready=true", "Pending", "", .partial),
      ("", "Running", #""deletionTimestamp":"2026-01-01T00:00:00Z""#, .partial),
    ] as [(String, String, String, EntryReport.Coverage)])
  func coverage(option: String, phase: String, metadata: String, expected: EntryReport.Coverage) async throws {
    let list = #"{"items":[{"metadata":{\#(metadata)},"status":{"phase":"\#(phase)","podIP":"10.0.0.1"}}]}"#
    let transport = ScriptedTransport(answers: [.success(.text(200, list))])
    #expect(try await FakeKubernetes.lookupInPod.report("\(entry) \(option)", transport).coverage == expected)
  }

  struct PortExample: Sendable, CustomTestStringConvertible {
    /// The value of dkron's port annotation.
    var dkron: String?
    /// The value of Consul's port annotation, which is used if dkron's is missing or empty.
    var consul: String?
    /// Whether the lookup uses the host network.
    var onHost = false
    /// The address and port, or why the pod is skipped.
    let expected: String

    var testDescription: String { "\(dkron ?? "-") \(consul ?? "-")\(onHost ? " on the host" : "")" }
  }

  static let portExamples = [
    PortExample(expected: "10.0.0.1"),
    PortExample(dkron: "", expected: "10.0.0.1"),
    PortExample(dkron: "8946", expected: "10.0.0.1:8946"),
    PortExample(consul: "7", expected: "10.0.0.1:7"),
    PortExample(dkron: "8946", consul: "7", expected: "10.0.0.1:8946"),
    PortExample(dkron: "", consul: "7", expected: "10.0.0.1:7"),
    PortExample(dkron: "serf", expected: "10.0.0.1:8946"),
    PortExample(dkron: "serf", onHost: true, expected: "192.168.0.1:18946"),
    // Only a name selects the host port. A number is used as it is.
    PortExample(dkron: "8946", onHost: true, expected: "192.168.0.1:8946"),
    PortExample(dkron: "http", onHost: true, expected: "with an annotation that names no host port"),
    PortExample(dkron: "sidecar", expected: "10.0.0.1:4000"),
    // A port with the name 4646 takes precedence over the port number.
    PortExample(dkron: "4646", expected: "10.0.0.1:1"),
    // Only the second port with this name has a host port.
    PortExample(dkron: "twice", onHost: true, expected: "192.168.0.1:5001"),
  ]
  static let invalidPorts = ["unknown", "0", "65536", "0x22f2", "-5", "1_000", " 8946"].map {
    PortExample(dkron: $0, expected: "with an annotation that names no port")
  }

  @Test("An annotation sets the port by name or number", arguments: portExamples + invalidPorts)
  func port(_ example: PortExample) async throws {
    let annotations = [
      "dkron.hashicorp.com/auto-join-port": example.dkron, "consul.hashicorp.com/auto-join-port": example.consul,
    ].compactMapValues(\.self)
    let pods = """
      {"items":[{"metadata":{"annotations":\(String(decoding: try JSONEncoder().encode(annotations), as: UTF8.self))},
      "spec":{"containers":[{"ports":[{"name":"http","containerPort":8080},{"name":"twice","containerPort":5000}]},
      {"ports":[{"name":"serf","containerPort":8946,"hostPort":18946},{"name":"4646","containerPort":1},
      {"name":"twice","containerPort":5000,"hostPort":5001}]}],
      "initContainers":[{"ports":[{"name":"sidecar","containerPort":4000}]}]},
      "status":{"phase":"Running","podIP":"10.0.0.1","hostIP":"192.168.0.1"}}]}
      """
    let pages = try await run("label_selector=x host_network=\(example.onHost)", .text(200, pods))
    #expect(pages.addresses + pages.flatMap(\.skipped.keys) == [example.expected])
  }

  // MARK: - Requests

  @Test(
    "The options become the path and query of a request",
    arguments: [
      ("", "pods?limit=200"), ("namespace=jobs", "namespaces/jobs/pods?limit=200"),
      (
        #"label_selector="app in (dkron,consul),component=server""#,
        "pods?labelSelector=app%20in%20%28dkron%2Cconsul%29%2Ccomponent%3Dserver&limit=200"
      ),
      (
        #"namespace=a label_selector=b field_selector="status.phase!=Pending""#,
        "namespaces/a/pods?labelSelector=b&fieldSelector=status.phase%21%3DPending&limit=200"
      ),
      (
        "label_selector=a tag.tier=b,c tag.example.com/role=d",
        "pods?labelSelector=a%2Cexample.com%2Frole%20in%20%28d%29%2Ctier%20in%20%28b%2Cc%29&limit=200"
      ),
    ])
  func request(options: String, target: String) async throws {
    let transport = ScriptedTransport(FakeKubernetes.page([]))
    _ = try await FakeKubernetes.lookupInPod.run("provider=k8s \(options)", transport)
    #expect(transport.requests.map(\.url) == ["https://10.96.0.1:443/api/v1/\(target)"])
    #expect(transport.requests.first?.header("Authorization") == "Bearer canary-token")
    #expect(transport.requests.first?.tls.rootsPEM == "ROOTS")
  }

  @Test("A list that expires is read again, and if it expires again, it is requested in a single response")
  func expiredList() async throws {
    let expired = FakeKubernetes.error(410, "Expired")
    let first = FakeKubernetes.page(["10.0.0.1"], next: "two")
    let transport = ScriptedTransport(first, expired, first, expired, FakeKubernetes.page(["10.0.0.1", "10.0.0.2"]))
    let pages = try await FakeKubernetes.lookupInPod.run(entry, transport)
    #expect(pages.addresses == ["10.0.0.1", "10.0.0.1", "10.0.0.1", "10.0.0.2"])
    let list = "https://10.96.0.1:443/api/v1/namespaces/jobs/pods?labelSelector=app%3Ddkron"
    let urls = ["\(list)&limit=200", "\(list)&limit=200&continue=two"]
    #expect(transport.requests.map(\.url) == urls + urls + [list])

    let alwaysExpired = ScriptedTransport { request throws(HTTPTransportError) in
      request.url.contains("continue=") ? expired : first
    }
    let error = try #require(await FakeKubernetes.lookupInPod.failure(entry, alwaysExpired))
    #expect(error.message.contains("expired while it was being read"))
    // This server sends pages even without a limit. Each of the three attempts fails at the second page.
    #expect(alwaysExpired.requests.count == 6)
  }

  @Test("The result has a warning if no selector is given, or if pods in several namespaces match")
  func warnings() async throws {
    let all = try await run("", FakeKubernetes.page(["10.0.0.1"]))
    #expect(all.flatMap(\.warnings).count == 1)
    #expect(all.first?.warnings.first?.contains("every pod in all namespaces") == true)

    let several = try await run(
      "label_selector=x", FakeKubernetes.page(["10.0.0.1"], next: "a"),
      FakeKubernetes.page(["10.0.0.2"], next: "b", namespace: "test"),
      FakeKubernetes.page(["10.0.0.3"], namespace: "other"))
    #expect(several.map(\.warnings.count) == [0, 1, 0])
    #expect(several[1].warnings.first?.contains("(jobs, test)") == true)

    let one = try await run("namespace=jobs field_selector='a=x'", FakeKubernetes.page(["10.0.0.1"]))
    #expect(one.flatMap(\.warnings).isEmpty)
  }

  @Test(
    "An invalid namespace is rejected before any request",
    arguments: ["Jobs", "a/b", "-a", "a-", String(repeating: "a", count: 64)])
  func invalidNamespace(_ name: String) async throws {
    let error = try #require(await FakeKubernetes.lookupInPod.failure("provider=k8s namespace=\(name)"))
    #expect(error.code == .configuration)
    #expect(error.message.contains("namespace"))
  }

  // MARK: - Errors

  static let errors = [
    ErrorExample(401, "Unauthorized", .denied, "contains a current token"),
    ErrorExample(403, "Forbidden", .denied, "add a Role that allows list on pods in namespace default"),
    ErrorExample(400, "BadRequest", .configuration, "correct label_selector"),
    ErrorExample(422, "Invalid", .configuration, "correct label_selector"),
    ErrorExample(429, "TooManyRequests", .throttled, "if this persists"),
    ErrorExample(500, "InternalError", .serverFault, "if this persists"),
    ErrorExample(504, "Timeout", .serverFault, "if this persists"),
  ]

  @Test("An error response is reported with the server's message and a remedy", arguments: errors)
  func errorResponse(_ example: ErrorExample) async throws {
    let transport = ScriptedTransport { _ throws(HTTPTransportError) in
      FakeKubernetes.error(example.status, example.serviceCode)
    }
    let error = try #require(await FakeKubernetes.lookupInPod.failure("provider=k8s label_selector=x", transport))
    #expect(error.code == example.code)
    #expect(error.remedy.contains(example.remedy), "\(error.remedy)")
    // The message for 429 is always the same.
    if example.status != 429 {
      #expect(error.message.contains("\(example.serviceCode): service message"), "\(error.message)")
    }
  }

  @Test("The API server's message explains an invalid selector")
  func invalidSelector() async throws {
    let message = "unable to parse requirement: found '(', expected: ',' or 'end of string'"
    let transport = ScriptedTransport(.text(400, FakeKubernetes.errorBody(400, "BadRequest", message)))
    let error = await FakeKubernetes.lookupInPod.failure(#"provider=k8s label_selector="app (a""#, transport)
    #expect(
      error?.description == "k8s: https://10.96.0.1:443 rejected the query as invalid (BadRequest: \(message)); "
        + "correct label_selector, field_selector or tag.NAME, and put selectors in quotes")
  }

  @Test(
    "If all namespaces are forbidden, the one that kubectl would use is searched, and the result says so",
    arguments: [
      ("", "", "pod"), ("", "variable", "variable"), ("kubeconfig=/named", "variable", "context"),
      ("kubeconfig=/plain", "", "pod"), ("kubeconfig=/plain", nil, "default"),
    ] as [(String, String?, String)])
  func ownNamespace(option: String, podVariable: String?, namespace: String) async throws {
    let (folder, plain) = (FakeKubernetes.serviceAccountFolder, FakeKubernetes.kubeconfig(user: "token: canary"))
    let pod = podVariable.map {
      ["KUBERNETES_SERVICE_HOST": "10.96.0.1", "KUBERNETES_SERVICE_PORT": "443", "POD_NAMESPACE": $0]
    }
    let lookup = ProviderLookup(
      environment: Environment(pod ?? [:]),
      files: InMemoryFiles([
        "\(folder)/token": "canary", "\(folder)/namespace": "pod\n", "/plain": plain,
        "/named": plain.replacing("user: u}", with: "user: u, namespace: context}"),
      ]))
    let transport = ScriptedTransport(FakeKubernetes.error(403, "Forbidden"), FakeKubernetes.page(["10.0.0.5"]))
    let pages = try await lookup.run("provider=k8s label_selector=x \(option)", transport)
    #expect(pages.addresses == ["10.0.0.5"])
    #expect(transport.requests.last?.url.contains("/namespaces/\(namespace)/pods?") == true)
    #expect(pages.contains { $0.isPartial && $0.warnings.joined().contains("only namespace \(namespace) is") })
  }

  @Test("If listing the pods of a namespace is forbidden, the remedy is a Role")
  func forbiddenNamespace() async throws {
    let error = await FakeKubernetes.lookupInPod.failure(
      entry, ScriptedTransport(FakeKubernetes.error(403, "Forbidden")))
    #expect(error?.remedy == "add a Role that allows list on pods in namespace jobs, and a RoleBinding for it")
  }

  @Test("The body of an error response can say how long to wait before the next attempt")
  func retryAfter() async throws {
    let body = #"{"kind":"Status","reason":"ServerTimeout","details":{"retryAfterSeconds":90},"code":500}"#
    let error = await FakeKubernetes.lookupInPod.failure(entry, ScriptedTransport(.text(500, body)))
    #expect(error?.retryAfter == .seconds(90))
  }

  @Test("A response without a list of pods is an error")
  func responseWithoutPods() async throws {
    let error = try #require(
      await FakeKubernetes.lookupInPod.failure(entry, ScriptedTransport(.text(200, #"{"paths":[]}"#))))
    #expect(error.code == .badResponse)
    #expect(error.message.contains("items"))
  }
}
