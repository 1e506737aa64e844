import CloudHTTP
import JoinPrimitives
import JoinTestKit
import LocalSystem
import Testing

@testable import JoinDiscovery
@testable import ProgramTestKit

@Suite(
  "Kubernetes lookups against a real API server",
  .realTime, .needs(RealKubernetes.program, RealKubernetes.etcd, "openssl"))
struct RealKubernetesTests {
  private static let reader = "{token: \(RealKubernetes.reader)}"
  private static let administrator = "{token: \(RealKubernetes.administrator)}"
  private static let selector = #"label_selector="app=dkron""#

  private struct Cluster: Sendable {
    let server: RealKubernetes
    let transport: CurlTransport
    let log: LogCapture

    func lookUp(
      _ options: String, user: String, onPage: @escaping @Sendable (SeedPage) -> Void = { _ in }
    ) async throws -> (report: EntryReport, found: [String]) {
      let result = try await transport.lookUp(
        "provider=k8s kubeconfig=/config \(options)", files: ["/config": try server.kubeconfig(user: user)], log: log,
        onPage: onPage)
      return (result.report, result.seeds.map { "\($0.endpoint) \($0.name ?? "")" }.sorted())
    }
  }

  @Test("Lookups select pods, use tokens or certificates, read all pages, and name a remedy for each mistake")
  func lookups() async throws {
    let log = LogCapture()
    try await withRealKubernetes { server, transport in
      let cluster = Cluster(server: server, transport: transport, log: log)
      try await makePods(server)
      try await makeReaderRole(server)
      // The server learns of a new role a moment later.
      try await eventually("the role") {
        try await cluster.lookUp("namespace=jobs", user: Self.reader).report.error == nil
      }
      try await expectPods(cluster)
      try await expectCredentials(cluster)
      try await expectMistakes(cluster)
      try await expectPages(cluster)
    }
    #expect(!log.text.contains("canary"))
  }

