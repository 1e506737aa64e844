import JoinDiscovery
import JoinPrimitives

/// A part of the endpoints of a service. Most endpoints are pods.
///
/// API: https://kubernetes.io/docs/reference/kubernetes-api/service-resources/endpoint-slice-v1/
struct EndpointSlice: KubernetesObject {
  struct Endpoint: Decodable, Sendable {
    let addresses: [String]?
    let conditions: Conditions?
    /// The host name of the pod, if the service publishes it in DNS.
    let hostname: String?
    let targetRef: Target?
  }

  struct Conditions: Decodable, Sendable {
    let ready: Bool?
    let serving: Bool?
    let terminating: Bool?

    /// Whether the pod is ready. With `publishNotReadyAddresses`, `ready` is always true, but `serving` is not.
    var isReady: Bool { serving ?? ready ?? true }
  }

  struct Target: Decodable, Sendable {
    let name: String?
  }

  struct Port: Decodable, Sendable {
    let name: String?
    let port: Int?
  }

  /// The label that contains the name of the service.
  static let serviceLabel = "kubernetes.io/service-name"

  static let apiPath = "/apis/discovery.k8s.io/v1"
  static let resourceName = "endpointslices"

  let metadata: ObjectMetadata?
  let endpoints: [Endpoint]?
  let ports: [Port]?

  func results(for selection: PodSelection) -> [RowResult] {
    let port = gossipPorts.first { $0 == selection.joinPort } ?? gossipPorts.min()
    selection.recordPodAddress(but: "label_selector= with host_network=true", gives: "those of their hosts")
    return (endpoints ?? []).map { endpoint in
      if endpoint.conditions?.terminating == true { return .skipped(PodSelection.terminating) }
      return selection.result(
        name: metadata?.qualifiedName(ofPod: endpoint.targetRef?.name),
        hostName: metadata?.dnsName(hostname: endpoint.hostname, subdomain: metadata?.labels?[Self.serviceLabel]),
        addresses: IPAddress.all(in: endpoint.addresses), port: port, isReady: endpoint.conditions?.isReady ?? true)
    }
  }

  /// The ports whose names contain `serf` or `gossip`, for example `serf-tcp`. Gossip uses the same number for TCP and
  /// UDP. The order is not that of the service.
  private var gossipPorts: [UInt16] {
    (ports ?? []).filter { $0.name?.contains(/serf|gossip/) == true }
      .compactMap { $0.port.flatMap(UInt16.init(exactly:)) }.filter { $0 > 0 }
  }
}
