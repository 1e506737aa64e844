import CloudHTTP
import JoinDiscovery
import JoinPrimitives
import LocalSystem

/// Finds Kubernetes pods by label and field selectors, or by the service that they belong to.
enum Kubernetes: DiscoveryProvider {
  static let declaration = ProviderDeclaration(
    name: "k8s", title: "Kubernetes", summary: "Finds pods by label and field selectors, or by their service.",
    options: [
      kubeconfig.spec, namespace.spec, labelSelector.spec, fieldSelector.spec, service.spec, ready.spec,
      hostNetwork.spec, addressType.spec,
    ] + MachineFilter.options + tls.specs,
    rules: [
      .incompatible("service", with: ["label_selector", "field_selector", "tag.", "host_network"]), TLSSettings.rule,
    ],
    example: #"provider=k8s namespace=jobs label_selector="app=dkron,component=server""#, rowNoun: "pod"
  ).whenEmpty(emptyResult)

  static let kubeconfig = ProviderOption.file(
    "kubeconfig",
    "The kubeconfig file. Default: the service account of the pod, else the files in KUBECONFIG, else ~/.kube/config.")
  static let namespace = ProviderOption(
    "namespace", "The namespace to search. Default: all, or if that is forbidden, the one that kubectl uses."
  ) { $0.isDNSLabel ? $0 : nil }.expecting("the name of a namespace")
  static let labelSelector = ProviderOption.text(
    "label_selector", #"The labels of the pods, in quotes: label_selector="app=dkron,tier in (a,b)"."#)
  static let fieldSelector = ProviderOption.text(
    "field_selector", #"The fields of the pods, in quotes: field_selector="spec.nodeName=node-1"."#)
  static let service = ProviderOption(
    "service", "The service that the pods belong to, instead of selectors."
  ) { $0.isDNSLabel ? $0 : nil }.expecting("the name of a service")
  static let ready = ProviderOption<Bool>(
    "ready", "Which pods to use: only ready ones (true), or all, with the ready ones first (any).", default: "any"
  ) { $0 == "any" ? false : GoBool.parse($0) }.choosing(from: ["any", "true"]).expecting("any or true")
  static let hostNetwork = ProviderOption.flag(
    "host_network", "Whether to use the address and ports of the pod's host.")
  static let addressType = ProviderOption<AddressType>.addressType(default: "the primary address of the pod")
  static let tls: TLSSettings = .init()

  private static func emptyResult(_ options: ResolvedOptions) -> EmptyResult {
    let annotation = "set the annotation auto-join-port to a port number, or to the name of a container's port"
    return .instances(
      options[service] == nil
        ? "check the spelling and case of the pods' labels (not their annotations), and the namespace"
        : "check the name of the service, its selector and the namespace"
    )
    // The pods of a node that is cut off are first not ready, and then terminating, although they still run.
    .listingAllThatRun(unlessSkipped: PodSelection.notReady, PodSelection.terminating)
    .ifSkipped(PodSelection.notReady, "remove ready=true if the pods become ready only after they have joined")
    .ifSkipped(PodSelection.withoutAddress, "if that persists, kubectl describe pod shows why they do not start")
    .ifSkipped(Pod.withoutPort, annotation)
    .ifSkipped(Pod.withoutHostPort, "\(annotation) that has a hostPort")
    .ifSkipped(PodSelection.withoutHostName, "give the pods a hostname and a subdomain, or remove addr_type=hostname")
  }

  static func discover(
    _ options: ResolvedOptions, in context: DiscoveryContext, report: (SeedPage) async throws(DiscoveryError) -> Void
  ) async throws(DiscoveryError) {
    var selection = try PodSelection(options)
    let labelSelector: String? = try selection.filter.labelSelector(and: options[labelSelector])
    var (cluster, origin) = try await Cluster.credentialChain(kubeconfig: options[kubeconfig]).resolve(in: context)
    let context: DiscoveryContext = try await tls.apply(options, over: cluster.tls, to: context, report: report)
    cluster.tls = context.tls ?? cluster.tls
    selection.mayBeOutside = !cluster.isFromServiceAccount
    if let service = options[service] {
      selection.joinPort = await context.joinPort()
      var search = ObjectSearch<EndpointSlice>(
        options, selection, labelSelector: "\(EndpointSlice.serviceLabel)=\(service)", in: cluster, origin: origin,
        context: context)
      try await search.run(report: report)
    } else {
      var search = ObjectSearch<Pod>(
        options, selection, labelSelector: labelSelector, in: cluster, origin: origin, context: context)
      try await search.run(report: report)
    }
  }
}
