import CloudHTTP
import JoinDiscovery
import JoinPrimitives
import LocalSystem
import Logging

/// A search for pods in a list of objects from the API server.
struct ObjectSearch<Object: KubernetesObject> {
  /// The number of objects in a page. A pod has 10 kB or more, and decoding needs several times as much, so kubectl's
  /// 500 would double the memory of an agent.
  private static var pageSize: Int { 200 }

  private let selection: PodSelection
  private var namespace: String?
  private let labelSelector: String?
  private let fieldSelector: String?
  private let cluster: Cluster
  /// The source of the cluster's settings and credentials, for messages.
  private let origin: String
  private let context: DiscoveryContext
  /// The namespaces of the pods found so far.
  private var foundNamespaces: Set<String> = []
  /// The warning for the next page, after the search was narrowed to one namespace.
  private var narrowing: String?

  init(
    _ options: ResolvedOptions, _ selection: PodSelection, labelSelector: String?, in cluster: Cluster, origin: String,
    context: DiscoveryContext
  ) {
    self.selection = selection
    self.labelSelector = labelSelector
    namespace = options[Kubernetes.namespace]
    fieldSelector = options[Kubernetes.fieldSelector]
    self.cluster = cluster
    self.origin = origin
    self.context = context
  }

  /// Reads and reports all pages. If the list of all namespaces is forbidden, searches the one that kubectl would use.
  mutating func run(report: (SeedPage) async throws(DiscoveryError) -> Void) async throws(DiscoveryError) {
    do {
      try await readList(report: report)
    } catch var refusal {
      guard refusal.response?.status == 403, namespace == nil else { throw refusal }
      let own: String = cluster.defaultNamespace(in: context)
      guard own.isDNSLabel else { throw refusal }
      namespace = own
      narrowing =
        "listing \(Object.resourceName) in all namespaces is forbidden, so only namespace \(own) is searched, as "
        + "kubectl would; add namespace=\(own); only members in several namespaces need a ClusterRole"
      do {
        try await readList(report: report)
      } catch {
        guard error.response?.status == 403 else { throw error }
        refusal.cause += ", nor in namespace \(own)"
        // The permission for one namespace is enough.
        if !error.remedy.isEmpty { refusal.remedy = error.remedy }
        throw refusal
      }
    }
  }

  /// Reads and reports all pages of one list.
  ///
  /// The token for the next page expires after a few minutes. The server then returns 410, and the list is read again
  /// from the start: the first time in pages, the second time in a single response.
  private mutating func readList(report: (SeedPage) async throws(DiscoveryError) -> Void) async throws(DiscoveryError) {
    for _ in 1...2 {
      do {
        return try await readPages(size: Self.pageSize, report: report)
      } catch {
        guard error.response?.status == 410 else { throw error }
        context.logger.debug("k8s: the list of \(Object.resourceName) expired while it was read; starting again")
      }
    }
    try await readPages(size: nil, report: report)
  }

  /// Reads and reports the list in pages of `size` objects; nil means a single page.
  private mutating func readPages(
    size: Int?, report: (SeedPage) async throws(DiscoveryError) -> Void
  ) async throws(DiscoveryError) {
    try await PaginationGuard.forEachPage(provider: Kubernetes.declaration.name) { token throws(DiscoveryError) in
      let list = try await objects(after: token, size: size)
      // The entry may be meant for pods of other namespaces too.
      if let warning = narrowing.take() { try await report(.partial(because: warning, warns: true)) }
      var page = seedPage(list.items)
      if token == nil, labelSelector == nil, fieldSelector == nil {
        page.warnings.append(
          "neither label_selector, field_selector nor tag.NAME is given, so every pod in \(place) counts as a peer; "
            + "add label_selector=")
      }
      try await report(page)
      return list.nextToken
    }
  }

  private func objects(after token: String?, size: Int?) async throws(DiscoveryError) -> ObjectList<Object> {
    let parameters = [
      ("labelSelector", labelSelector), ("fieldSelector", fieldSelector), ("limit", size.map { "\($0)" }),
      ("continue", token),
    ].compactMap { name, value in value.map { (name, $0) } }
    let path = "\(Object.apiPath)\(namespace.map { "/namespaces/\($0)" } ?? "")/\(Object.resourceName)"
    let target = parameters.isEmpty ? path : "\(path)?\(PercentEncoding.query(parameters))"
    let client = CloudClient(context, provider: Kubernetes.declaration.name)
    return try await retryingAfterRefusal { () throws(DiscoveryError) in
      try await client.json(
        ObjectList<Object>.self, { () throws(DiscoveryError) in try await cluster.request(target, in: context) },
        classify: classify, remedy: remedy(for:))
    } recover: { _ in
      // False means that another request would send the same credentials, so the call is not repeated.
      cluster.discardCredentials(in: context)
    }
  }

  /// Converts a page of objects to seeds, with the ready pods first. Warns once if pods of several namespaces match.
  private mutating func seedPage(_ objects: LossyArray<Object>) -> SeedPage {
    let previousNamespaceCount = foundNamespaces.count
    let invalidObjects = objects.countIncludingInvalid - objects.elements.count
    var page = SeedPage(
      rowCount: invalidObjects, origin: "\(place) of \(cluster.shownServer), credentials from \(origin)")
    if invalidObjects > 0 { page.skip("with invalid data", count: invalidObjects) }
    for object in objects.elements {
      for result in object.results(for: selection) {
        page.rowCount += 1
        page.add(result)
        if case .skipped = result { continue }
        if let namespace = object.metadata?.namespace { foundNamespaces.insert(namespace) }
      }
    }
    page.markPartial(ifSkipped: "with invalid data", "in an unknown state")
    page.sortByReadiness()
    if previousNamespaceCount < 2, foundNamespaces.count > 1 {
      let names = foundNamespaces.sorted().prefix(3).map { UntrustedText.excerpt($0, limit: 63) }
      page.warnings.append(
        "pods of several namespaces match (\(names.joined(separator: ", "))); "
          + "add namespace= unless they all belong to the same cluster")
    }
    return page
  }

