import JoinDiscovery
import JoinPrimitives

/// A part of the endpoints of a service. Most endpoints are pods.
///
/// API: https://kubernetes.io/docs/reference/kubernetes-api/service-resources/endpoint-slice-v1/
struct EndpointSlice: KubernetesObject {
  private struct Endpoint: Sendable {
    let addresses: [IPAddress]
    let podName: String?
    /// The host name of the pod, if the service publishes it in DNS.
    let hostname: String?
    let isReady: Bool
    let isTerminating: Bool

    init(_ fields: JSONFields) throws {
      addresses = IPAddress.all(in: try fields.strings("addresses"))
      podName = try fields.object("targetRef")?.string("name")
      hostname = try fields.string("hostname")
      let conditions = try fields.object("conditions")
      // With `publishNotReadyAddresses`, `ready` is always true, but `serving` is not.
      isReady = try conditions?.bool("serving") ?? conditions?.bool("ready") ?? true
      isTerminating = try conditions?.bool("terminating") == true
    }
  }

  /// The label that contains the name of the service.
  static let serviceLabel = "kubernetes.io/service-name"

  static let apiPath = "/apis/discovery.k8s.io/v1"
  static let resourceName = "endpointslices"

  let metadata: ObjectMetadata?
  private let endpoints: [Endpoint]
  /// The ports whose names contain `serf` or `gossip`, for example `serf-tcp`. Gossip uses the same number for TCP and
  /// UDP. The order is not that of the service.
  private let gossipPorts: [UInt16]

  init(_ fields: JSONFields) throws {
    metadata = try fields.object("metadata").map(ObjectMetadata.init)
    endpoints = try fields.objects("endpoints").map(Endpoint.init)
    gossipPorts = try fields.objects("ports").filter { try $0.string("name")?.contains(/serf|gossip/) == true }
      .compactMap { try $0.int("port").flatMap(UInt16.init(exactly:)) }.filter { $0 > 0 }
  }

  func results(for selection: PodSelection) -> [RowResult] {
    let port = gossipPorts.first { $0 == selection.joinPort } ?? gossipPorts.min()
    selection.recordPodAddress(but: "label_selector= with host_network=true", gives: "the addresses of the pods' hosts")
    return endpoints.map { endpoint in
      if endpoint.isTerminating { return .skipped(PodSelection.terminating) }
      return selection.result(
        name: metadata?.qualifiedName(ofPod: endpoint.podName),
        hostName: metadata?.dnsName(hostname: endpoint.hostname, subdomain: metadata?.labels?[Self.serviceLabel]),
        addresses: endpoint.addresses, port: port, isReady: endpoint.isReady)
    }
  }
}
