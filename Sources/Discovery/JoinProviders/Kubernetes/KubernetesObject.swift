import CloudHTTP
import JoinDiscovery
import JoinPrimitives

/// A type of objects that contain the addresses of pods.
protocol KubernetesObject: JSONObject {
  /// The path of the API that contains the type, for example `/api/v1`.
  static var apiPath: String { get }
  /// The plural name of the type in URLs and permissions, for example `pods`.
  static var resourceName: String { get }

  var metadata: ObjectMetadata? { get }

  /// Returns a result for each pod that the object describes.
  func results(for selection: PodSelection) -> [RowResult]
}

/// The metadata that all types of objects have.
struct ObjectMetadata: Sendable {
  private static let portAnnotations: [String] = [
    "dkron.hashicorp.com/auto-join-port", "consul.hashicorp.com/auto-join-port",
  ]

  let name: String?
  let namespace: String?
  let labels: [String: String]?
  /// The annotation that sets the port of a pod. An empty one counts as missing.
  let portAnnotation: String?
  let isTerminating: Bool

  init(_ fields: JSONFields) throws {
    name = try fields.string("name")
    namespace = try fields.string("namespace")
    labels = try fields.dictionary("labels")
    let annotations = try fields.object("annotations")
    portAnnotation = try Self.portAnnotations.compactMap { try annotations?.string($0) }.first { !$0.isEmpty }
    isTerminating = try fields.string("deletionTimestamp") != nil
  }

  /// Returns the name of a pod with the namespace of this object, as in `jobs/dkron-0`.
  func qualifiedName(ofPod name: String?) -> String? {
    name.map { name in namespace.map { "\($0)/\(name)" } ?? name }
  }

  /// Returns the DNS name of a pod in the namespace of this object; nil if the pod has none
  /// (https://kubernetes.io/docs/concepts/services-networking/dns-pod-service/).
  func dnsName(hostname: String?, subdomain: String?) -> String? {
    guard let hostname, let subdomain, let namespace else { return nil }
    return "\(hostname).\(subdomain).\(namespace).svc"
  }
}

/// A page of a list of objects.
struct ObjectList<Object: KubernetesObject>: JSONObject {
  let items: LossyArray<Object>
  /// The token of the next page; empty on the last page.
  let nextToken: String?

  init(_ fields: JSONFields) throws {
    nextToken = try fields.object("metadata")?.string("continue")
    // The items of an empty list may be null. A response without `items` is not a list.
    items = try fields.isNull("items") ? LossyArray([]) : fields.required("items")
  }
}

/// The options that select pods, and one address of each.
struct PodSelection: Sendable {
  // The reasons to skip a pod that have a remedy.
  static let notReady: String = "not ready"
  static let terminating: String = "terminating"
  static let withoutAddress: String = "without an address yet"
  static let withoutHostName: String = "without a host name"

  let filter: MachineFilter
  /// Whether to use the address and ports of the pod's host.
  let usesHostAddress: Bool
  /// The port to choose if a service has several for gossip.
  var joinPort: UInt16?
  /// Whether this node may be outside the cluster, where the addresses of pods seldom work.
  var mayBeOutside: Bool = false
  private let requiresReady: Bool
  private let options: ResolvedOptions

  init(_ options: ResolvedOptions) throws(DiscoveryError) {
    self.options = options
    filter = try MachineFilter(options, addressType: Kubernetes.addressType)
    usesHostAddress = try options.require(Kubernetes.hostNetwork)
    requiresReady = try options.require(Kubernetes.ready)
  }

  /// Records that the address of a pod is used, if that may be why it does not answer. `setting` would use its host.
  func recordPodAddress(but setting: String, gives hostAddress: String) {
    guard mayBeOutside, !options.isPresent(Kubernetes.hostNetwork) else { return }
    options.alternatives.add(setting, gives: hostAddress, for: .noAnswer)
  }

  /// Returns the seed or host name for a pod, or why it is skipped. The first address is the primary one.
  func result(
    name: String?, hostName: String?, addresses: [IPAddress], port: UInt16?, isReady: Bool
  ) -> RowResult {
    if addresses.isEmpty { return .skipped(Self.withoutAddress) }
    if requiresReady, !isReady { return .skipped(Self.notReady) }
    if filter.addressType == .hostname, hostName == nil { return .skipped(Self.withoutHostName) }
    let result = filter.result(name: name, hostName: hostName, addresses: addresses)
    return switch result {
    case .seed(let seed): .seed(Seed(seed.address, port: port, name: name, isReady: isReady))
    case .host(let host): .host(HostPort(host: host.host, port: port))
    case .skipped: result
    }
  }
}
