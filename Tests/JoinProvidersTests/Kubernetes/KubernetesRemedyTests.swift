import JoinDiscovery
import JoinTestKit
import LocalSystem
import Testing

@Suite("Kubernetes remedies")
struct KubernetesRemedyTests {
  private static let entry = "provider=k8s label_selector=x"
  private static let folder = FakeKubernetes.serviceAccountFolder

  private func failing(_ code: HTTPTransportError.Code, _ cause: HTTPTransportError.Cause) -> ScriptedTransport {
    ScriptedTransport { _ throws(HTTPTransportError) in throw HTTPTransportError(code, "it failed", cause: cause) }
  }

  @Test(
    "An empty result has the remedy for the reason to skip the pods",
    arguments: [
      ("ready=true", "", "10.0.0.1", "not ready", "remove ready=true"),
      ("ready=true", "", "", "without an address yet", "kubectl describe pod"),
      ("", "serf", "10.0.0.1", "with an annotation that names no port", "set the annotation auto-join-port"),
      ("host_network=true", "serf", "10.0.0.1", "with an annotation that names no host port", "that has a hostPort"),
      ("addr_type=hostname", "", "10.0.0.1", "without a host name", "a hostname and a subdomain"),
    ])
  func skipped(options: String, port: String, address: String, reason: String, remedy: String) async throws {
    let pods = """
      {"items":[{"metadata":{"name":"d","annotations":{"dkron.hashicorp.com/auto-join-port":"\(port)"}},
      "status":{"phase":"Pending","podIP":"\(address)"}}]}
      """
    let report = try await FakeKubernetes.lookupInPod.report(
      "\(Self.entry) \(options)", ScriptedTransport(.text(200, pods)))
    #expect(report.skipped.map(\.reason) == [reason])
    #expect(report.summary.contains(remedy), "\(report)")
  }

  @Test(
    "Roles and selectors are blamed only if the API server's answer points to them",
    arguments: [
      (
        403, FakeKubernetes.errorBody(403, "Forbidden", #"pods is forbidden: User \"system:anonymous\" cannot list"#),
        "add a token, a client certificate or an exec plugin to the user in the kubeconfig"
      ),
      (
        403, FakeKubernetes.errorBody(403, "Forbidden", #"User \"a\" cannot impersonate resource \"users\""#),
        "allow the user to impersonate, or remove 'as' and its related keys from the kubeconfig"
      ),
      (403, "<html>Forbidden</html>", ""),
      (400, "Client sent an HTTP request to an HTTPS server.", "write https:// instead of http://"),
      (404, "Not found", "check that 'server' in the kubeconfig is the complete URL of an API server"),
    ])
  func response(status: Int, body: String, remedy: String) async {
    let transport = ScriptedTransport { _ in .text(status, body) }
    #expect(await FakeKubernetes.lookup(user: "{}").failure(Self.entry, transport)?.remedy == remedy)
  }

  @Test("A refused client certificate is the only suspect")
  func refusedCertificate() async {
    let lookup = FakeKubernetes.lookup(user: "client-certificate-data: eA==\nclient-key-data: eA==")
    let error = await lookup.failure(Self.entry, ScriptedTransport(FakeKubernetes.error(401, "Unauthorized")))
    #expect(error?.remedy == "check that the client certificate is current, and was issued for this cluster")
  }

  @Test("In a pod, no remedy refers to a kubeconfig")
  func withoutKubeconfig() async throws {
    let notFound = ScriptedTransport(FakeKubernetes.error(404, "NotFound"))
    for transport in [notFound, failing(.tls, .untrustedIssuer), failing(.tls, .otherHostName)] {
      let error = try #require(await FakeKubernetes.lookupInPod.failure(Self.entry, transport))
      #expect(!error.remedy.contains("kubeconfig"), "\(error)")
    }
  }

  @Test("A file of the service account that cannot be read is named with its remedy", arguments: ["token", "ca.crt"])
  func serviceAccountFile(name: String) async throws {
    let lookup = FakeKubernetes.lookupInPod
    lookup.files.fail("\(Self.folder)/\(name)", .denied)
    let error = try #require(await lookup.failure(Self.entry, failing(.tls, .untrustedIssuer)))
    #expect("\(error.briefExplanation)".contains("\(name) cannot be read by this user; let this user"), "\(error)")
  }

  @Test(
    "The remedy for a token file follows the system's error",
    arguments: [FileError.Reason.notFound, .denied, .timedOut, .other("Input/output error")])
  func tokenFile(reason: FileError.Reason) async {
    let lookup = FakeKubernetes.lookup(user: "tokenFile: /token")
    lookup.files.fail("/token", reason)
    let remedy = FileError(path: "/token", reason: reason).remedy(or: "correct tokenFile in the kubeconfig")
    #expect(await lookup.failure(Self.entry)?.remedy == remedy)
  }

  @Test(
    "A token that a header cannot carry is named by its source",
    arguments: [
      (#"token: "canary\ncanary""#, "the token in the kubeconfig contains a line break"),
      ("tokenFile: /token", "the token in /token contains a control or non-ASCII character"),
    ])
  func invalidToken(user: String, message: String) async {
    let lookup = FakeKubernetes.lookup(user: user)
    lookup.files.set("/token", to: "canary…")
    #expect(await lookup.failure(Self.entry)?.message == message)
  }

  @Test("A proxy that works is not blamed for a server that it refuses or cannot reach", arguments: [true, false])
  func proxy(isRefused: Bool) async throws {
    let lookup = FakeKubernetes.lookup(user: "token: canary", cluster: "server: https://a\nproxy-url: http://b")
    let transport = failing(.proxy, isRefused ? .refusedByProxy : .unreachableByProxy)
    let error = try #require(await lookup.failure(Self.entry, transport))
    #expect(error.remedy.hasPrefix(isRefused ? "let the proxy allow" : "check 'server'"), "\(error)")
  }

  @Test("The path of a kubeconfig stays text in a terminal")
  func controlCharacter() async {
    let path = "/a\u{1B}[2J.yml"
    let lookup = ProviderLookup(
      environment: Environment(["KUBECONFIG": path]), files: InMemoryFiles([path: "kind: Config"]))
    #expect(await lookup.failure(Self.entry)?.message.unicodeScalars.contains("\u{1B}") == false)
  }
}
