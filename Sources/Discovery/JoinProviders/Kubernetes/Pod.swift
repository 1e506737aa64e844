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
  }

  /// The part of the specification that only a pod with a port annotation needs. It is the slowest to decode.
  struct Containers: Decodable, Sendable {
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

  private enum CodingKeys: CodingKey {
    case metadata, spec, status
  }

  static let apiPath = "/api/v1"
  static let resourceName = "pods"
  // The reasons to skip a pod whose annotation is wrong.
  static let withoutPort: String = "with an annotation that names no port"
  static let withoutHostPort: String = "with an annotation that names no host port"

  let metadata: ObjectMetadata?
  private let spec: Spec?
  private let containers: Containers?
  private let status: Status?

  init(from decoder: any Decoder) throws {
    let fields = try decoder.container(keyedBy: CodingKeys.self)
    metadata = try fields.decodeIfPresent(ObjectMetadata.self, forKey: .metadata)
    spec = try fields.decodeIfPresent(Spec.self, forKey: .spec)
    containers = metadata?.annotations?.port == nil ? nil : try fields.decodeIfPresent(Containers.self, forKey: .spec)
    status = try fields.decodeIfPresent(Status.self, forKey: .status)
  }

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
    let portAnnotation: String? = metadata?.annotations?.port
    let port = portAnnotation.flatMap { self.port($0, onHost: usesHost) }
    if port == nil, portAnnotation != nil {
      return .skipped(usesHost ? Self.withoutHostPort : Self.withoutPort)
    }
    if let host = status?.hostIP, let own = status?.podIP, host != own {
      selection.recordPodAddress(but: "host_network=true", gives: host)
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

  /// Returns the port that an annotation contains as a name or number. For a name, `onHost` selects the host port.
  private func port(_ annotation: String, onHost: Bool) -> UInt16? {
    // Sidecar containers are defined as init containers.
    let all: [Container] = (containers?.containers ?? []) + (containers?.initContainers ?? [])
    let namedPorts = all.flatMap { $0.ports ?? [] }.filter { $0.name == annotation }
    let numbers = namedPorts.isEmpty ? [Int(annotation)] : namedPorts.map(onHost ? \.hostPort : \.containerPort)
    return numbers.compactMap(\.self).compactMap(UInt16.init(exactly:)).first { $0 > 0 }
  }
}
