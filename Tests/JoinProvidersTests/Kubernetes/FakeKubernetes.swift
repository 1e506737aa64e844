import JoinDiscovery
import JoinTestKit
import LocalSystem

/// Responses of an API server, and lookups that find it through a service account or a kubeconfig.
enum FakeKubernetes {
  /// The folder with the files of the service account.
  static let serviceAccountFolder = "/var/run/secrets/kubernetes.io/serviceaccount"

  /// A lookup in a pod with a service account.
  static var lookupInPod: ProviderLookup {
    ProviderLookup(
      environment: ["KUBERNETES_SERVICE_HOST": "10.96.0.1", "KUBERNETES_SERVICE_PORT": "443", "HOME": "/h"],
      files: InMemoryFiles([
        "\(serviceAccountFolder)/token": "canary-token\n", "\(serviceAccountFolder)/ca.crt": "ROOTS",
      ]))
  }

  /// Returns a lookup with the file `~/.kube/config`. The parameters are YAML mappings.
  static func lookup(user: String, cluster: String = "server: https://api.example:6443") -> ProviderLookup {
    ProviderLookup(
      environment: ["HOME": "/h", "PATH": "/bin"],
      files: InMemoryFiles(["/h/.kube/config": kubeconfig(user: user, cluster: cluster)]))
  }

  /// Returns a kubeconfig with one context, `main`. The parameters are YAML mappings.
  static func kubeconfig(user: String, cluster: String = "server: https://api.example:6443") -> String {
    func indented(_ text: String) -> String { text.split(separator: "\n").map { "    \($0)\n" }.joined() }
    return """
      apiVersion: v1
      kind: Config
      current-context: main
      contexts:
      - name: main
        context: {cluster: c, user: u}
      clusters:
      - name: c
        cluster:
      \(indented(cluster))
      users:
      - name: u
        user:
      \(indented(user))
      """
  }

  /// Returns a page of ready pods. `next` is the token for the next page.
  static func page(_ addresses: [String], next: String = "", namespace: String = "jobs") -> HTTPResponse {
    let pods = addresses.map { address in
      """
      {"metadata":{"name":"d-\(address)","namespace":"\(namespace)"},"spec":{"containers":[]},
      "status":{"phase":"Running","conditions":[{"type":"Ready","status":"True"}],"podIP":"\(address)"}}
      """
    }.joined(separator: ",")
    return .text(200, #"{"kind":"PodList","metadata":{"continue":"\#(next)"},"items":[\#(pods)]}"#)
  }

  /// Returns a page with a part of the endpoints of the service `dkron`, whose ports do not include one for gossip.
  static func endpoints(_ addresses: [String], next: String = "") -> HTTPResponse {
    let endpoints = addresses.map { #"{"addresses":["\#($0)"],"conditions":{"ready":true}}"# }.joined(separator: ",")
    let slice = #"{"metadata":{"namespace":"jobs"},"endpoints":[\#(endpoints)],"ports":[{"name":"web","port":8080}]}"#
    return .text(200, #"{"kind":"EndpointSliceList","metadata":{"continue":"\#(next)"},"items":[\#(slice)]}"#)
  }

  /// Returns an error response. `reason` is a Kubernetes status reason such as `Unauthorized`.
  static func error(_ status: Int, _ reason: String) -> HTTPResponse {
    .text(status, errorBody(status, reason, "service message"))
  }

  static func errorBody(_ status: Int, _ reason: String, _ message: String) -> String {
    #"{"kind":"Status","status":"Failure","message":"\#(message)","reason":"\#(reason)","code":\#(status)}"#
  }
}
