import JoinDiscovery
import JoinPrimitives

/// The fields of a pod that a lookup needs.
///
/// API: https://kubernetes.io/docs/reference/kubernetes-api/workload-resources/pod-v1/
struct Pod: KubernetesObject {
  struct Spec: Decodable, Sendable {
    let hostname: String?
    let subdomain: String?
    let nodeName: String?
    let containers: [Container]?
    let initContainers: [Container]?
  }

  struct Container: Decodable, Sendable {
    let ports: [Port]?
  }

  struct Port: Decodable, Sendable {
    let name: String?
    let containerPort: Int?
    let hostPort: Int?
  }

  struct Status: Decodable, Sendable {
    let phase: String?
    let conditions: [Condition]?
    let podIP: String?
    let podIPs: [Address]?
    let hostIP: String?
    let hostIPs: [Address]?
  }

  struct Condition: Decodable, Sendable {
    let type: String?
    let status: String?
  }

  struct Address: Decodable, Sendable {
    let ip: String?
  }

  static let apiPath = "/api/v1"
  static let resourceName = "pods"
  // The reasons to skip a pod whose annotation is wrong.
  static let withoutPort: String = "with an annotation that names no port"
  static let withoutHostPort: String = "with an annotation that names no host port"

  let metadata: ObjectMetadata?
  let spec: Spec?
  let status: Status?

  func results(for selection: PodSelection) -> [RowResult] { [result(for: selection)] }

  private func result(for selection: PodSelection) -> RowResult {
    guard selection.filter.accepts(tags: metadata?.labels) else { return .skipped(SkipReason.withoutLabel) }
    switch status?.phase {
    case "Running", "Pending": break
    case "Succeeded", "Failed": return .skipped("finished")
    default: return .skipped("in an unknown state")
    }
    if metadata?.deletionTimestamp != nil { return .skipped(PodSelection.terminating) }
    let usesHost = selection.usesHostAddress
    let port = portAnnotation.flatMap { self.port($0, onHost: usesHost) }
    if port == nil, portAnnotation != nil {
      return .skipped(usesHost ? Self.withoutHostPort : Self.withoutPort)
    }
    let podName = metadata?.dnsName(hostname: spec?.hostname, subdomain: spec?.subdomain)
    return selection.result(
      name: metadata?.qualifiedName(ofPod: metadata?.name), hostName: usesHost ? spec?.nodeName : podName,
      addresses: addresses(ofHost: usesHost), port: port, isReady: isReady)
  }

  /// Returns the addresses of the pod or of its host. The primary one is first. Old clusters return only that one.
  private func addresses(ofHost: Bool) -> [IPAddress] {
    let primaryAddress = ofHost ? status?.hostIP : status?.podIP
    let allAddresses = (ofHost ? status?.hostIPs : status?.podIPs) ?? []
    return IPAddress.all(in: [primaryAddress] + allAddresses.map(\.ip))
  }

  /// Whether the pod runs and is ready. A running pod without the condition `Ready` counts as ready.
  private var isReady: Bool {
    let condition = status?.conditions?.first { $0.type == "Ready" }
    return status?.phase == "Running" && (condition == nil || condition?.status == "True")
  }

  /// The annotation that sets the port of this pod. An empty one counts as missing.
  private var portAnnotation: String? {
    ["dkron.hashicorp.com/auto-join-port", "consul.hashicorp.com/auto-join-port"].lazy
      .compactMap { metadata?.annotations?[$0] }.first { !$0.isEmpty }
  }

  /// Returns the port that an annotation contains as a name or number. For a name, `onHost` selects the host port.
  private func port(_ annotation: String, onHost: Bool) -> UInt16? {
    // Sidecar containers are defined as init containers.
    let containers = (spec?.containers ?? []) + (spec?.initContainers ?? [])
    let namedPorts = containers.flatMap { $0.ports ?? [] }.filter { $0.name == annotation }
    let numbers = namedPorts.isEmpty ? [Int(annotation)] : namedPorts.map(onHost ? \.hostPort : \.containerPort)
    return numbers.compactMap(\.self).compactMap(UInt16.init(exactly:)).first { $0 > 0 }
  }
}
