import Foundation
import JoinDiscovery
import JoinPrimitives
import JoinTestKit
import Testing

@testable import ProgramTestKit

@Suite(
  "Kubernetes manifests",
  .realTime, .needs(RealKubernetes.program, RealKubernetes.etcd, "openssl"))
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

  @Test(
    "A real API server accepts the manifests, and their service account finds only the pods and services of its namespace"
  )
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
      try await server.make(
        "api/v1/namespaces",
        #"{"metadata":{"name":"strict","labels":{"pod-security.kubernetes.io/enforce":"restricted"}}}"#)
      _ = try await server.apply(try Self.text("../sidecar/pod.yml")[...], in: "strict")
      let set = try JSONDecoder().decode(StatefulSet.self, from: Data(try #require(objects.last).utf8))
      let labels = String(decoding: try JSONEncoder().encode(set.spec.template.metadata.labels), as: UTF8.self)
      try await server.makePod("dkron-0", in: "jobs", metadata: #""labels":\#(labels)"#, address: "10.0.0.1")

      let token = try await server.makeToken(for: "dkron-join", in: "jobs")
      let files = ["/config": try server.kubeconfig(user: "{token: \(token)}")]
      // The server learns of a new role a moment later.
      try await eventually("the pod", seen: { log.text }) {
        try await transport.lookUp("\(entry) kubeconfig=/config", files: files, log: log).seeds.map(\.name) == [
          "jobs/dkron-0"
        ]
      }
      // The controller lists only pods whose node exists.
      try await server.make("api/v1/nodes", #"{"metadata":{"name":"node-1"}}"#)
      try await server.withEndpointController {
        try await eventually("the pod of the service", within: .seconds(180), seen: { log.text }) {
          let service = try await transport.lookUp(
            "provider=k8s namespace=jobs service=dkron-join kubeconfig=/config", files: files, log: log)
          try #require(service.report.error == nil)
          return service.seeds.map { "\($0.address) \($0.name ?? "")" } == ["10.0.0.1 jobs/dkron-0"]
        }
      }
      for options in ["", "namespace=kube-system", "namespace=kube-system service=dkron"] {
        let denied = try await transport.lookUp("provider=k8s \(options) kubeconfig=/config", files: files, log: log)
        #expect(denied.report.error?.code == .denied, "\(options)")
      }
    }
  }
}