  private func makePods(_ server: RealKubernetes) async throws {
    for name in ["jobs", "other"] {
      try await server.make("api/v1/namespaces", #"{"metadata":{"name":"\#(name)"}}"#)
    }
    let app = #""labels":{"app":"dkron"}"#
    let annotated = { (key: String, value: String) in #"\#(app),"annotations":{"\#(key)":"\#(value)"}"# }
    try await server.makePod("plain", in: "jobs", metadata: app, address: "10.0.0.1")
    try await server.makePod(
      "named-port", in: "jobs", metadata: annotated("consul.hashicorp.com/auto-join-port", "gossip"),
      address: "10.0.0.2")
    try await server.makePod(
      "v6", in: "jobs", metadata: annotated("dkron.hashicorp.com/auto-join-port", "9000"), address: "fd00::3")
    try await server.makePod("starting", in: "jobs", metadata: app, address: nil, phase: "Pending", isReady: false)
    try await server.makePod("done", in: "jobs", metadata: app, address: "10.0.0.5", phase: "Succeeded")
    try await server.makePod("unready", in: "jobs", metadata: app, address: "10.0.0.6", isReady: false)
    try await server.makePod("web", in: "jobs", metadata: #""labels":{"app":"web"}"#, address: "10.0.0.7")
    try await server.makePod("elsewhere", in: "other", metadata: app, address: "10.0.0.8")
  }

  /// Allows `reader`, the certificate's user `cloud.example` and a service account to list the pods in `jobs`.
  private func makeReaderRole(_ server: RealKubernetes) async throws {
    let group = "rbac.authorization.k8s.io"
    let path = "apis/\(group)/v1/namespaces/jobs"
    try await server.make(
      "\(path)/roles",
      #"{"metadata":{"name":"reader"},"rules":[{"apiGroups":[""],"resources":["pods"],"verbs":["list"]}]}"#)
    let users = ["reader", "cloud.example"].map { #"{"apiGroup":"\#(group)","kind":"User","name":"\#($0)"}"# }
    let account = #"{"kind":"ServiceAccount","name":"default","namespace":"jobs"}"#
    let subjects = (users + [account]).joined(separator: ",")
    let role = #"{"apiGroup":"\#(group)","kind":"Role","name":"reader"}"#
    try await server.make(
      "\(path)/rolebindings", #"{"metadata":{"name":"reader"},"subjects":[\#(subjects)],"roleRef":\#(role)}"#)
  }

  private func expectPods(_ cluster: Cluster) async throws {
    let jobs = try await cluster.lookUp("namespace=jobs \(Self.selector)", user: Self.reader)
    #expect(jobs.report.error == nil)
    #expect(
      jobs.found == [
        "10.0.0.1 jobs/plain", "10.0.0.2:8950 jobs/named-port", "10.0.0.6 jobs/unready", "[fd00::3]:9000 jobs/v6",
      ])
    #expect(jobs.report.rowCount == 6)
    let skipped = Dictionary(uniqueKeysWithValues: jobs.report.skipped.map { ($0.reason, $0.count) })
    #expect(skipped == ["without an address yet": 1, "finished": 1])
    let ready = try await cluster.lookUp("namespace=jobs ready=true \(Self.selector)", user: Self.reader)
    #expect(ready.report.found == 3)
    let fields = try await cluster.lookUp(
      #"namespace=jobs \#(Self.selector) field_selector="metadata.name!=plain,status.phase=Running""#,
      user: Self.reader)
    #expect(fields.report.rowCount == 3)
    let labels = try await cluster.lookUp(
      #"namespace=jobs label_selector="app in (web, none),app!=dkron""#, user: Self.reader)
    #expect(labels.found == ["10.0.0.7 jobs/web"])
    let tags = try await cluster.lookUp("namespace=jobs tag.app=web,none", user: Self.reader)
    #expect(tags.found == ["10.0.0.7 jobs/web"])
    let pair = try await cluster.lookUp("namespace=jobs tag_key=app tag_value=web", user: Self.reader)
    #expect(pair.found == ["10.0.0.7 jobs/web"])
    let host = try await cluster.lookUp(
      #"namespace=jobs host_network=true field_selector="metadata.name=plain""#, user: Self.reader)
    #expect(host.found == ["10.9.0.1 jobs/plain"])

    let all = try await cluster.lookUp(Self.selector, user: Self.administrator)
    #expect(all.report.found == 5)
    #expect(
      all.report.warnings.contains { $0.contains("several namespaces") && $0.contains("jobs, other") })
  }

  /// Checks lookups with a certificate and with a service account.
  private func expectCredentials(_ cluster: Cluster) async throws {
    let server = cluster.server
    let (certificate, key) = (try server.base64("server.pem"), try server.base64("server.key"))
    let certificateUser = try await cluster.lookUp(
      "namespace=jobs \(Self.selector)", user: "{client-certificate-data: \(certificate), client-key-data: \(key)}")
    #expect(certificateUser.report.error == nil)
    #expect(certificateUser.report.found == 4)

    let folder = "/var/run/secrets/kubernetes.io/serviceaccount"
    let account = try await cluster.transport.lookUp(
      "provider=k8s \(Self.selector)",
      environment: ["KUBERNETES_SERVICE_HOST": "127.0.0.1", "KUBERNETES_SERVICE_PORT": "\(server.port)"],
      files: [
        "\(folder)/token": try await server.makeServiceAccount(in: "jobs"),
        "\(folder)/ca.crt": try server.authority.text("ca.pem"), "\(folder)/namespace": "jobs",
      ], log: cluster.log)
    #expect(account.report.error == nil)
    #expect(account.report.found == 4)
    #expect(account.report.warnings.contains { $0.contains("only namespace jobs is searched") })
    #expect(account.report.origin?.contains("the service account of this pod") == true)
  }

  private func expectMistakes(_ cluster: Cluster) async throws {
    for (options, user, code, remedy) in [
      (Self.selector, Self.reader, .denied, "allows list on pods in namespace default"),
      ("namespace=other \(Self.selector)", Self.reader, .denied, "allows list on pods in namespace other"),
      ("namespace=jobs \(Self.selector)", "{token: canary}", .denied, "renew the token"),
      ("namespace=jobs \(Self.selector)", "{}", .denied, "add a token"),
      // The value of a label cannot begin with a minus sign.
      (#"namespace=jobs label_selector="generation>-5""#, Self.reader, .configuration, "correct label_selector"),
      (#"namespace=jobs field_selector="spec.none=1""#, Self.reader, .configuration, "field_selector"),
    ] as [(String, String, DiscoveryError.Code, String)] {
      let result = try await cluster.lookUp(options, user: user)
      let error = try #require(result.report.error, "\(options)")
      #expect(error.code == code, "\(options): \(error)")
      #expect(error.remedy.contains(remedy), "\(options): \(error)")
    }
  }

  private func expectPages(_ cluster: Cluster) async throws {
    try await cluster.server.make("api/v1/namespaces", #"{"metadata":{"name":"many"}}"#)
    // A page has up to 200 pods.
    for number in 0..<201 {
      try await cluster.server.makePod(
        "pod-\(number)", in: "many", address: "10.1.\(number / 250).\(number % 250 + 1)")
    }
    let pages = AwaitableValue(0)
    let many = try await cluster.lookUp("namespace=many", user: Self.administrator) { _ in pages.change { $0 += 1 } }
    #expect(many.report.error == nil)
    #expect(many.report.found == 201)
    #expect(pages.current == 2)
  }
}
