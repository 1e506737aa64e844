import Foundation
import JoinDiscovery
import JoinPrimitives
import JoinTestKit
import Testing

@Suite(
  "Kubernetes manifests",
  .realTime, .long, .needs(RealKubernetes.program, "etcd", "openssl"))
struct KubernetesManifestTests {
  private struct StatefulSet: Decodable {
    struct Spec: Decodable { let template: Template }
    struct Template: Decodable { let metadata: Metadata }
    struct Metadata: Decodable { let labels: [String: String] }
    let spec: Spec
  }

  /// Returns a file with the namespace `jobs` instead of `default`.
  private static func text(_ name: String) throws -> String {
    let folder = BuiltTool.root.appending(path: "config/kubernetes")
    return try String(contentsOf: folder.appending(path: name), encoding: .utf8).replacing("default", with: "jobs")
  }

  @Test("A real API server accepts the manifests, and their service account may only list the pods of its namespace")
  func manifests() async throws {
    let manifest = try Self.text("dkron.yml")
    // A comment in the manifest contains the entry.
    let entry = try #require(manifest.firstMatch(of: /provider=k8s namespace=.*/)).output
    let log = LogCapture()
    try await withRealKubernetes { server, transport in
      try await server.make("api/v1/namespaces", #"{"metadata":{"name":"jobs"}}"#)
      var objects: [String] = []
      for document in (try Self.text("rbac.yml") + "---\n" + manifest).split(separator: "\n---\n") {
        objects.append(try await server.apply(document, in: "jobs"))
      }
      _ = try await server.apply(try Self.text("../sidecar/pod.yml")[...], in: "jobs")
      let set = try JSONDecoder().decode(StatefulSet.self, from: Data(try #require(objects.last).utf8))
      let labels = String(decoding: try JSONEncoder().encode(set.spec.template.metadata.labels), as: UTF8.self)
      try await server.makePod("dkron-0", in: "jobs", metadata: #""labels":\#(labels)"#, address: "10.0.0.1")

      let token = try await server.makeToken(for: "dkron", in: "jobs")
      let files = ["/config": try server.kubeconfig(user: "{token: \(token)}")]
      let pods = try await transport.lookUp("\(entry) kubeconfig=/config", files: files, log: log)
      #expect(pods.report.error == nil)
      #expect(pods.seeds.map(\.name) == ["jobs/dkron-0"])
      for options in ["", "namespace=kube-system", "namespace=jobs service=dkron"] {
        let denied = try await transport.lookUp("provider=k8s \(options) kubeconfig=/config", files: files, log: log)
        #expect(denied.report.error?.code == .denied, "\(options)")
      }
    }
  }
}
