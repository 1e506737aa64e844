import JoinDiscovery
import JoinPrimitives

/// The fields of a pod that a lookup needs.
///
/// API: https://kubernetes.io/docs/reference/kubernetes-api/workload-resources/pod-v1/
struct Pod: KubernetesObject {
  static let apiPath = "/api/v1"
  static let resourceName = "pods"
  // The reasons to skip a pod whose annotation is wrong.
  static let withoutPort: String = "with an annotation that names no port"
  static let withoutHostPort: String = "with an annotation that names no host port"

  let metadata: ObjectMetadata?
  private let hostname: String?
  private let subdomain: String?
  private let nodeName: String?
  private let phase: String?
  /// Whether the pod runs and is ready. A running pod without the condition `Ready` counts as ready.
  private let isReady: Bool
  /// The addresses of the pod and of its host, the primary one first. Old clusters return only that one.
  private let ownAddresses: [String?]
  private let hostAddresses: [String?]
  /// The ports of the containers with the name in the annotation.
  private var namedPorts: [(inContainer: Int?, onHost: Int?)] = []

  init(_ fields: JSONFields) throws {
    metadata = try fields.object("metadata").map(ObjectMetadata.init)
    let spec = try fields.object("spec")
    hostname = try spec?.string("hostname")
    subdomain = try spec?.string("subdomain")
    nodeName = try spec?.string("nodeName")

    let status = try fields.object("status")
    func addresses(_ key: String) throws -> [String?] {
      try [status?.string(key)] + (status?.objects("\(key)s") ?? []).map { try $0.string("ip") }
    }
    ownAddresses = try addresses("podIP")
    hostAddresses = try addresses("hostIP")
    phase = try status?.string("phase")
    let condition = try status?.objects("conditions").first { try $0.string("type") == "Ready" }
    let isConditionMet = try condition.map { try $0.string("status") == "True" } ?? true
    isReady = phase == "Running" && isConditionMet

    // The containers are the slowest part to decode. Sidecar containers are defined as init containers.
    guard let spec, let annotation = metadata?.portAnnotation else { return }
    let ports = try (spec.objects("containers") + spec.objects("initContainers")).flatMap { try $0.objects("ports") }
    namedPorts = try ports.filter { try $0.string("name") == annotation }.map {
      (try $0.int("containerPort"), try $0.int("hostPort"))
    }
  }

  func results(for selection: PodSelection) -> [RowResult] { [result(for: selection)] }

  private func result(for selection: PodSelection) -> RowResult {
    guard selection.filter.accepts(tags: metadata?.labels) else { return .skipped(SkipReason.withoutLabel) }
    switch phase {
    case "Running", "Pending": break
    case "Succeeded", "Failed": return .skipped("finished")
    default: return .skipped("in an unknown state")
    }
    if metadata?.isTerminating == true { return .skipped(PodSelection.terminating) }
    let usesHost = selection.usesHostAddress
    let portAnnotation: String? = metadata?.portAnnotation
    let port = portAnnotation.flatMap { self.port($0, onHost: usesHost) }
    if port == nil, portAnnotation != nil {
      return .skipped(usesHost ? Self.withoutHostPort : Self.withoutPort)
    }
    if let host = hostAddresses[0], let own = ownAddresses[0], host != own {
      selection.recordPodAddress(but: "host_network=true", gives: "the address of the pod's host, \(host)")
    }
    let podName = metadata?.dnsName(hostname: hostname, subdomain: subdomain)
    return selection.result(
      name: metadata?.qualifiedName(ofPod: metadata?.name), hostName: usesHost ? nodeName : podName,
      addresses: IPAddress.all(in: usesHost ? hostAddresses : ownAddresses), port: port, isReady: isReady)
  }

  /// Returns the port that an annotation contains as a name or number. For a name, `onHost` selects the host port.
  private func port(_ annotation: String, onHost: Bool) -> UInt16? {
    let numbers = namedPorts.isEmpty ? [Int(annotation)] : namedPorts.map { onHost ? $0.onHost : $0.inContainer }
    return numbers.compactMap(\.self).compactMap(UInt16.init(exactly:)).first { $0 > 0 }
  }
}
