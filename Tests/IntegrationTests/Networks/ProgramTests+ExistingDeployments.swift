import JoinTestKit
import Testing

@testable import ProgramTestKit

extension ProgramTests {
  @Suite("Arguments from Dkron's official Kubernetes deployments", .needs("curl", "python3"), .needsNetworkNamespaces)
  struct ExistingDeployments {
    /// The arguments as Kubernetes passes them, including the quotes. Only `--data-dir` is changed to a relative path.
    static let deployments: [[String]] = [
      // The agents and the servers of the Helm chart.
      [
        "agent", "--config=/etc/dkron/dkron.yaml", #"--tag="type=worker""#,
        #"--retry-join="provider=k8s label_selector=""app.kubernetes.io/instance=jobs"" namespace=""prod""""#,
        "--log-level=info", #"--tag="agent=true""#,
      ],
      [
        "agent", "--server", "--config=/etc/dkron/dkron.yaml", "--data-dir=dkron",
        #"--retry-join="provider=k8s label_selector=""app.kubernetes.io/instance=jobs"" namespace=""prod""""#,
        "--log-level=info", "--bootstrap-expect=2",
      ],
      // The StatefulSet in the folder `kubernetes` of Dkron's repository.
      [
        "agent", "--server", "--kubernetes", "--bootstrap-expect", "3",
        "--retry-join=dkron-server-1.dkron-server.prod.svc.cluster.local",
      ],
    ]

    @Test("An agent with the arguments of a deployment starts and joins", arguments: deployments)
    func joins(_ arguments: [String]) async throws {
      try await NetworkNamespaces.with("pod", "peer") { network in
        let (pod, peer) = (network["pod"], network["peer"])
        try await Program.with { program in
          let flags = ["--membership", "gossip", "--bind-addr", "\(peer.address)", "--node-name", "peer"]
          try await program.withAgent(flags, on: peer) { seed in
            try await seed.waitForLine(containing: "gossip started")
            try program.write("\(peer.address) dkron-server-1.dkron-server.prod.svc.cluster.local\n", to: "hosts")
            let withHosts = Program.isolated("--mount", script: "mount --bind hosts /etc/hosts")
            try await Self.withKubernetes(of: program, on: pod, podAddress: "\(peer.address)") { kubeconfig in
              try await program.start(arguments, under: withHosts, on: pod, variables: ["KUBECONFIG": kubeconfig]) {
                agent in
                try await agent.waitForJoin()
                try await agent.waitForLine(containing: "HTTP server started")
                // The readiness probe of the Helm chart.
                try await pod.run("curl", "-sSf", "http://127.0.0.1:8080/v1/leader")
                try await agent.stop()
              }
            }
          }
        }
      }
    }

    /// Runs a Kubernetes API for as long as `body` runs, and passes the path of a kubeconfig file to `body`. The API
    /// lists one running pod in the namespace `prod`.
    private static func withKubernetes(
      of program: Program, on host: NetworkNamespaces.Host, podAddress: String, _ body: (String) async throws -> Void
    ) async throws {
      try program.write(
        #"{"items":[{"status":{"phase":"Running","podIP":"\#(podAddress)"}}]}"#, to: "api/v1/namespaces/prod/pods")
      let kubeconfig = try program.write(
        """
        current-context: test
        contexts: [{name: test, context: {cluster: own, user: me}}]
        clusters: [{name: own, cluster: {server: "http://127.0.0.1:8001"}}]
        users: [{name: me, user: {}}]
        """, to: "kubeconfig")
      let arguments = ["-u", "-m", "http.server", "--directory", program.folder, "--bind", "127.0.0.1", "8001"]
      try await withProcess("python3", arguments, on: host) { server in
        try await server.waitForLine(containing: "Serving HTTP")
        try await body(kubeconfig)
      }
    }
  }
}