  /// The namespaces that are searched, for messages.
  private var place: String { namespace.map { "namespace \($0)" } ?? "all namespaces" }

  // MARK: - Errors

  private func classify(_ response: ErrorResponse) -> ErrorClassification {
    // Format: https://kubernetes.io/docs/reference/kubernetes-api/common-definitions/status/
    let status = response.document
    let statusText = UntrustedText.excerpt(code: status.string("reason"), message: status.string("message"), limit: 300)
    let serviceMessage = statusText.isEmpty ? response.excerpt : statusText
    let reason = serviceMessage ?? "no explanation"
    let objects = Object.resourceName
    var classification = ErrorClassification(statusOf: response, serviceMessage: serviceMessage)
    switch response.status {
    case 401:
      classification.message = "\(cluster.shownServer) does not accept the credentials from \(origin) (\(reason))"
      classification.remedy = credentialRemedy
    case 403:
      classification.message =
        "\(cluster.shownServer) does not allow the credentials from \(origin) to list \(objects) in \(place) (\(reason))"
      // A response without a status is not from the API server, so no role would help.
      classification.remedy = statusText.isEmpty ? "" : permissionRemedy(for: status.string("message") ?? "")
    case 400, 422:
      classification.code = .configuration
      if statusText.isEmpty { break }
      classification.message = "\(cluster.shownServer) rejected the query as invalid (\(reason))"
      classification.remedy = "correct label_selector, field_selector or tag.NAME, and put selectors in quotes"
    case 404:
      classification.message = "\(response.url) does not exist (\(reason))"
      let urlRemedy = "check that 'server' in the kubeconfig is the complete URL of an API server"
      classification.remedy = cluster.isFromServiceAccount ? "" : urlRemedy
    case 410:
      classification.message = "the list of \(objects) expired while it was being read (\(reason))"
      classification.remedy = ErrorClassification.retryRemedy("narrow the selectors")
    case 429, 500..<600:
      // Wait an hour at most.
      let seconds = status["details"]?["retryAfterSeconds"]?.text.flatMap { Int($0) }
      classification.retryAfter = response.retryAfter ?? seconds.map { .seconds(min(max($0, 0), 3600)) }
    default: break
    }
    if !cluster.usesTLS, response.status == 401 || response.status == 403 {
      classification.remedy = "write an https URL as 'server' in the kubeconfig: credentials are not sent over http"
    }
    return classification
  }

  /// Returns the remedy for the message with which the API server forbids a list.
  private func permissionRemedy(for message: String) -> String {
    if message.contains("cannot impersonate") {
      return "allow the user to impersonate, or remove 'as' and its related keys from the kubeconfig"
    }
    if message.contains(#"User "system:anonymous""#) { return credentialRemedy }
    let objects = Object.resourceName
    return namespace.map { "add a Role that allows list on \(objects) in namespace \($0), and a RoleBinding for it" }
      ?? "add namespace= to search only one namespace, or add a ClusterRole that allows list on \(objects), and a "
      + "ClusterRoleBinding for it"
  }

  /// The remedy for refused credentials.
  private var credentialRemedy: String {
    switch cluster.credentials {
    case .none where cluster.tls.certificatePEM != nil:
      "check that the client certificate is current, and was issued for this cluster"
    case .none: "add a token, a client certificate or an exec plugin to the user in the kubeconfig"
    case .token: "renew the token, with kubectl create token or a new kubeconfig"
    case .tokenFile(let path, _): "check that \(path.escapingControls) contains a current token for this cluster"
    case .basic: "use a token, a certificate or an exec plugin: API servers no longer support passwords"
    case .plugin: "check that the cluster knows the identity that the credential plugin uses, or log in again"
    }
  }

  /// Returns a remedy that names the setting of the cluster to correct; nil if the usual remedy applies.
  private func remedy(for error: HTTPTransportError) -> String? {
    if cluster.isFromServiceAccount { return error.cause == .untrustedIssuer ? serviceAccountRootsRemedy : nil }
    if error.code == .proxy, cluster.proxy != nil { return proxyRemedy(for: error.cause) }
    return switch error.cause {
    case .untrustedIssuer where cluster.tls.rootsPEM != nil:
      "check that certificate-authority in the kubeconfig, or cacert=, belongs to this cluster"
    case .untrustedIssuer: "add certificate-authority to the cluster in the kubeconfig, or set cacert="
    case .otherHostName: "set tls-server-name in the kubeconfig, or tls_server_name=, to a name in the certificate"
    default: nil
    }
  }

  /// Why the root certificates of the service account were not used, and what to do; nil if they were.
  private var serviceAccountRootsRemedy: String? {
    guard let error = cluster.rootsError, cluster.tls.rootsPEM == nil else { return nil }
    return "\(error)".withRemedy(error.remedy(or: "set cacert="))
  }

  /// Returns the remedy for a failure of the proxy in the kubeconfig, to which NO_PROXY does not apply.
  private func proxyRemedy(for cause: HTTPTransportError.Cause?) -> String? {
    switch cause {
    case .refusedByProxy: "let the proxy allow this host and port, or remove proxy-url from the kubeconfig"
    case .unreachableByProxy: "check 'server' in the kubeconfig, and that the proxy can reach it"
    case .notConnected, nil: "start the proxy, or correct the cluster's proxy-url in the kubeconfig"
    default: nil
    }
  }
}
